#include "faults/fault_resolver.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "faults/subjects.hpp"
#include "faults/trusted_nodes.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/detail/fault_effects.hpp"

namespace piccolo {
namespace {

void note_aim(Fault& fault, std::string_view name) {
  if (fault.aimed_at == name) return;
  fault.aimed_at.append(fault.aimed_at.empty() ? "" : " and ").append(name);
}

// Each of the faults once for each of the processes or hosts, at this position of its subjects.
FaultPlan with_subjects(const FaultPlan& faults, std::size_t position,
                        const std::vector<std::uint32_t>& subjects, const FaultScene& scene) {
  FaultPlan result;
  for (const Fault& fault : faults) {
    for (const std::uint32_t subject : subjects) {
      Fault& made = result.emplace_back(fault);
      note_aim(made, subject_name(fault.subjects[position], fault, scene));
      made.subjects[position] = subject;
    }
  }
  return result;
}

// Leaves out what `all` cannot mean, such as a link from a host to itself.
FaultPlan for_each_node(const Fault& fault, const FaultScene& scene) {
  std::vector<std::uint32_t> nodes;
  const std::size_t count = names_processes(fault) ? scene.processes.size() : scene.node_hosts();
  nodes.reserve(count);
  for (std::uint32_t node = 0; node < count; ++node) nodes.push_back(node);
  FaultPlan parts{fault};
  for (std::size_t at = 0; at < fault.subjects.size(); ++at) {
    if (fault.subjects[at] == all_nodes) parts = with_subjects(parts, at, nodes, scene);
  }
  const bool has_mirrors =
      has_value(fault, "<->") && std::ranges::count(fault.subjects, all_nodes) == 2;
  std::erase_if(parts, [&](const Fault& part) {
    return (has_mirrors && part.subjects[0] > part.subjects[1]) ||
           !complaint_about(part, scene).empty();
  });
  return parts;
}

std::string why_nobody_holds(std::uint32_t role, const FaultScene& scene) {
  if (role == any_node || role == busiest_node) return "no node was running";
  if (role == any_client) return "no client was running, or a check depends on their timing";
  return "no running process had the role `" + scene.roles[role - first_role] + "`";
}

}  // namespace

std::expected<FaultPlan, const SkippedFault*> FaultResolver::resolve(Fault&& fault,
                                                                     const Occasion& occasion) {
  const TimePoint now = occasion.world.now();
  std::erase_if(claims_, [now](const auto& claim) { return claim.second.until <= now; });
  faulty_.forget_before(now.time_since_epoch());
  auto parts = std::ranges::any_of(fault.subjects, is_role) ? with_holders(fault, occasion)
                                                            : admit(fault, occasion);
  if (parts) return std::move(*parts);
  skipped_.push_back({std::move(fault), std::move(parts.error())});
  return std::unexpected(&skipped_.back());
}

// Tries the holders in turn, because some may be faulty already.
std::expected<FaultPlan, std::string> FaultResolver::with_holders(const Fault& fault,
                                                                  const Occasion& occasion) {
  constexpr std::size_t choices_max = 64;
  const FaultScene& scene = occasion.scene;
  FaultPlan choices{fault};
  for (std::size_t at = 0; at < fault.subjects.size(); ++at) {
    const std::uint32_t role = fault.subjects[at];
    if (!is_role(role)) continue;
    std::vector<std::uint32_t> subjects = holders(role, fault, occasion);
    ++counts_[role].sought;
    if (subjects.empty()) return std::unexpected(why_nobody_holds(role, scene));
    ++counts_[role].held;
    for (std::uint32_t& subject : subjects) subject = subject_for(subject, fault, scene);
    choices = with_subjects(choices, at, subjects, scene);
    if (choices.size() > choices_max) choices.resize(choices_max);
  }
  std::expected<FaultPlan, std::string> parts =
      std::unexpected("the holder of the role was named twice, or cannot have such a fault");
  for (Fault& choice : choices) {
    if (has_value(choice, "{hosts}")) {
      std::ranges::sort(choice.subjects);
      const auto doubles = std::ranges::unique(choice.subjects);
      choice.subjects.erase(doubles.begin(), doubles.end());
    }
    if (!complaint_about(choice, scene).empty()) continue;
    parts = admit(choice, occasion);
    if (parts) break;
  }
  for (const std::uint32_t subject : fault.subjects) {
    if (parts && is_role(subject)) ++counts_[subject].hit;
  }
  return parts;
}

std::vector<ProcessId> FaultResolver::holders(std::uint32_t role) const {
  if (role == busiest_node) return activity_.busiest();
  if (role == any_client) return activity_.clients();
  return cast_.roles[role - first_role].holders();
}

// In the order in which the fault prefers them. It depends on the fault's time, not on the seed, so
// that a listed fault behaves like the random one.
std::vector<ProcessId> FaultResolver::holders(std::uint32_t role, const Fault& fault,
                                              const Occasion& occasion) const {
  const FaultScene& scene = occasion.scene;
  std::vector<ProcessId> found(role == any_node ? scene.processes.size() : 0);
  std::iota(found.begin(), found.end(), ProcessId{0});
  if (role != any_node) found = holders(role);
  std::erase_if(found, [&](ProcessId process) {
    return process >= scene.processes.size() + scene.clients || !occasion.world.running(process);
  });
  if (role == any_client && fault.kind == FaultKind::pause)
    std::erase_if(found, [this](ProcessId client) { return !activity_.is_pausable(client); });
  const auto at = static_cast<std::uint64_t>(fault.at.count());
  std::ranges::sort(found, {}, [&](ProcessId process) {
    return std::pair(process != occasion.stepper, mix(at, process));
  });
  return found;
}

// Moves from `fault` if it is admitted.
std::expected<FaultPlan, std::string> FaultResolver::admit(Fault& fault, const Occasion& occasion) {
  const FaultScene& scene = occasion.scene;
  const bool is_upgrade = fault.kind == FaultKind::upgrade;
  const bool is_stop = fault.kind == FaultKind::stop;
  const auto claimed = [&](const Fault& part) { return is_claimed(part, scene); };
  const bool is_of_all = is_aimed(fault);
  FaultPlan parts = is_of_all ? for_each_node(fault, scene) : FaultPlan();
  if (is_of_all && parts.empty()) return std::unexpected("the world has too few nodes for `all`");
  const auto harms = [&](const Fault& part) {
    if (!is_stop) return harms_trusted(part, cast_.trusted, scene);
    return std::ranges::count(cast_.unstoppable, part.subjects.front()) > 0 ||
           (!part.aimed_at.empty() && stops_not_durable(part, scene));
  };
  std::erase_if(parts, harms);
  if (is_of_all ? parts.empty() : harms(fault)) {
    return std::unexpected(is_stop ? "the target is `trusted`, and not `durable`"
                                   : "the target is `trusted`");
  }
  const auto needs_address = [&](const Fault& part) {
    return part.kind == FaultKind::new_address && part.form != MoveForm::abrupt &&
           !detail::FaultEffects::is_found_by_name(occasion.world, part.subjects.front());
  };
  std::erase_if(parts, needs_address);
  if (is_of_all ? parts.empty() : needs_address(fault))
    return std::unexpected("nobody had looked up the target, or a caller had not");
  if (is_of_all ? std::ranges::all_of(parts, claimed) : claimed(fault)) {
    return std::unexpected(is_upgrade ? "the node had already been upgraded"
                                      : "the target already had a fault of this kind");
  }
  if (!faulty_.admit(fault, scene, occasion.world.now().time_since_epoch(),
                     occasion.until.time_since_epoch()))
    return std::unexpected("`hosts_max` hosts were already faulty");
  if (!is_of_all) parts.push_back(std::move(fault));
  const auto claims = rules_of(parts.front().kind).claims;
  // One by one, because two processes of one host can have the same claim.
  for (auto part = parts.begin(); claims != nullptr && part != parts.end();) {
    if (claimed(*part)) {
      part = parts.erase(part);
      continue;
    }
    claims_.emplace(std::pair(part->kind, claims(*part, scene)),
                    Claim{is_upgrade ? TimePoint::max() : occasion.until,
                          is_upgrade || !part->aimed_at.empty()});
    ++part;
  }
  return parts;
}

// Faults that are not aimed were checked against each other before the run.
bool FaultResolver::is_claimed(const Fault& fault, const FaultScene& scene) const {
  const auto claims = rules_of(fault.kind).claims;
  if (claims == nullptr) return false;
  const auto [first, last] = claims_.equal_range({fault.kind, claims(fault, scene)});
  return std::any_of(first, last, [&](const auto& claim) {
    return claim.second.is_aimed || !fault.aimed_at.empty();
  });
}

Injected FaultResolver::inject(World& world, const Fault& fault) const {
  if (fault.kind == FaultKind::action) {
    const auto index = static_cast<std::size_t>(fault.amount - 1);
    world.inject(detail::Action{fault.subjects[0], cast_.actions.at(fault.subjects[0]).at(index)});
    return {};
  }
  if (fault.kind != FaultKind::upgrade) return rules_of(fault.kind).inject(world, fault);
  return {world.inject(Upgrade{fault.subjects[0], cast_.upgrades.at(fault.subjects[0])})};
}

void FaultResolver::prolong(const Fault& fault, const Occasion& occasion) {
  faulty_.admit(fault, occasion.scene, occasion.world.now().time_since_epoch(),
                occasion.until.time_since_epoch());
  claims_.emplace(std::pair(fault.kind, fault.subjects.front()), Claim{occasion.until, true});
}

void FaultResolver::release(ProcessId node, HostId host, TimePoint until) {
  faulty_.release(host, until.time_since_epoch());
  std::erase_if(claims_, [&](const auto& claim) {
    return claim.first == std::pair(FaultKind::stop, node) && claim.second.until == until;
  });
}

bool FaultResolver::holds(ProcessId process, std::uint32_t role) const {
  return std::ranges::count(holders(role), process) > 0;
}

bool FaultResolver::is_of_clients(std::uint32_t role, const FaultScene& scene) const {
  if (role == any_node) return false;
  return std::ranges::any_of(holders(role),
                             [&](ProcessId process) { return process >= scene.processes.size(); });
}

FaultResolver::RoleCount FaultResolver::count_of(std::size_t role_index) const {
  const auto found = counts_.find(first_role + static_cast<std::uint32_t>(role_index));
  return found == counts_.end() ? RoleCount() : found->second;
}

}  // namespace piccolo
