#pragma once

// A state machine for the tests: named counters, in two versions. The stored samples in
// tests/stored were written with it, so its encoding must not change.

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>

#include "piccolo/replication.hpp"

namespace piccolo::tally {

struct Add {
  static constexpr std::string_view name = "Add";
  using Reply = std::int64_t;  // the new count
  std::string key;
  std::int64_t amount = 0;
  static constexpr std::array field_names{"key", "amount"};
  auto fields() { return std::tie(key, amount); }
};

struct Clear {
  static constexpr std::string_view name = "Clear";
  static constexpr int since = 2;
  using Reply = void;
  std::string key;
  auto fields() { return std::tie(key); }
};

struct Get {
  static constexpr std::string_view name = "Get";
  using Reply = std::int64_t;
  std::string key;
  auto fields() { return std::tie(key); }
};

struct Sum {
  static constexpr std::string_view name = "Sum";
  static constexpr int since = 2;
  using Reply = std::int64_t;
  auto fields() { return std::tie(); }
};

struct Tally {
  static constexpr std::string_view name = "Tally";
  using Commands = std::tuple<Add>;
  using Queries = std::tuple<Get>;

  std::map<std::string, std::int64_t> counts;
  auto fields() { return std::tie(counts); }
  bool operator==(const Tally&) const = default;

  std::int64_t apply(const Add& add) {
    if (add.key == "poison") throw std::domain_error("this key is poisoned");
    return counts[add.key] += add.amount;
  }
  std::int64_t query(const Get& get) const {
    return counts.contains(get.key) ? counts.at(get.key) : 0;
  }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces the old functions
// It has a new command, a new query, a new field and sliced snapshots, and no longer throws.
struct Tally2 : Tally {
  static constexpr int version = 2;
  static constexpr int sliced_since = 2;
  using Commands = std::tuple<Add, Clear>;
  using Queries = std::tuple<Get, Sum>;
  using Count = std::pair<std::string, std::int64_t>;

  std::int64_t sum = 0;
  auto fields() { return std::tie(counts, sum); }
  bool operator==(const Tally2&) const = default;

  void upgrade(std::uint32_t /*version*/) {
    for (const auto& [key, count] : counts) sum += count;
  }
  std::int64_t apply(const Add& add, const replication::Context& context) {
    if (context.version >= 2) sum += add.amount;
    return counts[add.key] += add.amount;
  }
  void apply(const Clear& clear) {
    sum -= query(Get{clear.key});
    counts.erase(clear.key);
  }
  using Tally::query;
  std::int64_t query(const Sum& /*query*/) const { return sum; }

  auto snapshot() const {
    return [this, next = counts.begin()]() mutable {
      return next == counts.end() ? std::string() : rpc::Codec<Count>::encode(*next++);
    };
  }
  void restore(std::string_view slice) {
    const Count count = rpc::Codec<Count>::decode(slice).value();
    counts.insert(count);
    sum += count.second;
  }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

// ---- for worlds ----

inline std::string any_key(Draws& draws) {
  return std::string(1, static_cast<char>('a' + draws.below(4)));
}

template <class M>
replication::Request<M> adds(Draws& draws) {
  if (draws.chance(1, 4)) return Get{any_key(draws)};
  return Add{any_key(draws), static_cast<std::int64_t>(draws.below(5))};
}

inline replication::Request<Tally2> all_requests(Draws& draws, const Tally2& latest) {
  if (draws.chance(1, 5)) return Sum{};
  if (draws.chance(1, 5)) return Clear{latest.counts.empty() ? "a" : latest.counts.begin()->first};
  return adds<Tally2>(draws);
}

inline std::string wrong_sum(const Tally2& tally) {
  std::int64_t sum = 0;
  for (const auto& [key, count] : tally.counts) sum += count;
  return sum == tally.sum ? "" : "the sum is wrong";
}

}  // namespace piccolo::tally
