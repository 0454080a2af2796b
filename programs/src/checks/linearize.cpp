#include "linearize.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "judge.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/operation_text.hpp"
#include "piccolo/sim/linearizability.hpp"

namespace piccolo::programs {
namespace {

using OperationKind = sim::ClientOperation::Kind;
using OperationOutcome = sim::ClientOperation::Outcome;
using KeyOperations = std::vector<const sim::ClientOperation*>;

// Numbers stand for the values of a key, because the search copies and compares them often. All
// values that no operation reads or expects behave alike, and so have the same number.
class ValueNumbers {
 public:
  static constexpr std::size_t nothing = 0;
  static constexpr std::size_t unobserved = 1;

  explicit ValueNumbers(const KeyOperations& operations) {
    for (const sim::ClientOperation* const each : operations) {
      const auto& observed = each->kind == OperationKind::read ? each->value : each->expected;
      if (observed && numbers_.try_emplace(*observed, texts_.size()).second)
        texts_.emplace_back(*observed);
    }
  }

  std::size_t of(const std::optional<std::string>& value) const {
    if (!value) return nothing;
    const auto found = numbers_.find(*value);
    return found == numbers_.end() ? unobserved : found->second;
  }
  std::string text(std::size_t number) const { return printable(texts_[number]); }

 private:
  std::unordered_map<std::string_view, std::size_t> numbers_;
  std::vector<std::string_view> texts_{"nil", ""};  // an explanation leaves out an empty state
};

struct KeyModel {
  using State = std::size_t;
  using Output = OperationOutcome;
  struct Input {
    const sim::ClientOperation* operation = nullptr;
    State value = 0;
    State expected = 0;
    bool operator==(const Input& other) const noexcept {
      return operation->kind == other.operation->kind && value == other.value &&
             expected == other.expected;
    }
  };

  static std::optional<State> step(State state, const Input& input,
                                   const std::optional<Output>& output) {
    const OperationKind kind = input.operation->kind;
    if (kind == OperationKind::write) return input.value;
    if (kind == OperationKind::read)
      return state == input.value ? std::optional(state) : std::nullopt;
    const bool swaps = state == input.expected;
    if (output && swaps != (*output == OperationOutcome::ok)) return std::nullopt;
    return swaps ? input.value : state;
  }
  static bool only_observes(const Input& input, const std::optional<Output>& output) {
    return input.operation->kind == OperationKind::read || output == OperationOutcome::mismatch;
  }
  static std::string describe(const Input& input, const std::optional<Output>& /*output*/) {
    return sim::operation_text(*input.operation);
  }
  std::string describe_state(State state) const { return values->text(state); }

  const ValueNumbers* values = nullptr;
};

// A write with an unknown result is left out if nothing could tell that it took effect. After
// faults there are many, and the search would try each of them at each place.
sim::History<KeyModel> history_of(const KeyOperations& operations, const ValueNumbers& values,
                                  const World& world) {
  const bool has_mismatch = std::ranges::any_of(
      operations, [](const auto* each) { return each->outcome == OperationOutcome::mismatch; });
  sim::History<KeyModel> history(KeyModel{&values});
  std::map<std::uint64_t, std::pair<sim::OperationId, const sim::ClientOperation*>> by_end;
  const auto end_before = [&](std::uint64_t position) {
    for (; !by_end.empty() && by_end.begin()->first < position; by_end.erase(by_end.begin())) {
      const auto [id, ended] = by_end.begin()->second;
      history.returned(id, ended->outcome, ended->ended_at);
    }
  };
  for (const sim::ClientOperation* const each : operations) {
    const KeyModel::Input input{each, values.of(each->value), values.of(each->expected)};
    const bool is_unknown = each->outcome == OperationOutcome::unknown;
    if (is_unknown && input.value == ValueNumbers::unobserved && !has_mismatch) continue;
    end_before(each->called);
    const auto id = history.call(world.process_name(each->process), input, each->called_at);
    if (!is_unknown) by_end.emplace(each->ended, std::pair(id, each));
  }
  end_before(UINT64_MAX);
  return history;
}

// The usual mistake: the key got its first value without a `@call`.
std::string hint_about(const sim::ClientOperation& culprit, const KeyOperations& operations) {
  const auto& found = culprit.kind == OperationKind::read ? culprit.value : culprit.expected;
  const auto writes_it = [&found](const sim::ClientOperation* each) {
    return each->kind != OperationKind::read && each->value == found;
  };
  if (!found || culprit.outcome != OperationOutcome::ok ||
      std::ranges::any_of(operations, writes_it))
    return {};
  return fmt::format(
      "\nno call has written {}, except with `@failed`; a key has no value until a call writes it",
      Judge::shown(*found));
}

// When the write was acknowledged that the culprit has most likely missed.
TimePoint last_write_before(const sim::ClientOperation& culprit, const KeyOperations& operations) {
  const sim::ClientOperation* last = nullptr;
  for (const sim::ClientOperation* const each : operations) {
    const bool has_written =
        each->kind != OperationKind::read && each->outcome == OperationOutcome::ok;
    if (has_written && each->ended < culprit.called &&
        (last == nullptr || each->ended > last->ended))
      last = each;
  }
  return last == nullptr ? culprit.called_at : std::min(last->ended_at, culprit.called_at);
}

struct Linearized {
  bool is_violated = false;
  std::string text;  // empty if the history is linearizable; one line if that is undecided
  TimePoint cause_at = {};
};

Linearized linearize_key(const KeyOperations& operations, const World& world) {
  const ValueNumbers values(operations);
  const sim::History<KeyModel> history = history_of(operations, values, world);
  const sim::CheckLimits limits{.steps = 2'000'000 + 8 * operations.size(), .shown = 12};
  const sim::LinearizabilityResult result = sim::check_linearizable(history, limits);
  if (result.verdict == sim::Verdict::linearizable) return {};
  if (!result.culprit) {
    return {false, fmt::format("the history of the key {} is undecided after {} steps",
                               Judge::shown(operations.front()->key), result.steps)};
  }
  const auto index = static_cast<std::size_t>(*result.culprit);
  const sim::ClientOperation& culprit = *history.operations()[index].input.operation;
  std::string_view table = result.explanation;  // without its headline and its last newline
  table = table.substr(0, table.size() - 1).substr(table.find('\n'));
  return {true,
          fmt::format("no order of the calls explains `{}`, which returned to {} at {} s{}{}",
                      sim::operation_text(culprit), world.process_name(culprit.process),
                      format_seconds(culprit.ended_at.time_since_epoch()), table,
                      hint_about(culprit, operations)),
          last_write_before(culprit, operations)};
}

}  // namespace

std::string linearize(std::span<const sim::ClientOperation> operations, const World& world,
                      const std::function<void(std::string, TimePoint)>& violated) {
  std::map<std::string_view, KeyOperations> by_key;
  for (const sim::ClientOperation& each : operations) {
    const bool is_lost_read =
        each.kind == OperationKind::read && each.outcome == OperationOutcome::unknown;
    if (each.outcome != OperationOutcome::failed && !is_lost_read)
      by_key[each.key].push_back(&each);
  }
  std::string undecided;
  for (const auto& [key, of_key] : by_key) {
    Linearized result = linearize_key(of_key, world);
    if (result.is_violated) {
      violated(std::move(result.text), result.cause_at);
    } else if (undecided.empty()) {
      undecided = std::move(result.text);
    }
    if (world.failure()) return {};
  }
  return undecided;
}

}  // namespace piccolo::programs
