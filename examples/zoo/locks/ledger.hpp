#pragma once

// The real history of the lock, as seen by an observer that misses nothing, and its conditions.
// Workers, the lock service and the store report to it, but never read from it.

#include <cstdint>
#include <set>
#include <string>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

class LockLedger {
 public:
  explicit LockLedger(sim::Simulation& sim) : sim_(sim) {}

  // Each grant has a higher token than all previous ones, and waits for the end of the last lease.
  void granted(std::uint64_t worker, std::uint64_t token);
  void lease_began() { lease_began_ = sim_.world().now(); }  // with a grant or a renewal
  void given_back() { is_free_ = true; }
  // Only the worker that was granted the lock last may act as its holder, and only until it
  // releases it.
  void acted(std::uint64_t worker, std::uint64_t token);
  // The store accepted a write with that token, which must not be lower than previous ones.
  void stored(std::uint64_t worker, std::uint64_t token);
  // The store refused a write, which it may only do after one with a higher token.
  void turned_away(std::uint64_t worker, std::uint64_t token);
  // A worker knows that it has the lock. After the faults, more than one worker must get it.
  void obtained(std::uint64_t worker);

  void declare();

 private:
  struct Series {
    std::uint64_t worker = 0;  // the last one
    std::uint64_t token = 0;
    std::string offence;  // the first one; empty if there is none
    void add(std::uint64_t by, std::uint64_t with, bool may_repeat);
  };

  sim::Simulation& sim_;
  TimePoint lease_began_;
  Series grants_;
  Series stores_;
  bool is_free_ = true;
  std::string usurper_;  // the first worker that acted without the lock
  std::uint64_t obtained_ = 0;
  std::set<std::uint64_t> had_it_;  // since the faults ended
};

}  // namespace piccolo::zoo
