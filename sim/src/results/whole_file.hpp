#pragma once

// The output file of an option, which appears completely or not at all, and without the secrets of
// the command.

#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "piccolo/os/file_replacement.hpp"

namespace piccolo::sim {

class WholeFile {
 public:
  // `-` is standard output. All functions throw UsageError, which names the option and the file.
  // If the disk is full, `commit` reports lost output instead.
  WholeFile(std::string option, std::string path);

  void write(std::string_view bytes);
  void commit();

 private:
  template <class Action>
  void attempt(Action action);
  void pass_on(std::string_view bytes);

  std::string option_;
  std::string path_;
  std::optional<os::FileReplacement> file_;  // none for standard output
  std::string held_;  // until `commit`, because a secret can span several writes
  std::error_code disk_failure_;
};

// Checks before a long run whether the file can be written. Does not change an existing file.
void check_writable(std::string option, std::string path);
void write_whole_file(std::string option, std::string path, std::string_view text);

}  // namespace piccolo::sim
