#pragma once

// What one fault has done to files. A power loss can undo hundreds of changes, of which few matter.
// So a report shows those in the files that its message names, then those in the files whose sync
// had failed, and then those in the files that its other evidence names. Only if there are none
// does it show the first one.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::sim {

// The file that a text of `Observer::disk_lost` or `disk_damaged` names between backticks.
std::string_view file_of_loss(std::string_view what) noexcept;

// The texts of a report that can name files.
struct FileEvidence {
  std::string message = {};  // of the failure
  std::string output = {};   // the lines of programs that the report shows
};

class DiskLosses {
 public:
  // Keeps the first loss of each file.
  void add(std::string_view what, bool has_sync_failed);

  bool empty() const noexcept { return count_ == 0; }
  // Whether the evidence or a failed sync points to one of the files.
  bool is_suspect(const FileEvidence& evidence) const { return !suspects(evidence).empty(); }
  // A few lines; the last one counts the other losses.
  std::vector<std::string> lines(const FileEvidence& evidence) const;

 private:
  struct Loss {
    std::string file;
    std::string text;
    bool has_sync_failed = false;
  };

  std::vector<const Loss*> suspects(const FileEvidence& evidence) const;

  std::vector<Loss> losses_;
  std::size_t count_ = 0;
};

}  // namespace piccolo::sim
