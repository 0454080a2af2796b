#pragma once

// A failure with the files that its programs read. docs/reference/repro-file.md describes the
// format.

#include <cstdint>
#include <expected>
#include <set>
#include <string>
#include <string_view>

#include "piccolo/os/tree_index.hpp"
#include "run/input_digests.hpp"

namespace piccolo::bundle {

inline constexpr std::uint64_t content_bytes_max = std::uint64_t{2} << 30U;  // of all files
inline constexpr std::uint64_t files_max = 200'000;
inline constexpr std::uint64_t index_bytes_max = std::uint64_t{64} << 20U;

struct Bundle {
  sim::Project project;
  std::string programs_file;  // the path of piccolo.toml; empty if there was none
  std::string repro;          // the text of the repro file, as if it were in `project.directory`
  // `TreeContent::file` is a real file. Only in the text of the index, it is the file's digest.
  os::TreeIndex files;
  std::set<std::string> left_out;  // regular files that were read, but have no content here
};

// The first member of the archive. It ends with a checksum of itself and the repro file.
std::string index_text(const Bundle& bundle);
// Accepts any bytes. The error says what is wrong, and checks the limits too.
std::expected<Bundle, std::string> parse_index(std::string_view text, std::string repro);

// Which limit these files exceed; empty if they fit.
std::string exceeded_limit(const os::TreeIndex& files);

}  // namespace piccolo::bundle
