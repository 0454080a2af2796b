#include "run/fault_history.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "faults/families.hpp"
#include "faults/patterns.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/detail/file_lookup.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"

namespace piccolo::sim {
namespace {

// What these do outlasts them.
bool destroys_state(FaultKind kind) {
  using enum FaultKind;
  return kind == crash || kind == power_loss || kind == torn_write || kind == disk_error ||
         kind == full_disk || kind == damage || kind == new_disk || kind == upgrade ||
         kind == recreate || kind == stop || kind == action;
}

// These act even if no packet or call meets them.
bool stops_programs(const Fault& fault) {
  const Families stopping = with_effect_of(FaultFamily::kills) | family_bit(FaultFamily::deploys);
  return fault.kind != FaultKind::torn_write &&
         (effects_of(fault.kind, fault.form) & stopping) != 0;
}

bool never_heals(FaultKind kind) {
  return kind == FaultKind::dead_flow || kind == FaultKind::new_address;
}

// A name that is only a number needs its directory.
std::string pattern_of_loss(std::string_view what) {
  const std::string_view path = file_of_loss(what);
  std::string name = file_pattern(path);
  if (!name.empty() || !path.contains('/')) return name;
  const std::string directory = file_pattern(path.substr(0, path.rfind('/')));
  return directory.empty() ? directory : directory + "/*";
}

}  // namespace

bool FaultHistory::Begun::has_acted() const {
  return !remarked || remarked->has_acted() || stops_programs(fault);
}

void FaultHistory::storage_used(World& world, ProcessId process, std::string_view path,
                                const StorageRequest& request, const std::error_code& code) {
  constexpr std::size_t files_max = 100;
  using enum StorageRequest::Kind;
  const auto file = [&](std::string_view named) {
    return std::pair(world.process_host(process),
                     piccolo::detail::look_up_file(world, process, named).shown_path);
  };
  if (code && request.is_sync() && failed_syncs_.size() < files_max)
    failed_syncs_.insert(file(path));
  if (code || failed_syncs_.empty() || (request.kind != remove && request.kind != rename)) return;
  const bool has_failed = failed_syncs_.erase(file(path)) > 0;
  if (request.kind == remove) return;
  failed_syncs_.erase(file(request.new_path));
  if (has_failed) failed_syncs_.insert(file(request.new_path));
}

void FaultHistory::lost(HostId host, std::string_view what, TimePoint now) {
  if (what.ends_with(piccolo::detail::lost_outside_volumes)) {
    what.remove_suffix(piccolo::detail::lost_outside_volumes.size());
    const auto latest_first = faults_ | std::views::reverse;
    const auto cause = std::ranges::find_if(latest_first, [now](const Begun& each) {
      return each.until == now && destroys_state(each.fault.kind);
    });
    if (cause != latest_first.end()) cause->outside_volumes.push_back(printable(what, 100));
    return;
  }
  constexpr std::size_t files_max = 8;
  if (lost_files_.size() < files_max) {
    std::string pattern = pattern_of_loss(what);
    if (!pattern.empty() && std::ranges::count(lost_files_, pattern) == 0)
      lost_files_.push_back(std::move(pattern));
  }
  if (faults_.empty() || faults_.back().at != now) return;
  faults_.back().losses.add(what, failed_syncs_.contains({host, std::string(file_of_loss(what))}));
}

void FaultHistory::damaged(std::string_view what, TimePoint now) {
  const auto latest_first = faults_ | std::views::reverse;
  const auto cause = std::ranges::find_if(latest_first, [now](const Begun& each) {
    return each.fault.kind == FaultKind::damage && each.until >= now;
  });
  if (cause != latest_first.end()) cause->losses.add(what, false);
}

// Caches and the files of a running server come last, because they rarely matter.
std::string FaultHistory::describe_outside_volumes(std::vector<std::string> files) {
  constexpr std::size_t named_max = 3;
  const auto rank = [](std::string_view file) {
    const bool is_transient = file.contains("cache") || file.contains("run/") ||
                              file.ends_with(".pid`") || file.ends_with(".lock`");
    return std::pair(is_transient, file);
  };
  std::ranges::sort(files, {}, rank);
  const std::size_t more = files.size() - std::min(files.size(), named_max);
  files.resize(files.size() - more);
  return fmt::format("  files outside the volumes were lost: {}{}", fmt::join(files, ", "),
                     more == 0 ? "" : fmt::format(", and {} more", more));
}

std::string FaultHistory::line_of(const Begun& fault, const FaultScene& scene) {
  const std::string remark = fault.remarked ? printable(fault.remarked->remark, 300) : "";
  return piccolo::detail::with_remark("fault: " + describe(fault.fault, scene), remark);
}

void FaultHistory::add_lines(const Begun& fault, const Focus& focus, const FaultScene& scene,
                             std::vector<TimedLine>& to) {
  const std::string line = describe(fault.fault, scene);
  to.push_back({fault.at, line_of(fault, scene)});
  for (const piccolo::detail::RunMarks::Loss& each : focus.destroyed) {
    if (each.fault_from == fault.at && each.fault_line == line)
      to.push_back({fault.at, "  " + each.text});
  }
  if (!fault.outside_volumes.empty())
    to.push_back({fault.at, describe_outside_volumes(fault.outside_volumes)});
  for (const std::string& loss : fault.losses.lines(focus.evidence))
    to.push_back({fault.at, "  " + loss});
}

// A fault of all nodes is one fault for each node, and showing only some would mislead.
void FaultHistory::add_simultaneous(std::set<std::size_t>& chosen) const {
  std::set<TimePoint> moments;
  for (const std::size_t index : chosen) moments.insert(faults_[index].at);
  for (std::size_t index = 0; index < faults_.size(); ++index) {
    const Begun& each = faults_[index];
    if (moments.contains(each.at) && each.has_acted() && each.fault.kind != FaultKind::preempt)
      chosen.insert(index);
  }
}

std::vector<TimedLine> FaultHistory::simultaneous_with(std::span<const TimedLine> shown,
                                                       const FaultScene& scene) const {
  std::set<std::size_t> listed;
  for (const TimedLine& line : shown) {
    for (std::size_t index = 0; index < faults_.size(); ++index) {
      const Begun& each = faults_[index];
      if (line.at == each.at && line.text == line_of(each, scene)) listed.insert(index);
    }
  }
  std::set<std::size_t> all = listed;
  add_simultaneous(all);
  std::vector<TimedLine> lines;
  for (const std::size_t index : all) {
    const Begun& each = faults_[index];
    if (!listed.contains(index)) lines.push_back({each.at, line_of(each, scene)});
  }
  return lines;
}

FaultHistory::Around FaultHistory::around(const Focus& focus, const FaultScene& scene) const {
  const TimePoint cause = focus.cause;
  const bool looks_ahead = focus.looks_ahead;
  const auto is_of_host = [&](const Begun& each) {
    return std::ranges::any_of(each.fault.subjects, [&](std::uint32_t subject) {
      return host_of_subject(subject, each.fault, scene) == focus.host;
    });
  };
  std::vector<std::size_t> before;  // the nearest first
  std::vector<std::size_t> after;
  for (std::size_t index = 0; index < faults_.size(); ++index) {
    const Begun& each = faults_[index];
    if (!each.has_acted()) continue;
    (each.at > cause || (looks_ahead && each.at == cause) ? after : before).push_back(index);
  }
  // A hang-up can wait long for its message.
  std::ranges::sort(before, std::greater(), [&](std::size_t index) {
    const Begun& each = faults_[index];
    const bool has_waited = each.fault.kind == FaultKind::hup && each.watched;
    const TimePoint hit = has_waited ? each.watched->effects.front().at : each.at;
    return std::pair(hit <= cause ? hit : each.at, index);
  });
  std::set<std::size_t> chosen;
  std::vector<Failure::Suspect> likely;
  const auto choose = [&](const std::vector<std::size_t>& from, int most, const auto& is_wanted) {
    for (const std::size_t index : from) {
      if (is_wanted(faults_[index]) && most-- > 0 && chosen.insert(index).second)
        likely.push_back({faults_[index].fault.kind, faults_[index].fault.at});
    }
  };
  const std::vector<std::size_t>& suspects = looks_ahead && !after.empty() ? after : before;
  choose(suspects, 2, [&](const Begun& each) { return each.losses.is_suspect(focus.evidence); });
  choose(suspects, 1, [&](const Begun& each) { return is_of_host(each) && !each.losses.empty(); });
  choose(suspects, 2, is_of_host);
  choose(suspects, 1,
         [&](const Begun& each) { return is_of_host(each) && destroys_state(each.fault.kind); });
  choose(suspects, 1, [](const Begun& each) { return !each.losses.empty(); });
  choose(before, 2, [cause](const Begun& each) { return each.until >= cause; });
  choose(suspects, 2, [](const Begun&) { return true; });
  choose(suspects, 1, [](const Begun& each) { return destroys_state(each.fault.kind); });
  choose(before, 1, [](const Begun& each) { return never_heals(each.fault.kind); });
  choose(suspects, 1, [](const Begun& each) {
    return each.fault.kind == FaultKind::recreate && !each.outside_volumes.empty();
  });
  // A write can be lost before its acknowledgement arrives.
  choose(before, 1, [&](const Begun& each) { return each.losses.is_suspect(focus.evidence); });
  // An earlier fault can have left a wrong state, so the nearest of each kind is shown, too.
  constexpr std::size_t shown_max = 10;
  std::set<FaultKind> kinds;
  for (const std::size_t index : suspects) {
    const FaultKind kind = faults_[index].fault.kind;
    const bool is_wanted = kinds.insert(kind).second || kind == FaultKind::clock_step ||
                           suspects.size() <= shown_max / 2;
    if (is_wanted && chosen.size() < shown_max) chosen.insert(index);
  }
  // Preemptions have a section of their own.
  for (std::size_t index = 0; focus.is_shrunk && index < faults_.size(); ++index) {
    if (faults_[index].fault.kind != FaultKind::preempt) chosen.insert(index);
  }
  add_simultaneous(chosen);
  Around found{{}, {}, std::move(likely)};
  for (const std::size_t index : chosen) {
    const Begun& each = faults_[index];
    add_lines(each, focus, scene, is_of_host(each) ? found.of_host : found.others);
  }
  return found;
}

}  // namespace piccolo::sim
