#pragma once

// A lock service with leases. Each grant has a larger fencing token than all earlier grants. A
// lease that is not renewed ends with the first command after its deadline.

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "piccolo/replication/world.hpp"
#include "planted.hpp"

namespace locks {

using piccolo::replication::Context;

// Takes or renews a lock. The reply is the fencing token, or 0 if another client holds the lock.
struct Acquire {
  static constexpr std::string_view name = "Acquire";
  using Reply = std::uint64_t;
  std::uint64_t lock = 0, client = 0, milliseconds = 0;
  auto fields() { return std::tie(lock, client, milliseconds); }
};

// Frees a lock, and replies whether the client held it.
struct Release {
  static constexpr std::string_view name = "Release";
  using Reply = bool;
  std::uint64_t lock = 0, client = 0;
  auto fields() { return std::tie(lock, client); }
};

// Asks for the token of the current lease, which is 0 if the lock is free.
struct Token {
  static constexpr std::string_view name = "Token";
  using Reply = std::uint64_t;
  std::uint64_t lock = 0;
  auto fields() { return std::tie(lock); }
};

struct Lease {
  std::uint64_t client = 0, token = 0;
  piccolo::WallTime deadline;
  auto fields() { return std::tie(client, token, deadline); }
  bool operator==(const Lease&) const = default;
};

struct Locks {
  static constexpr std::string_view name = "Locks";
  using Commands = std::tuple<Acquire, Release>;
  using Queries = std::tuple<Token>;

  std::map<std::uint64_t, Lease> leases;
  std::set<std::pair<piccolo::WallTime, std::uint64_t>> timers;
  std::uint64_t last_token = 0;
  auto fields() {
    static std::uint64_t scratch = 0;
    if (is_planted("token-counter-not-saved")) return std::tie(leases, timers, scratch = 0);
    return std::tie(leases, timers, last_token);
  }
  bool operator==(const Locks&) const = default;

  std::uint64_t apply(const Acquire& acquire, const Context& context) {
    expire(context.time);
    const auto [entry, is_new] = leases.try_emplace(acquire.lock);
    Lease& lease = entry->second;
    piccolo::WallTime start = context.time;
    if (is_new) {
      lease.client = acquire.client;
      lease.token = ++last_token;
    } else {
      if (lease.client != acquire.client) return 0;
      timers.erase({lease.deadline, acquire.lock});
      if (is_planted("renewal-reads-local-clock"))
        start = piccolo::WallTime(std::chrono::system_clock::now().time_since_epoch());
    }
    lease.deadline = start + std::chrono::milliseconds(acquire.milliseconds);
    timers.emplace(lease.deadline, acquire.lock);
    return lease.token;
  }

  bool apply(const Release& release, const Context& context) {
    expire(context.time);
    const auto entry = leases.find(release.lock);
    if (entry == leases.end() || entry->second.client != release.client) return false;
    if (!is_planted("release-leaves-timer")) timers.erase({entry->second.deadline, release.lock});
    leases.erase(entry);
    return true;
  }

  std::uint64_t query(const Token& token) const {
    return leases.contains(token.lock) ? leases.at(token.lock).token : 0;
  }

  void expire(piccolo::WallTime now) {
    while (!timers.empty() && timers.begin()->first <= now) {
      leases.erase(timers.begin()->second);
      timers.erase(timers.begin());
    }
  }
};

inline piccolo::replication::Request<Locks> workload(piccolo::Draws& draws) {
  if (draws.chance(1, 4)) return Token{draws.below(4)};
  if (draws.chance(1, 3)) return Release{draws.below(4), draws.below(3)};
  return Acquire{draws.below(4), draws.below(3), 100 + draws.below(1400)};
}

inline std::string invariant(const Locks& state) {
  std::set<std::uint64_t> tokens;
  for (const auto& [lock, lease] : state.leases) {
    if (lease.token == 0 || lease.token > state.last_token) return "a token was never issued";
    if (!tokens.insert(lease.token).second) return "two leases share a token";
    if (!state.timers.contains({lease.deadline, lock})) return "a lease will never expire";
  }
  return {};
}

}  // namespace locks
