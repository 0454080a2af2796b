#pragma once

// Notices that the store may have failed over without this member: it has stalled, or has lost its
// leader or its leadership without a handover. Clients then go elsewhere and repeat their requests,
// so those that they have left here must not be executed.

#include <functional>
#include <optional>
#include <string_view>

#include "clients/alarm.hpp"
#include "replica/parts.hpp"

namespace piccolo::store {

class Contact {
 public:
  explicit Contact(const ReplicaParts& parts);

  // It only watches for stalls while it has a listener.
  void set_listener(std::function<void()> lost);
  // Call it before a request is executed: after a stall, that can come before any timer.
  void check_for_stall();
  // After each step of the core, before its actions are performed.
  void stepped(const raft::Event& event, const raft::Actions& actions);
  bool is_cut_off() const noexcept {
    return alone_since_ && env_.clock.now() - *alone_since_ > 2 * timeout_;
  }

 private:
  void tick();
  void lose(std::string_view why);

  Env& env_;
  const raft::Raft& raft_;
  const Duration timeout_;
  std::function<void()> lost_;
  Alarm alarm_;
  TimePoint ran_at_;
  raft::Term term_ = 0;                      // of the leader that it knows; 0: none
  std::optional<TimePoint> alone_since_;     // none while it has a leader, and in a new store
  std::optional<TimePoint> handover_until_;  // while one is under way
};

}  // namespace piccolo::store
