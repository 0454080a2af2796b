#pragma once

// Which files of the project their owner has not shared, by their modes and by what Git says.

#include <set>
#include <string>

#include "bundle.hpp"

namespace piccolo::bundle {

struct PrivateFiles {
  std::set<std::string> paths;
  std::set<std::string> unread_repositories;  // in which Git has failed
};

// Of the contents of the bundle. docs/reference/secrets.md has the rules.
PrivateFiles private_files_in_project(const Bundle& bundle, std::string_view commands);

}  // namespace piccolo::bundle
