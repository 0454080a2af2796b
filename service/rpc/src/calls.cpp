#include "calls.hpp"

#include <new>
#include <utility>

#include "caller_channel.hpp"
#include "errors.hpp"

namespace piccolo::rpc::detail {

std::error_code CallQueue::never_sent() noexcept {
  try {
    if (!has_started)
      env.log.log(not_started.count(env.clock.now()),
                  "A call of [{}] waited in vain: spawn `run()` of its rpc::Peer", address);
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): only a hint is lost
  }
  return std::make_error_code(std::errc::not_connected);
}

void CallQueue::send_waiting() noexcept {
  while (!waiting_streams.empty() && link != nullptr && link->connection().is_open() &&
         !link->connection().is_congested())
    waiting_streams.front()->open(*link);
  while (!waiting.empty() && link != nullptr && link->has_room()) {
    Call& next = order.is_newest_next() ? *waiting.back() : *waiting.front();
    next.leave_queue();
    // A caller that was canceled has been woken already.
    if (!next.caller_.cancel_requested()) link->send(next, next.deadline_ - env.clock.now());
  }
}

void CallQueue::fail_waiting(const std::error_code& error) noexcept {
  while (!waiting_streams.empty()) waiting_streams.front()->close(error);
  while (!waiting.empty()) {
    Call& next = *waiting.front();
    next.leave_queue();
    if (!next.caller_.cancel_requested()) next.finish(failure(error));
  }
}

Call::Call(CallQueue& queue, const Fiber& caller, std::string_view name, std::string body,
           Duration timeout)
    : queue_(queue), caller_(caller), name_(name), body_(std::move(body)) {
  if (caller.cancel_requested()) return;
  if (queue.link != nullptr && queue.link->has_room()) {
    queue.link->send(*this, timeout);
    return;
  }
  deadline_ = saturating_add(queue.env.clock.now(), timeout);
  place_ = queue.waiting.insert(queue.waiting.end(), this);
}

Call::~Call() {
  if (place_) leave_queue();
  const bool is_late = !result || (!*result && result->error() == std::errc::timed_out);
  if (is_late && !queue_.waiting.empty()) queue_.order.caller_gave_up();
  if (link_ != nullptr) link_->give_up(id_);
}

void Call::leave_queue() noexcept { queue_.waiting.erase(*std::exchange(place_, std::nullopt)); }

void Call::finish(Result<std::string> outcome) noexcept {
  link_ = nullptr;
  result = std::move(outcome);
  finished.notify();
}

Link::Link(CallQueue& queue, const Options& options, Stream stream, bool is_wrapped, Status& status)
    : queue_(queue),
      status_(status),
      connection_(queue.env, options, std::move(stream), *this, false, is_wrapped,
                  {.identity = queue.own_identity}) {
  queue.link = this;
}

Link::~Link() {
  const std::error_code reset = std::make_error_code(std::errc::connection_reset);
  fail_calls_after(0, reset);
  retire(reset);
  connection_.channels.close_after(0, reset);
}

Task<void> Link::run() {
  const std::error_code why = co_await connection_.run();
  retire(why);
}

void Link::retire(const std::error_code& why) noexcept {
  if (retired_) return;
  status_.retired = retired_ = why;
  status_.changed.notify();
  queue_.link = nullptr;
  buffers_changed();
}

bool Link::has_room() const noexcept {
  return connection_.is_open() && calls_.size() < connection_.theirs().requests_max &&
         !connection_.is_congested();
}

void Link::send(Call& call, Duration timeout) noexcept {
  queue_.order.took_one();
  const std::string body = std::move(call.body_);
  if (body.size() > connection_.theirs().message_bytes_max)
    return call.finish(failure(make_error_code(Error::request_too_long)));
  call.id_ = ++queue_.last_id;
  try {
    calls_.emplace(call.id_, &call);
    connection_.send({.kind = Kind::request,
                      .id = call.id_,
                      .timeout_ms = whole_milliseconds(timeout),
                      .name = call.name_,
                      .body = body});
    call.link_ = this;
    call.sent_to = connection_.remote();
  } catch (const std::bad_alloc&) {
    calls_.erase(call.id_);
    call.finish(failure(std::errc::not_enough_memory));
  }
}

void Link::give_up(std::uint64_t id) noexcept {
  calls_.erase(id);
  try {
    if (!connection_.withdraw(id)) connection_.send({.kind = Kind::cancel, .id = id});
  } catch (const std::bad_alloc&) {
    connection_.close(std::make_error_code(std::errc::not_enough_memory));
  }
  buffers_changed();
}

// Nothing has been sent yet apart from the hello, so a wrong server never sees a request.
void Link::opened() {
  queue_.server_identity = connection_.theirs().identity;
  if (queue_.check_server) {
    if (const std::error_code why = queue_.check_server(connection_.theirs()))
      return connection_.close(why);
  }
  status_.opened_at = queue_.env.clock.now();
  status_.changed.notify();
  buffers_changed();
}

void Link::buffers_changed() noexcept {
  if (retired_ && calls_.empty() && connection_.channels.by_id.empty()) connection_.close(retired_);
  queue_.send_waiting();
}

bool Link::received(const Frame& frame) {
  if (frame.kind == Kind::goodbye) {
    fail_calls_after(frame.id, Error::shutting_down);
    retire(Error::shutting_down);
    connection_.channels.close_after(frame.id, Error::shutting_down);
  } else if (frame.kind != Kind::reply && frame.kind != Kind::error) {
    return false;
  } else if (const auto call = calls_.find(frame.id); call != calls_.end()) {
    call->second->finish(frame.kind == Kind::reply ? Result<std::string>(frame.body)
                                                   : failure(error_of(frame)));
    calls_.erase(call);
  } else if (Channel* const stream = connection_.channels.find(frame.id)) {
    if (frame.kind == Kind::reply) return false;
    const std::error_code error = stream_error_of(frame);
    stream->close(error);
    if (error == Error::unknown_request && !retired_) {
      status_.may_have_moved = true;
      status_.changed.notify();
    }
  }
  buffers_changed();
  return true;
}

void Link::fail_calls_after(std::uint64_t id, const std::error_code& error) noexcept {
  for (auto call = calls_.upper_bound(id); call != calls_.end(); call = calls_.erase(call)) {
    connection_.withdraw(call->first);
    call->second->finish(failure(error));
  }
}

}  // namespace piccolo::rpc::detail
