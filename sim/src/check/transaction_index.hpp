#pragma once

// The appends and reads of a history, grouped by key.

#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "piccolo/sim/transactions.hpp"

namespace piccolo::sim::list_append {

inline constexpr std::uint32_t no_index = std::numeric_limits<std::uint32_t>::max();

struct StepId {
  std::uint32_t transaction = 0;
  std::uint32_t step = 0;
};

struct Append {
  StepId id;
  // In the longest read, or `no_index` if no read saw the value.
  std::uint32_t position = no_index;
};

struct Read {
  StepId id;
  // The transaction's appends to the key start at `Key::appends[own_first]`, if it has any.
  std::uint32_t own_first = 0;
  // How many of them precede this read.
  std::uint32_t own_count = 0;
};

struct Key {
  // True if `appends[append]` exists and belongs to the transaction.
  bool appended_by(std::size_t append, std::uint32_t transaction) const {
    return append < appends.size() && appends[append].id.transaction == transaction;
  }

  // Both are sorted by transaction and step. Only committed transactions have reads.
  std::vector<Append> appends;
  std::vector<Read> reads;
  std::unordered_map<std::string_view, std::uint32_t> append_of_value;
  // Only meaningful if there are reads.
  StepId longest_read;
  // The appends that the longest read saw, as indexes into `appends`. Set by `order_appends`.
  std::vector<std::uint32_t> order;
};

// Refers to the history, which must outlive it.
struct Index {
  // Throws std::invalid_argument if a value is appended to a key twice.
  explicit Index(std::span<const ListTransaction> transactions);

  const ListTransaction::Step& step(StepId id) const {
    return history[id.transaction].steps[id.step];
  }
  const Key& key_of(StepId id) const { return keys[key_of_name.at(step(id).key)]; }

  std::span<const ListTransaction> history;
  // In the order of their first use.
  std::vector<Key> keys;
  std::unordered_map<std::string_view, std::size_t> key_of_name;
  // For each transaction. `order_appends` adds those of unknown outcome whose appends were read.
  std::vector<bool> committed;
};

}  // namespace piccolo::sim::list_append
