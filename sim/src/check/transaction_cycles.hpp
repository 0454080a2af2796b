#pragma once

// Finds a short cycle in a graph of dependencies.

#include <cstdint>
#include <vector>

#include "check/transaction_graph.hpp"

namespace piccolo::sim::list_append {

// The cycles to look for. Each class includes the earlier ones.
enum class CycleClass : std::uint8_t { only_ww, no_rw, no_adjacent_rw, any };

// Each edge starts at the transaction where the previous one ends. There are no junctions, and no
// transaction occurs twice.
using Cycle = std::vector<Edge>;

// Returns an empty cycle only if there is none. Otherwise the cycle is the shortest one found with
// linear effort. Edges of real time count only if `realtime` is set.
Cycle find_cycle(const Graph& graph, CycleClass wanted, bool realtime);

}  // namespace piccolo::sim::list_append
