#pragma once

// What the commands `backup` and `restore` of the store and of the library do with real
// directories. Members never call these functions.

#include <filesystem>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "piccolo/consensus/detail/salvage.hpp"
#include "piccolo/consensus/detail/settings.hpp"

namespace piccolo::consensus {

// The operator has named a file or directory that cannot be used. The text has the cause and the
// fix.
struct BadPath : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// A backup of the data in the directory of a stopped member.
class SurvivorBackup {
 public:
  // Runs `salvage` in the directory `copy`, and returns what the data is: "3 keys".
  using Salvage = std::function<Result<std::string>(const std::string& copy, Remains& remains)>;

  // Only reads `directory`, and works on a copy in a new directory whose name begins with
  // `scratch_prefix`. Throws `BadPath`.
  SurvivorBackup(const std::filesystem::path& directory, const std::string& scratch_prefix,
                 const Terms& terms, const Salvage& salvage);

  // Exists as long as this object.
  const std::filesystem::path& file() const noexcept { return file_; }
  // Lines that say what the backup has, and what may be lost.
  const std::string& report() const noexcept { return report_; }
  // For `restore`, which must not found a group on data that is known to be wrong. Throws
  // `BadPath`.
  void require_not_outvoted() const;

 private:
  struct Scratch {
    explicit Scratch(const std::string& prefix);
    ~Scratch();
    Scratch(const Scratch&) = delete;
    Scratch& operator=(const Scratch&) = delete;
    std::string path;
  };

  Scratch scratch_;
  std::string name_;  // of the member's directory
  std::filesystem::path file_;
  std::string report_;
  bool is_outvoted_ = false;
};

// Throws `BadPath` if writing `target` would change the directory. `option` sets `target`.
void require_outside(const std::filesystem::path& target, const std::filesystem::path& directory,
                     std::string_view option, const Terms& terms);
// The same for the directory of any member that contains `file`.
void require_outside_of_members(const std::string& file, std::string_view option);
// Like that, but `file` may be in such a directory, beside the files and directories of the member.
void require_no_file_of_members(const std::string& file, std::string_view option);

// False for `lost+found`, which a new file system has.
bool is_content(const std::filesystem::directory_entry& entry);
// Call it while the directory is locked.
void remove_content(const std::filesystem::path& directory);
// A member runs as the owner of its directory, who could not open the files that root has restored.
Result<void> give_to_owner(const std::filesystem::path& directory);

}  // namespace piccolo::consensus
