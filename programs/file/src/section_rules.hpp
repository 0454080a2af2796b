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

// The node whose hosts the section's `on` names; for `setup` and `final`, it can be a client. Null
// if there is none.
const sim::ProgramSection* owner_of_hosts(const sim::Programs& programs,
                                          const sim::ProgramSection& section);

}  // namespace piccolo::programs
