#pragma once

// The search of `check_linearizable`, for one partition of a history. Like Porcupine, it searches
// depth first through all orders that respect real time (Wing and Gong), and visits each
// configuration once (Lowe). These optimisations do not change the verdict:
//   * If the model says that an operation only observes the state, the operation is placed as soon
//     as its result fits, without alternatives: it could be moved here from any later place. This
//     is not true for a write of the current value, which may be needed later to overwrite another
//     one.
//   * Unknown operations are tried after those that returned. They are skipped if they do not
//   change
//     the state, or if the next operation leads to the same state without them. Of two unknown
//     operations with the same input, the earlier is used first. A configuration that used more
//     unknown operations than another, with all else equal, is dropped (visited_states.hpp).

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "piccolo/sim/history.hpp"
#include "piccolo/sim/pending_list.hpp"
#include "piccolo/sim/visited_states.hpp"

namespace piccolo::sim {

enum class Verdict : std::uint8_t { linearizable, not_linearizable, undecided };

namespace detail {

template <SequentialModel Model>
class LinearizationSearch {
 public:
  using State = typename Model::State;
  using Operation = RecordedOperation<Model>;

  // The best result of the search. If the verdict is not_linearizable, an order explains all
  // results that were returned before `culprit`, but none also explains that of `culprit`. Later
  // calls do not matter.
  struct Furthest {
    std::vector<const Operation*> order;  // the longest one found, without the culprit
    const Operation* culprit = nullptr;
    const State* state = nullptr;  // after `order`; lives as long as the search
  };

  // `operations`: in the order of their calls, without failed ones. All arguments must outlive the
  // search.
  LinearizationSearch(const Model& model, std::vector<const Operation*> operations,
                      std::uint64_t max_steps)
      : model_(model),
        max_steps_(max_steps),
        operations_(std::move(operations)),
        returned_(returned_first(operations_)),
        pending_(intervals(operations_, returned_)),
        visited_(returned_),
        used_((operations_.size() - returned_) / word_bits + 1),
        twin_(twins(operations_, returned_)) {}

  Verdict run() {
    if (pending_.empty()) return Verdict::linearizable;
    enter({}, initial_state(model_));
    while (!pending_.empty()) {
      if (exhausted_) {
        note_progress();
        return Verdict::undecided;
      }
      if (frames_.empty()) return Verdict::not_linearizable;
      Frame& top = frames_.back();
      if (top.tried < top.next.size() || widen(top)) {
        advance(top.next[top.tried++]);
      } else if (!exhausted_) {
        retreat();
      }
    }
    return Verdict::linearizable;
  }

  // Number of calls of the model's `step`.
  std::uint64_t steps() const noexcept { return steps_; }
  // Empty if the verdict is linearizable.
  const Furthest& furthest() const noexcept { return furthest_; }

 private:
  static constexpr std::size_t word_bits = 64;
  static constexpr std::size_t none = static_cast<std::size_t>(-1);
  enum class Stage : std::uint8_t { fresh, returned_tried, done };

  // The last step that led to a frame.
  struct Step {
    std::size_t operation = none;
    std::size_t placed = 0;   // number of operations placed so far, without unknown ones
    std::size_t highest = 0;  // the highest of their indices
  };
  struct Frame {
    Step by;
    const State* state = nullptr;
    std::vector<std::size_t> next;  // operations that can come next
    std::size_t tried = 0;
    Stage stage = Stage::fresh;
  };
  // In this order: return of the most urgent operation, operations placed, unknown ones not used.
  using Progress = std::tuple<std::uint64_t, std::size_t, std::size_t>;

  // Sorts the operations that returned before the unknown ones. All indices refer to this order.
  static std::size_t returned_first(std::vector<const Operation*>& operations) {
    const auto unknown = std::ranges::stable_partition(
        operations, [](const Operation* operation) { return operation->output.has_value(); });
    return operations.size() - unknown.size();
  }

  static std::vector<PendingList::Interval> intervals(
      const std::vector<const Operation*>& operations, std::size_t returned) {
    std::vector<PendingList::Interval> result;
    result.reserve(returned);
    for (std::size_t index = 0; index < returned; ++index) {
      result.push_back({operations[index]->called, operations[index]->returned});
    }
    return result;
  }

  // For each unknown operation, the previous one with the same input.
  static std::vector<std::size_t> twins(const std::vector<const Operation*>& operations,
                                        std::size_t returned) {
    std::vector<std::size_t> result(operations.size() - returned, none);
    if constexpr (std::equality_comparable<typename Model::Input>) {
      for (std::size_t later = returned; later < operations.size(); ++later) {
        for (std::size_t earlier = later; earlier-- > returned;) {
          if (!(operations[earlier]->input == operations[later]->input)) continue;
          result[later - returned] = earlier;
          break;
        }
      }
    }
    return result;
  }

  std::optional<State> step(const State& state, std::size_t operation) {
    exhausted_ = exhausted_ || steps_ == max_steps_;
    if (exhausted_) return std::nullopt;
    ++steps_;
    return model_.step(state, operations_[operation]->input, operations_[operation]->output);
  }

  bool is_observation(std::size_t operation) const {
    return only_observes(model_, operations_[operation]->input, operations_[operation]->output);
  }

  // Adds more operations that can come next. `frame` must be the last frame.
  bool widen(Frame& frame) {
    if (frame.stage == Stage::fresh) {
      frame.stage = Stage::returned_tried;
      list_returned(frame);
      if (!frame.next.empty()) return true;
    }
    if (frame.stage == Stage::returned_tried) {
      frame.stage = Stage::done;
      list_unknown(frame);
    }
    return frame.tried < frame.next.size();
  }

  void list_returned(Frame& frame) {
    for (auto node = pending_.first(); !PendingList::is_return(node); node = pending_.next(node)) {
      const std::size_t operation = PendingList::operation(node);
      const std::optional<State> after = step(*frame.state, operation);
      if (!after || unknown_was_wasted(operation, *after)) continue;
      frame.next.push_back(operation);
      if (!is_observation(operation)) continue;
      PICCOLO_ASSERT(*after == *frame.state,
                     "model: `only_observes` is true for an operation that changes the state");
      frame.next = {operation};
      frame.stage = Stage::done;
      return;
    }
  }

  void list_unknown(Frame& frame) {
    if (returned_ == operations_.size()) return;
    const std::uint64_t deadline = operations_[pending_.most_urgent()]->returned;
    for (std::size_t index = returned_; index < operations_.size(); ++index) {
      if (operations_[index]->called > deadline) return;
      const std::size_t twin = twin_[index - returned_];
      if (is_used(index) || (twin != none && !is_used(twin))) continue;
      const std::optional<State> after = step(*frame.state, index);
      if (!after || *after == *frame.state || unknown_was_wasted(index, *after)) continue;
      frame.next.push_back(index);
    }
  }

  // Whether the last frame was reached by an unknown operation, and `operation` leads to the same
  // state without it. The frame before then reaches this state with fewer unknown operations.
  bool unknown_was_wasted(std::size_t operation, const State& after) {
    const std::size_t last = frames_.back().by.operation;
    if (last == none || last < returned_) return false;
    const std::optional<State> without = step(*frames_[frames_.size() - 2].state, operation);
    return without && *without == after;
  }

  void advance(std::size_t operation) {
    const Frame& from = frames_.back();
    std::optional<State> after = step(*from.state, operation);
    if (!after) return;  // the steps are used up
    Step by = from.by;
    by.operation = operation;
    if (operation < returned_) {
      ++by.placed;
      by.highest = std::max(by.highest, operation);
    }
    place(operation);
    if (!pending_.empty() && !enter(by, std::move(*after))) take_back(operation);
  }

  bool enter(const Step& by, State state) {
    const Bits beyond = pending_.placed_beyond(by.highest);
    const State* const kept =
        visited_.enter(pending_.first_pending(), beyond, std::move(state), used_);
    if (kept == nullptr) return false;
    frames_.push_back(Frame{.by = by, .state = kept, .next = {}});
    return true;
  }

  void retreat() {
    note_progress();
    const std::size_t operation = frames_.back().by.operation;
    frames_.pop_back();
    if (operation != none) take_back(operation);
  }

  void place(std::size_t operation) noexcept {
    if (operation < returned_) {
      pending_.lift(operation);
    } else {
      flip_used(operation);
    }
  }

  void take_back(std::size_t operation) noexcept {
    if (operation < returned_) {
      pending_.unlift(operation);
    } else {
      flip_used(operation);
    }
  }

  bool is_used(std::size_t operation) const noexcept {
    const std::size_t index = operation - returned_;
    return (used_[index / word_bits] >> (index % word_bits) & 1U) != 0;
  }
  void flip_used(std::size_t operation) noexcept {
    const std::size_t index = operation - returned_;
    used_[index / word_bits] ^= std::uint64_t{1} << (index % word_bits);
  }

  // Called when all operations of the last frame have been tried.
  void note_progress() {
    const Frame& frame = frames_.back();
    const Operation* const culprit = operations_[pending_.most_urgent()];
    const std::size_t unknown_used = frames_.size() - 1 - frame.by.placed;
    const Progress progress{culprit->returned, frame.by.placed, operations_.size() - unknown_used};
    if (furthest_.culprit != nullptr && progress <= progress_) return;
    progress_ = progress;
    furthest_.culprit = culprit;
    furthest_.state = frame.state;
    furthest_.order.clear();
    for (std::size_t index = 1; index < frames_.size(); ++index) {
      furthest_.order.push_back(operations_[frames_[index].by.operation]);
    }
  }

  const Model& model_;
  std::uint64_t max_steps_;
  std::uint64_t steps_ = 0;
  bool exhausted_ = false;
  std::vector<const Operation*> operations_;
  std::size_t returned_;  // number of operations that returned
  PendingList pending_;
  VisitedStates<State> visited_;
  Bits used_;  // unknown operations that are placed
  std::vector<std::size_t> twin_;
  std::vector<Frame> frames_;
  Progress progress_{};
  Furthest furthest_;
};

}  // namespace detail
}  // namespace piccolo::sim
