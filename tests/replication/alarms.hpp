#pragma once

// A tally with timers and watches. An alarm adds 1 to its count when it rings, and a watch waits
// until a count has reached a value.

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tally.hpp"

namespace piccolo::tally {

struct Arm {
  static constexpr std::string_view name = "Arm";
  using Reply = Duration;  // the deadline
  std::string key;
  Duration after{0};
  auto fields() { return std::tie(key, after); }
};

struct AtLeast {
  static constexpr std::string_view name = "AtLeast";
  static constexpr replication::Watch watch{};
  using Reply = std::int64_t;  // the count
  std::string key;
  std::int64_t count = 0;
  auto fields() { return std::tie(key, count); }
};

struct Position {
  std::uint64_t index = 0;
  Duration elapsed{0};
  auto fields() { return std::tie(index, elapsed); }
  bool operator==(const Position&) const = default;
};

struct Where {
  static constexpr std::string_view name = "Where";
  using Reply = Position;
  auto fields() { return std::tie(); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): each replaces parts of its base
// It records deadlines, but has no timers.
struct MuteAlarms : Tally {
  using Commands = std::tuple<Add, Arm>;
  using Queries = std::tuple<Get, AtLeast, Where>;

  std::map<std::string, Duration> deadlines;
  std::vector<Position> rings;  // one for each call of `on_timer` that had something to do
  auto fields() { return std::tie(counts, deadlines, rings); }
  bool operator==(const MuteAlarms&) const = default;

  using Tally::apply;
  Duration apply(const Arm& arm, const replication::Context& context) {
    return deadlines[arm.key] = context.elapsed + arm.after;
  }

  using Tally::query;
  bool can_answer(const AtLeast& wanted) const { return query(wanted) >= wanted.count; }
  std::int64_t query(const AtLeast& wanted) const { return query(Get{wanted.key}); }
  static Position query(const Where& /*query*/, const replication::Context& context) {
    return {context.index, context.elapsed};
  }
};

struct Alarms : MuteAlarms {
  static constexpr replication::Timers timers{};

  std::optional<Duration> next_timer() const {
    std::optional<Duration> first;
    for (const auto& [key, deadline] : deadlines)
      first = std::min(first.value_or(deadline), deadline);
    return first;
  }
  void on_timer(const replication::Context& context) {
    const auto is_due = [&context](const auto& alarm) { return alarm.second <= context.elapsed; };
    for (const auto& alarm : deadlines) {
      if (is_due(alarm)) ++counts[alarm.first];
    }
    if (std::erase_if(deadlines, is_due) > 0) rings.push_back({context.index, context.elapsed});
  }
};

// The successor of `MuteAlarms`.
struct LateAlarms : Alarms {
  static constexpr int version = 2;
  static constexpr replication::Timers timers{.since = 2};
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

}  // namespace piccolo::tally
