#pragma once

// What a simulated job of `offload` has done to inboxes after a real thread would have blocked.
//
// Such a job runs on the simulator's thread, from its beginning to its end, so it cannot wait for
// room in an `Inbox`. Its values enter their inboxes at once, which fixes their order, but
// receivers do not see them yet. Its worker then releases them one at a time, and waits wherever
// the thread would have waited. The job keeps that worker and counts as unfinished until then, so a
// deadlock of production is one here too.
//
// The job was told that its sends succeeded, so its values must arrive, and before any later ones.
// An inbox therefore releases all of its values when it is closed, or when someone else sends.

#include <cstdint>
#include <memory>
#include <vector>

#include "piccolo/core/detail/inbox_state.hpp"

namespace piccolo::detail {

class PausedWork {
 public:
  bool empty() const noexcept { return steps_.empty(); }
  Task<void> finish(Workers& workers);

 private:
  friend class InboxState;
  enum class Call : std::uint8_t { send_blocking, try_send, close };
  struct Step {
    std::shared_ptr<InboxState> inbox;
    Call call = Call::close;
    std::uint64_t number = 0;  // of the value that was sent
  };

  bool has_closed(const InboxState& inbox) const noexcept;

  std::vector<Step> steps_;
  std::vector<const InboxState*> closed_;
};

}  // namespace piccolo::detail
