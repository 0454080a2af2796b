#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <vector>

#include "piccolo/sim/shell.hpp"

namespace piccolo::sim {

std::string search_path() {
  const char* const own = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): only one thread
  std::istringstream all((own != nullptr ? own + std::string(":") : "") +
                         "/usr/local/bin:/usr/bin:/bin:/usr/sbin");
  std::vector<std::string> directories;
  for (std::string each; std::getline(all, each, ':');) {
    if (each.empty()) each = ".";
    std::error_code ignored;
    if (std::filesystem::is_directory(each, ignored) && std::ranges::count(directories, each) == 0)
      directories.push_back(each);
  }
  return fmt::format("{}", fmt::join(directories, ":"));
}

}  // namespace piccolo::sim
