#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <stdexcept>

#include "check/transaction_cycles.hpp"
#include "check/transaction_reads.hpp"
#include "check/transaction_text.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/transactions.hpp"

namespace piccolo::sim::list_append {
namespace {

void require_ordered_times(std::span<const ListTransaction> history) {
  for (const ListTransaction& transaction : history)
    if (transaction.outcome == ListTransaction::Outcome::committed &&
        transaction.ended < transaction.began)
      throw std::invalid_argument(
          fmt::format("{} ended before it began", printable(transaction.name)));
}

// The graph only connects neighbours in a list. But an append also precedes all later appends to
// its key, and the reads that saw those, so a report can skip the transactions in between.
Cycle skip_appends_between(const Index& index, Cycle cycle) {
  const auto joins = [&](const Edge& first, const Edge& second) {
    return first.kind == Edge::Kind::ww &&
           (second.kind == Edge::Kind::ww || second.kind == Edge::Kind::wr) &&
           first.from.transaction != second.to.transaction && first.to.step <= second.from.step &&
           index.step(first.to).key == index.step(second.from).key;
  };
  // Start where no run of appends is cut in two.
  const auto last = std::ranges::adjacent_find(cycle, std::not_fn(joins));
  if (last != cycle.end()) std::ranges::rotate(cycle, last + 1);
  Cycle shorter;
  for (const Edge& edge : cycle) {
    if (!shorter.empty() && joins(shorter.back(), edge))
      shorter.back() = {.kind = edge.kind, .from = shorter.back().from, .to = edge.to};
    else
      shorter.push_back(edge);
  }
  return shorter;
}

// Prefers a cycle without real time, and then one that weaker levels forbid too.
Cycle forbidden_cycle(const Graph& graph, Isolation isolation) {
  // The graph of `read_committed` has no rw edges, and only the strict one has real time.
  const CycleClass widest =
      isolation == Isolation::snapshot ? CycleClass::no_adjacent_rw : CycleClass::any;
  Cycle cycle = find_cycle(graph, widest, false);
  const bool realtime = cycle.empty() && isolation == Isolation::strict_serializable;
  if (realtime) cycle = find_cycle(graph, widest, true);
  if (cycle.empty()) return cycle;
  for (const CycleClass narrower :
       {CycleClass::only_ww, CycleClass::no_rw, CycleClass::no_adjacent_rw}) {
    if (narrower == widest) break;
    if (Cycle worse = find_cycle(graph, narrower, realtime); !worse.empty()) return worse;
  }
  return cycle;
}

std::optional<Anomaly> check_cycles(const Index& index, Isolation isolation) {
  Cycle cycle = forbidden_cycle(dependency_graph(index, isolation), isolation);
  if (cycle.empty()) return std::nullopt;
  cycle = skip_appends_between(index, std::move(cycle));
  const auto source = [](const Edge& edge) { return edge.from.transaction; };
  std::ranges::rotate(cycle, std::ranges::min_element(cycle, {}, source));
  return report_cycle(index, cycle);
}

}  // namespace
}  // namespace piccolo::sim::list_append

namespace piccolo::sim {

std::optional<Anomaly> find_anomaly(std::span<const ListTransaction> history, Isolation isolation) {
  if (isolation == Isolation::strict_serializable) list_append::require_ordered_times(history);
  list_append::Index index(history);
  if (auto anomaly = list_append::order_appends(index)) return anomaly;
  if (auto anomaly = list_append::check_reads(index, isolation)) return anomaly;
  return list_append::check_cycles(index, isolation);
}

}  // namespace piccolo::sim
