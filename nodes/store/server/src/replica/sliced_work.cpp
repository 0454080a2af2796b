#include "replica/sliced_work.hpp"

#include <chrono>
#include <exception>
#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo::store {

SlicedWork::SlicedWork(const ReplicaParts& parts)
    : env_(parts.env), sizes_(parts.sizes), steps_(parts.driver), keyspace_(parts.data.keyspace) {
  keyspace_.set_progress_hook(sizes_.work_between_pauses, [this] {
    // The scripts of data version 2 share one Lua state with the other stores of this thread.
    if (keyspace_.data_version() >= 3) pause_if_due(1);
  });
}

SlicedWork::~SlicedWork() {
  finish();
  keyspace_.set_progress_hook(0, nullptr);
}

Task<Result<void>> SlicedWork::until_finished() {
  if (!is_paused()) co_return Result<void>();
  ++waiting_;
  const Result<void> waited = co_await finished_.wait();
  --waiting_;
  steps_.post(raft::Durable());  // for the work that had to wait
  co_return waited;
}

void SlicedWork::run(std::function<void()> work, const std::function<void()>& done) {
  start(std::move(work));
  if (!is_paused()) return done();
  env_.probes.reached("long request paused");
  steps_.spawn(keep_resuming(done));
}

Task<void> SlicedWork::keep_resuming(std::function<void()> done) {
  while (is_paused()) {
    const auto slept = co_await env_.clock.sleep_for(sizes_.script_pause);
    if (!slept) co_return;
    resume();
  }
  done();
  steps_.post(raft::Durable());
}

void SlicedWork::start(std::function<void()> work) {
  PICCOLO_ASSERT(is_free(), "work would begin on tentative data");
  running_time_ = Duration::zero();
  slice_steps_max_ = sizes_.first_script_slice_steps;
  begin_slice();
  stack_.start(std::move(work));
  may_pause_ = false;
}

void SlicedWork::resume() {
  begin_slice();
  stack_.resume();
  may_pause_ = false;
  if (!is_paused()) finished_.notify();
}

void SlicedWork::finish() noexcept {
  if (!is_paused()) return;
  try {
    stack_.resume();
  } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): nobody wants its result
  }
  finished_.notify();
}

void SlicedWork::begin_slice() noexcept {
  slice_began_ = counted_until_ = env_.clock.now();
  slice_steps_ = 0;
  may_pause_ = true;
}

void SlicedWork::pause_if_due(std::uint64_t steps) noexcept {
  constexpr Duration slice_time = std::chrono::milliseconds(2);
  if (!may_pause_ || !stack_.is_paused()) return;  // the caller is not on the side stack
  const TimePoint now = env_.clock.now();
  running_time_ += now - std::exchange(counted_until_, now);
  slice_steps_ += steps;
  if (slice_steps_ < slice_steps_max_ && now - slice_began_ < slice_time) return;
  if (slice_steps_ >= slice_steps_max_) slice_steps_max_ *= 4;
  if (std::uncaught_exceptions() == 0) stack_.pause();
}

}  // namespace piccolo::store
