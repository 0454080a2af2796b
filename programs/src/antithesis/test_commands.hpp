#pragma once

// Antithesis' test commands: the executables /opt/antithesis/test/v1/TEMPLATE/PREFIX_NAME of
// images.

#include <cstdint>
#include <string>
#include <vector>

#include "phases/commands.hpp"

namespace piccolo::programs {

struct TestCommand {
  enum class Kind : std::uint8_t {
    first,
    parallel,
    serial,
    singleton,
    anytime,
    eventually,
    finally
  };

  Kind kind = Kind::first;
  std::string test;  // the name of its template
  std::string name;  // of its file
  sim::ShellCommand command;
};

// Sorted by template and name. None for a job, a `must_succeed` client, and a section without an
// image of its own.
std::vector<TestCommand> test_commands_of(const sim::ProgramSection& section, Commands& commands);

// Makes clients of the nodes that only exist to run test commands: nothing depends on them or runs
// on them, and another node has none. Faults would make them forget what they have checked.
sim::Programs with_workloads_as_clients(sim::Simulation& simulation, const sim::Programs& programs);

}  // namespace piccolo::programs
