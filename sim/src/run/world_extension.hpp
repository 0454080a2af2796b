#pragma once

// What another component adds to a kind of world: a file format, inputs, a run policy, and flags.
// `programs/` uses it for piccolo.toml. The defaults are those of a world written in C++.

#include "run/run_policy.hpp"
#include "run/world_inputs.hpp"
#include "scenario/file_format.hpp"

namespace piccolo::sim {
class CommandExtension;
}

namespace piccolo::detail {

// Has no state. All functions that see user input may throw `sim::UsageError`.
class WorldExtension : public sim::FileFormat, public sim::WorldInputs {
 public:
  // For `policy_of`.
  virtual sim::RunPolicy policy() const { return {}; }
  virtual void fit_policy(const sim::Scenario&, sim::RunPolicy&) const {}
  // For `commands_of`. May be null.
  virtual const sim::CommandExtension* commands() const { return nullptr; }
};

}  // namespace piccolo::detail

namespace piccolo::sim {

using piccolo::detail::WorldExtension;

// One with the defaults, if the world has none.
const WorldExtension& extension_of(const WorldDescription& world);

}  // namespace piccolo::sim

// Defined by the library `program_file`. The name is not mangled, so that CMake can pass it to the
// linker.
extern "C" [[gnu::weak]] const piccolo::detail::WorldExtension* piccolo_program_file_extension();
