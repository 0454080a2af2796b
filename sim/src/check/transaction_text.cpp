#include "check/transaction_text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim::list_append {
namespace {

constexpr std::size_t values_shown_max = 6;
constexpr std::size_t steps_shown_max = 12;
constexpr std::size_t transactions_shown_max = 20;

std::string list_text(const std::vector<std::string>& list, std::size_t position) {
  const std::size_t end =
      std::min(list.size(), std::max(position + values_shown_max / 2, values_shown_max));
  const std::size_t begin = end - std::min(end, values_shown_max);
  std::string text = begin > 0 ? "[..., " : "[";
  for (std::size_t next = begin; next < end; ++next)
    text += (next > begin ? ", " : "") + printable(list[next]);
  return text + (end < list.size() ? ", ...]" : "]");
}

std::string transaction_line(const ListTransaction& transaction) {
  using Outcome = ListTransaction::Outcome;
  std::string text = "\n  " + printable(transaction.name);
  if (transaction.outcome == Outcome::aborted) text += " (aborted)";
  if (transaction.outcome == Outcome::unknown) text += " (outcome unknown, but an append was read)";
  const std::size_t shown = std::min(transaction.steps.size(), steps_shown_max);
  for (std::size_t next = 0; next < shown; ++next) {
    const ListTransaction::Step& step = transaction.steps[next];
    text += next == 0 ? ": " : "; ";
    if (step.kind == ListTransaction::Step::Kind::append)
      text += fmt::format("append {} {}", printable(step.key), printable(step.value));
    else if (transaction.outcome == Outcome::committed)
      text += fmt::format("read {} -> {}", printable(step.key), list_text(step.list, no_index));
    else
      text += "read " + printable(step.key);
  }
  return shown < transaction.steps.size() ? text + "; ..." : text;
}

std::uint32_t position_of_append(const Index& index, StepId append) {
  const Key& key = index.key_of(append);
  return key.appends[key.append_of_value.at(index.step(append).value)].position;
}

std::string edge_reason(const Index& index, const Edge& edge) {
  const std::string from = name_text(index, edge.from);
  const std::string to = name_text(index, edge.to);
  if (edge.kind == Edge::Kind::realtime)
    return fmt::format("(real time): {} ended before {} began", from, to);
  if (edge.kind == Edge::Kind::rw)
    return fmt::format("(rw): {}, without the {} that {} appended", read_text(index, edge.from),
                       appended_text(index, edge.to), to);
  const std::string first = appended_text(index, edge.from);
  if (edge.kind == Edge::Kind::wr)
    return fmt::format("(wr): {}, with the {} that {} appended",
                       read_text(index, edge.to, position_of_append(index, edge.from)), first,
                       from);
  const std::string second = appended_text(index, edge.to);
  return fmt::format("(ww): they appended {0} and {1} to {2}, and {3} read {0} {4} {1}", first,
                     second, printable(index.step(edge.from).key),
                     name_text(index, index.key_of(edge.from).longest_read),
                     position_of_append(index, edge.to) == no_index ? "without" : "before");
}

struct CycleName {
  std::string_view name;
  std::string_view summary;
};

CycleName name_of_cycle(std::span<const Edge> cycle) {
  const auto count = [&](Edge::Kind kind) { return std::ranges::count(cycle, kind, &Edge::kind); };
  for (std::size_t next = 0; next < cycle.size(); ++next)
    if (cycle[next].kind == Edge::Kind::rw &&
        cycle[(next + 1) % cycle.size()].kind == Edge::Kind::rw)
      return {"G2", "a cycle of transactions in which consecutive reads miss an append"};
  if (count(Edge::Kind::rw) > 1)
    return {"G-nonadjacent", "a cycle of transactions in which nonadjacent reads miss an append"};
  if (count(Edge::Kind::rw) == 1)
    return {"G-single", "a cycle of transactions in which one read misses an append"};
  if (count(Edge::Kind::wr) > 0)
    return {"G1c", "a cycle of transactions in which a read has an append of a later one"};
  return {"G0", "a cycle of transactions in the order of their appends"};
}

}  // namespace

std::string name_text(const Index& index, StepId id) {
  return printable(index.history[id.transaction].name);
}

std::string appended_text(const Index& index, StepId append) {
  return printable(index.step(append).value);
}

std::string read_text(const Index& index, StepId read, std::size_t position) {
  return fmt::format("{} read {} as {}", name_text(index, read), printable(index.step(read).key),
                     list_text(index.step(read).list, position));
}

Anomaly report(const Index& index, std::string_view name, std::string_view summary,
               const std::vector<StepId>& steps, std::string_view reason) {
  Anomaly anomaly{
      .name = std::string(name), .text = fmt::format("{}: {}", name, summary), .transactions = {}};
  for (const StepId step : steps) {
    if (!anomaly.transactions.empty() && anomaly.transactions.back() == step.transaction) continue;
    anomaly.transactions.push_back(step.transaction);
    if (anomaly.transactions.size() <= transactions_shown_max)
      anomaly.text += transaction_line(index.history[step.transaction]);
  }
  anomaly.text += fmt::format("\n  {}", reason);
  return anomaly;
}

Anomaly report_cycle(const Index& index, std::span<const Edge> cycle) {
  std::vector<StepId> steps;
  std::string reasons;
  bool realtime = false;
  for (const Edge& edge : cycle) {
    realtime = realtime || edge.kind == Edge::Kind::realtime;
    steps.push_back(edge.from);
    if (steps.size() > transactions_shown_max) continue;
    reasons += fmt::format("{}{} comes before {} {}", reasons.empty() ? "" : "\n  ",
                           name_text(index, edge.from), name_text(index, edge.to),
                           edge_reason(index, edge));
  }
  if (cycle.size() > transactions_shown_max)
    reasons += fmt::format("\n  and so on, for {} transactions in all", cycle.size());
  const auto [name, summary] = name_of_cycle(cycle);
  return report(index, fmt::format("{}{}", name, realtime ? "-realtime" : ""),
                fmt::format("{}{}", summary, realtime ? ", given their order in real time" : ""),
                steps, reasons);
}

}  // namespace piccolo::sim::list_append
