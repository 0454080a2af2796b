#include "faults/trusted_nodes.hpp"

#include <algorithm>
#include <array>

#include "faults/subjects.hpp"

namespace piccolo {

bool harms_trusted(const Fault& fault, std::span<const ProcessId> trusted,
                   const FaultScene& scene) {
  using enum FaultKind;
  // Servers often exit after an error of their files or a lack of descriptors.
  constexpr std::array of_process{crash, no_descriptors};
  constexpr std::array of_host{power_loss, new_address, port_taken,   clock_step,
                               disk_error, full_disk,   torn_write,   damage,
                               new_disk,   read_error,  ignored_sync, recreate};
  if (trusted.empty()) return false;
  if (std::ranges::count(of_process, fault.kind) > 0)
    return std::ranges::count(trusted, fault.subjects.front()) > 0;
  if (std::ranges::count(of_host, fault.kind) == 0) return false;
  const HostId host = host_of_subject(fault.subjects.front(), fault, scene);
  return std::ranges::any_of(trusted, [&](ProcessId node) { return scene.host_of[node] == host; });
}

}  // namespace piccolo
