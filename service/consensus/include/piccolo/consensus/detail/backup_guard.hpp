#pragma once

// Decides whether the command `backup`, of the store or of the library, may replace its output
// file. Without --force, a new backup only replaces one that it can stand in for: an earlier backup
// of the same group. Each backup begins with the ids of the group's members, and these ids are
// random, so two backups are of the same group if they share one. A backup of a stopped member
// replaces no other backup, because a directory does not record that its data is disputed.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/consensus/detail/settings.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::consensus {

// Protects the file that `backup` would replace. It only reads that file, and throws `BadPath`.
class BackupGuard {
 public:
  struct Options {
    bool is_forced = false;
    bool is_offline = false;  // true if the data comes from the directory of a stopped member
    // The command's own TLS, password and configuration files, which are never replaced.
    std::vector<std::string> inputs = {};
    Terms terms = {};
  };

  // Refuses the files that no backup may replace, so that the command fails before the transfer.
  BackupGuard(std::string path, Options options);

  // Call it with the first part of the new backup, and again if the transfer starts over.
  void begin(std::string_view first_part);
  // Call it right before the new backup replaces the file. `is_disputed` is true if other members
  // have different data, and the data of the new backup is not known to be the right one.
  void require_replaceable(bool is_disputed) const;

 private:
  // Returns the backup that is at risk, or nothing if the file needs no protection.
  std::optional<raft::Snapshot> read_old_backup() const;
  [[noreturn]] void refuse(std::string_view why) const;

  const std::string path_;
  const Options options_;
  raft::Snapshot new_;  // has no members if the new backup cannot be read
};

}  // namespace piccolo::consensus
