#include "faults/subjects.hpp"

#include "faults/rules.hpp"

namespace piccolo {

HostId FaultScene::process_host(ProcessId process) const {
  if (process < processes.size()) return host_of[process];
  return static_cast<HostId>(node_hosts() + process - processes.size());
}

const std::string& FaultScene::process_name(ProcessId process) const {
  return process < processes.size() ? processes[process] : hosts.at(process_host(process));
}

bool names_processes(const Fault& fault) noexcept { return has_value(fault, "{process}"); }

std::uint32_t host_of_subject(std::uint32_t subject, const Fault& fault, const FaultScene& scene) {
  return is_id(subject) && names_processes(fault) ? scene.process_host(subject) : subject;
}

std::uint32_t subject_for(std::uint32_t process, const Fault& fault, const FaultScene& scene) {
  return is_id(process) && !names_processes(fault) ? scene.process_host(process) : process;
}

std::string_view subject_name(std::uint32_t subject, const Fault& fault, const FaultScene& scene) {
  if (subject == all_nodes) return all_word;
  if (subject == any_node) return anyone_word;
  if (subject == busiest_node) return busiest_word;
  if (subject == any_client) return any_client_word;
  if (is_role(subject)) return scene.roles.at(subject - first_role);
  return names_processes(fault) ? scene.process_name(subject) : scene.hosts.at(subject);
}

std::optional<std::uint32_t> find_aim(std::string_view name, const FaultScene& scene) {
  if (name == all_word) return all_nodes;
  if (name == anyone_word) return any_node;
  const auto role = std::ranges::find(scene.roles, name);
  if (role != scene.roles.end())
    return first_role + static_cast<std::uint32_t>(role - scene.roles.begin());
  if (name != busiest_word && name != any_client_word) return std::nullopt;
  if (std::ranges::count(scene.hosts, name) + std::ranges::count(scene.processes, name) > 0)
    return std::nullopt;
  return name == busiest_word ? busiest_node : any_client;
}

}  // namespace piccolo
