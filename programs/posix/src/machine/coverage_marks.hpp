#pragma once

// Recognises executables and libraries that were built with `--coverage`, also without symbols.

#include <cstddef>
#include <string_view>
#include <vector>

namespace piccolo::posix {

inline constexpr std::string_view gcda_suffix = ".gcda";

struct CoverageMarks {
  bool any() const noexcept { return !name_ends.empty() || has_llvm_profile; }

  // Each object file has the name of its .gcda file. These are the addresses of their null bytes.
  std::vector<std::size_t> name_ends;
  bool has_llvm_profile = false;  // counters of clang's -fprofile-instr-generate
};

// `file` is a descriptor. This reads all its constants, so keep the result.
CoverageMarks coverage_marks_of(int file);

}  // namespace piccolo::posix
