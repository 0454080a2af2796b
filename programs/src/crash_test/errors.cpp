#include "errors.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "runner.hpp"
#include "search.hpp"
#include "states.hpp"

namespace piccolo::programs::crash_test {
namespace {

std::vector<ErrorId> possible_errors(const Recording& clean) {
  constexpr std::uint64_t page_bytes = 4096;
  using enum ErrorId::Kind;
  std::vector<ErrorId> errors;
  std::size_t number = 0;
  for (const Step& step : clean.steps) {
    if (!step.operation) continue;
    ++number;
    const FileOperation& operation = *step.operation;
    if (operation.is_sync()) errors.push_back({number, sync});
    const bool is_write = operation.kind == FileOperation::Kind::write;
    if (is_write || operation.kind == FileOperation::Kind::resize)
      errors.push_back({number, write});
    if (!is_write) continue;
    errors.push_back({number, full});
    const std::uint64_t pages = (operation.bytes + page_bytes - 1) / page_bytes;
    if (pages > 1) errors.push_back({number, full, pages / 2});
  }
  return errors;
}

// Nothing if the check passes.
std::optional<StateId> failing_state(const Options& options) {
  Runner runner(options);
  Recording recording = runner.record();
  if (recording.error.empty() || recording.steps.empty()) return std::nullopt;
  std::erase_if(recording.points,
                [end = recording.steps.size()](const auto& point) { return point.first != end; });
  const States states(recording, options);
  const Findings findings = Search(options, runner, recording, states).check_states();
  if (findings.examples.empty()) return std::nullopt;
  return findings.examples.front();
}

}  // namespace

ErrorFindings check_errors(const Options& options, const Recording& clean) {
  const std::vector<ErrorId> errors = possible_errors(clean);
  const std::size_t most = std::min(errors.size(), options.samples);
  ErrorFindings findings{errors.size(), 0, std::nullopt};
  Options with_error = options;
  while (findings.tried < most && !findings.failure) {
    with_error.error = errors[findings.tried++ * errors.size() / most];
    with_error.state = failing_state(with_error);
    if (with_error.state) findings.failure = with_error;
  }
  return findings;
}

}  // namespace piccolo::programs::crash_test
