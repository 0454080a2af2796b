#include "first_disk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "piccolo/os/coverage.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "piccolo/os/recording_tree.hpp"
#include "piccolo/posix/detail/packed_image.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::Packer;
using piccolo::detail::Unpacker;

// The bindings name each field, so that a new one cannot be forgotten. A trial has no other
// functions than its own.
void add_to_key(const posix::Executable& program, Packer& key) {
  const auto& [path, arguments, called_as, environment, ended, lock_delay_max, printed,
               restarts_after, busy_max, directory, line_buffered, may_daemonize,
               lets_children_crash, ends_daemons, may_abort, next_start, request_ended, limits,
               container, user, role, stop_signal, writes_output, process_ended, goes_on,
               waited_in_vain, result_file, result_files, forwarded_port, wrote_output, steering] =
      program;
  const auto& [memory, disk_size, processes] = limits;
  key(path, arguments, called_as, environment, lock_delay_max, restarts_after, busy_max, directory,
      line_buffered, may_daemonize, lets_children_crash, ends_daemons, may_abort, memory, disk_size,
      processes, user, role, stop_signal, container != nullptr);
  if (container == nullptr) return key(os::current_tree()->resolve(directory));
  const auto& [root, mounts, hostname, read_only] = *container;
  key(root, hostname, read_only);
  key.length(mounts);
  for (const auto& [kind, source, target, is_read_only, permissions] : mounts)
    key(kind, source, target, is_read_only, permissions);
}

std::string key_of_trial(const World& world, HostId host,
                         std::span<posix::Executable* const> programs,
                         const std::vector<std::string>& settings) {
  Packer key;
  key(std::string_view("first disk"), settings, host, world.wall_start(), world.host_count());
  for (HostId each = 0; each < world.host_count(); ++each)
    key(world.host_name(each), world.host_address(each).to_string(), world.has_fixed_address(each));
  for (const posix::Executable* const each : programs) add_to_key(*each, key);
  piccolo::detail::pack_processor(key);
  return std::move(key.bytes);
}

// An entry has the questions of the trial, whether there is a disk, its programs and its files.
template <class Packing, class Questions>
void transfer_questions(Packing& packing, Questions& questions) {
  packing.length(questions);
  for (auto& [kind, path, answer] : questions) packing(kind, path, answer);
}

template <class Packing, class Programs>
void transfer_programs(Packing& packing, Programs& programs) {
  packing.length(programs);
  for (auto& each : programs)
    packing(each.output, each.took, each.loaded, each.refused, each.probed);
}

std::optional<FirstDisk> unpack_first_disk(Unpacker& in, const posix::Executable& first) {
  bool has_disk = false;
  in(has_disk);
  if (!has_disk) return std::nullopt;
  FirstDisk disk;
  transfer_programs(in, disk.programs);
  disk.files = piccolo::detail::unpack_image(in, first);
  return disk;
}

// Returns the entry, also if the cache does not take it.
std::string entry_of_trial(const std::string& key, const std::function<Trial()>& run_trial) {
  os::DiskCache& cache = os::DiskCache::of_user();
  const auto recording = std::make_shared<os::RecordingTree>(os::current_tree());
  const unsigned covered_starts = os::covered_starts;
  const Trial trial = [&] {
    const os::TreeScope scope;
    if (cache.is_on()) os::use_tree(recording);
    return run_trial();
  }();
  Packer out;
  transfer_questions(out, recording->questions());
  out(trial.disk.has_value());
  if (trial.disk) {
    transfer_programs(out, trial.disk->programs);
    piccolo::detail::pack_image(trial.disk->files, out);
  }
  // A file that is not frozen can have changed during the trial.
  if (!trial.has_failed_world && os::is_coverage_wanted() && os::covered_starts == covered_starts &&
      os::gives_same_answers(*os::current_tree(), recording->questions()))
    cache.store(key, out.bytes);
  return std::move(out.bytes);
}

// A new disk is unpacked too, so that no run can tell where its disk is from.
std::optional<FirstDisk> find_or_compute(const std::string& key, const posix::Executable& first,
                                         const std::function<Trial()>& run_trial) {
  std::vector<os::TreeQuestion> questions;
  if (const std::optional<std::string> entry = os::DiskCache::of_user().find(key)) {
    Unpacker in(*entry);
    transfer_questions(in, questions);
    if (os::gives_same_answers(*os::current_tree(), questions)) {
      std::optional<FirstDisk> disk = unpack_first_disk(in, first);
      if (in.is_complete()) return disk;
    }
    questions.clear();
  }
  const std::string entry = entry_of_trial(key, run_trial);
  Unpacker in(entry);
  transfer_questions(in, questions);
  return unpack_first_disk(in, first);
}

}  // namespace

const FirstDisk* restore_first_disk(World& world, HostId host,
                                    std::span<posix::Executable* const> programs,
                                    const std::vector<std::string>& settings,
                                    const std::function<Trial()>& run_trial) {
  static std::map<std::pair<std::uint64_t, std::string>, std::optional<FirstDisk>> known;
  for (posix::Executable* const each : programs) {
    // Only the first: a second one is the user's.
    const auto seed =
        std::ranges::find(each->environment, fmt::format("PICCOLO_SEED={}", world.seed()));
    if (seed != each->environment.end()) each->environment.erase(seed);
  }
  const std::pair key(os::current_tree()->id(), key_of_trial(world, host, programs, settings));
  auto found = known.find(key);
  if (found == known.end())
    found = known.emplace(key, find_or_compute(key.second, *programs.front(), run_trial)).first;
  const std::optional<FirstDisk>& disk = found->second;
  if (!disk) return nullptr;
  restore_image(world, host, disk->files);
  return &*disk;
}

}  // namespace piccolo::programs
