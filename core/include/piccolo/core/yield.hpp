#pragma once

// `co_await yield()` lets other ready tasks of this environment run first, as the ready order
// decides. It takes no time. `Result<void>`: fails only with `operation_canceled`. Do not poll in a
// loop that only yields, because a simulation reports it as stuck: wait for the event, or sleep.

#include "piccolo/core/operation.hpp"

namespace piccolo {

class YieldOperation;

struct Yield {
  using operation_type = YieldOperation;
};

// The state of a pending `yield`.
class YieldOperation final : public BasicOperation<YieldOperation, void> {
 public:
  explicit YieldOperation(Yield) noexcept {}
  ~YieldOperation() { abandon(); }

  void start() noexcept { finish({}); }
  void forget() noexcept {}
};

[[nodiscard]] inline Yield yield() noexcept { return {}; }

}  // namespace piccolo
