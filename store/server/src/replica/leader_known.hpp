#pragma once

// `co_await leader_known.wait()` completes when this node knows a leader.

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo::store {

class LeaderKnownOperation;

class LeaderKnown {
 public:
  struct Wait {
    using operation_type = LeaderKnownOperation;
    LeaderKnown* at = nullptr;
  };
  [[nodiscard]] Wait wait() noexcept { return {this}; }
  inline void set(bool is_known);

 private:
  friend class LeaderKnownOperation;
  bool is_known_ = false;
  detail::WaitList<LeaderKnownOperation> waiting_;
};

class LeaderKnownOperation final : public BasicOperation<LeaderKnownOperation, void> {
 public:
  explicit LeaderKnownOperation(LeaderKnown::Wait wait) noexcept : at_(*wait.at) {}
  ~LeaderKnownOperation() { this->abandon(); }

  void start() {
    if (at_.is_known_) return finish({});
    at_.waiting_.push(*this);
  }
  void forget() noexcept { at_.waiting_.erase(*this); }

  LeaderKnownOperation* previous = nullptr;
  LeaderKnownOperation* next = nullptr;

 private:
  LeaderKnown& at_;
};

void LeaderKnown::set(bool is_known) {
  is_known_ = is_known;
  if (!is_known) return;
  while (LeaderKnownOperation* const first = waiting_.pop()) first->finish({});
}

}  // namespace piccolo::store
