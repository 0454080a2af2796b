#pragma once

// Checks transactions on lists against an isolation level, as Elle does. Every list starts empty,
// and each value is appended to a key at most once. So a read shows the order of all appends before
// it, and thereby which transactions must come before which. A cycle in that order is an anomaly.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/isolation.hpp"

namespace piccolo::sim {

// A transaction that appends to lists and reads them, for `find_anomaly`.
struct ListTransaction {
  // One append or read of a transaction.
  struct Step {
    enum class Kind : std::uint8_t { append, read };
    Kind kind = Kind::read;
    std::string key;
    // What an append added.
    std::string value = {};
    // What a read returned, including the transaction's own appends. Ignored unless committed.
    std::vector<std::string> list = {};
  };
  // If the outcome is unknown, the transaction counts as committed only if a committed one read one
  // of its appends. Even then, its reads and `ended` are ignored.
  enum class Outcome : std::uint8_t { unknown, committed, aborted };

  // For reports, such as "c1's 17".
  std::string name;
  std::vector<Step> steps;
  Outcome outcome = Outcome::unknown;
  // Positions in real time: A precedes B if A is committed and `A.ended < B.began`. Only
  // `strict_serializable` uses them.
  std::uint64_t began = 0;
  std::uint64_t ended = 0;
};

// A violation of an isolation level, with the transactions that show it.
// B depends on A if B appended after A (ww), if B read A's append (wr), or if A's read missed B's
// append (rw). Each level forbids these anomalies, and those of the levels above it in the table:
//
//   read_committed       garbage-read        a read has a value that was never appended
//                        duplicate-element   a read has a value twice
//                        incompatible-order  no order of the appends explains the reads of a key
//                        internal            a read contradicts its transaction's own appends
//                        G1a                 a read has an append of an aborted transaction
//                        G1b                 a read ends amid the appends of another transaction
//                        G0                  a cycle of ww
//                        G1c                 a cycle of ww and wr
//   snapshot             internal            others' appends differ in two reads of a transaction
//                        lost-update         two transactions read the same list and append to it,
//                                            and no read shows their order (otherwise: G-single)
//                        G-single            a cycle with one rw
//                        G-nonadjacent       a cycle with several rw, but no two in a row
//   serializable         G2                  a cycle with two rw in a row
//   strict_serializable  G0-realtime, G1c-realtime, G-single-realtime, G-nonadjacent-realtime and
//                        G2-realtime         such a cycle that needs the order in real time
struct Anomaly {
  std::string name;
  // The first line is a summary that starts with `name`. It has no names, values or counts, so
  // failures can be grouped by it. The other lines show the transactions and explain the anomaly.
  // Safe to print. No final newline.
  std::string text;
  // Indexes into the history. Those of a cycle are in its order.
  std::vector<std::size_t> transactions;
};

// Returns one anomaly that `isolation` forbids, and always the same one. Prefers cycles that weaker
// levels forbid too, and short ones. The time is nearly linear in the size of the history.
//
// An anomaly is never a false alarm. One can be missed if it depends on the order among appends
// that no read saw, so end a history with a read of all keys.
//
// Throws std::invalid_argument if a value is appended to a key twice, or if the level is
// `strict_serializable` and a committed transaction ended before it began.
std::optional<Anomaly> find_anomaly(std::span<const ListTransaction> history, Isolation isolation);

}  // namespace piccolo::sim
