#pragma once

// PICCOLO_SEED differs between the runs that share a start. So a start is saved with a placeholder
// as its value, and each run writes its own value over all copies of that.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fs/stored_inode.hpp"
#include "process/process.hpp"

namespace piccolo::posix {

struct SeedCopy {
  std::uint64_t text_at = 0;
  std::uint64_t length_at = 0;  // of a 64-bit word; 0 if only a null byte ends the text
};

// A program that uses the value must know the name.
class SeedMentions {
 public:
  // Successive parts are one text.
  void search(std::string_view part);
  // For code that the program does not read as text.
  void search_opened(std::string_view name, StoredInode& file);
  bool has_found() const noexcept { return has_found_; }

 private:
  std::string tail_;
  bool has_found_ = false;
};

// Without the value, unless that is longer than the placeholder.
std::vector<std::string> without_seed(std::vector<std::string> environment);
// For a process that has not run yet.
void write_seed_placeholder(Process& process);
// Empty if the program has a copy that cannot be changed.
std::optional<std::vector<SeedCopy>> find_seed_copies(Process& process);
void write_seed(Process& process, const std::vector<SeedCopy>& copies);

}  // namespace piccolo::posix
