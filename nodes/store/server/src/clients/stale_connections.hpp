#pragma once

// Closes the connections of a port when its member may have missed a failover, as Redis Sentinel
// has a demoted master do. That includes those that the kernel has accepted meanwhile.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/store/database.hpp"

namespace piccolo::store {

class StaleConnections {
 public:
  // Cancels the fiber of a connection when that becomes stale, or at once. One that `is_spared`
  // then stays, but must not write for a while.
  class Entry {
   public:
    Entry(StaleConnections& all, Fiber& fiber, std::function<bool()> is_spared);
    ~Entry() { all_.open_.erase(number_); }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    // Cancels the fiber if a write that arrives now may be from before a failover.
    void before_write() noexcept;

   private:
    friend class StaleConnections;

    StaleConnections& all_;
    Fiber& fiber_;
    const std::function<bool()> is_spared_;
    const std::uint64_t number_;
    std::optional<TimePoint> spared_at_;
  };

  // Unless `is_enabled`, no connection becomes stale.
  StaleConnections(Clock& clock, Database& database, bool is_enabled);
  ~StaleConnections();
  StaleConnections(const StaleConnections&) = delete;
  StaleConnections& operator=(const StaleConnections&) = delete;

  // Until it is canceled: finds the end of the listener's backlog.
  Task<void> watch_backlog();

 private:
  void close_all() noexcept;

  Clock& clock_;
  Database& database_;
  const bool is_enabled_;
  std::map<std::uint64_t, Entry*> open_;  // by number
  std::uint64_t accepted_ = 0;
  std::uint64_t stale_up_to_ = 0;  // the last number that can be in the backlog
  Changes closed_;
};

}  // namespace piccolo::store
