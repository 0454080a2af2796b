#include "report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include "piccolo/sim/detail/failure.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs::crash_test {
namespace {

using Kind = FileOperation::Kind;

constexpr std::size_t listed_max = 12;   // of each list
constexpr std::size_t line_max = 200;    // characters
constexpr std::size_t printed_max = 60;  // characters of a printed line in the name of its step

std::string file_in_words(std::string_view path) {
  return path.empty() ? "a file without a name" : "`" + sim::cut_line(path, line_max) + "`";
}

// Without their newlines.
std::vector<std::string_view> last_lines_of(std::string_view text, std::size_t most) {
  std::vector<std::string_view> lines;
  while (!text.empty() && lines.size() < most) {
    text.remove_suffix(1);
    const std::size_t begin = text.rfind('\n') + 1;
    lines.insert(lines.begin(), text.substr(begin));
    text = text.substr(0, begin);
  }
  return lines;
}

std::string describe_operation(const FileOperation& operation) {
  const std::string file = file_in_words(operation.path);
  const std::string bytes = fmt::format("{} bytes at {}", operation.bytes, operation.offset);
  switch (operation.kind) {
    case Kind::create:
      return "create " + file;
    case Kind::create_directory:
      return "mkdir " + file;
    case Kind::link:
      return "link " + file;
    case Kind::rename:
      return fmt::format("rename {} to {}", file_in_words(operation.old_path), file);
    case Kind::remove:
      return "unlink " + file;
    case Kind::set_attributes:
      return "set attributes of " + file;
    case Kind::write:
      return fmt::format("write {}, {}", file, bytes);
    case Kind::store:
      return fmt::format("store to the mapping of {}, {}", file, bytes);
    case Kind::resize:
      return fmt::format("truncate {} to {} bytes", file, operation.offset);
    case Kind::punch_hole:
      return fmt::format("punch a hole in {}, {}", file, bytes);
    case Kind::sync_file:
      return "fsync " + file;
    case Kind::sync_data:
      return "fdatasync " + file;
    case Kind::sync_directory:
      return "fsync directory " + file;
    case Kind::sync_all:
      break;
  }
  return "sync";
}

std::string name_step(const Recording& recording, std::size_t number) {
  return fmt::format("step {} ({})", number, describe_step(recording, number));
}

std::string missing_sync(const FileOperation& lost) {
  if (lost.kind == Kind::store) return "msync or fsync of " + file_in_words(lost.path);
  if (lost.kind >= Kind::set_attributes) return "fsync of " + file_in_words(lost.path);
  const std::string directory = std::filesystem::path(lost.path).parent_path();
  return "fsync of the directory " + file_in_words(directory.empty() ? "." : directory);
}

// The last step that has taken effect although an earlier one is lost; 0 if there is none.
std::size_t overtaking_step(const Recording& recording, const CheckedState& checked) {
  std::size_t in_part = 0;
  for (std::size_t step = checked.state.id.step; step > *checked.lost_steps.begin(); --step) {
    if (recording.step(step).is_sync()) continue;
    if (!checked.lost_steps.contains(step)) return step;
    in_part = std::max(in_part, step);
  }
  return in_part;
}

constexpr std::string_view advice_for_atomicity =
    "  No sync can fix this. Write a new file, fsync it and rename it, or recover from this "
    "state.\n";

std::string explain_kill(const Recording& recording, const CheckedState& checked) {
  const std::size_t step = checked.state.id.step;
  const std::size_t other = checked.repaired_by;
  if (other == 0)
    return fmt::format("  Not atomic: nothing is lost, and the check fails.\n{}",
                       advice_for_atomicity);
  if (!recording.step(step).operation) {
    return fmt::format("  Too early: {}\n  comes before {}.\n", name_step(recording, step),
                       name_step(recording, other));
  }
  return fmt::format("  Not atomic: the check fails from {}\n  until {}.\n{}",
                     name_step(recording, step), name_step(recording, other), advice_for_atomicity);
}

std::string explain_power_loss(const Recording& recording, const CheckedState& checked) {
  const auto reordering = reordering_of(recording, checked);
  if (!reordering) {
    return fmt::format("  Not atomic: only a part of {} has reached the disk.\n{}",
                       name_step(recording, *checked.lost_steps.begin()), advice_for_atomicity);
  }
  const auto& [lost, kept, sync] = *reordering;
  return fmt::format(
      "  Order not guaranteed: {} can {}\n  before {} is on disk.\n  Missing sync: {} after step "
      "{} and before step {}.\n",
      name_step(recording, kept), recording.step(kept).operation ? "be on disk" : "happen",
      name_step(recording, lost), sync, lost, kept);
}

// Those near the first loss, and near the crash.
std::string list_steps(const Recording& recording, const CheckedState& checked) {
  const std::size_t crash = checked.state.id.step;
  const std::size_t first = checked.lost_steps.empty() ? crash : *checked.lost_steps.begin();
  const auto is_near = [](std::size_t step, std::size_t other) {
    return std::max(step, other) - std::min(step, other) <= 3;
  };
  std::string text;
  bool was_listed = true;
  for (std::size_t step = 1; step <= recording.steps.size(); ++step) {
    const bool is_listed =
        recording.steps.size() <= listed_max || is_near(step, first) || is_near(step, crash);
    if (is_listed) {
      text += fmt::format("  {:>4} {:>4}  {}\n", checked.lost_steps.contains(step) ? "lost" : "",
                          step, describe_step(recording, step));
    } else if (was_listed) {
      text += "        ...\n";
    }
    was_listed = is_listed;
    if (step != crash) continue;
    const char* const without_loss = recording.error.empty() ? "kill" : "end";
    text +=
        fmt::format("  --------- {}\n", checked.lost_steps.empty() ? without_loss : "power loss");
  }
  return text;
}

std::string list_lines(std::string_view title, const std::vector<std::string>& lines) {
  if (lines.empty()) return {};
  std::string text = fmt::format("  {}:\n", title);
  for (std::size_t at = 0; at < std::min(lines.size(), listed_max); ++at)
    text += fmt::format("    {}\n", sim::cut_line(lines[at], 2 * line_max));
  if (lines.size() > listed_max)
    text += fmt::format("    and {} more\n", lines.size() - listed_max);
  return text;
}

std::string describe_file(const ChangedFile& file) {
  switch (file.type) {
    case ChangedFile::Type::regular:
      return fmt::format("{}  {} bytes, mode {:o}", file.path, file.size, file.permissions);
    case ChangedFile::Type::directory:
      return file.path + "/";
    case ChangedFile::Type::symbolic_link:
      return fmt::format("{} -> {}", file.path, file.link_target);
    case ChangedFile::Type::special:
      return file.path + "  pipe or socket";
    case ChangedFile::Type::removed:
      break;
  }
  return file.path + "  removed";
}

// Those that differ from before the command come first.
std::vector<std::string> describe_files(const DiskImage& before, const DiskImage& now) {
  std::set<std::uint64_t> old_hashes;
  std::set<std::string> gone;
  for (const ChangedFile& file : changed_files(before)) {
    old_hashes.insert(file.hash);
    gone.insert(file.path);
  }
  std::vector<std::string> lines;
  std::vector<std::string> unchanged;
  for (const ChangedFile& file : changed_files(now)) {
    gone.erase(file.path);
    if (old_hashes.contains(file.hash)) {
      unchanged.push_back(describe_file(file) + "  (unchanged)");
    } else {
      lines.push_back(describe_file(file));
    }
  }
  for (const std::string& path : gone) lines.push_back(path + "  removed");
  lines.insert(lines.end(), unchanged.begin(), unchanged.end());
  return lines;
}

std::string quote_lines(std::string_view output) {
  std::string text;
  for (const std::string_view line : last_lines_of(output, listed_max))
    text += fmt::format("    | {}\n", sim::cut_line(line, line_max));
  return text;
}

}  // namespace

std::optional<Reordering> reordering_of(const Recording& recording, const CheckedState& checked) {
  const std::size_t kept = checked.lost_steps.empty() ? 0 : overtaking_step(recording, checked);
  if (kept == 0) return std::nullopt;
  const std::size_t lost = *checked.lost_steps.begin();
  return Reordering{lost, kept, missing_sync(recording.step(lost).operation.value())};
}

std::string describe_step(const Recording& recording, std::size_t number) {
  if (const auto& operation = recording.step(number).operation)
    return describe_operation(*operation);
  const std::string output = recording.output_until(number);
  const auto lines = last_lines_of(output, 1);
  return fmt::format("print `{}`", sim::cut_line(lines.empty() ? "" : lines.back(), printed_max));
}

std::string describe_end(const FinishedProgram& program) {
  if (program.code && !program.host_limit.empty())
    return fmt::format("exited with {} ({})", *program.code,
                       sim::cut_line(program.host_limit, line_max));
  if (program.code) return fmt::format("exited with {}", *program.code);
  if (program.failure.empty()) {
    return fmt::format("or a process that it started did not end within {} of virtual time",
                       format_duration(virtual_time_max));
  }
  const std::string_view failure = program.failure;
  return fmt::format("failed ({})", sim::cut_line(piccolo::detail::headline_of(failure), line_max));
}

std::string describe_end_in_line(const FinishedProgram& program) {
  std::vector<std::string> lines;
  for (const std::string_view line : last_lines_of(program.output, 3))
    lines.push_back(sim::cut_line(line, line_max));
  if (lines.empty()) return describe_end(program) + ", without any output";
  return fmt::format("{} after `{}`", describe_end(program), fmt::join(lines, "`, `"));
}

std::string describe_refusals(const std::set<std::string>& refused) {
  if (refused.empty()) return {};
  return "; not simulated: " + sim::cut_line(fmt::format("{}", fmt::join(refused, ", ")), line_max);
}

std::string describe_crash(const Recording& recording, const StateId& id) {
  if (!recording.error.empty() && id.step == recording.steps.size()) {
    return fmt::format("{}; the command {}{}", recording.error, recording.end,
                       id.is_kill() ? "" : ", and then the power failed");
  }
  return fmt::format("a {} after {}", id.is_kill() ? "kill" : "power loss",
                     name_step(recording, id.step));
}

std::string describe_state(const Recording& recording, const CheckedState& checked) {
  const State& state = checked.state;
  const bool passed = checked.check.succeeded();
  std::string text =
      fmt::format("the check {} after {}\n\n{}\n", passed ? "passes" : "fails",
                  describe_crash(recording, state.id), list_steps(recording, checked));
  if (!passed && recording.error.empty()) {
    text += checked.lost_steps.empty() ? explain_kill(recording, checked)
                                       : explain_power_loss(recording, checked);
    text += "\n";
  }
  text += list_lines("losses", state.outcome.losses);
  text += list_lines("only POSIX allows this, not ext4 or XFS", state.outcome.posix_only);
  text += list_lines("files", describe_files(recording.before, state.outcome.image));
  if (const std::string output = recording.output_until(state.id.step); !output.empty())
    text += "  the command had printed:\n" + quote_lines(output);
  const std::string& output = checked.check.output;
  return text + fmt::format("  the check {}{}\n{}", describe_end(checked.check),
                            output.empty() ? ", without any output" : ":", quote_lines(output));
}

}  // namespace piccolo::programs::crash_test
