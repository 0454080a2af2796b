#pragma once

// The operations of clients on an object, with their results, for `check_linearizable`.
//
// The order of the recorded calls and returns counts: an operation precedes another if its return
// was recorded before the other's call. Times are only printed in explanations, so clock faults
// cannot change a verdict. In a simulation, pass the time of the world.
//
// An operation that has neither returned nor failed is *unknown*: it can take effect at any moment
// after its call, or never. So do not record anything when an operation times out.
//
// The client's name is only printed. A client can have several open operations, for example after
// a time-out.
//
// Not thread-safe. Use one history per simulation.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/sim/sequential_model.hpp"

namespace piccolo::sim {

// Only valid for the history that returned it.
enum class OperationId : std::size_t {};

// One operation of a `History`, with its input, its result and its times.
template <SequentialModel Model>
struct RecordedOperation {
  std::string client;
  typename Model::Input input;
  std::optional<typename Model::Output> output;  // none if unknown or failed
  std::uint64_t called = 0;                      // position in the order of calls and returns
  std::uint64_t returned = 0;                    // the same; only with an output
  TimePoint called_at;
  TimePoint returned_at;  // only with an output
  bool failed = false;
};

template <SequentialModel Model>
class History {
 public:
  using Input = typename Model::Input;
  using Output = typename Model::Output;

  explicit History(Model model = Model()) : model_(std::move(model)) {}

  OperationId call(std::string_view client, Input input, TimePoint now) {
    operations_.push_back({.client = std::string(client),
                           .input = std::move(input),
                           .output = std::nullopt,
                           .called = events_++,
                           .called_at = now,
                           .returned_at = {}});
    return static_cast<OperationId>(operations_.size() - 1);
  }

  // The client received the result. Aborts if the operation has already returned or failed.
  void returned(OperationId id, Output output, TimePoint now) {
    RecordedOperation<Model>& operation = open(id);
    operation.output.emplace(std::move(output));
    operation.returned = events_++;
    operation.returned_at = now;
  }

  // The operation had no effect and never will, so the check ignores it. Do not use this for a
  // time-out: the operation may still take effect. Aborts if it has already returned or failed.
  void failed(OperationId id) { open(id).failed = true; }

  // In the order of their calls, including failed ones.
  const std::vector<RecordedOperation<Model>>& operations() const noexcept { return operations_; }
  const Model& model() const noexcept { return model_; }

 private:
  RecordedOperation<Model>& open(OperationId id) {
    const auto index = static_cast<std::size_t>(id);
    PICCOLO_ASSERT(index < operations_.size(), "history: this operation was never called");
    RecordedOperation<Model>& operation = operations_[index];
    PICCOLO_ASSERT(!operation.output, "history: this operation has already returned");
    PICCOLO_ASSERT(!operation.failed, "history: this operation has already failed");
    return operation;
  }

  Model model_;
  std::vector<RecordedOperation<Model>> operations_;
  std::uint64_t events_ = 0;
};

}  // namespace piccolo::sim
