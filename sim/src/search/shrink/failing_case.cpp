#include "search/shrink/failing_case.hpp"

#include <algorithm>
#include <exception>
#include <set>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "faults/trusted_nodes.hpp"
#include "run/simulation_impl.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

using Index = std::optional<std::uint32_t>;

Index index_of(const std::vector<std::string>& names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - names.begin());
}

Index first_process_on(const FaultScene& scene, HostId host) {
  const auto found = std::ranges::find(scene.host_of, host);
  if (found == scene.host_of.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - scene.host_of.begin());
}

// Translates the ids of hosts and processes from one scene to another.
class Move {
 public:
  Move(const FailingCase& from, const FaultScene& to, bool renamed) : from_(from), to_(to) {
    for (std::uint32_t host = 0; host < from.scene.hosts.size(); ++host) {
      hosts_.push_back(same_host(host));
    }
    for (const std::string& process : from.scene.processes) {
      processes_.push_back(index_of(to.processes, process));
    }
    for (std::size_t host = from.scene.node_hosts(); host < hosts_.size(); ++host) {
      const Index there = hosts_[host];
      const bool is_client = there && *there >= to.node_hosts();
      const auto first = static_cast<std::uint32_t>(to.processes.size() - to.node_hosts());
      processes_.push_back(is_client ? Index(first + *there) : std::nullopt);
    }
    if (renamed) rename();
  }

  std::optional<Fault> operator()(Fault fault) const {
    const auto& map = has_value(fault, "{process}") ? processes_ : hosts_;
    std::vector<std::uint32_t> subjects;
    for (const std::uint32_t subject : fault.subjects) {
      const Index moved =
          is_id(subject) ? map[subject] : find_aim(subject_name(subject, fault, from_.scene), to_);
      if (moved) {
        subjects.push_back(*moved);
      } else if (!has_value(fault, "{hosts}")) {
        return std::nullopt;
      }
    }
    if (has_value(fault, "{hosts}") && subjects.empty()) return std::nullopt;
    const bool was_asked_for = stops_not_durable(fault, from_.scene);
    fault.subjects = std::move(subjects);
    if (!complaint_about(fault, to_).empty() || (stops_not_durable(fault, to_) && !was_asked_for))
      return std::nullopt;
    return fault;
  }

  std::vector<BrokenHost> operator()(const std::vector<BrokenHost>& broken) const {
    std::vector<BrokenHost> moved;
    for (const BrokenHost& each : broken) {
      if (hosts_[each.host]) moved.push_back({*hosts_[each.host], each.way});
    }
    return moved;
  }

 private:
  // The host with the same name, or else the host of a process with the same name.
  Index same_host(HostId host) const {
    if (const Index same = index_of(to_.hosts, from_.scene.hosts[host])) return same;
    const Index process = first_process_on(from_.scene, host);
    if (!process) return std::nullopt;
    const Index there = index_of(to_.processes, from_.scene.processes[*process]);
    return there ? Index(to_.host_of[*there]) : std::nullopt;
  }

  std::set<HostId> affected_hosts() const {
    std::set<HostId> hosts;
    for (const Fault& fault : from_.plan) {
      for (const std::uint32_t subject : fault.subjects) {
        if (is_id(subject)) hosts.insert(host_of_subject(subject, fault, from_.scene));
      }
    }
    return hosts;
  }

  void rename() {
    const std::set<HostId> affected = affected_hosts();
    std::set<std::uint32_t> taken;
    for (const HostId host : affected) {
      if (hosts_[host]) taken.insert(*hosts_[host]);
    }
    std::uint32_t free = 0;
    for (const HostId host : affected) {
      if (hosts_[host]) continue;
      while (taken.contains(free)) ++free;
      if (free >= to_.hosts.size()) return;
      taken.insert(free);
      hosts_[host] = free;
      move_processes(host, free);
    }
  }

  void move_processes(HostId host, std::uint32_t to) {
    for (std::size_t process = 0; process < from_.scene.processes.size(); ++process) {
      if (from_.scene.host_of[process] == host) processes_[process] = first_process_on(to_, to);
    }
  }

  const FailingCase& from_;
  const FaultScene& to_;
  std::vector<Index> hosts_;  // new ids, by old ids
  std::vector<Index> processes_;
};

// Runs the seed until its faults are known. If it crashes or hangs before them, it needs none.
std::vector<std::string> run_for_plan(const WorldDescription& world, const Scenario& scenario,
                                      std::uint64_t seed, bool fork) {
  Runner runner({world, scenario}, {.fork = fork});
  for (const RunEnd until : {RunEnd::final_plan, RunEnd::first_draft}) {
    RunReply reply = runner.run({.seed = seed, .until = until, .wants = {.plan = true}});
    if (reply.result.trace_hash != 0) return std::move(reply.plan);
  }
  return {};
}

FaultPlan plan_of(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                  bool fork, const std::vector<std::string>* lines) {
  FaultScene scene;
  {  // a thread can only have one world at a time
    Simulation::Impl simulation(world, scenario, seed, nullptr);
    if (const auto complaint = simulation.build()) throw std::invalid_argument(*complaint);
    scene = simulation.scene();
    const bool is_redrawn = !scenario.listed && !scenario.branches.empty();
    if (!simulation.faults_wait() && !is_redrawn && !simulation.choices.sweep)
      return simulation.plan(scene);
  }
  std::vector<ListedFault> listed;
  for (std::string& line :
       lines != nullptr ? std::vector(*lines) : run_for_plan(world, scenario, seed, fork))
    listed.push_back({"random", std::move(line)});
  auto plan = parse_fault_plan(listed, scene);
  if (!plan) throw std::invalid_argument(plan.error());
  return std::move(*plan);
}

}  // namespace

Scenario FailingCase::whole() const {
  Scenario result = scenario;
  auto& listed = result.listed.emplace();
  listed.reserve(network.size() + plan.size());
  for (Fault fault : network) {
    fault.lasting = scene.duration;
    listed.push_back({"shrunk", to_line(fault, scene)});
  }
  for (const Fault& fault : plan) listed.push_back({"shrunk", to_line(fault, scene)});
  for (const BrokenHost& each : broken) {
    result.broken.push_back({"shrunk", to_line(each, scene.hosts[each.host])});
  }
  return result;
}

ShrinkSize FailingCase::size() const {
  return {network.size() + plan.size(), scene.node_hosts(), scene.duration, 0};
}

FailingCases instead_of(const FailingCase& from, std::size_t index,
                        const std::vector<Fault>& others) {
  FailingCases cases;
  cases.reserve(others.size());
  for (const Fault& other : others) cases.emplace_back(from).plan[index] = other;
  return cases;
}

std::vector<Duration> moments_of_change(const FailingCase& of, Duration fails_at) {
  constexpr std::size_t checkpoints_max = 3;
  std::set<Duration> times;
  for (const Fault& each : of.plan) {
    if (each.kind != FaultKind::preempt && each.at <= fails_at) times.insert(each.at);
  }
  std::vector<Duration> moments{Duration(0)};
  const std::size_t stride = times.size() / checkpoints_max + 1;
  for (std::size_t index = 0; const Duration time : times) {
    if (index++ % stride == 0 && time.count() > 0) moments.push_back(time);
  }
  return moments;
}

FailingCase case_of(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                    bool fork, const std::vector<std::string>* plan) {
  FaultPlan faults = plan_of(world, scenario, seed, fork, plan);
  Simulation::Impl simulation(world, scenario, seed, nullptr);
  if (const auto complaint = simulation.build()) throw std::invalid_argument(*complaint);
  FailingCase made{simulation.scenario, simulation.scene(), std::move(faults),
                   CoreLiveness(simulation).choose()};
  made.scenario.layout_drawn = !simulation.face.hosts_are_named();
  made.scenario.listed.emplace();
  made.scenario.heal = made.broken.empty() ? Heal::all : Heal::core;
  made.scenario.broken.clear();
  if (!simulation.is_network_calm()) made.scenario.link = simulation.options.link;
  const auto others = std::ranges::find_if(made.plan, [&made](const Fault& each) {
    return !is_of_all_links(each) || each.moment || each.lasting < made.scene.duration;
  });
  made.network.assign(made.plan.begin(), others);
  made.plan.erase(made.plan.begin(), others);
  made.scenario.order = simulation.options.ready_order;
  made.scenario.lateness = simulation.options.has_lateness();
  return made;
}

Scenario spelled_out(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed) {
  return case_of(world, scenario, seed, false).whole();
}

std::optional<FailingCase> moved_to(const WorldDescription& world, Scenario scenario,
                                    std::uint64_t seed, const FailingCase& from, bool renamed) {
  Scenario bare = scenario;
  bare.listed.emplace();
  FaultScene scene;
  try {
    Simulation::Impl simulation(world, bare, seed, nullptr);
    if (simulation.build()) return std::nullopt;
    scene = simulation.scene();
  } catch (const std::exception&) {
    return std::nullopt;
  }
  const Move move(from, scene, renamed);
  std::vector<BrokenHost> broken;
  if (scenario.heal == Heal::core) broken = move(from.broken);
  if (broken.empty()) scenario.heal = Heal::all;
  FaultPlan plan;
  for (const Fault& fault : from.plan) {
    if (auto moved = move(fault)) plan.push_back(std::move(*moved));
  }
  return FailingCase{std::move(scenario), std::move(scene), std::move(plan), std::move(broken),
                     from.network};
}

}  // namespace piccolo::sim
