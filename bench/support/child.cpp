#include "child.hpp"

#include <sys/resource.h>

#include <filesystem>
#include <stdexcept>

#include "piccolo/os/child_process.hpp"

namespace piccolo::bench {
namespace {

double seconds(const timeval& time) noexcept {
  return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
}

double cpu_seconds_of_children() noexcept {
  rusage used{};
  getrusage(RUSAGE_CHILDREN, &used);
  return seconds(used.ru_utime) + seconds(used.ru_stime);
}

}  // namespace

Cost child_cost(const std::string& program, const std::vector<std::string>& words) {
  const auto folder = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  std::vector<std::string> line{(folder / program).string()};
  line.insert(line.end(), words.begin(), words.end());
  const OnCore here(fastest_core());
  const double before = cpu_seconds_of_children();
  const os::CommandResult child = os::run({.arguments = line});
  if (child.status != 0 || child.output.empty()) throw std::runtime_error(line[0] + " failed");
  return Cost{cpu_seconds_of_children() - before, std::stoull(child.output)};
}

}  // namespace piccolo::bench
