#include "faults/trusted_nodes.hpp"

#include <algorithm>
#include <array>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {

bool harms_trusted(const Fault& fault, std::span<const ProcessId> trusted,
                   const FaultScene& scene) {
  using enum FaultKind;
  // Servers often exit after an error of their files or a lack of descriptors.
  constexpr std::array of_process{crash, no_descriptors, upgrade};
  constexpr std::array of_host{power_loss, new_address, port_taken,   clock_step,
                               disk_error, full_disk,   torn_write,   damage,
                               new_disk,   read_error,  ignored_sync, recreate};
  if (trusted.empty()) return false;
  if (std::ranges::count(of_process, fault.kind) > 0)
    return std::ranges::count(trusted, fault.subjects.front()) > 0;
  const auto has_trusted = [&](std::uint32_t subject) {
    const HostId host = host_of_subject(subject, fault, scene);
    return std::ranges::any_of(trusted,
                               [&](ProcessId node) { return scene.host_of[node] == host; });
  };
  // Either its writes go to another host, or it gets the writes and deletions meant for that one.
  if (fault.kind == names && has_value(fault, "leads to"))
    return std::ranges::any_of(fault.subjects, has_trusted);
  return std::ranges::count(of_host, fault.kind) > 0 && has_trusted(fault.subjects.front());
}

bool stops_not_durable(const Fault& fault, const FaultScene& scene) {
  return fault.kind == FaultKind::stop &&
         std::ranges::count(scene.not_durable, fault.subjects.front()) > 0;
}

}  // namespace piccolo
