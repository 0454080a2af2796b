#include "run/task_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "faults/stable_sort.hpp"
#include "piccolo/core/detail/task_name.hpp"
#include "piccolo/net_sim/detail/process_tasks.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

using piccolo::detail::is_library_task;
using piccolo::detail::ProcessTasks;
using piccolo::detail::task_name;

// The tasks that are at one place in the source.
struct TaskGroup {
  std::string place;
  std::map<ProcessId, std::uint64_t> counts = {};
  std::uint64_t total = 0;
  std::optional<TimePoint> last_end = {};
};

TaskGroup& add_to_group(std::vector<TaskGroup>& groups, std::string place, ProcessId process,
                        std::uint64_t count) {
  auto found = std::ranges::find(groups, place, &TaskGroup::place);
  if (found == groups.end()) found = groups.insert(found, {std::move(place)});
  found->counts[process] += count;
  found->total += count;
  return *found;
}

// The members that Piccolo's classes use to wait are mostly private, so only the class is named.
std::string awaited_part(std::string_view name) {
  name.remove_prefix(name.find("piccolo::") + std::string_view("piccolo::").size());
  if (name.starts_with("Semaphore::")) return "a `Mutex` or `Semaphore`";
  if (name.starts_with("rpc::Peer::")) return "`rpc::Client`";
  for (const std::string_view part : {"Client", "Member"}) {
    if (name.starts_with("replication::") && name.contains(part))
      return fmt::format("`replication::{}`", part);
  }
  const auto upper = std::ranges::find_if(name, [](char c) { return c >= 'A' && c <= 'Z'; });
  const auto class_at = static_cast<std::size_t>(upper - name.begin());
  return fmt::format("`{}`", name.substr(0, name.find("::", class_at)));
}

std::string quoted_task(std::string_view name) {
  const bool is_phrase = name.starts_with("a lambda in ") || name.starts_with("the handler of ");
  return is_phrase ? std::string(name) : fmt::format("`{}`", name);
}

// The program's innermost task, and the task of Piccolo that it awaits. Nothing if the whole chain
// belongs to Piccolo.
std::optional<std::string> waiting_place(const PromiseBase* task) {
  std::string awaited;
  for (; task != nullptr; task = task->parent) {
    std::string name = task_name(task->function);
    if (!is_library_task(name)) {
      return fmt::format("{} at line {}{}", quoted_task(name), task->line,
                         awaited.empty() ? "" : ", for " + awaited_part(awaited));
    }
    // Wrappers such as `with_timeout` say less than the task that they wrap.
    if (awaited.empty() || !(name.contains("detail::") || name.contains("piccolo::with_")))
      awaited = std::move(name);
  }
  return std::nullopt;
}

// Of Piccolo's tasks, only those count that programs spawn themselves, such as the `run` of a
// server. They have the name of their class, and no line.
std::optional<std::string> ending_place(const ProcessTasks::Ended& task) {
  if (task.line == 0) return fmt::format("the task of `{}`", task.function);
  const std::string name = task_name(task.function);
  if (is_library_task(name) || name.starts_with("the handler of ")) return std::nullopt;
  return fmt::format("{} after line {}", quoted_task(name), task.line);
}

std::string group_text(const TaskGroup& group, const World& world) {
  constexpr std::size_t nodes_max = 5;
  std::vector<std::string> nodes;
  for (const auto& [process, count] : group.counts) {
    if (nodes.size() == nodes_max) {
      nodes.push_back(fmt::format("and {} more", group.counts.size() - nodes_max));
      break;
    }
    nodes.push_back(world.process_name(process));
    if (count > 1) nodes.back() += fmt::format(" ({} tasks)", count);
  }
  std::string text = fmt::format("{}: {}", fmt::join(nodes, ", "), group.place);
  if (group.last_end) {
    text += fmt::format(", {}at {} s", group.total > 1 ? "the last " : "",
                        format_seconds(group.last_end->time_since_epoch()));
  }
  return cut_line(text, 300);
}

Failure::Section section_of_groups(std::string heading, const std::vector<TaskGroup>& groups,
                                   const World& world) {
  constexpr std::size_t groups_max = 20;
  Failure::Section section{.heading = std::move(heading), .lines = {}, .is_in_detail = false};
  for (const TaskGroup& group : groups) {
    if (section.lines.size() == groups_max) {
      section.lines.push_back({{}, fmt::format("and {} more places", groups.size() - groups_max)});
      break;
    }
    section.lines.push_back({{}, group_text(group, world)});
  }
  return section;
}

}  // namespace

std::vector<Failure::Section> task_sections(const World& world,
                                            std::span<const ProcessId> processes) {
  std::vector<TaskGroup> waiting;
  std::vector<TaskGroup> ended;
  std::vector<TaskGroup> stopped;
  for (const ProcessId process : processes) {
    if (!world.running(process)) add_to_group(stopped, "not running", process, 1);
    const ProcessTasks tasks = ProcessTasks::of(world, process);
    for (const PromiseBase* const task : tasks.waiting) {
      if (auto place = waiting_place(task)) add_to_group(waiting, std::move(*place), process, 1);
    }
    for (const ProcessTasks::Ended& task : tasks.ended) {
      auto place = ending_place(task);
      if (!place) continue;
      TaskGroup& group = add_to_group(ended, std::move(*place), process, task.count);
      group.last_end = std::max(group.last_end.value_or(task.last_at), task.last_at);
    }
  }
  if (waiting.empty() && ended.empty() && stopped.empty()) return {};
  // Tasks that pile up come first. A task that has ended only once is usually one that should have
  // kept running, whereas the tasks of connections end all the time.
  waiting = stably_sorted(std::move(waiting), [](const auto& each) { return ~each.total; });
  ended = stably_sorted(std::move(ended), &TaskGroup::total);
  ended.insert(ended.begin(), stopped.begin(), stopped.end());
  return {section_of_groups("waiting tasks", waiting, world),
          section_of_groups("tasks that have ended since their node started", ended, world)};
}

}  // namespace piccolo::sim
