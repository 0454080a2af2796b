#include "trace/follow/chosen_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <ranges>
#include <set>
#include <vector>

#include "faults/families.hpp"
#include "piccolo/config/printable.hpp"
#include "trace/follow/fault_hits.hpp"
#include "trace/follow/followed_files.hpp"
#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {
namespace {

using StepKind = PathStep::Kind;

// It only decides which times are printed.
constexpr Duration noticeable_delay = std::chrono::seconds(1);

std::string unread_text(const LoggedStep& step) {
  return step.is_partly_read ? "only partly read" : "never read";
}

void add_remarks(LoggedStep& step) {
  if (step.previous != nullptr) {
    const std::string word = step.previous->has_failed() ? "retry" : "again";
    step.add_remark(step.attempt == 2 ? word : fmt::format("{}, attempt {}", word, step.attempt));
  }
  if (step.is_unread) {
    step.add_remark(unread_text(step));
    step.rank = step.rank == StepRank::useful ? StepRank::important : step.rank;
  } else if (*step.read_at - step.at > noticeable_delay) {
    step.add_remark(fmt::format("read at {} s", format_seconds(step.read_at->time_since_epoch())));
  }
}

// A message that is sent again and again matters when something new follows it: another message for
// the first or second time, or a file write.
void rank_repetitions(StepLog& log) {
  std::map<std::size_t, std::size_t> news_at_next;  // by the number of the step that it repeats
  std::size_t news = 0;                             // after the current step
  for (LoggedStep& step : log.steps | std::views::reverse) {
    const bool is_new = step.kind == StepKind::file || step.attempt == 1 || step.attempt == 2;
    const auto next = news_at_next.find(step.number);
    const bool is_last = next == news_at_next.end();
    const bool has_effect = news > (is_last ? 0 : next->second);
    if (step.attempt > 2 && !has_effect) step.rank = is_last ? StepRank::useful : StepRank::minor;
    if (step.attempt > 1 && has_effect && step.previous->has_failed())
      step.rank = StepRank::essential;
    if (is_new) ++news;
    if (step.previous != nullptr) news_at_next[step.previous->number] = news;
  }
}

// A request that is stored a second time is how a value gets duplicated.
void rank_stored_repetitions(StepLog& log) {
  std::map<HostId, LoggedStep*> last_requests;  // by their receivers
  for (LoggedStep& step : log.steps) {
    if (step.kind == StepKind::message && step.attempt > 0)
      last_requests[step.hosts.back()] = &step;
    if (step.kind != StepKind::file || step.hosts.empty()) continue;
    LoggedStep* const request = last_requests[step.hosts.front()];
    if (request == nullptr || request->attempt != 2) continue;
    request->rank = log.steps[request->previous->number].rank = StepRank::essential;
  }
}

// A short value such as `3` is also in counts and versions. If a client has printed a check with
// it, that client's messages come first, and the replies to others are left out. So are the lines
// of processes that have not handled it. Returns whether so.
bool rank_short_value(StepLog& log) {
  constexpr std::size_t short_bytes_max = 3;
  std::set<ProcessId> printers;
  for (const LoggedStep& step : log.steps) {
    if (step.kind == StepKind::output && step.rank == StepRank::essential)
      printers.insert(step.process);
  }
  if (log.value.size() > short_bytes_max || printers.empty()) return false;
  for (LoggedStep& step : log.steps) {
    if (step.kind == StepKind::hidden) step.rank = std::max(step.rank, StepRank::useful);
    if (step.attempt == 0) continue;
    if (printers.contains(step.process) || (step.receiver && printers.contains(*step.receiver))) {
      if (step.attempt == 1) step.rank = StepRank::essential;
    } else {
      step.rank = step.is_from_server ? StepRank::unrelated : std::max(step.rank, StepRank::useful);
    }
  }
  std::set<ProcessId> involved = printers;
  for (const LoggedStep& step : log.steps) {
    if (step.kind == StepKind::output || step.rank == StepRank::unrelated) continue;
    involved.insert({step.process, step.receiver.value_or(step.process)});
  }
  for (LoggedStep& step : log.steps) {
    if (step.kind == StepKind::output && !involved.contains(step.process))
      step.rank = StepRank::unrelated;
  }
  return true;
}

std::string disk_remark(const RunFault& fault, const StepLog::Hit& hit) {
  if (fault.disk_changes == 0 || hit.has_own_step) return {};
  const std::string change =
      disk_change_text(hit.disk_change.empty() ? fault.first_disk_change : hit.disk_change);
  return (fault.is_power_loss() ? "it undid what was not synced: " : "") + change +
         (fault.disk_changes > 1 ? fmt::format(", and {} more", fault.disk_changes - 1) : "");
}

// One for each fault of the run, in their order. The only fault is never omitted if it has met the
// value. It can have several parts, as a power loss of all hosts has.
std::deque<LoggedStep> fault_steps(StepLog& log, bool is_shrunk) {
  const std::deque<RunFault>& faults = log.faults.all();
  const bool is_only = std::ranges::all_of(faults, [&faults](const RunFault& each) {
    return each.at == faults.front().at && each.kind == faults.front().kind;
  });
  std::deque<LoggedStep> steps;
  for (const RunFault& fault : faults) {
    const bool is_needed = is_shrunk || (is_only && log.hits.contains(fault.number));
    const StepLog::Hit& hit = log.hit(fault, is_needed ? StepRank::needed : StepRank::unrelated);
    LoggedStep& step = steps.emplace_back();
    step.kind = StepKind::fault;
    step.at = fault.at;
    step.event = fault.event;
    step.text = fault.text;
    step.rank = hit.rank;
    step.remark = hit.remark;
    step.add_remark(one_line(fault.watched->remark));
    step.add_remark(disk_remark(fault, hit));
  }
  return steps;
}

using Steps = std::vector<const LoggedStep*>;

bool shares_line(const Steps& steps, std::size_t index) {
  const LoggedStep& step = *steps[index];
  return index > 0 && step.kind == StepKind::reply && step.request == steps[index - 1] &&
         step.remark.empty() && step.at - step.request->at <= noticeable_delay;
}

// What belongs to a request goes with it.
void drop_least_important(Steps& steps) {
  const LoggedStep* worst = nullptr;
  for (std::size_t index = 0; index < steps.size(); ++index) {
    if (!shares_line(steps, index) && (worst == nullptr || steps[index]->rank >= worst->rank))
      worst = steps[index];
  }
  std::erase_if(
      steps, [worst](const LoggedStep* each) { return each == worst || each->request == worst; });
}

// A reply without a line of its own is told in that of its request.
std::vector<PathStep> lines_of(const Steps& steps) {
  std::vector<PathStep> lines;
  for (std::size_t index = 0; index < steps.size(); ++index) {
    const LoggedStep& step = *steps[index];
    if (shares_line(steps, index)) {
      lines.back().reply = step.text;
      continue;
    }
    PathStep& line = lines.emplace_back(static_cast<const PathStep&>(step));
    if (step.answer != nullptr && std::ranges::count(steps, step.answer) == 0)
      line.reply = step.answer->text +
                   (step.answer->is_unread ? " (" + unread_text(*step.answer) + ")" : "");
  }
  return lines;
}

// Without the faults that are never omitted.
std::size_t count_lines(const Steps& steps) {
  std::size_t lines = 0;
  for (std::size_t index = 0; index < steps.size(); ++index)
    lines += shares_line(steps, index) || steps[index]->rank == StepRank::needed ? 0U : 1U;
  return lines;
}

Steps related_steps(const StepLog& log, const std::deque<LoggedStep>& faults) {
  Steps steps;
  std::size_t next_fault = 0;
  const auto add_faults = [&](std::size_t end) {
    while (next_fault < end) steps.push_back(&faults[next_fault++]);
  };
  for (const LoggedStep& step : log.steps) {
    add_faults(step.faults_before);
    steps.push_back(&step);
  }
  add_faults(faults.size());
  std::erase_if(steps, [](const LoggedStep* step) { return step->rank == StepRank::unrelated; });
  return steps;
}

std::string obstacle_of(const StepLog& log, std::string_view encrypted_links) {
  constexpr std::size_t links_characters_max = 200;
  constexpr std::size_t short_occurrences_max = 30;
  const std::string value = printable(log.value);
  if (log.occurrences == 0 && !encrypted_links.empty()) {
    return fmt::format(
        "cannot see `{}` in any message or file: the traffic between {} is encrypted with TLS",
        value, printable(encrypted_links, links_characters_max));
  }
  if (log.occurrences == 0) {
    return fmt::format(
        "cannot see `{}` in any message or file: it may be encoded or encrypted, or "
        "never have left its program",
        value);
  }
  const std::size_t most =
      log.value.size() < distinct_value_bytes ? short_occurrences_max : StepLog::occurrences_max;
  if (log.occurrences <= most) return {};
  return fmt::format(
      "`{}` is too common to follow: more than {} different messages and file writes "
      "contain it; use a longer, unique value",
      value, most);
}

}  // namespace

ValuePath choose_steps(StepLog& log, const PathOptions& options, std::string_view encrypted_links) {
  ValuePath path{log.value, obstacle_of(log, encrypted_links)};
  const bool has_needed_faults = options.is_shrunk && !log.faults.all().empty();
  if (!path.obstacle.empty() && (log.occurrences > 0 || !has_needed_faults)) return path;
  rank_repetitions(log);
  rank_stored_repetitions(log);
  if (rank_short_value(log) && path.obstacle.empty()) {
    path.obstacle = fmt::format("`{}` is short, so some of these steps may be about something else",
                                printable(log.value));
  }
  for (LoggedStep& step : log.steps) {
    if (step.is_sent()) add_remarks(step);
    if (step.request != nullptr) step.rank = std::max(step.rank, step.request->rank);
  }
  const auto first = std::ranges::find_if(log.steps, [](const LoggedStep& step) {
    return step.kind != StepKind::hidden && step.kind != StepKind::output &&
           step.rank != StepRank::unrelated;
  });
  if (first != log.steps.end()) first->rank = StepRank::essential;
  add_fault_hits(log);
  for (const auto& [number, hit] : log.hits) {
    if (hit.rank <= StepRank::essential) path.blamed |= families_of(log.faults.all()[number].kind);
  }
  const std::deque<LoggedStep> faults = fault_steps(log, options.is_shrunk);
  Steps steps = related_steps(log, faults);
  const std::size_t all = count_lines(steps);
  while (count_lines(steps) > options.steps_max) drop_least_important(steps);
  path.steps = lines_of(steps);
  path.omitted = log.unlogged + all - count_lines(steps);
  return path;
}

}  // namespace piccolo::sim
