#include "piccolo/core/detail/closer.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/detail/stream_layer.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace detail {
namespace {

// Linux has no event for an acknowledgement, so it is polled, with backoff.
constexpr Duration first_poll = std::chrono::milliseconds(1);
constexpr Duration longest_poll = std::chrono::milliseconds(250);
constexpr std::size_t discarded_bytes = std::size_t{16} << 10U;

Task<Result<void>> discard_until_delivered(Clock& clock, Stream& stream, CloseTimes times,
                                           bool* is_delivered) {
  Fiber* const fiber = co_await this_fiber();
  const ByteBuffer discarded(discarded_bytes);
  std::uint64_t unacknowledged = UINT64_MAX;
  TimePoint progressed = clock.now();
  TimePoint heard = progressed;
  bool has_peer_closed = false;
  for (Duration poll = first_poll;; poll = std::min(2 * poll, longest_poll)) {
    const StreamBackend::Progress progress = stream.backend()->progress();
    if (progress.is_lost) co_return failure(std::errc::connection_reset);
    const TimePoint now = clock.now();
    if (progress.unacknowledged < unacknowledged) progressed = heard = now;
    if (times.input_is_progress) progressed = heard;
    unacknowledged = progress.unacknowledged;
    if (is_delivered != nullptr) *is_delivered = unacknowledged == 0;
    const bool is_late = now - progressed >= times.timeout;
    // A peer that is still sending would be reset, and would lose what it has not read yet.
    const bool is_talking =
        !has_peer_closed && now - heard < std::min(times.linger, times.timeout / 2);
    if (is_late && (unacknowledged > 0 || is_talking)) co_return failure(std::errc::timed_out);
    const bool is_quiet = has_peer_closed || now - heard >= times.linger;
    if (is_late || (unacknowledged == 0 && !progress.is_buffered && is_quiet))
      co_return Result<void>();
    const Duration wait = std::min(poll, times.timeout - (now - progressed));
    if (has_peer_closed) {
      const auto slept = co_await clock.sleep_for(wait);
      if (!slept) co_return slept;
      continue;
    }
    const Deadline deadline(*fiber, clock, wait);
    const auto got = co_await stream.read_some(discarded.bytes());
    if (!got && !(deadline.expired() && is_canceled(got.error()))) co_return failure(got.error());
    if (got) heard = clock.now();
    has_peer_closed = got == 0U;
  }
}

}  // namespace

Task<Result<void>> close_in_order(Clock& clock, Stream stream, CloseTimes times,
                                  bool* is_delivered) {
  if (!stream.is_open()) co_return failure(std::errc::bad_file_descriptor);
  const Fiber* const fiber = co_await this_fiber();
  const Executor::Draining draining(fiber->executor());
  StreamLayer::begin_close(stream);
  static_cast<void>(stream.shutdown_send());  // if the peer is gone, `progress` tells what is lost
  const Result<void> delivered =
      co_await discard_until_delivered(clock, stream, times, is_delivered);
  StreamLayer::close_now(stream);
  co_return delivered;
}

void Closer::close(Stream stream) noexcept {
  if (!closing_.empty() && closing_.size() >= streams_max_) {
    auto victim = std::ranges::find_if(closing_, &Closing::is_delivered);
    if (victim == closing_.end()) victim = closing_.begin();
    victim->is_given_up = true;
    victim->fiber->request_cancel();
    given_up_.splice(given_up_.end(), closing_, victim);
  }
  StreamLayer::begin_close(stream);
  try {
    List added(1);
    added.front().fiber = &fibers_.spawn(run(std::move(stream), added.begin()));
    closing_.splice(closing_.end(), added);
  } catch (const std::bad_alloc&) {
    loss_ = std::make_error_code(std::errc::not_enough_memory);
  }
}

Task<void> Closer::run(Stream stream, List::iterator place) {
  // A peer to which nothing was written has nothing to lose. If it goes on sending, it should get
  // its reset at once. An answer is not enough for that, because it may only be the first of many.
  const bool is_unused = !StreamLayer::has_written(stream);
  CloseTimes times = times_;
  if (is_unused) times.linger = Duration::zero();
  const Endpoint remote = stream.remote_endpoint();
  Result<void> closed;
  try {
    closed = co_await close_in_order(env_.clock, std::move(stream), times, &place->is_delivered);
    if (!closed && is_canceled(closed.error())) closed = failure(std::errc::too_many_files_open);
    if (!closed && !is_unused)
      env_.log.debug("[{}] may not have got all bytes: {}", remote, in_words(closed.error()));
  } catch (const std::bad_alloc&) {
    closed = failure(std::errc::not_enough_memory);
  }
  if (!closed && !is_unused && !loss_) loss_ = closed.error();
  (place->is_given_up ? given_up_ : closing_).erase(place);
  ended_.notify();
}

void Closer::clear() noexcept {
  if (!empty() && !loss_) loss_ = std::make_error_code(std::errc::timed_out);
  while (!empty()) {
    List& list = closing_.empty() ? given_up_ : closing_;
    Fiber& fiber = *list.front().fiber;
    list.pop_front();
    fibers_.destroy(fiber);
  }
  ended_.notify();
}

Task<Result<void>> Closer::flush() {
  while (!empty()) {
    const Result<void> waited = co_await ended_.wait();
    if (!waited) co_return waited;
  }
  if (loss_) co_return failure(std::exchange(loss_, {}));
  co_return Result<void>();
}

}  // namespace detail

Task<Result<void>> close_gracefully(Clock& clock, Stream stream, SaturatedDuration timeout) {
  return detail::close_in_order(clock, std::move(stream), {.timeout = timeout, .linger = timeout});
}

}  // namespace piccolo
