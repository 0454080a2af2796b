#include "run/file_digest.hpp"

#include <fmt/format.h>

#include <fstream>

#include "piccolo/core/checksum.hpp"

namespace piccolo::sim {

// Files are read in blocks; the checksum of each is the seed of the next.
std::optional<std::string> file_digest(const std::filesystem::path& path) {
  constexpr std::size_t block_bytes = std::size_t{1} << 20U;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return std::nullopt;
  std::ifstream file(path, std::ios::binary);
  std::string block(block_bytes, '\0');
  std::uint64_t sum = 0;
  while (file.read(block.data(), block_bytes).gcount() > 0) {
    const auto size = static_cast<std::size_t>(file.gcount());
    sum = checksum(std::as_bytes(std::span(block.data(), size)), sum);
  }
  if (!file.eof()) return std::nullopt;
  return fmt::format("xxh3:{:016x}", sum);
}

}  // namespace piccolo::sim
