#include "piccolo/os/resources.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <fstream>
#include <sstream>
#include <thread>
#include <vector>

namespace piccolo::os {
namespace {

// Those of the process and all their parents. In a container, only the last parent may exist.
std::vector<std::string> cgroup_directories(const std::string& root) {
  std::vector<std::string> directories;
  std::ifstream groups(root + "/proc/self/cgroup");
  // "0::/system.slice/piccolo.service", or in version 1 "4:memory:/system.slice/piccolo.service"
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':');
    const std::size_t second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string mount = root + "/sys/fs/cgroup/" + line.substr(first + 1, second - first - 1);
    for (std::string path = line.substr(second + 1);; path.resize(path.rfind('/'))) {
      directories.push_back(mount + path);
      if (!path.contains('/')) break;
    }
  }
  return directories;
}

void lower_limit(std::optional<std::uint64_t>& limit, std::uint64_t to) {
  limit = std::min(to, limit.value_or(to));
}

// In a file with lines like "name 17".
std::optional<std::uint64_t> named_number(const std::string& path, const std::string& name) {
  std::ifstream file(path);
  for (std::string word; file >> word;) {
    if (std::uint64_t number = 0; word == name && file >> number) return number;
  }
  return std::nullopt;
}

}  // namespace

// "max" and missing files are no limit.
std::optional<std::uint64_t> cgroup_memory_limit(const std::string& root) {
  std::optional<std::uint64_t> limit;
  for (const std::string& directory : cgroup_directories(root)) {
    for (const char* const name : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"}) {
      if (std::uint64_t bytes = 0; std::ifstream(directory + name) >> bytes)
        lower_limit(limit, bytes);
    }
  }
  return limit;
}

// A quota of "max" or -1 is no limit.
std::optional<std::uint64_t> cgroup_cpu_limit(const std::string& root) {
  std::optional<std::uint64_t> limit;
  for (const std::string& directory : cgroup_directories(root)) {
    std::int64_t quota = 0;
    std::int64_t period = 0;
    std::ifstream(directory + "/cpu.max") >> quota >> period;
    std::ifstream(directory + "/cpu.cfs_quota_us") >> quota;
    std::ifstream(directory + "/cpu.cfs_period_us") >> period;
    if (quota > 0 && period > 0)
      lower_limit(limit, static_cast<std::uint64_t>((quota - 1) / period) + 1);
  }
  return limit;
}

MemoryLimit shared_memory_limit() {
  MemoryLimit limit{UINT64_MAX, "nothing"};
  const long pages = ::sysconf(_SC_PHYS_PAGES);
  if (pages > 0)
    limit = {static_cast<std::uint64_t>(pages * ::sysconf(_SC_PAGESIZE)), "the machine"};
  const auto bytes = cgroup_memory_limit("");
  return bytes && *bytes < limit.bytes ? MemoryLimit{*bytes, "the cgroup"} : limit;
}

// The page cache does not count as used, because the kernel can free it.
std::uint64_t available_memory(const std::string& root) {
  std::optional<std::uint64_t> left = named_number(root + "/proc/meminfo", "MemAvailable:");
  if (left) *left *= 1024;
  for (const std::string& directory : cgroup_directories(root)) {
    std::uint64_t limit = 0;
    std::ifstream(directory + "/memory.max") >> limit;
    std::ifstream(directory + "/memory.limit_in_bytes") >> limit;
    if (limit == 0) continue;
    std::uint64_t used = 0;
    for (const char* const name : {"anon", "shmem", "total_rss"})
      used += named_number(directory + "/memory.stat", name).value_or(0);
    lower_limit(left, limit - std::min(limit, used));
  }
  return left.value_or(UINT64_MAX);
}

bool allows_file_size(std::uint64_t bytes) noexcept {
  rlimit limit{};
  return ::getrlimit(RLIMIT_FSIZE, &limit) != 0 || bytes <= limit.rlim_cur;
}

unsigned usable_cpus() {
  unsigned cpus = std::max(std::thread::hardware_concurrency(), 1U);
  cpu_set_t allowed{};
  if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0)
    cpus = static_cast<unsigned>(CPU_COUNT(&allowed));
  return static_cast<unsigned>(std::min<std::uint64_t>(cpus, cgroup_cpu_limit("").value_or(cpus)));
}

std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process) noexcept {
  clockid_t clock{};
  timespec time{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &time) != 0)
    return std::nullopt;
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

namespace {

// " S 1 ...": the state, the parent and so on. Empty if there is no such process.
std::string status_after_name(pid_t process) {
  std::string status;  // "17 (any name) S 1 ..."
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), status, '\0');
  return status.substr(status.rfind(')') + 1);
}

}  // namespace

bool is_sleeping(pid_t process) { return status_after_name(process).starts_with(" S"); }

bool descends_from(pid_t process, pid_t ancestor) {
  while (process > 1 && process != ancestor) {
    char state = 0;
    if (!(std::istringstream(status_after_name(process)) >> state >> process)) return false;
  }
  return process == ancestor;
}

}  // namespace piccolo::os
