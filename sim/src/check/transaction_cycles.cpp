#include "check/transaction_cycles.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

namespace piccolo::sim::list_append {
namespace {

// The graph whose cycles are those of the wanted class. It has two states for each node: the odd
// one is reached by an rw edge, and cannot be left by one. Only `no_adjacent_rw` uses odd states.
struct StateGraph {
  std::size_t size() const { return 2 * graph->size(); }
  const std::vector<Edge>& edges(std::uint32_t state) const { return (*graph)[state / 2]; }

  // The state after the edge, or `no_index` if the edge is not allowed.
  std::uint32_t follow(std::uint32_t state, const Edge& edge) const {
    const std::uint32_t even = 2 * edge.to.transaction;
    if (edge.kind == Edge::Kind::link) return even + state % 2;
    if (edge.kind == Edge::Kind::realtime) return realtime ? even : no_index;
    if (edge.kind == Edge::Kind::ww || wanted == CycleClass::any) return even;
    if (edge.kind == Edge::Kind::wr) return wanted == CycleClass::only_ww ? no_index : even;
    return wanted == CycleClass::no_adjacent_rw && state % 2 == 0 ? even + 1 : no_index;
  }

  const Graph* graph = nullptr;
  CycleClass wanted = CycleClass::any;
  bool realtime = false;
};

// Tarjan's algorithm. Returns the strongly connected component of each state, or `no_index` for a
// state that is on no cycle.
std::vector<std::uint32_t> cyclic_components(const StateGraph& states) {
  struct Frame {
    std::uint32_t state = 0;
    std::uint32_t number = 0;
    std::size_t next_edge = 0;
  };
  std::vector<std::uint32_t> component(states.size(), no_index);
  // 0 before the visit, and `no_index` once the component is complete.
  std::vector<std::uint32_t> low(states.size());
  std::vector<std::uint32_t> open;
  std::vector<Frame> path;
  std::uint32_t visited = 0;
  const auto visit = [&](std::uint32_t state) {
    low[state] = ++visited;
    open.push_back(state);
    path.push_back({.state = state, .number = visited});
  };
  // Every cycle has an even state.
  for (std::uint32_t root = 0; root < states.size(); root += 2) {
    if (low[root] == 0) visit(root);
    while (!path.empty()) {
      const auto [state, number, next_edge] = path.back();
      if (next_edge < states.edges(state).size()) {
        const std::uint32_t next = states.follow(state, states.edges(state)[next_edge]);
        if (next != no_index && low[next] == 0) {
          visit(next);  // and return to this edge afterwards
          continue;
        }
        if (next != no_index) low[state] = std::min(low[state], low[next]);
        ++path.back().next_edge;
        continue;
      }
      path.pop_back();
      if (low[state] != number) continue;
      const std::uint32_t label = open.back() == state ? no_index : state;
      for (; low[state] != no_index; open.pop_back()) {
        component[open.back()] = label;
        low[open.back()] = no_index;
      }
    }
  }
  return component;
}

// Breadth-first searches within a component. Links do not count towards the length.
class ShortCycleSearch {
 public:
  explicit ShortCycleSearch(const StateGraph& states)
      : states_(states), component_(cyclic_components(states)) {}

  // A closed walk, with its links. Empty if there is none.
  std::vector<Edge> run() {
    const auto first = std::ranges::find_if(component_, [](auto id) { return id != no_index; });
    if (first == component_.end()) return {};
    visits_.resize(states_.size());
    edges_left_ = edges_min;
    for (const std::vector<Edge>& edges : *states_.graph) edges_left_ += passes * edges.size();
    search_from(static_cast<std::uint32_t>(first - component_.begin()));
    // One stale read can make a large component, all of whose cycles pass through its rw edge.
    for (const Edge& edge : std::vector(best_))
      if (edge.kind == Edge::Kind::rw) search_from(2 * edge.from.transaction);
    for (std::uint32_t state = 0; state < states_.size(); ++state) search_from(state);
    return best_;
  }

 private:
  // No further search starts after this many passes over all edges, plus a minimum.
  static constexpr std::size_t passes = 8;
  static constexpr std::size_t edges_min = 100'000;

  struct Visit {
    std::uint32_t search = 0;
    std::uint32_t length = 0;
    std::uint32_t parent = 0;
    const Edge* edge = nullptr;
  };

  // Replaces `best_` if a shorter walk leads through `start`.
  void search_from(std::uint32_t start) {
    if (component_[start] == no_index || best_length_ == 2 || edges_left_ == 0) return;
    ++search_;
    // Pairs of state and length. `start` counts as visited only when the walk returns to it.
    std::deque<std::pair<std::uint32_t, std::uint32_t>> queue{{start, 0}};
    while (!queue.empty()) {
      const auto [state, length] = queue.front();
      queue.pop_front();
      if (state == start && length > 0) {
        keep_walk(start);
        return;
      }
      edges_left_ -= std::min(edges_left_, states_.edges(state).size());
      for (const Edge& edge : states_.edges(state)) {
        const std::uint32_t next = states_.follow(state, edge);
        const std::uint32_t total = edge.kind == Edge::Kind::link ? length : length + 1;
        if (next == no_index || component_[next] != component_[start] || total >= best_length_ ||
            (visits_[next].search == search_ && visits_[next].length <= total))
          continue;
        visits_[next] = {.search = search_, .length = total, .parent = state, .edge = &edge};
        queue.emplace(total == length ? queue.begin() : queue.end(), next, total);
      }
    }
  }

  void keep_walk(std::uint32_t start) {
    best_length_ = visits_[start].length;
    best_ = {*visits_[start].edge};
    for (std::uint32_t state = visits_[start].parent; state != start; state = visits_[state].parent)
      best_.push_back(*visits_[state].edge);
    std::ranges::reverse(best_);
  }

  StateGraph states_;
  std::vector<std::uint32_t> component_;
  std::vector<Visit> visits_;
  std::uint32_t search_ = 0;
  std::size_t edges_left_ = 0;
  std::vector<Edge> best_;
  std::uint32_t best_length_ = no_index;
};

std::vector<Edge> without_junctions(std::vector<Edge> walk) {
  const auto is_link = [](const Edge& edge) { return edge.kind == Edge::Kind::link; };
  std::ranges::rotate(walk, std::ranges::find_if_not(walk, is_link));
  std::vector<Edge> direct;
  for (const Edge& edge : walk) {
    if (is_link(edge))
      direct.back().to = edge.to;
    else
      direct.push_back(edge);
  }
  return direct;
}

// A walk can visit a transaction in both of its states, which makes a loop. If closing that loop
// would put two rw in a row, then cutting it out does not.
Cycle without_repeats(const std::vector<Edge>& walk) {
  Cycle path;
  std::map<std::uint32_t, std::size_t> leaves_at;
  for (const Edge& edge : walk) {
    leaves_at[edge.from.transaction] = path.size();
    path.push_back(edge);
    const auto repeat = leaves_at.find(edge.to.transaction);
    if (repeat == leaves_at.end()) continue;
    const std::size_t start = repeat->second;
    if (&edge == &walk.back() || edge.kind != Edge::Kind::rw || path[start].kind != Edge::Kind::rw)
      return {path.begin() + static_cast<std::ptrdiff_t>(start), path.end()};
    for (; path.size() > start; path.pop_back()) leaves_at.erase(path.back().from.transaction);
  }
  return path;
}

}  // namespace

Cycle find_cycle(const Graph& graph, CycleClass wanted, bool realtime) {
  const StateGraph states{.graph = &graph, .wanted = wanted, .realtime = realtime};
  return without_repeats(without_junctions(ShortCycleSearch(states).run()));
}

}  // namespace piccolo::sim::list_append
