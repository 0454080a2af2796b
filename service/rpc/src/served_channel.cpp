#include "errors.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "server_impl.hpp"

namespace piccolo::rpc::detail {

ServedChannel::ServedChannel(Served& served, Connection& connection, const Caller& from,
                             const Frame& frame, const Methods::value_type& named)
    : Channel(served.options, served.stream_memory, *named.second.counts),
      served_(served),
      name_(named.first),
      handler_(named.second.stream_handler),
      encoded_bytes_(frame.body.size()) {
  body = frame.body;
  caller = &from;
  limits = &options;
  pipe = this;
  attach(connection, frame.id);
  ++served_.streams;
}

ServedChannel::~ServedChannel() {
  --served_.streams;
  memory_.requests.used -= request_bytes_;
}

void ServedChannel::decoded(bool is_valid, const DecodeBudget& budget) {
  const std::size_t bytes = encoded_bytes_ + budget.used();
  is_admitted = is_valid && memory_.requests.try_take(bytes);
  if (is_admitted) {
    request_bytes_ = bytes;
  } else if (is_valid) {
    refusal_ = served_.refusal(*caller, id_, name_, Error::overloaded, "at `memory_bytes_max`");
  } else {
    refusal_ = served_.refusal(*caller, id_, name_, Error::bad_request, why_undecodable(budget));
  }
}

void ServedChannel::drain() noexcept {
  is_draining = true;
  if (!uses_grace) interrupt(StreamError::drained);
}

void ServedChannel::interrupt(const std::error_code& why) noexcept {
  if (interruption_) return;
  interruption_ = why;
  if (fiber_ != nullptr) fiber_->request_cancel();
}

Frame ServedChannel::last_frame_for(const Result<void>& outcome) {
  if (refusal_) return *refusal_;
  if (interruption_ == StreamError::drained) return error_frame(id_, interruption_);
  if (interruption_) {
    const LogLevel level = served_.level_of(name_ + error_name(interruption_));
    served_.env.log.log(level,
                        "Stream {:?} from [{}] failed: {} (use the same fields and "
                        "`message_bytes_max` on both sides)",
                        name_, caller->address, in_words(interruption_));
    return handler_error_frame(id_, interruption_).value();
  }
  if (outcome) return {.kind = Kind::end};
  if (outcome.error() == Errc::end_of_stream)
    return served_.refusal(*caller, id_, name_, Error::handler_failed,
                           "it returned `end_of_stream`; return success if the stream is complete");
  if (const std::optional<Frame> frame = handler_error_frame(id_, outcome.error())) return *frame;
  return served_.refusal(*caller, id_, name_, Error::handler_failed, error_name(outcome.error()));
}

// Returns the last frame.
Task<Frame> ServedChannel::run_handler() {
  if (interruption_) co_return error_frame(id_, Error::shutting_down);
  Fiber* const fiber = co_await this_fiber();
  fiber_ = fiber;
  Result<void> outcome;
  std::exception_ptr exception;
  try {
    outcome = co_await handler_(*this);
  } catch (...) {
    exception = std::current_exception();
  }
  fiber_ = nullptr;
  if (interruption_) fiber->retract_cancel();
  if (exception) served_.handler_threw(*caller, name_, exception);
  if (exception || why_closed_ || fiber->cancel_requested())
    co_return error_frame(id_, Error::handler_failed);
  co_return last_frame_for(outcome);
}

Task<void> ServedChannel::run(std::uint32_t timeout_ms) {
  Clock& clock = served_.env.clock;
  const TimePoint began = clock.now();
  Fiber* const fiber = co_await this_fiber();
  std::optional<Deadline> deadline;
  if (timeout_ms > 0) deadline.emplace(*fiber, clock, std::chrono::milliseconds(timeout_ms));
  const Frame last = co_await run_handler();
  if (!fiber->cancel_requested()) finish_with(last);
  while (!why_closed_ && !fiber->cancel_requested()) co_await writable_.wait();
  if (!why_closed_) {
    const std::error_code late = std::make_error_code(std::errc::timed_out);
    connection_->send(handler_error_frame(id_, late).value());
    close(late);
  }
  std::error_code error = why_closed_;
  if (error == Errc::end_of_stream)
    error = last.kind == Kind::error ? stream_error_of(last) : std::error_code();
  counts_.add(clock.now() - began, error);
}

}  // namespace piccolo::rpc::detail
