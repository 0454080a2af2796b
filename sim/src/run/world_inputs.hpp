#pragma once

// The files that the runs of a kind of world read. By default, a scenario names none.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "run/input_digests.hpp"

namespace piccolo::sim {

struct ChosenWorld;
struct ShrinkResult;

// What runs have looked for that their bundle does not have.
struct MissingInputs {
  std::string warnings;      // whole lines
  bool lacks_files = false;  // that exist, so a pass means nothing
};

class WorldInputs {
 public:
  virtual ~WorldInputs() = default;

  // Those that the scenario names, as absolute paths.
  virtual std::vector<std::string> input_files(const Scenario&) const { return {}; }
  virtual Project project_of(const Scenario&) const { return {}; }
  // Prepares a scenario for a repro file in this absolute directory, or for one that can be stored
  // anywhere. Returns false if the file cannot hold all of it.
  virtual bool prepare_repro(Scenario&, const std::optional<std::string>& /*directory*/) const {
    return true;
  }
  // Writes them into the directory of a failure. Returns lines for the list of what is there.
  virtual std::string save_bundle(const ChosenWorld&, const ShrinkResult&,
                                  const std::string& /*directory*/,
                                  const std::string& /*called*/) const {
    return {};
  }
  // Returns the paths of the files whose content must stay on this machine. No output may have a
  // digest of that content, because a short password can be recovered from its digest. The result
  // has all such files of `read`, and may have others. The default cannot tell which files are
  // private, so it returns all files except compiled programs.
  virtual std::set<std::string> withheld_files(const ChosenWorld&, const Project&,
                                               const os::TreeIndex& read) const;
  virtual MissingInputs missing_inputs() const { return {}; }
};

}  // namespace piccolo::sim
