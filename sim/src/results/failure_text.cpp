#include "results/failure_text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "run/sanitizer_lines.hpp"
#include "trace/follow/value_path.hpp"

namespace piccolo::sim {
namespace {

std::string step_text(const PathStep& step) {
  std::string text = step.kind == PathStep::Kind::fault ? "fault" : step.from;
  if (!step.to.empty()) text += " -> " + step.to;
  text += ": " + step.text;
  if (!step.remark.empty()) text += fmt::format(" ({})", step.remark);
  if (!step.reply.empty()) text += " => " + step.reply;
  return text;
}

std::string section_text(const Failure::Section& section) {
  const bool has_heading = !section.heading.empty() && !section.lines.empty();
  std::string text = has_heading ? fmt::format("\n{}:", one_line(section.heading)) : "";
  for (const Failure::Line& line : section.lines) {
    text += '\n';
    if (line.at) text += fmt::format("{:>12}", format_seconds(line.at->time_since_epoch()));
    text.append(has_heading ? "  " : "").append(one_line(line.text));
  }
  return text;
}

// It begins in the first line, so that such failures do not share a group with those of real file
// systems.
std::string strict_posix_text(const std::vector<std::string>& losses, bool has_message) {
  constexpr std::size_t losses_shown = 5;
  std::string text = has_message ? " (only with strict POSIX)" : "only with strict POSIX";
  text +=
      "\nthis failure needs a state that only strict POSIX allows; ext4 and XFS "
      "(`--file-system ext4-xfs`) do not lose this:";
  for (std::size_t at = 0; at < std::min(losses.size(), losses_shown); ++at)
    text += "\n  " + one_line(losses[at]);
  return text;
}

}  // namespace

void describe_failure(RunResult& run) {
  if (!run.violation) return;
  const Failure& failure = run.violation->failure;
  std::string text = failure.headline();
  const std::size_t end = text.size();
  if (failure.needs_strict_posix) text += strict_posix_text(run.posix_only_losses, end > 0);
  if (const auto& control = failure.without_faults) {
    text += fmt::format("\nwithout faults, `{}` fails too: {}", control->invariant,
                        piccolo::detail::headline_of(control->message));
  }
  text += failure.message.substr(end);
  run.violation->detail = text;
  bool has_summary = false;
  for (Failure::Section section : failure.sections) {
    if (section.is_in_detail) run.violation->detail += section_text(section);
    has_summary |= section.heading == sanitizer_heading;
    if (has_summary)
      std::erase_if(section.lines, [](const auto& line) { return is_shadow_legend(line.text); });
    text += section_text(section);
  }
  run.violation->explanation = std::move(text);
  if (failure.path) run.value_path = path_text(*failure.path);
}

std::string path_text(const ValuePath& path) {
  if (!path.obstacle.empty() && path.steps.empty()) return path.obstacle;
  std::string text = fmt::format("path of `{}`", printable(path.value));
  if (path.omitted > 0)
    text += fmt::format(", without {} minor step{}", path.omitted, path.omitted == 1 ? "" : "s");
  text += ':';
  for (const PathStep& step : path.steps)
    text +=
        fmt::format("\n{:>12}  {}", format_seconds(step.at.time_since_epoch()), step_text(step));
  return path.obstacle.empty() ? text : text + "\n" + path.obstacle;
}

}  // namespace piccolo::sim
