// Checks single faults, and whether two faults contradict each other.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "faults/faulty_hosts.hpp"
#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {
namespace {

std::string complaint_about_time(const Fault& fault, const FaultScene& scene) {
  const std::string duration = format_duration(scene.duration);
  if (fault.at.count() < 0 || fault.lasting.count() < 0) {
    return "a fault has a negative time; use 0s or more";
  }
  if (fault.at >= scene.duration && fault.kind != FaultKind::preempt) {
    return fmt::format("it begins at {}, after the fault phase of this run; use a time before {}",
                       format_duration(fault.at), duration);
  }
  if (!has_value(fault, "{for}")) return {};
  if (fault.lasting.count() == 0) return "a fault of 0s has no effect; use a duration such as 3s";
  if (fault.lasting > scene.duration - fault.at) {
    return fmt::format(
        "it would last longer than the fault phase of {}; use at most {} for a fault at {}, or a "
        "longer run",
        duration, format_duration(scene.duration - fault.at), format_duration(fault.at));
  }
  return {};
}

// Longer delays would make runs extremely long.
constexpr Duration by_max = std::chrono::hours(1);

std::string complaint_about_amount(const Fault& fault) {
  if (!has_value(fault, "{by}")) return {};
  if (fault.by.count() <= 0) return "a time of 0s has no effect; use a time such as 150ms";
  if (fault.by <= by_max) return {};
  return fmt::format("{} is more than {}; use a time such as 150ms", format_duration(fault.by),
                     format_duration(by_max));
}

// The host of a client, if the line uses one as a host that runs nodes.
std::optional<std::uint32_t> misplaced_client(const Fault& fault, const FaultScene& scene) {
  const auto is_client = [&](std::uint32_t host) {
    return is_id(host) && host >= scene.node_hosts();
  };
  if (scene.clients == 0) return std::nullopt;
  if (names_processes(fault) && !rules_of(fault.kind).takes_clients) {
    const std::uint32_t host = host_of_subject(fault.subjects[0], fault, scene);
    if (is_client(host)) return host;
  }
  std::string_view form = form_of(fault);
  std::size_t next = 0;
  while (next < fault.subjects.size()) {
    const std::size_t open = form.find('{');
    if (open == std::string_view::npos) break;
    form.remove_prefix(open);
    const bool is_host = form.starts_with("{host}");
    if (is_host && is_client(fault.subjects[next])) return fault.subjects[next];
    if (is_host || form.starts_with("{end}")) ++next;
    form.remove_prefix(1);
  }
  return std::nullopt;
}

std::string complaint_about_subjects(const Fault& fault, const FaultScene& scene) {
  const FaultRules& rules = rules_of(fault.kind);
  if (const auto client = misplaced_client(fault, scene)) {
    return fmt::format(
        "`{0}` is a client; a client can only be killed, paused, have its clock stepped, or have "
        "faults on its links, such as `isolate {0} for 3s`",
        scene.hosts[*client]);
  }
  if (scene.hosts.size() < rules.hosts_min) {
    return fmt::format("it needs {} hosts, but the world has {}; add nodes", rules.hosts_min,
                       scene.hosts.size());
  }
  if (fault.kind == FaultKind::hup) return {};  // a stream can connect a host with itself
  std::vector<std::uint32_t> subjects = fault.subjects;
  std::sort(subjects.begin(), subjects.end());
  const auto twice = std::adjacent_find(subjects.begin(), subjects.end());
  if (twice == subjects.end() || *twice == all_nodes) return {};
  return fmt::format("it names {} twice; name different hosts", subject_name(*twice, fault, scene));
}

std::string complaint_about_moment(const Fault& fault, const FaultScene& scene) {
  if (!fault.moment) return {};
  const std::string& of = fault.moment->of;
  if (of.empty() && fault.subjects.empty())
    return "`its` refers to no host or node; use a fault that names one, or a time";
  if (of.empty() || of == anyone_word || (of != all_word && find_aim(of, scene))) return {};
  std::vector<std::string_view> names{anyone_word};
  std::set<std::string_view> seen{anyone_word};
  for (const auto* const more : {&scene.roles, &scene.hosts, &scene.processes}) {
    for (const std::string& name : *more) {
      if (name == of) return {};
      if (seen.insert(name).second) names.emplace_back(name);
    }
  }
  const auto found = find_name(of, names);
  if (found) return {};
  return fmt::format("no process, host or role is named `{}`; {}", of, found.error());
}

std::string complaint_about_hosts_max(const Fault& fault, const FaultScene& scene) {
  if (!scene.hosts_max || fault.kind == FaultKind::preempt) return {};
  const std::size_t hosts = FaultyHosts::needed_by(fault, scene);
  if (hosts <= *scene.hosts_max) return {};
  return fmt::format(
      "it makes {} host{} faulty, but `hosts_max` allows {}; name fewer hosts, or raise the limit",
      hosts, hosts == 1 ? "" : "s", *scene.hosts_max);
}

}  // namespace

FaultScene FaultScene::of(const World& world, Duration duration) {
  FaultScene scene;
  for (HostId host = 0; host < world.host_count(); ++host) {
    scene.hosts.push_back(world.host_name(host));
    if (world.allows_recreation(host)) scene.recreatable.push_back(host);
    if (world.has_fixed_address(host)) scene.fixed_addresses.push_back(host);
  }
  for (ProcessId process = 0; process < world.process_count(); ++process) {
    scene.processes.push_back(world.process_name(process));
    scene.host_of.push_back(world.process_host(process));
  }
  scene.duration = duration;
  return scene;
}

std::string complaint_about(const Fault& fault, const FaultScene& scene) {
  std::string complaint = complaint_about_moment(fault, scene);
  if (complaint.empty()) complaint = complaint_about_subjects(fault, scene);
  const auto complain = rules_of(fault.kind).complain;
  if (complaint.empty() && complain != nullptr) complaint = complain(fault, scene);
  // Only a listed power loss takes a pattern: `files` of a profile does not apply to random ones.
  if (complaint.empty() && !fault.files.empty() && fault.kind != FaultKind::power_loss)
    complaint = complaint_about_files(fault.kind);
  if (complaint.empty()) complaint = complaint_about_hosts_max(fault, scene);
  if (complaint.empty()) complaint = complaint_about_amount(fault);
  if (complaint.empty()) complaint = complaint_about_time(fault, scene);
  return complaint;
}

bool contradict(const Fault& earlier, const Fault& later, const FaultScene& scene) {
  const FaultRules& rules = rules_of(later.kind);
  if (earlier.kind != later.kind || rules.claims == nullptr) return false;
  // Nobody knows when a named moment comes. If the faults overlap, the later one has no effect.
  const auto waits = [](const Fault& fault) {
    return fault.moment && (fault.moment->is_probe || !fault.moment->name.empty());
  };
  if (waits(earlier) || waits(later)) return false;
  // Nor whom an aimed fault hits; see `FaultResolver`.
  if (is_aimed(earlier) || is_aimed(later)) return false;
  const bool apart =
      earlier.at + earlier.lasting <= later.at || later.at + later.lasting <= earlier.at;
  return !apart && rules.claims(earlier, scene) == rules.claims(later, scene);
}

std::string contradiction(const Fault& earlier, const Fault& later, const FaultScene& scene) {
  if (!contradict(earlier, later, scene)) return {};
  return fmt::format("`{}` is already active from {} to {}", describe(earlier, scene),
                     format_duration(earlier.at), format_duration(earlier.at + earlier.lasting));
}

}  // namespace piccolo
