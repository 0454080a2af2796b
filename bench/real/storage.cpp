// Durable appends of 100 bytes to a `RecordLog` on a real disk, by a number of writers that share
// syncs, compared with a loop of pwrite and fdatasync.

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>

#include "piccolo/core/record_log.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "support/pair.hpp"

namespace piccolo::bench {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::array<std::byte, 100> record{};

// Not in /tmp, which can be in memory.
class Folder {
 public:
  Folder() {
    if (::mkdtemp(path_.data()) == nullptr) throw std::runtime_error("cannot write to /var/tmp");
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  ~Folder() { std::filesystem::remove_all(path_); }
  const std::string& path() const noexcept { return path_; }

 private:
  std::string path_ = "/var/tmp/piccolo-bench-XXXXXX";
};

double seconds_since(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

Task<void> append(RecordLog* log, std::uint64_t records) {
  for (; records > 0; --records) {
    const Result<std::uint64_t> number = co_await log->append(record);
    number.value();
  }
}

Task<void> append_all(Env& env, std::uint64_t writers, std::uint64_t each, double* seconds) {
  RecordLog log(env, "log");
  const Result<void> opened = co_await log.open();
  opened.value();
  const Clock::time_point begin = Clock::now();
  Scope scope(env.executor);
  for (std::uint64_t writer = 0; writer < writers; ++writer) scope.spawn(append(&log, each));
  co_await scope.join();
  *seconds = seconds_since(begin);
}

Cost with_record_log(std::uint64_t writers, std::uint64_t records) {
  const Folder folder;
  RealOptions options;
  options.folder = folder.path();
  RealWorld world(options);
  double seconds = 0;
  world.start(0, [&](Env& env) { return append_all(env, writers, records / writers, &seconds); });
  world.run();
  return {seconds, records / writers * writers};
}

Cost with_plain_loop(std::uint64_t records) {
  const Folder folder;
  const os::FileDescriptor file(
      ::open((folder.path() + "/log").c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
  const Clock::time_point begin = Clock::now();
  for (std::uint64_t each = 0; each < records; ++each) {
    const auto offset = static_cast<off_t>(each * record.size());
    const ssize_t written = ::pwrite(file.get(), record.data(), record.size(), offset);
    if (written != static_cast<ssize_t>(record.size()) || ::fdatasync(file.get()) != 0)
      throw std::runtime_error("cannot write to " + folder.path());
  }
  return {seconds_since(begin), records};
}

void storage_appends(benchmark::State& state) {
  const auto writers = static_cast<std::uint64_t>(state.range(0));
  constexpr std::uint64_t syncs = 300;
  compare(
      state, [&] { return with_record_log(writers, syncs * writers); },
      [] { return with_plain_loop(syncs); }, Ratio::rate);
}
BENCHMARK(storage_appends)->Arg(1)->Arg(16)->Arg(256)->Iterations(11)->UseManualTime();

}  // namespace
}  // namespace piccolo::bench
