#pragma once

// Finds the anomalies that show in the reads of one key, without a search for cycles.

#include <optional>

#include "check/transaction_index.hpp"

namespace piccolo::sim::list_append {

// Takes the order of each key's appends from its longest read, and completes the index with it.
// Returns an anomaly if there is no valid order of which every read is a prefix.
std::optional<Anomaly> order_appends(Index& index);

// Checks where in that order each read ends.
std::optional<Anomaly> check_reads(const Index& index, Isolation isolation);

}  // namespace piccolo::sim::list_append
