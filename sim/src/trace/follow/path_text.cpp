#include <fmt/format.h>

#include "piccolo/config/printable.hpp"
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

}  // namespace

std::string path_text(const ValuePath& path) {
  if (!path.obstacle.empty()) return path.obstacle;
  std::string text = fmt::format("path of `{}`", printable(path.value));
  if (path.omitted > 0)
    text += fmt::format(", without {} minor step{}", path.omitted, path.omitted == 1 ? "" : "s");
  text += ':';
  for (const PathStep& step : path.steps)
    text +=
        fmt::format("\n{:>12}  {}", format_seconds(step.at.time_since_epoch()), step_text(step));
  return text;
}

}  // namespace piccolo::sim
