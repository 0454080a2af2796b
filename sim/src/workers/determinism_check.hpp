#pragma once

// Repeats a run, to detect a world that is not deterministic.

#include <optional>
#include <string>

#include "workers/perform.hpp"

namespace piccolo::sim {

// The first difference between two results of the same seed, in one line; nothing if they are
// equal.
std::optional<std::string> first_difference(const RunResult& one, const RunResult& other);

// `run` has just ended, and has printed `output`. A difference violates `deterministic`.
void check_determinism(RunResult& run, const PrintedLines& output, const DeterminismCheck& check,
                       const RunSubject& subject, RunWatch& watch);

}  // namespace piccolo::sim
