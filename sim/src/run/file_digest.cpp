#include "run/file_digest.hpp"

#include <fmt/format.h>

#include "piccolo/os/digests.hpp"

namespace piccolo::sim {

std::optional<std::string> file_digest(const std::filesystem::path& path) {
  const std::optional<std::uint64_t> sum = os::digest_of_file(path.native());
  if (!sum) return std::nullopt;
  return fmt::format("xxh3:{:016x}", *sum);
}

}  // namespace piccolo::sim
