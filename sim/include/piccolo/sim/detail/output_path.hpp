#pragma once

#include <string>

namespace piccolo::detail {

// A path that a command will write.
struct OutputPath {
  std::string option;  // "--junit"
  std::string path;

  // Throws `sim::UsageError` if `input` is the same regular file, under any name.
  void must_not_replace(const std::string& input) const;
};

}  // namespace piccolo::detail
