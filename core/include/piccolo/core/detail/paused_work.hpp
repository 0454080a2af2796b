#pragma once

// What a simulated job of `offload` has done to inboxes after a real thread would have blocked.
//
// Such a job runs on the simulator's thread, from its beginning to its end, so it cannot wait for
// room in an `Inbox`. The inbox holds its values back instead. The job's worker then releases them
// one at a time, and waits wherever the thread would have waited. The job keeps that worker and
// counts as unfinished until then, so a deadlock of production is one here too.
//
// The job was told that its sends succeeded, so its values must arrive. An inbox therefore releases
// all of them when it is closed. Later senders do not overtake a job that waits for the same inbox,
// because a lock in the program may order them. They do overtake one that waits for another inbox,
// because its thread could not have got this far.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "piccolo/core/detail/inbox_state.hpp"

namespace piccolo::detail {

// The values that one job has sent to one inbox.
struct HeldValues {
  std::vector<InboxState::Move> moves;
  // For each value that has entered the queue, how many others had entered it before.
  std::vector<std::uint64_t> positions;
  bool job_waits_here = false;
  bool job_has_closed = false;
};

class PausedWork {
 public:
  bool empty() const noexcept { return steps_.empty(); }
  Task<void> finish(Workers& workers);

 private:
  friend class InboxState;
  enum class Call : std::uint8_t { send_blocking, try_send, close };
  struct Target {
    std::shared_ptr<InboxState> inbox;
    std::shared_ptr<HeldValues> values;
  };
  struct Step {
    Target target;
    Call call = Call::close;
    std::size_t index = 0;  // of the value that was sent
  };

  Target target_of(InboxState& inbox);

  std::vector<Target> targets_;
  std::vector<Step> steps_;
};

}  // namespace piccolo::detail
