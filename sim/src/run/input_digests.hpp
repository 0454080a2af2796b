#pragma once

// The digests of what a run has read, for its repro file, and what has changed since.
// docs/reference/repro-file.md describes their names and values.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "piccolo/os/tree_index.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// Both paths are absolute, and have no links.
struct Project {
  std::string directory = "/";  // at which relative names begin
  std::string root = {};        // names below it are relative; empty if there is no project

  bool contains(std::string_view path) const noexcept {
    return !root.empty() && os::is_within(path, root);
  }
  std::string name_of(const std::string& path) const;
};

// For `Repro::digests`. `read` has the answers of the current tree. The digest of a file covers
// only its status, and not its content, if its path is in `withheld`, or if that was so in
// `earlier`, which is the repro file that the new one is made from.
std::map<std::string, std::string> digests_of(const os::TreeIndex& read, const Project& project,
                                              const std::set<std::string>& withheld,
                                              const Repro& earlier = {});

struct InputChange {
  enum class Kind : std::uint8_t { changed, removed, added };

  std::string name;
  Kind kind = Kind::changed;
  std::size_t more_of_image = 0;  // other changes in the image of `name`

  // "`client.sh` has changed"
  std::string text() const;
};

// Whether this name of a digest is for a file of an image, and so no path of the machine.
bool is_in_image(std::string_view name) noexcept;

// Files come before directories, in the project and outside it. An image has only one change.
std::vector<InputChange> project_first(std::vector<InputChange> changes);

enum class Compared : std::uint8_t { project_files, everything };

// Compares the digests of the file with the current tree. Those of the project come first.
std::vector<InputChange> changed_inputs(const Repro& repro, const Project& project, Compared what);
// What a replay has read in addition to them. Also compares the digests of whole directories.
std::vector<InputChange> new_inputs(const Repro& repro, const Project& project,
                                    const os::TreeIndex& read);

}  // namespace piccolo::sim
