#include "errors.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "server_impl.hpp"

namespace piccolo::rpc::detail {

namespace {

// For `Method::large_reply_score`. It takes two large messages to confirm a guess, and two small
// ones to refute it.
constexpr unsigned large_message_points = 2;
constexpr unsigned confirming_message_score = 3;
constexpr unsigned message_score_max = 4;
// A handler that has not filled its queue within this time probably only sends now and then.
constexpr Duration guess_time = std::chrono::milliseconds(250);

}  // namespace

void Served::warn_of_stalled_messages() {
  env.log.log(level_of("stalled messages"),
              "A stream's message has waited {} for the memory that other handlers' messages hold; "
              "delivering it anyway (raise `memory_bytes_max`)",
              in_words(long_stream_wait));
}

ServedChannel::ServedChannel(Served& served, Connection& connection, StreamAccount& account,
                             const Caller& from, const Frame& frame, Methods::value_type& named)
    : Channel(served.options, account, *named.second.counts, true),
      Applicant(served.stream_admission, account),
      served_(served),
      name_(named.first),
      method_(named.second),
      received_(served.decoded_messages, account, readable) {
  body = frame.body;
  caller = &from;
  limits = &options;
  pipe = this;
  charge_.add(body.size());
  attach(connection, frame.id);
  ++served_.streams;
}

ServedChannel::~ServedChannel() {
  end_guess();
  --served_.streams;
}

std::size_t ServedChannel::room() const noexcept {
  return served_.stream_admission.room_beside(served_.stream_memory.bytes.running -
                                              charge_.bytes());
}

void ServedChannel::decoded(bool is_valid, const DecodeBudget& budget) {
  if (is_postponed) return postpone(budget.used());
  is_admitted = is_valid;
  if (is_valid) {
    charge_.add(budget.used());
  } else {
    refusal_ = served_.refusal(*caller, id_, name_, Error::bad_request, why_undecodable(budget));
  }
}

std::optional<Result<std::string_view>> ServedChannel::peek() {
  if (received_.is_delivered()) received_.release();
  const std::optional<Result<std::string_view>> message = Channel::peek();
  return message && *message && received_.is_waiting() ? std::nullopt : message;
}

bool ServedChannel::try_pop(std::size_t decoded_bytes) {
  return received_.try_deliver(decoded_bytes) && Channel::try_pop(decoded_bytes);
}

// A small message says nothing about the others if it comes first or after a large one, because it
// is then often a header or the rest of a download.
Task<Result<void>> ServedChannel::send(std::string message) {
  const bool is_first = !largest_sent_;
  largest_sent_ = std::max(largest_sent_.value_or(0), message.size());
  if (message.size() > small_message_bytes) {
    unsigned& score = method_.large_reply_score;
    score = std::min(score + large_message_points, message_score_max);
    method_.reply_estimate = *largest_sent_;
  } else if (!is_first && *largest_sent_ <= small_message_bytes) {
    doubt_guess();
  }
  return Channel::send(std::move(message));
}

void ServedChannel::doubt_guess() noexcept {
  if (method_.large_reply_score > 0) --method_.large_reply_score;
}

// A stream that nobody reads holds one message in its queue, and a second one in `send`.
std::size_t ServedChannel::guess() const noexcept {
  if (method_.large_reply_score < confirming_message_score) return 0;
  return std::min(2 * method_.reply_estimate, options.memory_bytes_max / 4);
}

void ServedChannel::end_guess() noexcept {
  if (guessed_bytes_ == 0) return;
  if (largest_sent_.value_or(0) <= small_message_bytes) doubt_guess();
  if (queued()) served_.env.clock.disarm(*this);
  served_.guessed_stream_bytes -= guessed_bytes_;
  charge_.remove(std::exchange(guessed_bytes_, 0));
}

// Returns false if the stream has ended first.
Task<bool> ServedChannel::wait_for_memory() {
  const Fiber* const fiber = co_await this_fiber();
  Clock& clock = served_.env.clock;
  send_empty_credit();
  for (Duration limit = long_stream_wait; !interruption_ && !fiber->cancel_requested();) {
    if (try_start()) co_return true;
    const Result<void> woken = co_await with_timeout(clock, limit, turn.wait());
    if (woken || woken.error() != std::errc::timed_out) continue;
    limit = Duration::max();
    served_.env.log.log(served_.level_of(name_ + " waits"),
                        "Stream {:?} from [{}] has waited {} for memory; read or close other "
                        "streams, or raise `memory_bytes_max`",
                        name_, caller->address, in_words(long_stream_wait));
  }
  leave_queue();
  co_return false;
}

void ServedChannel::drain() noexcept {
  is_draining = true;
  if (!uses_grace) interrupt(StreamError::drained);
}

void ServedChannel::interrupt(const std::error_code& why) noexcept {
  if (interruption_) return;
  interruption_ = why;
  turn.notify();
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

// Returns the last frame, or nothing if the request has lacked room and must wait again.
Task<std::optional<Frame>> ServedChannel::run_handler() {
  bool may_start = !interruption_ && try_start();
  if (!may_start && !interruption_) may_start = co_await wait_for_memory();
  if (!may_start || interruption_) co_return error_frame(id_, Error::shutting_down);
  charge_.start();
  guessed_bytes_ = guess();
  served_.guessed_stream_bytes += guessed_bytes_;
  charge_.add(guessed_bytes_);
  if (guessed_bytes_ > 0) served_.env.clock.arm(*this, served_.env.clock.now() + guess_time);
  Fiber* const fiber = co_await this_fiber();
  fiber_ = fiber;
  Result<void> outcome;
  std::exception_ptr exception;
  try {
    outcome = co_await method_.stream_handler(*this);
  } catch (...) {
    exception = std::current_exception();
  }
  fiber_ = nullptr;
  received_.release();
  end_guess();
  if (interruption_) fiber->retract_cancel();
  if (std::exchange(is_postponed, false)) {
    charge_.hold_back();
    co_return std::nullopt;
  }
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
  std::optional<Frame> outcome;
  while (!outcome) outcome = co_await run_handler();
  const Frame last = *outcome;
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
