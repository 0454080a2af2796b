#pragma once

// Keeps the racers of a `race` from taking effect together, which would lose the loser's result.
//
// An *effect* is something that cannot be repeated or undone, such as taking a value from a mailbox
// or handing bytes to the kernel. A racer that takes effect *claims* the race. While it has the
// claim, the other racers are *held*: their operations stay pending, and their values and bytes
// stay where they are. The claimant is ready to run, so that lasts only until one of two things
// happens:
//
// * The claimant ends. It has then won, even if another racer has ended before it.
// * It starts another operation, and so turns out to be a task of several steps. It gives up the
//   claim, and the operations that were held are tried again, before its own.
//
// A racer that has had an effect before is a task of several steps, and need not wait for a
// claimant.
//
// A race inside a racer shares that racer's claim, so nested races behave like a single one. The
// outer racers then stay held until the inner race has returned.
//
// Once the claimant has ended, the others are canceled, and can only go on inside `with_grace`.
// That lets them finish what they have begun, or clean up. A racer that has neither taken effect
// nor noticed its cancellation has *lost*: its first effect cancels the work in `with_grace`
// instead. If other work has begun beside that call, in an inner race, the call stays held until
// that work has ended.

#include <cstdint>

namespace piccolo {

class Fiber;

namespace detail {

class Racer;

// The state that the racers of one `race` share. It must outlive them.
class Race {
 public:
  explicit Race(Fiber& opener) noexcept;
  ~Race();
  Race(const Race&) = delete;
  Race& operator=(const Race&) = delete;

  // Whether a cancellation has cut the winner short, so that its result is not a complete one.
  bool was_interrupted() const noexcept { return best_ == Rank::interrupted; }

 private:
  friend class Racer;
  // How a racer has ended. The first racer of the highest rank wins.
  enum class Rank : std::uint8_t { none, interrupted, complete, claimant };

  void retry_held() const noexcept;

  Racer* const outer_;  // null unless the opener is a racer itself
  Racer* racers_ = nullptr;
  Racer* claimant_ = nullptr;
  bool has_claimant_ended_ = false;  // then `claimant_` may have been destroyed
  // The racers are concurrent, so the effects of one are no earlier steps of another. Together they
  // become one step of the outer racer, when this race returns.
  bool has_ended_racer_with_effect_ = false;
  Rank best_ = Rank::none;
};

// Makes a fiber a racer, from its construction until its destruction.
class Racer {
 public:
  Racer(Race& race, Fiber& fiber) noexcept;
  ~Racer();
  Racer(const Racer&) = delete;
  Racer& operator=(const Racer&) = delete;

  // Lets another fiber do the racer's work while the racer's own fiber only waits for it.
  class Deputy {
   public:
    Deputy(Racer* racer, Fiber& fiber) noexcept;  // does nothing if `racer` is null
    ~Deputy();
    Deputy(const Deputy&) = delete;
    Deputy& operator=(const Deputy&) = delete;

   private:
    Racer* const racer_;
    Fiber* principal_ = nullptr;
  };

  // If the claimant waits for a write that has taken effect already, this also completes that
  // write.
  bool is_held() noexcept;
  // Once this is true, it stays true until the racer's call has ended.
  bool has_lost() const noexcept { return loser() != nullptr; }
  // Cancels the fibers that work for a racer that has lost, from this one outwards.
  void cancel_if_lost() noexcept;
  // Takes the claim, unless another racer has it.
  void claim() noexcept;
  void release() noexcept;
  // A call is under way that cannot be withdrawn, such as a file call or a job.
  void begins_work() noexcept { has_begun_work_ = true; }
  void took_effect() noexcept;
  // The last effect has failed, or has only moved data into a buffer for the next call.
  void undo_effect() noexcept;
  // Returns true if this racer is the winner so far. The others must have been canceled.
  bool end() noexcept;

 private:
  friend class Race;
  bool can_claim() const noexcept;
  // Whether this racer or one inside of it has done something that a cancellation would cut short.
  bool has_begun() const noexcept;
  // This racer or an outer one that has lost, or null.
  const Racer* loser() const noexcept;

  Race& race_;
  Fiber& own_fiber_;
  Fiber* fiber_;  // its own, or its deputy
  Racer* next_ = nullptr;
  Race* inner_ = nullptr;
  std::uint64_t effects_ = 0;  // an inner race that has had any counts as one
  bool has_begun_work_ = false;
};

}  // namespace detail
}  // namespace piccolo
