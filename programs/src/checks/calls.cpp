#include "calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "linearize.hpp"

namespace piccolo::programs {
namespace {

using sim::ClientOperation;

// How languages and command-line clients print that a key has no value.
std::optional<std::string> value_in(const std::string& field) {
  constexpr std::array<std::string_view, 6> nothing{"", "nil", "(nil)", "<nil>", "null", "None"};
  if (std::ranges::find(nothing, field) != nothing.end()) return std::nullopt;
  return field;
}

ClientOperation::Outcome outcome_of_cas(std::string_view field) {
  constexpr std::array<std::string_view, 5> yes{"true", "True", "1", "ok", "OK"};
  constexpr std::array<std::string_view, 3> no{"false", "False", "0"};
  if (std::ranges::find(yes, field) != yes.end()) return ClientOperation::Outcome::ok;
  if (std::ranges::find(no, field) != no.end()) return ClientOperation::Outcome::mismatch;
  throw BadLine(
      "not a result of a cas; print `@return ID` if it swapped, and `@return ID false` if the key "
      "had another value");
}

}  // namespace

void Calls::begin_history() {
  sim::Simulation& simulation = judge_.simulation;
  simulation.export_operations(operations_);
  simulation.at_end("@call", [this] {
    check();
    return std::string();
  });
  simulation.counts_itself("@call");
  simulation.evaluated("@call", 0, 0);
  simulation.counter("calls", [this] { return operations_.size(); });
  simulation.counter("calls that returned", [this] { return returned_; });
  judge_.require("the history of `@call` had nothing to check: no read and no cas had a `@return`",
                 [this] { return has_observation_; });
}

// If the ID is open, its earlier call has timed out.
void Calls::call(const LineOrigin& origin, std::span<const std::string> fields) {
  std::size_t bytes = 0;
  for (const std::string& field : fields) bytes += field.size();
  judge_.count_stored(bytes);
  if (operations_.empty()) begin_history();
  open_[origin.process][fields[0]] = operations_.size();
  ClientOperation& operation = operations_.emplace_back();
  operation.process = origin.process;
  operation.key = fields[2];
  operation.called = events_++;
  operation.called_at = origin.at;
  if (fields[1] == "read") return;
  operation.kind = fields[1] == "cas" ? ClientOperation::Kind::cas : ClientOperation::Kind::write;
  operation.value = value_in(fields.back());
  if (operation.kind == ClientOperation::Kind::cas) operation.expected = value_in(fields[3]);
}

void Calls::returned(const LineOrigin& origin, std::span<const std::string> fields) {
  ClientOperation* const operation = end(origin, fields[0]);
  if (operation == nullptr) {
    throw BadLine(
        "this process has no open call with this ID; print `@call ID ...` first, and give calls "
        "that overlap different IDs");
  }
  if (fields.size() > 2) {
    throw BadLine(
        "too many fields; print `@return ID VALUE`, with double quotes around a field with spaces");
  }
  ++returned_;
  has_observation_ |= operation->kind != ClientOperation::Kind::write;
  operation->outcome = ClientOperation::Outcome::ok;
  ++unchecked_;
  if (origin.phase == CheckPhase::faults) ++unchecked_during_faults_;
  if (fields.size() > 1 && operation->kind == ClientOperation::Kind::cas)
    operation->outcome = outcome_of_cas(fields[1]);
  const bool is_read = operation->kind == ClientOperation::Kind::read;
  if (!is_read && operation->outcome == ClientOperation::Outcome::ok) ++acknowledged_writes_;
  if (!is_read || fields.size() == 1) return;
  judge_.count_text(fields[1].size());
  operation->value = value_in(fields[1]);
}

// A wrong ID only leaves a call open, which cannot cause a failure.
void Calls::failed(const LineOrigin& origin, const std::string& id) {
  if (ClientOperation* const operation = end(origin, id)) {
    operation->outcome = ClientOperation::Outcome::failed;
    return;
  }
  judge_.simulation.warn(judge_.who(origin.process) +
                         " printed `@failed ID` without an open call with that ID; to fail a "
                         "seed, print `@fail NAME: text`");
}

ClientOperation* Calls::end(const LineOrigin& origin, const std::string& id) {
  const auto found = open_[origin.process].extract(id);
  if (found.empty()) return nullptr;
  ClientOperation& operation = operations_[found.mapped()];
  operation.ended = events_++;
  operation.ended_at = origin.at;
  return &operation;
}

// The search is longest when no order exists. So an undecided history never passes.
void Calls::check() {
  if (!has_observation_ || std::exchange(checked_events_, events_) == events_) return;
  const std::string undecided = linearize(
      operations_, judge_.simulation.world(), [this](std::string text, TimePoint cause_at) {
        judge_.fail("linearizable", std::move(text) + judge_.caveat(), cause_at);
      });
  if (undecided.empty()) {
    return judge_.simulation.evaluated("@call", std::exchange(unchecked_, 0),
                                       std::exchange(unchecked_during_faults_, 0));
  }
  judge_.simulation.note(undecided);
  judge_.require(
      "it is undecided whether the history of `@call` is linearizable; use more keys, write each "
      "value only once, or print `@failed` where you can",
      [] { return false; });
}

}  // namespace piccolo::programs
