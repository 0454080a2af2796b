#pragma once

// What a simulated job of `offload` has done to inboxes after a real thread would have blocked.
//
// Such a job runs on the simulator's thread, from its beginning to its end, so it cannot wait for
// room in an `Inbox`. Its worker waits instead. The job keeps that worker, and counts as
// unfinished, until all its values have been sent in order. So a deadlock of production is one here
// too.

#include <memory>
#include <vector>

#include "piccolo/core/detail/inbox_state.hpp"

namespace piccolo::detail {

class PausedWork {
 public:
  bool empty() const noexcept { return steps_.empty(); }
  // Without a `move`, the step closes the inbox.
  void add(std::shared_ptr<InboxState> inbox, InboxState::Move move);
  Task<void> finish(Workers& workers);

 private:
  struct Step {
    std::shared_ptr<InboxState> inbox;
    InboxState::Move move;
  };

  std::vector<Step> steps_;
};

}  // namespace piccolo::detail
