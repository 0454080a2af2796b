#pragma once

// What the user has written in a project. A value of `.env` that is also there can be public.

#include <optional>
#include <string>
#include <vector>

#include "bundle_tree.hpp"
#include "piccolo/sim/programs.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::bundle {

// The files of a project, on this machine or in a bundle. No run learns that they were read.
struct ProjectFiles {
  sim::Project project;
  std::string programs_file;  // its piccolo.toml, or empty
  const BundleTree* bundle = nullptr;

  // Where this machine has the content; empty if a bundle lacks it.
  std::string real_file(const std::string& path) const;
  std::optional<std::string> read(const std::string& path) const;
};

// The directories of the project that commands name, as in `cd api && ./serve`.
std::vector<std::string> named_directories(sim::Programs programs, const ProjectFiles& files);

// Its scripts are the text files that the commands name, and those that these name in turn.
sim::PublicTexts public_texts_of(sim::Programs programs, const ProjectFiles& files);

}  // namespace piccolo::bundle
