#include "admission.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "piccolo/core/with_timeout.hpp"
#include "stream_memory.hpp"

namespace piccolo::rpc::detail {
namespace {

constexpr std::size_t default_running_max = 4096;
// Replies up to this size never wait for the large ones of other connections.
constexpr std::size_t small_reply_bytes = std::size_t{16} << 10U;
constexpr std::size_t modest_share = 8;
// A smaller reply lowers the estimate by an eighth.
constexpr std::size_t estimate_decay = 8;
// For `Method::large_reply_score`. Four large replies in a row confirm an estimate.
constexpr unsigned large_reply_points = 4;
constexpr unsigned confirming_score = 16;
constexpr unsigned score_max = 32;
// Handlers may wait for requests that are still queued, as long polls do. So while none of them
// replies, their estimate is halved at this interval; more slowly if their last reply was large.
constexpr Duration guess_half_life = std::chrono::milliseconds(250);
constexpr Duration estimate_half_life = std::chrono::seconds(5);
// After starting handlers for so long, the loop reads cancellations and newer requests.
constexpr Duration start_slice = std::chrono::milliseconds(1);
// The pause before a search of the queue, for each request in it, so that searching stays cheap.
constexpr Duration search_pause = std::chrono::nanoseconds(50);

}  // namespace

// ---- input ----

Admission::Account::~Account() {
  if (is_paused_) std::erase(admission_.paused_, this);
  charge(0, 0);
}

bool Admission::Account::pause() {
  if (!is_paused_) admission_.paused_.push_back(this);
  is_paused_ = true;
  return false;
}

// A large request is in a buffer that has been counted already.
bool Admission::Account::may_take_request() {
  return input_bytes_ > 0 || admission_.encoded_bytes_ < admission_.half_ || pause();
}

// Incomplete frames can fill the budget, so one connection at a time may exceed it.
bool Admission::Account::may_buffer(std::size_t more_bytes) {
  Admission& all = admission_;
  if (all.input_bytes_ + all.encoded_bytes_ + more_bytes <= all.half_) return true;
  if (all.overdrawing_ == nullptr && all.encoded_bytes_ < all.half_) all.overdrawing_ = this;
  return all.overdrawing_ == this || pause();
}

void Admission::Account::buffers_changed() noexcept {
  const bool is_open = connection_.is_open();
  charge(is_open ? connection_.input_bytes() : 0, is_open ? connection_.output_bytes() : 0);
}

void Admission::Account::charge(std::size_t input, std::size_t output) noexcept {
  const std::size_t input_before = std::exchange(input_bytes_, input);
  const std::size_t output_before = std::exchange(output_bytes_, output);
  admission_.input_bytes_ += input - input_before;
  admission_.output_bytes_ += output - output_before;
  if (input == 0 && admission_.overdrawing_ == this) admission_.overdrawing_ = nullptr;
  if (input < input_before) admission_.input_freed();
  if (output < output_before) admission_.work_changed();
}

void Admission::input_freed() noexcept {
  if (encoded_bytes_ >= half_) return;
  for (Account* const each : paused_) {
    each->is_paused_ = false;
    each->connection_.resume();
  }
  paused_.clear();
}

// ---- requests ----

Admission::Ticket::Ticket(Account& account, Method& method, std::size_t encoded_bytes) noexcept
    : admission_(account.admission_),
      account_(account),
      method_(method),
      encoded_bytes_(encoded_bytes) {
  admission_.encoded_bytes_ += encoded_bytes;
  ++admission_.not_running_;
  ++admission_.awaited_;
  ++account_.awaited_;
}

Admission::Ticket::~Ticket() {
  abandon();
  admission_.encoded_bytes_ -= encoded_bytes_;
  admission_.decoded_bytes_ -= decoded_bytes_;
  if (decoded_bytes_ > small_message_bytes) --admission_.large_requests_;
  if (state_ == State::waiting) admission_.queue_.erase(place_);
  if (state_ == State::running) stop_running();
  --admission_.not_running_;
  admission_.input_freed();
  admission_.work_changed();
}

void Admission::Ticket::stop_running() noexcept {
  PICCOLO_ASSERT(state_ == State::running, "only a request that runs can stop");
  state_ = State::received;
  admission_.reserved_bytes_ -= method_.reply_estimate;
  admission_.running_bytes_ -= encoded_bytes_;
  --admission_.running_;
  ++admission_.not_running_;
  --account_.running_;
  --method_.running;
  if (admission_.starting_ == this) admission_.starting_ = nullptr;
}

void Admission::Ticket::abandon() noexcept {
  if (std::exchange(is_abandoned_, true)) return;
  --admission_.awaited_;
  --account_.awaited_;
}

// Under overload each request joins the queue, so that the newest of all connections goes first. So
// does one whose handler is slow, because a backlog in the sockets would hide the overload.
bool Admission::Ticket::try_start() {
  if (method_.is_long_poll) return true;
  Admission& all = admission_;
  if (all.queue_.empty() && all.starting_ == nullptr && !all.order_.is_overloaded() &&
      !method_.is_slow && all.may_start(*this)) {
    all.start(*this);
    return true;
  }
  place_ = all.queue_.insert(all.queue_.end(), this);
  state_ = State::waiting;
  all.work_changed();
  return false;
}

// A request that could start, but is behind many others in the queue, gets a second period.
Task<bool> Admission::Ticket::wait_for_turn(std::uint32_t timeout_ms) {
  const Fiber* const fiber = co_await this_fiber();
  const auto still_waits = [&] { return state_ == State::waiting && !fiber->cancel_requested(); };
  const Duration period = short_wait(timeout_ms);
  if (still_waits()) co_await with_timeout(admission_.clock_, period, turn_.wait());
  if (!still_waits()) co_return true;
  is_overdue_ = true;
  admission_.work_changed();
  if (!admission_.sheds_load()) {
    co_await turn_.wait();
    co_return true;
  }
  if (admission_.may_start(*this)) co_await with_timeout(admission_.clock_, period, turn_.wait());
  if (!still_waits()) co_return true;
  admission_.caller_gave_up();
  co_return false;
}

// The requests in the queue may hold much of the memory, and only free it once they have run. So
// they cannot take away from the half for work, and one large request can always be decoded.
std::size_t Admission::Ticket::room() const noexcept {
  const Admission& all = admission_;
  if (all.large_requests_ == 0 || method_.is_long_poll) return SIZE_MAX;
  return std::max({small_message_bytes, left_of(all.half_, all.decoded_bytes_),
                   left_of(all.options_.memory_bytes_max, all.memory_bytes())});
}

void Admission::Ticket::postpone(std::size_t bytes) noexcept {
  needed_room_ = room_for_next_attempt(needed_room_, bytes, admission_.options_.memory_bytes_max);
  stop_running();
  admission_.work_changed();
}

void Admission::Ticket::decoded(std::size_t bytes) noexcept {
  decoded_bytes_ = bytes;
  if (bytes > small_message_bytes) ++admission_.large_requests_;
  admission_.decoded_bytes_ += bytes;
  if (admission_.starting_ != this) return;
  admission_.starting_ = nullptr;
  if (admission_.clock_.now() - admission_.slice_began_ < start_slice)
    return admission_.start_next();
  admission_.work_changed();
}

void Admission::Ticket::replied(std::size_t bytes) noexcept {
  const std::size_t before = method_.reply_estimate;
  method_.is_slow = !method_.only_waits && admission_.clock_.now() - started_at_ >= start_slice;
  method_.has_large_replies = bytes > small_reply_bytes;
  unsigned& score = method_.large_reply_score;
  score = method_.has_large_replies ? std::min(score + large_reply_points, score_max)
                                    : score - std::min(score, 1U);
  admission_.set_estimate(method_, std::max(bytes, before - before / estimate_decay));
}

// ---- the queue ----

Admission::Admission(Clock& clock, const Options& options, Methods& methods) noexcept
    : clock_(clock),
      options_(options),
      methods_(methods),
      half_(options.memory_bytes_max / 2),
      running_max_(options.requests_max == Options::unset ? default_running_max
                                                          : options.requests_max) {}

// This leaves the client most of its time for another server.
Duration Admission::short_wait(std::uint32_t timeout_ms) noexcept {
  constexpr Duration longest = std::chrono::seconds(1);
  const Duration timeout = std::chrono::milliseconds(timeout_ms);
  return timeout_ms == 0 ? longest : std::min(timeout / 8, longest);
}

void Admission::set_estimate(Method& method, std::size_t bytes) noexcept {
  reserved_bytes_ += method.running * (bytes - std::exchange(method.reply_estimate, bytes));
  if (bytes > small_reply_bytes) method.estimated_at = clock_.now();
}

bool Admission::may_start(const Ticket& ticket) const noexcept {
  const Account& account = ticket.account_;
  if (running_ >= running_max_ || decoded_bytes_ >= half_ ||
      account.running_ >= options_.requests_per_connection_max ||
      account.connection_.is_congested() || ticket.needed_room_ > ticket.room())
    return false;
  // A limit that the user has chosen also counts the request that is about to start.
  if (sheds_load() && running_ > 0 && running_bytes_ + ticket.encoded_bytes_ > half_) return false;
  const Method& method = ticket.method_;
  if (method.reply_estimate <= small_reply_bytes ||
      (method.running == 0 && !method.has_large_replies))
    return true;
  // Slow clients cannot take the extra part, which is for connections that use little.
  const bool is_modest =
      account.output_bytes_ + account.running_ * method.reply_estimate <= half_ / modest_share;
  const bool ignores_guess = ticket.is_overdue_ && method.large_reply_score < confirming_score;
  return decoded_bytes_ + output_bytes_ + (ignores_guess ? 0 : reserved_bytes_) <
         half_ + (is_modest || ignores_guess ? half_ / 2 : 0);
}

void Admission::start(Ticket& ticket) noexcept {
  Method& method = ticket.method_;
  ticket.started_at_ = clock_.now();
  if (method.running == 0) method.estimated_at = ticket.started_at_;  // its half-life begins
  ticket.state_ = Ticket::State::running;
  reserved_bytes_ += method.reply_estimate;
  running_bytes_ += ticket.encoded_bytes_;
  --not_running_;
  ++running_;
  ++ticket.account_.running_;
  ++method.running;
}

Admission::Ticket* Admission::next_in_queue() const noexcept {
  if (running_ >= running_max_) return nullptr;
  const auto search = [this](const auto& begin, const auto& end) -> Ticket* {
    const auto found = std::find_if(begin, end, [this](const Ticket* each) {
      return !each->is_abandoned_ && may_start(*each);
    });
    return found != end ? *found : nullptr;
  };
  return order_.is_newest_next() ? search(queue_.rbegin(), queue_.rend())
                                 : search(queue_.begin(), queue_.end());
}

// One at a time, because the size of a decoded request is only known afterwards.
void Admission::start_next() noexcept {
  if (starting_ != nullptr || queue_.empty()) return;
  Ticket* const next = next_in_queue();
  if (next == nullptr) return schedule(guess_half_life);
  order_.took_one();
  queue_.erase(next->place_);
  start(*next);
  starting_ = next;
  next->turn_.notify();
}

void Admission::work_changed() noexcept {
  if (!queue_.empty()) return schedule(search_pause * static_cast<std::int64_t>(queue_.size()));
  if (queued()) clock_.disarm(*this);
}

void Admission::schedule(Duration after) noexcept {
  const TimePoint at = clock_.now() + after;
  if (queued() && fires_at_ <= at) return;
  if (queued()) clock_.disarm(*this);
  fires_at_ = at;
  try {
    clock_.arm(*this, at);
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the next change tries again
  }
}

void Admission::fire() noexcept {
  slice_began_ = clock_.now();
  for (auto& [name, method] : methods_) {
    const Duration half_life = method.has_large_replies ? estimate_half_life : guess_half_life;
    if (method.running > 0 && method.reply_estimate > small_reply_bytes &&
        slice_began_ - method.estimated_at >= half_life)
      set_estimate(method, method.reply_estimate / 2);
  }
  start_next();
}

}  // namespace piccolo::rpc::detail
