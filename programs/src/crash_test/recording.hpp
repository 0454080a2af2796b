#pragma once

// What the command does, step by step, and its disk after each step.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "launch/lone_host.hpp"
#include "options.hpp"
#include "piccolo/net_sim/crash_states.hpp"

namespace piccolo::programs::crash_test {

// A file operation, or some lines of output.
struct Step {
  std::optional<FileOperation> operation;
  std::size_t output_bytes = 0;                        // printed by its end
  std::uint64_t last_change = 0;                       // see `FileOperation`
  std::shared_ptr<const std::string> unfinished = {};  // also printed, without a newline; or null

  bool is_sync() const noexcept { return operation && operation->is_sync(); }
};

struct CrashPoint {
  DiskImage disk;  // with the changes that are not synced
  TimePoint at;
};

struct Recording {
  std::vector<Step> steps;
  // By the number of the step before them, from 1. The last is also the end of the command.
  std::map<std::size_t, CrashPoint> points;
  bool has_all_points = true;  // or memory was short
  DiskImage before;
  DiskImage after;
  std::string output;
  // For `Options::error`: "a full disk after step 3". Empty if it had no effect.
  std::string error;
  std::string end;  // of the command: "exited with 1"

  const Step& step(std::size_t number) const { return steps.at(number - 1); }
  std::string output_until(std::size_t number) const;
  // The number of the step that made this change of the disk.
  std::size_t step_of_change(std::uint64_t change) const;
};

class Recorder final : private Observer {
 public:
  static constexpr std::size_t steps_max = 200'000;
  static constexpr std::uint64_t memory_max = std::uint64_t{512} << 20U;

  // For the next program of the host. It keeps the point of `wanted_step` in any case.
  Recorder(LoneHost& host, std::size_t wanted_step, std::optional<ErrorId> error);
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;
  ~Recorder() override;

  Recording finish(DiskImage before, std::string output);

 private:
  void storage_begun(ProcessId process, const StorageRequest& request) override;
  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& error) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;
  void settled() override;

  void note_write(const void* stream, std::string_view bytes);
  void inject_error_if_due();
  void note_error();
  void add_output();
  void add_operation(FileOperation operation);
  void add_step(std::optional<FileOperation> operation);
  void offer_point();
  void keep_point();

  LoneHost& host_;
  World& world_;
  const std::size_t wanted_step_;
  const std::optional<ErrorId> error_;
  InjectedFault injected_;
  std::size_t operations_ = 0;
  Recording recording_;
  std::size_t offered_steps_ = 0;
  std::size_t offered_points_ = 0;
  std::size_t stride_ = 1;  // keeps one of so many points
  std::uint64_t memory_ = 0;
  TimePoint last_step_at_;
  std::vector<std::pair<const void*, std::string>> unfinished_;  // the last line of each stream
};

}  // namespace piccolo::programs::crash_test
