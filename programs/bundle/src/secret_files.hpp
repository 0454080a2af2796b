#pragma once

// The files in which tools keep variables and credentials, such as `.env` and `.git/config`.
// Programs can read them without a Compose file.

#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "project_texts.hpp"

namespace piccolo::bundle {

// Whether the path is that of such a file, or of a known secret.
bool holds_secrets(const std::string& path);

// Adds the secrets of such files: of those among these real paths, in these directories, and in the
// bundle of `project`.
void add_secrets_in(const std::vector<std::string>& paths, const sim::Scenario& scenario,
                    const ProjectFiles& project);

}  // namespace piccolo::bundle
