#pragma once

// The path of a value through a run: the messages and files that contained it, and the faults that
// hit them. docs/guide/replay.md describes it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// All texts are printable lines, with secrets masked.
struct PathStep {
  enum class Kind : std::uint8_t { message, reply, file, output, loss, fault };

  Kind kind = Kind::message;
  TimePoint at = {};
  std::uint64_t event = 0;  // number of the last trace event before it
  std::string from = {};    // a process; empty for a fault
  std::string to = {};      // only for a message or a reply
  std::string text = {};
  std::string reply = {};   // unless that is a step of its own
  std::string remark = {};  // "retry", "not synced"
  bool is_unread = false;   // the receiver never read it
};

struct ValuePath {
  std::string value;
  std::string obstacle = {};  // why there are no steps
  std::vector<PathStep> steps = {};
  std::size_t omitted = 0;  // less important steps
};

struct FollowedRun {
  RunResult result;
  ValuePath path;
};

// Both run the seed, and throw the exceptions of `run_world`.
// `text` is not empty.
FollowedRun follow_text(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                        const std::string& text);
// A shorter path, of the value that the run's failure names. `expected` is that of an earlier run;
// a wrong one costs another run. Nothing if that is empty, or if this run names no value.
std::optional<ValuePath> follow_failure(const WorldDescription& world, const Scenario& scenario,
                                        std::uint64_t seed, const std::string& expected);

// A heading, and a line for each step; without the last newline.
std::string path_text(const ValuePath& path);

}  // namespace piccolo::sim
