#pragma once

// The three time-outs of `raft::Raft`, and the time of the leader's next tick.

#include <functional>
#include <utility>

#include "piccolo/consensus/detail/settings.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

class Timers {
 public:
  using Expired = std::function<void(raft::Event)>;

  // Both arguments must outlive it.
  Timers(Clock& clock, const Settings& settings, Draws draws, Expired expired)
      : settings_(settings), draws_(draws), expired_(std::move(expired)), clock_(clock) {}

  // Call it for `Actions::restart_timers`, and first when the server starts.
  void restart() {
    leader_.arm(settings_.leader_timeout);
    arm_election();
    is_leader_due_ = is_election_due_ = false;
  }
  // A timeout can wait behind a step that writes to the disk. It is stale if the timers have been
  // restarted meanwhile, or if another one of its kind has just been taken.
  bool take_leader_timeout() noexcept { return std::exchange(is_leader_due_, false); }
  bool take_election_timeout() noexcept { return std::exchange(is_election_due_, false); }
  void expire_election() {
    is_election_due_ = true;
    expired_(raft::ElectionTimeout());
  }
  void set_leader(bool is_leader) {
    if (is_leader == heartbeat_.is_armed()) return;
    if (is_leader) {
      heartbeat_.arm(settings_.heartbeat);
    } else {
      heartbeat_.disarm();
    }
  }
  // Replaces the time of an earlier call.
  void propose_at(TimePoint at) {
    if (std::exchange(tick_at_, at) != at || !tick_.is_armed()) tick_.arm(at - clock_.now());
  }

 private:
  class Countdown final : private Timer {
   public:
    Countdown(Timers& timers, void (Timers::*expired)()) noexcept
        : timers_(timers), expired_(expired) {}
    ~Countdown() { disarm(); }
    Countdown(const Countdown&) = delete;
    Countdown& operator=(const Countdown&) = delete;

    bool is_armed() const noexcept { return armed_; }
    void arm(Duration after) {
      disarm();
      timers_.clock_.arm(*this, saturating_add(timers_.clock_.now(), after));
      armed_ = true;
    }
    void disarm() noexcept {
      if (std::exchange(armed_, false)) timers_.clock_.disarm(*this);
    }

   private:
    void fire() noexcept override {
      armed_ = false;
      (timers_.*expired_)();
    }

    Timers& timers_;
    void (Timers::*expired_)();
    bool armed_ = false;
  };

  void heartbeat_expired() {
    heartbeat_.arm(settings_.heartbeat);
    expired_(raft::HeartbeatTimeout());
  }
  void tick_expired() { expired_(raft::Propose()); }
  void leader_expired() {
    leader_.arm(settings_.leader_timeout);
    is_leader_due_ = true;
    expired_(raft::LeaderTimeout());
  }
  void election_expired() {
    arm_election();
    expire_election();
  }
  // Random, so that usually only one server begins an election.
  void arm_election() {
    const Duration shortest = settings_.leader_timeout + Duration(1);
    election_.arm(draws_.between(shortest, 2 * settings_.leader_timeout));
  }

  const Settings& settings_;
  Draws draws_;
  Expired expired_;
  Clock& clock_;
  Countdown heartbeat_{*this, &Timers::heartbeat_expired};
  Countdown leader_{*this, &Timers::leader_expired};
  Countdown election_{*this, &Timers::election_expired};
  Countdown tick_{*this, &Timers::tick_expired};
  TimePoint tick_at_;
  bool is_leader_due_ = false;
  bool is_election_due_ = false;
};

}  // namespace piccolo::consensus
