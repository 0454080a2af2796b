#include "trace/follow/chosen_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {
namespace {

using StepKind = PathStep::Kind;

constexpr Duration noticeable_delay = std::chrono::seconds(1);

bool is_sent(const LoggedStep& step) noexcept {
  return step.kind == StepKind::message || step.kind == StepKind::reply;
}

bool has_failed(const LoggedStep& step) noexcept {
  if (step.is_unread) return true;
  return step.needs_reply && (!step.is_answered() || step.answer->is_error);
}

void add_remark(LoggedStep& step, std::string_view remark) {
  step.remark.append(step.remark.empty() ? "" : "; ").append(remark);
}

void add_remarks(LoggedStep& step) {
  if (step.previous != nullptr) {
    const std::string word = has_failed(*step.previous) ? "retry" : "again";
    add_remark(step, step.attempt == 2 ? word : fmt::format("{}, attempt {}", word, step.attempt));
  }
  if (step.is_unread) {
    add_remark(step, "never read");
    step.rank = step.rank == StepRank::useful ? StepRank::important : step.rank;
  } else if (*step.read_at - step.at > noticeable_delay) {
    add_remark(step, fmt::format("read at {} s", format_seconds(step.read_at->time_since_epoch())));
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
    if (step.attempt > 1 && has_effect && has_failed(*step.previous))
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
    if (request == nullptr || request->attempt != 2 || step.at - request->at > noticeable_delay)
      continue;
    request->rank = log.steps[request->previous->number].rank = StepRank::essential;
  }
}

// A time in which something went wrong with the value.
struct Trouble {
  TimePoint from;
  TimePoint until;
  std::set<HostId> hosts = {};  // of the steps in that time
};

// The first message of each connection that has had the value.
using Carriers = std::map<ConnectionId, const LoggedStep*>;

// Zero for a fault that cannot have caused the trouble.
int suspicion(const LoggedStep& fault, const Trouble& trouble, const Carriers& carriers) {
  using enum FaultKind;
  if (fault.at > trouble.until || fault.until < trouble.from) return 0;
  const auto is_involved = [&trouble](HostId host) { return trouble.hosts.contains(host); };
  const bool begins_inside = fault.at >= trouble.from;
  if (carriers.contains(fault.connection)) return 100;
  if (!fault.hosts.empty() && std::ranges::none_of(fault.hosts, is_involved)) return 0;
  if (fault.has_killed) return begins_inside ? 100 : 40;
  const FaultKind kind = fault.fault;
  if (kind == hup || kind == short_io || kind == clock_drift || kind == duplicate ||
      kind == reorder || kind == torn_write || kind == preempt)
    return 5;
  const bool cuts = kind == partition || kind == pause || kind == suspend || kind == hold ||
                    kind == dead_flow || kind == swizzle;
  return (std::ranges::all_of(fault.hosts, is_involved) ? 20 : 6) + (begins_inside ? 5 : 0) +
         (cuts ? 10 : 0);
}

class FaultRanker {
 public:
  FaultRanker(StepLog& log, const FaultCounts& counts) : log_(log) {
    for (LoggedStep& step : log.steps) {
      if (is_sent(step) && step.connection != 0) carriers_.emplace(step.connection, &step);
      if (step.kind == StepKind::fault && (step.has_killed || counts[step.fault].observed > 0))
        faults_.push_back(&step);
    }
  }

  void blame_faults() {
    constexpr int any = 1;
    constexpr int strong = 35;  // for times in which nothing has failed
    for (const LoggedStep& step : log_.steps) {
      if (!is_sent(step)) continue;
      const StepRank rank = step.rank <= StepRank::important ? StepRank::essential : step.rank;
      const TimePoint end =
          step.settled_at.value_or(step.read_at.value_or(step.at + noticeable_delay));
      if (has_failed(step)) {
        blame({step.at, end}, any, rank);
      } else if (end - step.at > noticeable_delay) {
        blame({step.at, end}, strong, std::max(rank, StepRank::useful));
      }
      if (step.previous != nullptr && !has_failed(*step.previous))
        blame({step.previous->at, step.at}, strong, std::max(rank, StepRank::important));
    }
    for (LoggedStep* const fault : faults_) {
      if (const auto hit = carriers_.find(fault->connection); hit != carriers_.end())
        fault->remark = fmt::format("between {} and {}", hit->second->from, hit->second->to);
    }
  }

 private:
  void blame(Trouble trouble, int suspicion_min, StepRank rank) {
    for (const LoggedStep& step : log_.steps) {
      if (is_sent(step) && step.at >= trouble.from && step.at <= trouble.until)
        trouble.hosts.insert(step.hosts.begin(), step.hosts.end());
    }
    LoggedStep* likeliest = nullptr;
    int highest = suspicion_min - 1;
    for (LoggedStep* const fault : faults_) {
      const int each = suspicion(*fault, trouble, carriers_);
      if (each <= highest) continue;
      highest = each;
      likeliest = fault;
    }
    if (likeliest != nullptr) likeliest->rank = std::min(likeliest->rank, rank);
  }

  StepLog& log_;
  std::vector<LoggedStep*> faults_;
  Carriers carriers_;
};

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
      line.reply = step.answer->text + (step.answer->is_unread ? " (never read)" : "");
  }
  return lines;
}

std::size_t count_lines(const Steps& steps) {
  std::size_t lines = 0;
  for (std::size_t index = 0; index < steps.size(); ++index)
    lines += shares_line(steps, index) ? 0U : 1U;
  return lines;
}

std::string obstacle_of(const StepLog& log) {
  constexpr std::size_t short_occurrences_max = 30;
  const std::string value = printable(log.value);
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

ValuePath choose_steps(StepLog& log, const FaultCounts& faults, std::size_t steps_max) {
  ValuePath path{log.value, obstacle_of(log)};
  if (!path.obstacle.empty()) return path;
  rank_repetitions(log);
  rank_stored_repetitions(log);
  for (LoggedStep& step : log.steps) {
    if (is_sent(step)) add_remarks(step);
    if (step.request != nullptr) step.rank = std::max(step.rank, step.request->rank);
  }
  FaultRanker(log, faults).blame_faults();
  std::ranges::find_if(log.steps, [](const LoggedStep& step) {
    return step.kind != StepKind::fault && step.kind != StepKind::output;
  })->rank = StepRank::essential;
  Steps steps;
  for (const LoggedStep& step : log.steps) {
    if (step.rank != StepRank::unrelated) steps.push_back(&step);
  }
  const std::size_t all = count_lines(steps);
  while (count_lines(steps) > steps_max) drop_least_important(steps);
  path.steps = lines_of(steps);
  path.omitted = log.unlogged + all - path.steps.size();
  return path;
}

}  // namespace piccolo::sim
