#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <utility>

#include "errors.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "server_impl.hpp"

namespace piccolo::rpc::detail {
namespace {

constexpr std::string_view why_shed = "it could not start soon; see `memory_bytes_max`";
constexpr Duration first_call_wait = std::chrono::milliseconds(500);  // as in `serve_connections`

}  // namespace

LogLevel Served::level_of(const std::string& cause) {
  return lines.try_emplace(cause, LogLevel::warn).first->second.count(env.clock.now());
}

Frame Served::refusal(const Caller& caller, std::uint64_t id, std::string_view name, Error error,
                      std::string_view why) {
  const std::error_code code = error;
  // Clients choose unknown names, so those share one line.
  const std::string cause = fmt::format("{} {}", error == Error::unknown_request ? "" : name, why);
  env.log.log(level_of(cause), "Request {:?} from [{}] failed: {} ({})", name, caller.address,
              in_words(code), why);
  return error_frame(id, error);
}

void Served::handler_threw(const Caller& caller, std::string_view name,
                           const std::exception_ptr& exception) const {
  if (env.failures == nullptr) std::rethrow_exception(exception);
  env.failures->failed_in(exception, fmt::format("Request {:?}", name), caller.address.to_string());
}

Session::Request::Request(Session& session, const Frame& frame, Methods::value_type& named)
    : id(frame.id),
      name(named.first),
      handler(named.second.handler),
      is_long_poll(named.second.is_long_poll),
      counts(*named.second.counts),
      ticket(session.account_, named.second, frame.body.size()) {
  body = frame.body;
  caller = &session.caller_;
  limits = &session.served_.options;
}

void Session::Request::decoded(bool is_valid, const DecodeBudget& budget) {
  if (is_postponed) return ticket.postpone(budget.used());
  ticket.decoded(is_valid ? budget.used() : 0);
  if (!is_valid) why_bad = why_undecodable(budget);
}

Session::Session(Served& served, Stream stream, bool is_wrapped, Hello own)
    : served_(served),
      connection_(served.env, served.options, std::move(stream), *this, true, is_wrapped,
                  std::move(own)),
      caller_{connection_.remote(), &connection_.stream()},
      account_(served.admission, connection_),
      stream_account_(served.stream_memory),
      begins_in_drain_(is_wrapped && is_draining(connection_.stream())),
      tasks_(served.env.executor, served.env.failures) {
  if (served_.sessions - served_.spare.size() >= served_.regular_max) become_spare();
  ++served_.sessions;
}

// There is no goodbye, because a client would come back at once after it.
void Session::become_spare() {
  std::size_t staying = 0;
  Session* oldest_idle = nullptr;
  for (Session* const each : served_.spare) {
    if (each->is_evicted_) continue;
    ++staying;
    if (oldest_idle == nullptr && each->requests_.empty() && each->streams_.empty())
      oldest_idle = each;
  }
  served_.spare.push_back(this);
  if (staying < served_.spare_max || oldest_idle == nullptr) return;
  oldest_idle->is_evicted_ = true;
  oldest_idle->connection_.close(std::make_error_code(std::errc::connection_reset));
}

Session::~Session() {
  std::erase(served_.spare, this);
  served_.stream_pacer.forget(connection_);
  --served_.sessions;
}

Task<void> Session::run(Task<Result<void>> drain_notice) {
  tasks_.spawn(drain_after(std::move(drain_notice)));
  const std::error_code why = co_await connection_.run();
  buffers_changed();
  if (is_canceled(why)) served_.canceled_requests += requests_.size() + streams_.size();
  const bool is_usual = why == Errc::end_of_stream || why == std::errc::connection_reset ||
                        why == std::errc::broken_pipe || is_canceled(why);
  served_.env.log.log(is_usual ? LogLevel::debug : served_.level_of(why.message()),
                      "Closed the connection from [{}]: {}{}", caller_.address, in_words(why),
                      explanation_of(why));
  for (auto& [id, each] : requests_) each.ticket.abandon();
  connection_.channels.close_after(0, std::make_error_code(std::errc::connection_reset));
  tasks_.cancel();
  co_await tasks_.join();
}

// A client only sends requests after the server's hello, so a goodbye right behind that hello would
// refuse the very request for which the client has connected.
Task<void> Session::await_first_request() {
  const Executor::Draining draining(served_.env.executor);
  const Duration longest = std::min(first_call_wait, served_.grace / 2);
  if (last_id_ == 0) co_await with_timeout(served_.env.clock, longest, has_request_.wait());
}

// Takes no more requests, and ends when the open ones are answered.
Task<void> Session::drain_after(Task<Result<void>> notice) {
  if (begins_in_drain_) co_await await_first_request();
  const Result<void> drains = co_await std::move(notice);
  if (!drains) co_return;
  is_draining_ = true;
  connection_.send({.kind = Kind::goodbye, .id = last_id_});
  for (ServedChannel& each : streams_) each.drain();
  finish_if_drained();
}

void Session::finish_if_drained() noexcept {
  if (is_draining_ && requests_.empty() && streams_.empty()) connection_.finish();
}

bool Session::received(const Frame& frame) {
  if (frame.kind == Kind::cancel) {
    cancel(frame.id);
  } else if (frame.is_request() && frame.id > last_id_) {
    last_id_ = frame.id;
    has_request_.notify();
    if (!is_draining_) admit(frame);  // else the goodbye has answered it
  } else {
    return false;
  }
  buffers_changed();
  return true;
}

std::optional<Duration> Session::longest_wait_of(const Frame& request) const {
  if (!served_.admission.sheds_load()) return std::nullopt;
  return Admission::short_wait(request.timeout_ms);
}

bool Session::refuse_unread(const Frame& request) {
  if (request.id <= last_id_) return false;
  last_id_ = request.id;
  if (is_draining_) return true;  // the goodbye has answered it
  if (served_.methods.contains(request.name)) {
    refuse(request, Error::overloaded, why_shed);
  } else {
    refuse(request, Error::unknown_request, "the server has no handler for it");
  }
  buffers_changed();
  return true;
}

void Session::cancel(std::uint64_t id) noexcept {
  if (Channel* const stream = connection_.channels.find(id))
    return stream->close(std::make_error_code(std::errc::operation_canceled));
  connection_.withdraw(id);
  const auto found = requests_.find(id);
  Request* const request = found != requests_.end() ? &found->second : nullptr;
  if (request == nullptr || !request->is_long_poll) served_.admission.caller_gave_up();
  if (request == nullptr || request->ticket.is_abandoned()) return;
  request->ticket.abandon();
  if (request->fiber != nullptr) request->fiber->request_cancel();
}

// Abandoned requests do not count here, because the client cannot know when their handlers end.
void Session::admit(const Frame& frame) {
  const Options& options = served_.options;
  const auto method = served_.methods.find(frame.name);
  if (method == served_.methods.end())
    return refuse(frame, Error::unknown_request, "the server has no handler for it");
  const bool is_stream = method->second.stream_handler != nullptr;
  if (is_stream != (frame.kind == Kind::open))
    return refuse(
        frame, Error::bad_request,
        is_stream ? "it is a stream here, and not a call" : "it is a call here, and not a stream");
  if (is_stream) return admit_stream(frame, *method);
  if (account_.awaited() >= options.requests_per_connection_max)
    return refuse(frame, Error::overloaded, "at `requests_per_connection_max`");
  if (served_.admission.awaited() >= options.requests_max)
    return refuse(frame, Error::overloaded, "at `requests_max`");
  const auto request = requests_.try_emplace(requests_.end(), frame.id, *this, frame, *method);
  tasks_.spawn(execute(request, frame.timeout_ms));
}

void Session::admit_stream(const Frame& frame, Methods::value_type& named) {
  if (connection_.channels.by_id.size() >= served_.options.streams_per_connection_max)
    return refuse(frame, Error::overloaded, "at `streams_per_connection_max`");
  if (served_.streams >= served_.options.streams_max)
    return refuse(frame, Error::overloaded, "at `streams_max`");
  if (!served_.stream_admission.has_room_to_wait(stream_account_, frame.body.size()))
    return refuse(frame, Error::overloaded, "too many large requests wait; see `memory_bytes_max`");
  const auto stream = streams_.emplace(streams_.end(), served_, connection_, stream_account_,
                                       caller_, frame, named);
  tasks_.spawn(execute_stream(stream, frame.timeout_ms));
}

Task<void> Session::execute_stream(std::list<ServedChannel>::iterator stream,
                                   std::uint32_t timeout_ms) {
  try {
    co_await stream->run(timeout_ms);
  } catch (...) {
    connection_.close(Error::handler_failed);  // or its client would wait for the end forever
    throw;
  }
  streams_.erase(stream);
  finish_if_drained();
}

void Session::refuse(const Frame& frame, Error error, std::string_view why) {
  served_.counts.of(error == Error::unknown_request ? "(unknown)" : frame.name)
      .add(Duration(0), error);
  connection_.send(served_.refusal(caller_, frame.id, frame.name, error, why));
}

Task<void> Session::execute(Requests::iterator place, std::uint32_t timeout_ms) {
  Request* const request = &place->second;
  Fiber* const fiber = co_await this_fiber();
  request->fiber = fiber;
  Admission::Ticket& ticket = request->ticket;
  const TimePoint began = served_.env.clock.now();
  std::error_code error = std::make_error_code(std::errc::operation_canceled);
  std::exception_ptr exception;
  try {
    std::optional<Deadline> deadline;
    if (timeout_ms > 0)
      deadline.emplace(*fiber, served_.env.clock, std::chrono::milliseconds(timeout_ms));
    Result<std::string> reply;
    for (bool is_due = true; is_due; is_due = std::exchange(request->is_postponed, false)) {
      if (!ticket.is_abandoned() && !ticket.try_start()) {
        const bool has_turn = co_await ticket.wait_for_turn(timeout_ms);
        request->is_shed = !has_turn;
      }
      reply = failure(std::errc::operation_canceled);
      if (!ticket.is_abandoned() && !fiber->cancel_requested() && !request->is_shed)
        reply = co_await request->handler(*request);
    }
    if (reply) ticket.replied(reply->size());
    if (!reply && deadline && deadline->expired() && is_canceled(reply.error())) {
      if (!ticket.is_abandoned() && !request->is_long_poll) served_.admission.caller_gave_up();
      reply = failure(std::errc::timed_out);
    }
    if (!ticket.is_abandoned() && connection_.is_open()) {
      const Frame answer = answer_to(*request, reply);
      connection_.send(answer);
      error = answer.kind == Kind::error ? error_of(answer) : std::error_code();
    }
  } catch (...) {
    exception = std::current_exception();
    error = Error::handler_failed;
  }
  request->counts.add(served_.env.clock.now() - began, error);
  const std::uint64_t id = request->id;
  const std::string& name = request->name;
  requests_.erase(place);
  if (exception) connection_.send(error_frame(id, Error::handler_failed));
  finish_if_drained();
  buffers_changed();
  if (exception) served_.handler_threw(caller_, name, exception);
}

Frame Session::answer_to(const Request& request, const Result<std::string>& reply) {
  const auto refusal = [&](Error error, std::string_view why) {
    return served_.refusal(caller_, request.id, request.name, error, why);
  };
  if (request.is_shed) return refusal(Error::overloaded, why_shed);
  if (!request.why_bad.empty()) return refusal(Error::bad_request, request.why_bad);
  if (reply && reply->size() > connection_.theirs().message_bytes_max)
    return refusal(Error::reply_too_long, "raise the caller's `message_bytes_max`");
  if (reply) return {.kind = Kind::reply, .id = request.id, .body = *reply};
  if (const std::optional<Frame> frame = handler_error_frame(request.id, reply.error()))
    return *frame;
  return refusal(Error::handler_failed, error_name(reply.error()));
}

}  // namespace piccolo::rpc::detail
