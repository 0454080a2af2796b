#include "faults/fault_targets.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <utility>

#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo {
namespace {

constexpr std::string_view nodes_word = "nodes";
constexpr std::string_view clients_word = "clients";

bool can_hit_clients(FaultKind kind) noexcept {
  const FaultRules& rules = rules_of(kind);
  return rules.takes_clients || rules.forms[0].contains("{end}") ||
         rules.forms[0].contains("{hosts}");
}

// The processes, the role or `all` that a word other than `nodes` stands for.
std::vector<std::uint32_t> subjects_called(const std::string& word, const FaultScene& scene) {
  const auto fits = [&word](const std::string& name) {
    return fnmatch(word.c_str(), name.c_str(), 0) == 0;
  };
  std::vector<std::uint32_t> found;
  for (ProcessId process = 0; process < scene.processes.size() + scene.clients; ++process) {
    if ((word == clients_word && process >= scene.processes.size()) ||
        fits(scene.process_name(process)))
      found.push_back(process);
  }
  // A host often has the name of one of its processes, which is then meant alone.
  const bool wants_hosts = found.empty();
  for (ProcessId process = 0; wants_hosts && process < scene.processes.size(); ++process) {
    if (fits(scene.hosts[scene.host_of[process]])) found.push_back(process);
  }
  if (const auto aim = find_aim(word, scene); aim && found.empty()) found.push_back(*aim);
  return found;
}

// For forms that name no host: the nearest one that does.
void choose_form_with_subjects(Fault& fault) {
  if (!fault.subjects.empty()) return;
  if (fault.kind == FaultKind::partition) {
    fault.form = PartitionForm::split;
    return;
  }
  fault.form = fault.form == HupForm::reset_any ? HupForm::reset_between : HupForm::end_between;
  fault.subjects.resize(2);
}

// The hosts that a line can name after `target`.
std::vector<std::uint32_t> second_hosts(const Fault& fault, std::uint32_t target,
                                        const FaultScene& scene) {
  const bool takes_client =
      has_value(fault, "{end}") && (!is_id(target) || target < scene.node_hosts());
  if (!is_id(target) && scene.node_hosts() == 1) target = 0;
  std::vector<std::uint32_t> hosts;
  for (HostId host = 0; host < (takes_client ? scene.hosts.size() : scene.node_hosts()); ++host) {
    if (host != target) hosts.push_back(host);
  }
  return hosts;
}

std::string complaint_about_target(const std::string& word, const FaultScene& scene) {
  if (word == nodes_word) return {};
  const std::vector<std::uint32_t> subjects = subjects_called(word, scene);
  if (subjects == std::vector{all_nodes} && scene.hosts_max) {
    return fmt::format(
        "`all` makes {} hosts faulty, but `hosts_max` allows {}; remove one of the two",
        scene.node_hosts(), *scene.hosts_max);
  }
  if (!subjects.empty()) return {};
  if (word == clients_word) return "this world has no clients; remove `clients`";
  if (word == "leader" && scene.roles.empty()) return std::string(no_leader);
  std::vector<std::string_view> names{nodes_word, clients_word, all_word};
  names.insert(names.end(), scene.roles.begin(), scene.roles.end());
  for (ProcessId process = 0; process < scene.processes.size() + scene.clients; ++process)
    names.emplace_back(scene.process_name(process));
  return fmt::format("no role, host or process matches `{}`; {}", printable(word),
                     suggestion(word, names));
}

}  // namespace

FaultAim aim_of(FaultKind kind, const FaultProfile& profile) {
  FaultAim aim = profile.of(kind).aim;
  if (aim.targets.empty()) {
    aim.targets = profile.aim.targets;
    aim.place = profile.aim.place;
  }
  if (aim.files.empty()) aim.files = profile.aim.files;
  if (!rules_of(kind).takes_files) aim.files.clear();
  if (aim.probe.empty() && kind != FaultKind::upgrade) aim.probe = profile.aim.probe;
  return aim;
}

FaultTargets::FaultTargets(FaultKind kind, const std::vector<std::string>& words,
                           const FaultScene& scene)
    : scene_(scene) {
  if (words.empty()) {
    targets_.resize(scene.roles.empty() ? 1 : 3);
    for (std::uint32_t role = 0; role < scene.roles.size(); ++role)
      targets_.back().push_back(first_role + role);
  }
  for (const std::string& word : words) {
    std::vector<std::uint32_t> subjects;
    if (word != nodes_word) subjects = subjects_called(word, scene);
    std::erase_if(subjects, [&](std::uint32_t subject) {
      return is_id(subject) && subject >= scene.processes.size() && !can_hit_clients(kind);
    });
    if (word == nodes_word || !subjects.empty()) targets_.push_back(std::move(subjects));
  }
}

bool FaultTargets::aim(Fault& fault, Draws& draws) const {
  const std::vector<std::uint32_t>& subjects = targets_[draws.below(targets_.size())];
  if (subjects.empty()) return true;
  choose_form_with_subjects(fault);
  const std::uint32_t target = subject_for(subjects[draws.below(subjects.size())], fault, scene_);
  const bool is_group = has_value(fault, "{hosts}");
  const bool is_pair = !is_group && fault.subjects.size() == 2;
  fault.subjects = {target};
  if (is_group && target == all_nodes) {
    fault.subjects.clear();
    for (HostId host = 0; host < scene_.node_hosts(); ++host) fault.subjects.push_back(host);
  }
  // A leader that is cut off does most harm while clients still reach it.
  const bool is_split = fault.kind == FaultKind::partition && is_group;
  for (auto client = static_cast<HostId>(scene_.node_hosts());
       is_split && client < scene_.hosts.size(); ++client) {
    if (client != target && draws.chance(1, 2)) fault.subjects.push_back(client);
  }
  if (is_pair) {
    const std::vector<std::uint32_t> others = second_hosts(fault, target, scene_);
    if (others.empty()) return false;
    fault.subjects.push_back(others[draws.below(others.size())]);
    if (has_value(fault, "{end}") && draws.chance(1, 2))
      std::swap(fault.subjects[0], fault.subjects[1]);
  }
  return complaint_about(fault, scene_).empty();
}

std::string complaint_about_aims(const FaultProfile& profile, const FaultSet& kinds,
                                 const FaultScene& scene) {
  if (scene.hosts_max == 0U && !kinds.empty()) {
    return fmt::format(
        "hosts_max: a minority of {} host{} is empty; use `hosts_max = 1`, or at least 3 hosts",
        scene.node_hosts(), scene.node_hosts() == 1 ? "" : "s");
  }
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (!kinds.has(kind) || is_always_enabled(kind)) continue;
    const FaultAim aim = aim_of(kind, profile);
    for (const std::string& word : aim.targets) {
      const std::string complaint = complaint_about_target(word, scene);
      if (!complaint.empty()) return aim.place + ": " + complaint;
    }
    const bool is_wanted = kinds.by_name() || !profile.of(kind).aim.targets.empty();
    if (!is_wanted || !FaultTargets(kind, aim.targets, scene).empty()) continue;
    return fmt::format(
        "{0}: {1} cannot hit a client, and there is no other target; add `nodes`, or set `targets` "
        "in `[faults.{1}]`",
        aim.place, fault_kind_label(kind));
  }
  return {};
}

std::string complaint_about_roles(const FaultScene& scene) {
  constexpr std::array reserved{all_word, anyone_word, nodes_word, clients_word};
  for (const std::string& role : scene.roles) {
    const auto is_odd = [](char c) {
      return static_cast<unsigned char>(c) <= ' ' || std::string_view(",\"*?[").contains(c);
    };
    if (role.empty() || std::ranges::any_of(role, is_odd) || std::ranges::count(reserved, role) > 0)
      return fmt::format("`{}` cannot name a role; use a word such as `leader`", printable(role));
    const auto uses = std::ranges::count(scene.roles, role) +
                      std::ranges::count(scene.hosts, role) +
                      std::ranges::count(scene.processes, role);
    if (uses > 1)
      return fmt::format(
          "the role `{}` has the name of a host, a process or another role; rename that one", role);
  }
  return {};
}

}  // namespace piccolo
