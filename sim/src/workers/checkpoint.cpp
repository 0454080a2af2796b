#include "workers/checkpoint.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/resources.hpp"
#include "results/simulator_limits.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {
namespace {

// A checkpoint keeps at most the pages that the process has now, and copies of the shared ones.
std::uint64_t bytes_of_checkpoint() {
  std::uint64_t all = 0;
  std::uint64_t resident = 0;
  std::ifstream("/proc/self/statm") >> all >> resident;
  return resident * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE)) + os::SavedPages::bytes();
}

std::vector<std::pair<int, std::int64_t>> offsets_of_read_files() {
  std::vector<std::pair<int, std::int64_t>> offsets;
  for (const auto& each : std::filesystem::directory_iterator("/proc/self/fd")) {
    const int descriptor = std::stoi(each.path().filename());
    const off_t offset = lseek(descriptor, 0, SEEK_CUR);
    const bool is_only_read = (fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY;
    std::error_code ignored;
    if (offset >= 0 && is_only_read && each.is_regular_file(ignored))
      offsets.emplace_back(descriptor, offset);
  }
  return offsets;
}

Duration cpu_time_of_children() noexcept {
  rusage used{};
  getrusage(RUSAGE_CHILDREN, &used);
  return std::chrono::seconds(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
         std::chrono::microseconds(used.ru_utime.tv_usec + used.ru_stime.tv_usec);
}

}  // namespace

bool Checkpoint::is_possible(const Ancestors& ancestors, std::uint64_t bytes_max) {
  constexpr unsigned depth_max = 8;
  // What a checkpoint has saved would count against a `ulimit` of the runs that continue from it.
  if (ancestors.count >= depth_max || !os::SavedPages::can_save() || has_memory_ulimit())
    return false;
  std::error_code error;
  const std::filesystem::directory_iterator threads("/proc/self/task", error);
  if (error || std::distance(threads, {}) != 1) return false;
  const std::uint64_t with_run = 2 * bytes_of_checkpoint();
  return ancestors.bytes + with_run <= bytes_max && with_run <= os::available_memory();
}

Checkpoint::Checkpoint(WorkerRecord& record, Ancestors& ancestors)
    : record_(record),
      ancestors_(ancestors),
      log_(record.log.data(), record.log_bytes),
      errors_(peek_errors()),
      offsets_(offsets_of_read_files()) {}

std::optional<std::string> Checkpoint::fork() {
  os::Pipe pipe = os::make_pipe();
  const Ancestors of_child{
      ancestors_.count + 1, ancestors_.bytes + bytes_of_checkpoint(),
      ancestors_.cpu_time + cpu_time_of_children() + os::cpu_time_of(0).value_or(Duration(0))};
  std::optional<os::ChildProcess> child = os::ChildProcess::fork();
  if (!child) {
    ancestors_ = of_child;
    ancestors_.pipe = pipe.writer.release();
    record_.running = WorkerRecord::Running(getpid(), ancestors_.cpu_time);
    return std::nullopt;
  }
  pipe.writer = {};
  std::string input = os::read_to_end(pipe.reader.get());
  const int status = child->wait();
  record_.running = WorkerRecord::Running(getpid(), ancestors_.cpu_time + cpu_time_of_children());
  if (status == 0 && record_.run == WorkerRecord::none) return input;
  const rlimit no_core_dump{};
  setrlimit(RLIMIT_CORE, &no_core_dump);
  end_with_status(status);
}

bool Checkpoint::restore() const {
  record_.log_bytes = log_.copy(record_.log.data(), record_.log.size());
  for (const auto& [descriptor, offset] : offsets_) lseek(descriptor, offset, SEEK_SET);
  try {
    os::write_all(STDERR_FILENO, errors_);
    return pages_.restore();
  } catch (const std::system_error&) {
    return false;
  }
}

void Checkpoint::leave(const Ancestors& ancestors, std::string_view input) noexcept {
  try {
    os::write_all(ancestors.pipe, input);
  } catch (const std::system_error&) {
    _exit(1);
  }
  _exit(0);
}

}  // namespace piccolo::sim
