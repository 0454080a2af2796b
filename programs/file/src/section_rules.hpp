#pragma once

// Which keys of a section go together, and what `depends_on` may name.

#include <optional>
#include <string>

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

struct SectionProblem {
  std::string section;  // its name
  std::string key;
  std::string what;  // the cause and the fix, in one line
};

// The first one. The `on` of nodes and clients must be valid.
std::optional<SectionProblem> find_section_problem(const sim::Programs& programs);

// The section whose hosts a program runs on: itself, or the node that its `on` names. That of
// `setup` and `final` can also name a client.
const sim::ProgramSection& owner_of_hosts(const sim::Programs& programs,
                                          const sim::ProgramSection& section);

}  // namespace piccolo::programs
