#pragma once

// Which of the files that programs have read go into a bundle, which other people may get.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "bundle.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::bundle {

// A pattern is as for fnmatch(3). It matches a path, a name in the project, or a file's name, and
// also all files below what it matches.
struct Selection {
  std::vector<std::string> excluded;
  std::vector<std::string> included;           // although they are private or secret
  std::vector<std::string> search_path;        // the absolute directories of the programs' `PATH`
  std::set<std::string> inherited = {};        // the paths whose contents come from another bundle
  std::string commands = {};                   // of the programs, each on a line
  std::set<std::string> left_out_before = {};  // the paths that the other bundle has left out
  bool keeps_inherited_secrets = true;  // whether the secrets in the other bundle count as included
};

struct Selected {
  std::vector<std::string> left_private;  // paths that were left out because they are private
  std::vector<std::string> left_secret;   // likewise, because they have secrets
  std::vector<std::string> kept_secret;   // those with secrets that stay because they are inherited
  std::vector<std::string> unused_patterns;   // of `excluded`
  std::set<std::string> unread_repositories;  // see `PrivateFiles`
  std::string list;                           // a line for each file, for people
};

// Whether a pattern of `included` is its name or matches its file, or it comes from a bundle and is
// not excluded.
bool is_included(const sim::Secret& secret, const Selection& selection,
                 const sim::Project& project);

// Moves the paths of what must stay here from the bundle's contents to its `left_out`.
Selected select_files(Bundle& bundle, const Selection& selection);

// Returns the paths that `select_files` would leave out if nothing were included or inherited.
// Including a file only applies to the bundle, so all other outputs still withhold it.
std::set<std::string> withheld_files(Bundle bundle, Selection selection);

}  // namespace piccolo::bundle
