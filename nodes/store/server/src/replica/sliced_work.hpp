#pragma once

// Runs work on the keyspace in slices of a few milliseconds, so that the member keeps sending and
// answering heartbeats however long a request takes. While the work is paused, the keyspace has
// tentative data: others may only read its counters, and continue a snapshot.

#include <cstdint>
#include <functional>

#include "piccolo/consensus/detail/side_stack.hpp"
#include "piccolo/core/changes.hpp"
#include "replica/parts.hpp"

namespace piccolo::store {

class SlicedWork {
 public:
  explicit SlicedWork(const ReplicaParts& parts);
  ~SlicedWork();  // finishes the work
  SlicedWork(const SlicedWork&) = delete;
  SlicedWork& operator=(const SlicedWork&) = delete;

  bool is_paused() const noexcept { return stack_.is_paused(); }
  // Only then may new work begin.
  bool is_free() const noexcept { return !is_paused() && waiting_ == 0; }
  // No other work begins meanwhile. Fails if it is canceled. Test `is_paused` again afterwards.
  Task<Result<void>> until_finished();

  // Calls `work`, and then `done`. If the work pauses, a task goes on with it, and then causes a
  // step of the core.
  void run(std::function<void()> work, const std::function<void()>& done);

  // For an owner that resumes the work itself.
  void start(std::function<void()> work);
  void resume();
  void finish() noexcept;  // without further pauses; an exception is dropped

  // For the work. `steps`: those of a script since the last call.
  void pause_if_due(std::uint64_t steps) noexcept;
  // Without the pauses, up to the last `pause_if_due`.
  Duration running_time() const noexcept { return running_time_; }

 private:
  Task<void> keep_resuming(std::function<void()> done);
  void begin_slice() noexcept;

  Env& env_;
  const Sizes& sizes_;
  consensus::Steps& steps_;
  Keyspace& keyspace_;
  // Lua nests 200 calls of C functions at most, and JSON 1,000 levels.
  consensus::SideStack stack_{std::size_t{4} << 20U};
  Changes finished_;
  int waiting_ = 0;
  bool may_pause_ = false;  // the work runs
  Duration running_time_{};
  TimePoint counted_until_;
  TimePoint slice_began_;
  std::uint64_t slice_steps_ = 0;
  std::uint64_t slice_steps_max_ = 0;
};

}  // namespace piccolo::store
