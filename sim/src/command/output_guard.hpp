#pragma once

// Refuses a command whose output option names one of its inputs, or the file of another output
// option. A new option that names a file needs an entry in the lists of output_guard.cpp.

#include <vector>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/detail/output_path.hpp"

namespace piccolo::sim {

struct ChosenWorld;

// While it exists, the parser checks the options of the simulator's commands before it runs one,
// and then freezes its inputs (own_outputs.hpp).
class OutputGuard {
 public:
  explicit OutputGuard(args::Command& app);
  ~OutputGuard();
  OutputGuard(const OutputGuard&) = delete;
  OutputGuard& operator=(const OutputGuard&) = delete;

 private:
  friend void protect_inputs(const ChosenWorld& chosen);

  os::TreeScope tree_;
  OutputGuard* outer_;
  std::vector<piccolo::detail::OutputPath> outputs_;
};

// Checks the inputs that no option names: piccolo.toml, and the files in its commands. Throws
// UsageError.
void protect_inputs(const ChosenWorld& chosen);

}  // namespace piccolo::sim
