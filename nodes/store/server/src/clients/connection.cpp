#include "clients/connection.hpp"

#include "protocol/parts.hpp"

namespace piccolo::store {
namespace {

using Status = RequestParser::Status;

// Reads in one run, and requests that the connection answers in one step.
constexpr std::size_t longest_read_run = 64;

// Their replies cannot be put off, and are built in one step.
constexpr std::size_t value_writes_in_run = 8;

// Until a client has given the password. As in Redis.
const RequestLimits limits_before_login{16 << 10, 10};

// Its sender would wait for an answer, while the parser waits for the end of a line.
constexpr std::string_view tls_handshake = "\x16\x03";

// The beginning of an HTTP request. A web page can make a browser send one to the store, with
// commands in its body.
bool is_http(const RequestParser& request) noexcept {
  return request.is_inline() && (is_word(request[0], "post") || is_word(request[0], "host:"));
}

// GETEX, GETDEL, GETSET, and SET with GET.
bool returns_value(const Command& command, const RequestParser& request) noexcept {
  if (command.access != Access::write) return false;
  if (command.id != CommandId::set) return command.name.starts_with("get");
  for (std::size_t index = 3; index < request.size(); ++index) {
    if (is_word(request[index], "get")) return true;
  }
  return false;
}

}  // namespace

Run ClientConnection::next_run(std::size_t most) {
  Run run;
  while (!session_.has_ended && run.count < most) {
    const RequestLimits& limits =
        session_.is_authenticated ? session_.context.options.limits : limits_before_login;
    const Status status = request_.parse(input_.rest(), limits);
    needs_input_ = status == Status::incomplete;
    if (run.count == 0 && input_.rest().starts_with(tls_handshake)) {
      reply().error("ERR This port does not use TLS.");
      session_.has_ended = true;
      break;
    }
    if (needs_input_) break;
    // What comes after the run is parsed again when the run has been executed.
    if (status == Status::invalid) {
      if (run.count > 0) break;
      reply().error(session_.is_authenticated || !request_.is_too_large()
                        ? request_.error()
                        : request_.error() + " before the login");
      session_.has_ended = true;
      break;
    }
    if (!handle_request(run)) break;
    input_.remove(request_.length());
    if (run.count == 0) {
      if (++run.answered == longest_read_run || replies_.size() >= short_part_bytes) break;
    } else if (request_.is_inline() || run.access == Access::connection) {
      break;  // the request is valid until the next is parsed
    }
  }
  return run;
}

// Returns false if the run must be executed first.
bool ClientConnection::handle_request(Run& run) {
  if (request_.size() == 0) return run.count == 0;
  const std::size_t before = replies_.size();
  Reply replies = reply();
  command_ = session_.admit(request_, replies);
  if (command_ != nullptr && command_->access != Access::connection) {
    if (returns_value(*command_, request_) && ++run.value_writes > value_writes_in_run)
      return false;
    return add_to(run, command_->access);
  }
  if (run.count > 0) {
    replies.truncate(before);
    return false;
  }
  if (is_http(request_)) {
    session_.has_ended = true;
  } else if (command_ != nullptr) {
    serve();
    if (errand_.is_wanted()) return add_to(run, Access::connection);
  }
  return true;
}

bool ClientConnection::add_to(Run& run, Access access) const {
  const std::string_view request = request_.encoded();
  if (run.count == 0) {
    run.access = access;
    run.requests = request;
    run.count = 1;
    return true;
  }
  if (access != run.access || access == Access::backup || request_.is_inline()) return false;
  if (access == Access::read && run.count == longest_read_run) return false;
  run.requests = {run.requests.data(), run.requests.size() + request.size()};
  ++run.count;
  return true;
}

void ClientConnection::serve() {
  SessionCall call{session_, request_, replies_, errand_};
  command_->serve(call);
}

std::size_t ClientConnection::finish_errand() {
  errand_.is_done = true;
  serve();
  const std::size_t failed_logins = errand_.failed_logins;
  drop_errand();
  return failed_logins;
}

void ClientConnection::drop_errand() {
  errand_ = Errand();
  errand_.request.shrink_to_fit();
  errand_.answer.shrink_to_fit();
}

void ClientConnection::sent() noexcept {
  replies_.clear();
  if (replies_.capacity() > short_part_bytes) replies_.shrink_to_fit();
}

void ClientConnection::drop_input() {
  session_.has_ended = true;
  input_ = InputBuffer();
  drop_errand();
}

}  // namespace piccolo::store
