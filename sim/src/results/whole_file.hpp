#pragma once

// The output file of an option, which appears completely or not at all.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/os/file_replacement.hpp"

namespace piccolo::sim {

class WholeFile {
 public:
  // `-` is standard output. All functions throw UsageError, which names the option and the file.
  WholeFile(std::string option, std::string path);

  void write(std::string_view bytes);
  void commit();

 private:
  template <class Action>
  void attempt(Action action);

  std::string option_;
  std::string path_;
  std::optional<os::FileReplacement> file_;  // none for standard output
};

// Checks before a long run whether the file can be written. Does not change an existing file.
void check_writable(std::string option, std::string path);
void write_whole_file(std::string option, std::string path, std::string_view text);

}  // namespace piccolo::sim
