#include "stream_pacer.hpp"

#include <algorithm>
#include <new>

namespace piccolo::rpc::detail {

// With two messages each, the streams of one turn take at most an eighth of the limit.
StreamPacer::StreamPacer(Clock& clock, const Options& options) noexcept
    : clock_(clock),
      streams_per_turn_(std::max<std::size_t>(
          options.memory_bytes_max / 8 / (2 * options.message_bytes_max), 1)) {}

bool StreamPacer::try_open(Connection& connection) {
  if (opened_ < streams_per_turn_) {
    ++opened_;
    return true;
  }
  if (std::ranges::count(paused_, &connection) == 0) paused_.push_back(&connection);
  await_next_turn();
  return false;
}

void StreamPacer::forget(const Connection& connection) noexcept {
  std::erase(paused_, &connection);
  if (paused_.empty() && queued()) clock_.disarm(*this);
}

// The shortest time there is, so that the timers which are due now fire first.
void StreamPacer::await_next_turn() noexcept {
  if (paused_.empty() || queued()) return;
  try {
    clock_.arm(*this, clock_.now() + Duration(1));
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): a heartbeat resumes them too
  }
}

void StreamPacer::fire() noexcept {
  opened_ = 0;
  for (std::size_t count = 0; count < streams_per_turn_ && !paused_.empty(); ++count) {
    paused_.front()->resume();
    paused_.pop_front();
  }
  await_next_turn();
}

}  // namespace piccolo::rpc::detail
