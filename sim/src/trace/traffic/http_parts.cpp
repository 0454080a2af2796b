#include "trace/traffic/http_parts.hpp"

#include <algorithm>
#include <array>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

// Nearly every message has these, so they would hide the others.
bool is_routine(std::string_view name) {
  constexpr std::array<std::string_view, 19> routine{"accept",
                                                     "accept-encoding",
                                                     "accept-language",
                                                     "connection",
                                                     "content-length",
                                                     "content-type",
                                                     "date",
                                                     "grpc-accept-encoding",
                                                     "grpc-timeout",
                                                     "host",
                                                     "keep-alive",
                                                     "last-modified",
                                                     "sec-fetch-mode",
                                                     "server",
                                                     "te",
                                                     "transfer-encoding",
                                                     "user-agent",
                                                     "vary",
                                                     "x-powered-by"};
  return std::ranges::count(routine, name) > 0;
}

}  // namespace

void HttpParts::set_request(std::string_view verb, std::string_view target) {
  method = verb;
  subject = method + " " + std::string(target);
  start = masked(subject);
  content = subject + "\n";
  is_body_secret = asks_for_secret(target);
}

void HttpParts::set_status(int code, std::string_view reason) {
  status = code;
  content = on_one_line(std::to_string(code) + " " + std::string(reason));
  start = masked(content);
  content += '\n';
}

void HttpParts::add_header(std::string_view name, std::string_view value) {
  const std::string lower = lower_case(name);
  // Their numbers would be taken for values.
  if (lower != "content-length" && lower != "date")
    content.append(name).append(": ").append(value).append("\n");
  if (lower == "upgrade") upgrade = lower_case(value);
  if (is_routine(lower)) return;
  headers.append(headers.empty() ? "" : ", ").append(name).append(": ");
  headers += is_secret_name(name) ? std::string(mask) : masked(value);
}

std::size_t HttpParts::add_body(std::string_view bytes) {
  content += bytes;
  if (const auto shown = pieces.add(bytes)) {
    body += *shown;
    if (!method.empty()) request.add(bytes);
  } else {
    binary_bytes += bytes.size();
  }
  return bytes.size();
}

bool HttpParts::begin_next_part() {
  constexpr std::size_t part_bytes = 200;
  if (body.size() + binary_bytes < part_bytes && !is_large()) return false;
  if (!start.ends_with(" ...")) start += " ...";
  headers = body = {};
  binary_bytes = 0;
  content = content.substr(content.size() - std::min(content.size(), overlap_bytes));
  for (std::string* const each : {&headers, &body, &content}) each->shrink_to_fit();
  return true;
}

std::string HttpParts::text() const {
  std::string all = start;
  if (!headers.empty()) all += " [" + headers + "]";
  if (const std::string line = on_one_line(body); !line.empty())
    all.append(" ").append(is_body_secret ? mask : std::string_view(line));
  return binary_bytes == 0 ? all : all + " " + size_text(binary_bytes);
}

}  // namespace piccolo::sim::traffic
