#include "transaction_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "piccolo/config/find_name.hpp"
#include "piccolo/sim/scenario.hpp"
#include "transaction_line.hpp"

namespace piccolo::programs {
namespace {

using TransactionStep = sim::ListTransaction::Step;

}  // namespace

void TransactionCalls::begin_history() {
  sim::Simulation& simulation = judge_.simulation;
  simulation.at_end(transactions_check, [this] {
    check();
    return std::string();
  });
  simulation.counts_itself(transactions_check);
  simulation.evaluated(transactions_check, 0, 0);
  simulation.counter("transactions", [this] { return history_.size(); });
  simulation.counter("committed transactions", [this] { return committed_; });
  judge_.require(
      "the transactions of `@call` had nothing to check: none appended, or none with a `read` had "
      "a `@return`",
      [this] { return has_read_ && !appended_.empty(); });
}

// If the ID is open, its earlier transaction has timed out.
void TransactionCalls::call(const LineOrigin& origin, std::span<const std::string> fields) {
  std::vector<TransactionStep> steps = parse_steps(fields.subspan(2));
  for (const TransactionStep& step : steps) {
    judge_.count_stored(step.key.size() + step.value.size());
    if (step.kind == TransactionStep::Kind::read ||
        appended_[step.key].emplace(step.value, history_.size()).second)
      continue;
    throw BadLine(fmt::format(
        "{} was already appended to {}; use a new value, also in a retry and after a restart",
        Judge::shown(step.value), Judge::shown(step.key)));
  }
  if (history_.empty()) begin_history();
  open_[origin.process][fields[0]] = history_.size();
  calls_.push_back({origin, fields[0]});
  history_.push_back({.name = fmt::format("T{}", history_.size() + 1),
                      .steps = std::move(steps),
                      .began = events_++});
}

bool TransactionCalls::is_open(ProcessId process, const std::string& id) const {
  const auto found = open_.find(process);
  return found != open_.end() && found->second.contains(id);
}

sim::ListTransaction& TransactionCalls::end(ProcessId process, const std::string& id) {
  sim::ListTransaction& transaction = history_[open_.at(process).extract(id).mapped()];
  transaction.ended = events_++;
  return transaction;
}

void TransactionCalls::returned(const LineOrigin& origin, std::span<const std::string> fields) {
  std::vector<std::vector<std::string>> lists = parse_lists(fields.subspan(1));
  for (const std::string& field : fields.subspan(1)) judge_.count_text(field.size());
  sim::ListTransaction& transaction = end(origin.process, fields[0]);
  const auto reads =
      std::ranges::count(transaction.steps, TransactionStep::Kind::read, &TransactionStep::kind);
  if (reads != std::ssize(lists)) {
    throw BadLine(fmt::format("expected {} list{}, not {}; print `[1,2,3]` or `[]` for each `read`",
                              reads, reads == 1 ? "" : "s", lists.size()));
  }
  auto list = lists.begin();
  for (TransactionStep& step : transaction.steps) {
    if (step.kind == TransactionStep::Kind::read) step.list = std::move(*list++);
  }
  transaction.outcome = sim::ListTransaction::Outcome::committed;
  if (reads > 0 && !std::exchange(has_read_, true)) {
    judge_.simulation.expect_in_some_run(
        "`@call txn` sees nothing of the workload: each read returned `[]`, or only what `setup` "
        "or its own transaction had appended; let the clients read the keys that they append to",
        [this] { return has_read_append([](const auto&, const auto&) { return true; }); });
  }
  if (reads < std::ssize(transaction.steps)) ++acknowledged_writes_;
  ++committed_;
  ++unchecked_;
  if (origin.phase == CheckPhase::faults) ++unchecked_during_faults_;
}

void TransactionCalls::failed(const LineOrigin& origin, const std::string& id) {
  end(origin.process, id).outcome = sim::ListTransaction::Outcome::aborted;
}

bool TransactionCalls::has_read_append(
    const std::function<bool(const sim::ListTransaction&, const sim::ListTransaction&)>& is_meant)
    const {
  for (const sim::ListTransaction& reader : history_) {
    for (const TransactionStep& step : reader.steps) {
      const auto writers = appended_.find(step.key);
      if (writers == appended_.end()) continue;
      for (const std::string& value : step.list) {
        const auto found = writers->second.find(value);
        if (found == writers->second.end() ||
            calls_[found->second].first.phase == CheckPhase::set_up)
          continue;
        const sim::ListTransaction& writer = history_[found->second];
        if (&writer != &reader && is_meant(writer, reader)) return true;
      }
    }
  }
  return false;
}

void TransactionCalls::check() {
  if (!has_read_ || std::exchange(checked_events_, events_) == events_) return;
  judge_.simulation.evaluated(transactions_check, std::exchange(unchecked_, 0),
                              std::exchange(unchecked_during_faults_, 0));
  const std::string& level = judge_.simulation.scenario().programs.isolation;
  const auto isolation =
      static_cast<sim::Isolation>(find_name(level, sim::isolation_names).value());
  const std::optional<sim::Anomaly> anomaly = sim::find_anomaly(history_, isolation);
  if (!anomaly) return;
  constexpr std::size_t listed_max = 20;
  std::string detail = anomaly->text;
  TimePoint cause_at;
  for (const std::size_t index : anomaly->transactions | std::views::take(listed_max)) {
    const auto& [origin, id] = calls_[index];
    cause_at = std::max(cause_at, origin.at);
    detail += fmt::format("\n{} is the call {} of {} {}", history_[index].name, Judge::shown(id),
                          judge_.who(origin.process), Judge::when(origin));
  }
  judge_.fail(level, detail + judge_.caveat(), cause_at);
}

}  // namespace piccolo::programs
