#include "control.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "piccolo/os/child_process.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::programs::crash_test {
namespace {

constexpr std::string_view remove_files = R"(rm -rf -- "$@")";
constexpr std::array<std::string_view, 3> destructions{
    remove_files, R"(chmod u+w -- "$@"; truncate -s 0 -- "$@")",
    R"(chmod 666 -- "$@"; truncate -s '<1M' -- "$@"; truncate -s +9 -- "$@"; shred -xn1 -- "$@")"};

// Without the checker that the setup has made, any check would fail.
bool is_program(const ChangedFile& file) {
  constexpr std::array<std::string_view, 5> endings{".sh", ".py", ".pl", ".rb", ".js"};
  return (file.permissions & S_IXUSR) != 0 ||
         std::ranges::any_of(endings,
                             [&file](std::string_view each) { return file.path.ends_with(each); });
}

struct DataFiles {
  std::vector<std::string> all;      // at the end, without directories
  std::vector<std::string> changed;  // by the command
  std::vector<std::string> removed;
};

DataFiles data_files(const Recording& recording) {
  using Type = ChangedFile::Type;
  constexpr std::size_t all_max = 5000;  // they must fit into a command line
  constexpr std::size_t single_max = 16;
  std::map<std::string, ChangedFile> old;
  for (const ChangedFile& file : changed_files(recording.before)) old.emplace(file.path, file);
  DataFiles files;
  std::vector<std::string> unchanged;
  for (const ChangedFile& file : changed_files(recording.after)) {
    const auto before = old.extract(file.path);
    const bool is_changed = before.empty() || before.mapped() != file;
    if (file.type == Type::regular && (is_changed || !is_program(file)))
      (is_changed ? files.all : unchanged).push_back(file.path);
    if (is_changed)
      (file.type == Type::removed ? files.removed : files.changed).push_back(file.path);
  }
  for (const auto& [path, file] : old) files.removed.push_back(path);
  // Other files are spared, because the check may need them, such as its configuration. But a
  // command can also rewrite a file with the same content.
  if (files.all.empty()) files.all = unchanged;
  files.all.resize(std::min(files.all.size(), all_max));
  files.changed.resize(std::min(files.changed.size(), single_max));
  files.removed.resize(std::min(files.removed.size(), single_max));
  return files;
}

bool accepts(Runner& runner, const DiskImage& files, const Recording& recording) {
  return runner.check(files, recording.output, sim::exit_failed, "").succeeded();
}

// A check of the order of two files accepts the loss of both, so each is also lost alone.
bool accepts_any_loss(Runner& runner, const Recording& recording) {
  const DataFiles files = data_files(recording);
  const auto accepts_after = [&](const DiskImage& image, std::string_view command,
                                 std::span<const std::string> paths) {
    return accepts(runner, runner.change(image, command, paths), recording);
  };
  for (const std::string_view command : destructions) {
    if (!accepts_after(recording.after, command, files.all)) return false;
  }
  for (const std::string& path : files.changed) {
    if (!accepts_after(recording.after, remove_files, {&path, 1})) return false;
  }
  return std::ranges::all_of(files.removed, [&](const std::string& path) {
    return accepts_after(recording.before, remove_files, {&path, 1});
  });
}

// A check may loop or exhaust the simulator on garbage. That only ends the child.
bool is_true_in_child(const std::function<bool()>& condition) {
  os::ChildProcess child([&condition] {
    try {
      if (!condition()) std::_Exit(sim::exit_failed);
    } catch (const sim::UsageError&) {
      std::_Exit(sim::exit_usage);
    }
  });
  return child.wait() == 0;
}

}  // namespace

std::string_view warning_about(ControlResult result) noexcept {
  if (result == ControlResult::misses_output) {
    return "the check still passes when the command's work is lost, and it reads an empty file "
           "name or "
           "standard input; put $PICCOLO_OUTPUT inside single quotes, or your own shell expands it";
  }
  if (result != ControlResult::cannot_fail) return {};
  return "the check still passes when the data is destroyed, so it tests nothing; look for a "
         "pipeline "
         "or a `!` that hides an error, and for a `$` that your own shell has expanded";
}

ControlResult run_controls(Runner& runner, const Recording& recording) {
  static_cast<void>(std::signal(SIGCHLD, SIG_DFL));  // if it is ignored, a child has no status
  const bool has_output = !recording.output.empty();
  if (has_output && !is_true_in_child([&] { return accepts(runner, recording.before, recording); }))
    return ControlResult::can_fail;
  if (is_true_in_child([&] { return accepts_any_loss(runner, recording); }))
    return ControlResult::cannot_fail;
  if (!has_output) return ControlResult::can_fail;
  const bool misses_input = is_true_in_child([&] {
    return runner.check(recording.before, recording.output, sim::exit_failed, "", true)
        .has_missed_input;
  });
  return misses_input ? ControlResult::misses_output : ControlResult::ignores_output;
}

}  // namespace piccolo::programs::crash_test
