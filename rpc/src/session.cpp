#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <utility>

#include "errors.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "server_impl.hpp"

namespace piccolo::rpc::detail {

LogLevel Served::level_of(const std::error_code& cause) {
  return lines.try_emplace(error_name(cause), LogLevel::warn).first->second.count(env.clock.now());
}

void Served::limit_memory() noexcept {
  while (memory_bytes > options.memory_bytes_max)
    (*std::ranges::max_element(sessions, {}, &Session::charged_bytes))->drop();
}

Session::Session(Served& served, Stream stream, bool is_wrapped)
    : served_(served),
      connection_(served.env, served.options, std::move(stream), *this, true, is_wrapped),
      caller_{connection_.remote(), &connection_.stream()},
      place_(served.sessions.insert(served.sessions.end(), this)),
      tasks_(served.env.executor, served.env.failures) {}

Session::~Session() {
  served_.requests -= requests_.size();
  served_.request_bytes -= request_bytes_;
  served_.memory_bytes -= charged_bytes_;
  served_.sessions.erase(place_);
}

Task<void> Session::run() {
  const std::error_code why = co_await connection_.run();
  served_.memory_bytes -= std::exchange(charged_bytes_, 0);
  const bool is_usual = why == Errc::end_of_stream || why == std::errc::connection_reset ||
                        why == std::errc::broken_pipe || is_canceled(why);
  served_.env.log.log(is_usual ? LogLevel::debug : served_.level_of(why),
                      "Closed the connection from [{}]: {}{}", caller_.address, in_words(why),
                      explanation_of(why));
  tasks_.cancel();
  co_await tasks_.join();
}

void Session::drain() {
  is_draining_ = true;
  connection_.send({.kind = Kind::goodbye, .id = last_id_});
  if (requests_.empty()) connection_.finish();
}

void Session::drop() noexcept {
  served_.memory_bytes -= std::exchange(charged_bytes_, 0);
  connection_.close(Error::overloaded);
}

void Session::buffers_changed() noexcept {
  const std::size_t bytes =
      connection_.is_open() ? connection_.buffered_bytes() + request_bytes_ : 0;
  served_.memory_bytes += bytes - std::exchange(charged_bytes_, bytes);
  served_.limit_memory();
}

bool Session::received(const Frame& frame) {
  if (frame.kind == Kind::cancel) {
    const auto request = std::ranges::find(requests_, frame.id, &Request::id);
    if (request == requests_.end() || std::exchange(request->is_abandoned, true)) return true;
    if (request->fiber != nullptr) request->fiber->request_cancel();
    return true;
  }
  if (frame.kind != Kind::request || frame.id <= last_id_) return false;
  last_id_ = frame.id;
  if (!is_draining_) admit(frame);  // else the goodbye has answered it
  buffers_changed();
  return true;
}

void Session::admit(const Frame& frame) {
  const Options& options = served_.options;
  const auto handler = served_.handlers.find(frame.name);
  if (handler == served_.handlers.end())
    return refuse(frame.id, frame.name, Error::unknown_request, "the server has no handler for it");
  const std::size_t bytes = frame.body.size();
  if (requests_.size() >= options.requests_per_connection_max)
    return refuse(frame.id, frame.name, Error::overloaded, "at `requests_per_connection_max`");
  if (served_.requests >= options.requests_max)
    return refuse(frame.id, frame.name, Error::overloaded, "at `requests_max`");
  if (served_.request_bytes + bytes > options.memory_bytes_max / 2)
    return refuse(frame.id, frame.name, Error::overloaded, "at half of `memory_bytes_max`");
  const auto request = requests_.insert(requests_.end(), {.id = frame.id, .bytes = bytes});
  ++served_.requests;
  served_.request_bytes += bytes;
  request_bytes_ += bytes;
  tasks_.spawn(execute(request, &*handler, std::string(frame.body), frame.timeout_ms));
}

void Session::refuse(std::uint64_t id, std::string_view name, Error error, std::string_view why) {
  const std::error_code code = error;
  served_.env.log.log(served_.level_of(code), "Request {:?} from [{}] failed: {} ({})", name,
                      caller_.address, in_words(code), why);
  connection_.send(error_frame(id, error));
}

Task<void> Session::execute(Requests::iterator request, const Handler* handler, std::string body,
                            std::uint32_t timeout_ms) {
  Fiber* const fiber = co_await this_fiber();
  request->fiber = fiber;
  std::exception_ptr exception;
  try {
    std::optional<Deadline> deadline;
    if (timeout_ms > 0)
      deadline.emplace(*fiber, served_.env.clock, std::chrono::milliseconds(timeout_ms));
    bool is_decoded = true;
    Result<std::string> reply = failure(std::errc::operation_canceled);
    if (!request->is_abandoned && !fiber->cancel_requested())
      reply = co_await handler->second(std::move(body), caller_, &is_decoded);
    if (!is_decoded) {
      refuse(request->id, handler->first, Error::bad_request, "use the same fields on both sides");
    } else if (!reply && deadline && deadline->expired() && is_canceled(reply.error())) {
      answer(request->id, handler->first, failure(std::errc::timed_out));
    } else if (!request->is_abandoned && connection_.is_open()) {
      answer(request->id, handler->first, reply);
    }
  } catch (...) {
    exception = std::current_exception();
  }
  if (exception) connection_.send(error_frame(request->id, Error::handler_failed));
  remove(request);
  if (exception) std::rethrow_exception(exception);
}

void Session::answer(std::uint64_t id, std::string_view name, const Result<std::string>& reply) {
  if (reply && reply->size() > connection_.theirs().message_bytes_max)
    return refuse(id, name, Error::reply_too_long, "raise the caller's `message_bytes_max`");
  if (reply) return connection_.send({.kind = Kind::reply, .id = id, .body = *reply});
  if (const std::optional<Frame> frame = handler_error_frame(id, reply.error()))
    return connection_.send(*frame);
  refuse(id, name, Error::handler_failed, error_name(reply.error()));
}

void Session::remove(Requests::iterator request) noexcept {
  --served_.requests;
  served_.request_bytes -= request->bytes;
  request_bytes_ -= request->bytes;
  requests_.erase(request);
  if (is_draining_ && requests_.empty()) connection_.finish();
  buffers_changed();
}

}  // namespace piccolo::rpc::detail
