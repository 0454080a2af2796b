#include "trace/traffic/http2_stream.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

std::string_view header_value(const std::vector<HeaderField>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &HeaderField::name);
  return found == fields.end() ? std::string_view() : found->value;
}

void begin_http2_request(const std::vector<HeaderField>& fields, StreamHalf& request) {
  const std::string_view path = header_value(fields, ":path");
  if (is_grpc_content_type(header_value(fields, "content-type"))) request.grpc.emplace();
  request.parts.set_request(request.grpc ? "gRPC" : header_value(fields, ":method"),
                            path.empty() ? header_value(fields, ":authority") : path);
  request.parts.is_body_secret |= request.grpc && is_grpc_login(path);
}

void begin_http2_reply(const std::vector<HeaderField>& fields, StreamHalf& reply) {
  const std::string_view digits = header_value(fields, ":status");
  int code = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), code);
  reply.parts.set_status(code, {});
  if (code != 200 || !is_grpc_content_type(header_value(fields, "content-type"))) return;
  reply.grpc.emplace();
  reply.parts.start = "gRPC";
  reply.parts.content.clear();
}

}  // namespace

void StreamHalf::add_fields(const std::vector<HeaderField>& fields, Role from) {
  if (!has_header && from == Role::client) begin_http2_request(fields, *this);
  if (!has_header && from == Role::server) begin_http2_reply(fields, *this);
  has_header = !parts.is_interim();
  for (const auto& [name, value] : fields) {
    if (name == "grpc-status" && from == Role::server) {
      status = grpc_status_of(value);
      parts.start = "gRPC " + status->name + (parts.start.ends_with(" ...") ? " ..." : "");
    } else if (name == "grpc-message") {
      if (value.empty()) continue;
      const std::string message = grpc_message_of(value);
      parts.content.append(message).append("\n");
      ending = " (" + (parts.is_body_secret ? std::string(mask) : on_one_line(masked(message)));
      ending += ')';
    } else if (!name.starts_with(':')) {
      parts.add_header(name, value);
    }
  }
}

Message Http2Stream::message(Role from) const {
  const StreamHalf& own = from == Role::client ? request : reply;
  Message message{.is_complete = own.is_ended || own.parts.is_interim(),
                  .text = own.parts.text() + own.ending,
                  .content = own.parts.content,
                  .known = own.known,
                  .is_binary = own.parts.binary_bytes > 0 || (own.grpc && own.grpc->has_binary()),
                  .subject = own.parts.subject,
                  .exchange = exchange};
  if (from == Role::client) {
    message.needs_reply = !reply.is_ended && !is_canceled;
    return message;
  }
  // gRPC's headers say nothing about the outcome of a call.
  if (!own.is_ended && (own.parts.is_interim() || (own.grpc && !own.grpc->has_message())))
    message.exchange = 0;
  const bool lacks_status = own.grpc && own.is_ended && !own.status && !own.is_reset;
  if (lacks_status) message.text += " (no grpc-status)";
  message.is_error =
      own.is_reset || lacks_status || (own.status ? own.status->is_error : own.parts.status >= 400);
  message.is_client_error =
      !own.is_reset && (own.status ? own.status->is_client_error : own.parts.is_client_error());
  return message;
}

}  // namespace piccolo::sim::traffic
