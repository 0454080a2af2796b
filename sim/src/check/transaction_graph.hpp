#pragma once

// Which transactions must come before which.

#include <cstdint>
#include <vector>

#include "check/transaction_index.hpp"

namespace piccolo::sim::list_append {

// The first nodes of a graph are the transactions. The others are junctions, which connect many
// transactions to many others with a linear number of edges. An edge into a junction and the links
// that follow it stand for one dependency. No transaction reaches itself through junctions alone.
struct Edge {
  enum class Kind : std::uint8_t { ww, wr, rw, realtime, link };
  Kind kind = Kind::link;
  // `transaction` is the node. `step` is the append or read that causes the edge, if there is one.
  StepId from;
  StepId to;
};

// The edges that leave each node.
using Graph = std::vector<std::vector<Edge>>;

// Has only the kinds of edges that matter at this level. `order_appends` and `check_reads` must
// have found no anomaly.
Graph dependency_graph(const Index& index, Isolation isolation);

}  // namespace piccolo::sim::list_append
