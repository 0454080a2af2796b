#pragma once

// The beliefs of group members about each other, as reported by themselves, and the promises of the
// protocol about them. Members are processes, and both are numbered from 0.

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

inline constexpr Duration gossip_period = std::chrono::milliseconds(500);
inline constexpr std::int64_t unanswered_max = 3;  // pings, until a member is suspected
inline constexpr Duration suspicion = std::chrono::seconds(2);  // until a suspect is dead

enum class Health : std::uint8_t { alive, suspect, dead };

// Of two beliefs about one member, the greater one is newer. A member denies its death by
// increasing its incarnation, and only the member itself increases it.
struct Belief {
  std::uint32_t incarnation = 0;
  Health health = Health::alive;
  auto operator<=>(const Belief&) const = default;
};

class Beliefs final : public Observer {
 public:
  Beliefs(sim::Simulation& sim, std::size_t members);

  // ---- called by members; each checks its promises at once ----
  // Before the member reads the message. `acknowledged` is the number of a ping.
  void heard(std::size_t who, std::size_t sender, std::span<const Belief> rumours,
             std::optional<std::uint32_t> acknowledged);
  void believes(std::size_t who, std::size_t about, const Belief& belief);
  // After the member has judged the other.
  void pinged(std::size_t who, std::size_t about, std::uint32_t number);

  // ---- called by invariants ----
  Health of(std::size_t who, std::size_t about) const { return rows_[who][about].belief.health; }
  Duration unchanged_for(std::size_t who, std::size_t about) const {
    return sim_.world().now() - rows_[who][about].since;
  }
  bool runs(std::size_t who) const { return runs_[who]; }

  void process_started(ProcessId process) override;
  void process_ended(ProcessId process, bool killed) override;

 private:
  struct Entry {
    Belief belief;
    TimePoint since;
    Belief rumour;  // the newest one that it has heard
    std::optional<TimePoint> pinged_at;
    std::uint32_t ping = 0;       // the number of the last one
    std::int64_t unanswered = 0;  // since the last acknowledgement, or the last new incarnation
  };

  bool is_early(TimePoint since, Duration least) const;
  bool is_late(std::size_t who, TimePoint since, Duration most) const;
  void check_verdict(std::size_t who, std::size_t about, const Belief& belief);
  void check_next_ping(std::size_t who, std::size_t about, bool is_sent);

  sim::Simulation& sim_;
  std::vector<std::vector<Entry>> rows_;
  std::vector<bool> runs_;
};

}  // namespace piccolo::zoo
