#pragma once

// `co_await leader_known.wait()` completes when this node knows a leader, and `wait_after(term)`
// when it knows one of a later term.

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::consensus {

class LeaderKnownOperation;

class LeaderKnown {
 public:
  struct Wait {
    using operation_type = LeaderKnownOperation;
    LeaderKnown* at = nullptr;
    raft::Term after = 0;
  };
  [[nodiscard]] Wait wait() noexcept { return {this}; }
  [[nodiscard]] Wait wait_after(raft::Term term) noexcept { return {this, term}; }
  // That of the leader; 0: there is none.
  inline void set(raft::Term term);

 private:
  friend class LeaderKnownOperation;
  raft::Term term_ = 0;
  detail::WaitList<LeaderKnownOperation> waiting_;
};

class LeaderKnownOperation final : public BasicOperation<LeaderKnownOperation, void> {
 public:
  explicit LeaderKnownOperation(LeaderKnown::Wait wait) noexcept
      : after(wait.after), at_(*wait.at) {}
  ~LeaderKnownOperation() { this->abandon(); }

  void start() {
    if (at_.term_ > after) return finish({});
    at_.waiting_.push(*this);
  }
  void forget() noexcept { at_.waiting_.erase(*this); }

  const raft::Term after;
  LeaderKnownOperation* previous = nullptr;
  LeaderKnownOperation* next = nullptr;

 private:
  LeaderKnown& at_;
};

void LeaderKnown::set(raft::Term term) {
  if (term == term_) return;
  term_ = term;
  for (LeaderKnownOperation* each = waiting_.front(); each != nullptr;) {
    LeaderKnownOperation& operation = *each;
    each = each->next;
    if (term <= operation.after) continue;
    waiting_.erase(operation);
    operation.finish({});
  }
}

}  // namespace piccolo::consensus
