#include "check/transaction_graph.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::sim::list_append {
namespace {

void add_edge(Graph& graph, Edge::Kind kind, StepId from, StepId to) {
  if (from.transaction != to.transaction) graph[from.transaction].push_back({kind, from, to});
}

StepId add_junction(Graph& graph) {
  graph.emplace_back();
  return {.transaction = static_cast<std::uint32_t>(graph.size() - 1)};
}

// The committed appends that no read saw. They follow the longest read, in an unknown order.
std::vector<StepId> unread_appends(const Index& index, const Key& key) {
  std::vector<StepId> unread;
  for (const Append& append : key.appends)
    if (append.position == no_index && index.committed[append.id.transaction])
      unread.push_back(append.id);
  return unread;
}

void add_ww_and_wr(Graph& graph, const Index& index, const Key& key,
                   std::span<const StepId> unread) {
  if (key.order.empty()) return;
  const auto append_at = [&](std::size_t position) { return key.appends[key.order[position]].id; };
  for (std::size_t position = 1; position < key.order.size(); ++position)
    add_edge(graph, Edge::Kind::ww, append_at(position - 1), append_at(position));
  for (const StepId append : unread)
    add_edge(graph, Edge::Kind::ww, append_at(key.order.size() - 1), append);
  for (const Read& read : key.reads)
    if (const std::size_t size = index.step(read.id).list.size(); size > 0)
      add_edge(graph, Edge::Kind::wr, append_at(size - 1), read.id);
}

void add_rw(Graph& graph, const Index& index, const Key& key, std::span<const StepId> unread) {
  std::optional<StepId> junction;
  std::uint32_t previous = no_index;
  for (const Read& read : key.reads) {
    // Reads are repeatable, so the first one of a transaction says it all. If it follows an append
    // of its own, the ww edges do.
    if (std::exchange(previous, read.id.transaction) == read.id.transaction || read.own_count > 0)
      continue;
    const std::size_t size = index.step(read.id).list.size();
    if (size < key.order.size()) {
      add_edge(graph, Edge::Kind::rw, read.id, key.appends[key.order[size]].id);
    } else if (key.appended_by(read.own_first, read.id.transaction)) {
      // The junction would lead back to this transaction. A key has at most one such transaction,
      // because two are a lost update.
      for (const StepId append : unread) add_edge(graph, Edge::Kind::rw, read.id, append);
    } else if (!unread.empty()) {
      if (!junction) junction = add_junction(graph);
      add_edge(graph, Edge::Kind::rw, read.id, *junction);
    }
  }
  if (!junction) return;
  for (const StepId append : unread) add_edge(graph, Edge::Kind::link, *junction, append);
}

// A chain with a junction for each end. A transaction follows the last end before its beginning.
void add_realtime(Graph& graph, const Index& index) {
  std::vector<std::pair<std::uint64_t, std::uint32_t>> ends;
  for (std::uint32_t transaction = 0; transaction < index.history.size(); ++transaction)
    if (index.history[transaction].outcome == ListTransaction::Outcome::committed)
      ends.emplace_back(index.history[transaction].ended, transaction);
  std::ranges::sort(ends);
  const auto first = static_cast<std::uint32_t>(graph.size());
  for (const auto& end : ends) {
    const StepId junction = add_junction(graph);
    add_edge(graph, Edge::Kind::realtime, {end.second}, junction);
    if (junction.transaction > first)
      add_edge(graph, Edge::Kind::link, {junction.transaction - 1}, junction);
  }
  for (std::uint32_t transaction = 0; transaction < index.history.size(); ++transaction) {
    const std::pair<std::uint64_t, std::uint32_t> began{index.history[transaction].began, 0};
    const auto earlier =
        static_cast<std::uint32_t>(std::ranges::lower_bound(ends, began) - ends.begin());
    if (earlier > 0 && index.committed[transaction])
      add_edge(graph, Edge::Kind::link, {first + earlier - 1}, {transaction});
  }
}

}  // namespace

Graph dependency_graph(const Index& index, Isolation isolation) {
  Graph graph(index.history.size());
  for (const Key& key : index.keys) {
    const std::vector<StepId> unread = unread_appends(index, key);
    add_ww_and_wr(graph, index, key, unread);
    if (isolation != Isolation::read_committed) add_rw(graph, index, key, unread);
  }
  if (isolation == Isolation::strict_serializable) add_realtime(graph, index);
  return graph;
}

}  // namespace piccolo::sim::list_append
