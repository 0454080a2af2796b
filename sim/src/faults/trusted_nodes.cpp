#include "faults/trusted_nodes.hpp"

#include <algorithm>
#include <array>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {

namespace {

// Servers often exit after an error of their files or a lack of descriptors.
constexpr std::array kinds_that_harm_process{FaultKind::crash, FaultKind::no_descriptors,
                                             FaultKind::upgrade};
constexpr std::array kinds_that_harm_host{
    FaultKind::power_loss, FaultKind::new_address, FaultKind::port_taken,   FaultKind::clock_step,
    FaultKind::disk_error, FaultKind::full_disk,   FaultKind::torn_write,   FaultKind::damage,
    FaultKind::new_disk,   FaultKind::read_error,  FaultKind::ignored_sync, FaultKind::recreate};

}  // namespace

bool spares_trusted(FaultKind kind) {
  return std::ranges::count(kinds_that_harm_process, kind) +
             std::ranges::count(kinds_that_harm_host, kind) >
         0;
}

bool harms_trusted(const Fault& fault, std::span<const ProcessId> trusted,
                   const FaultScene& scene) {
  if (trusted.empty()) return false;
  if (std::ranges::count(kinds_that_harm_process, fault.kind) > 0)
    return std::ranges::count(trusted, fault.subjects.front()) > 0;
  const auto has_trusted = [&](std::uint32_t subject) {
    const HostId host = host_of_subject(subject, fault, scene);
    return std::ranges::any_of(trusted,
                               [&](ProcessId node) { return scene.host_of[node] == host; });
  };
  // Either its writes go to another host, or it gets the writes and deletions meant for that one.
  if (fault.kind == FaultKind::names && has_value(fault, "leads to"))
    return std::ranges::any_of(fault.subjects, has_trusted);
  return std::ranges::count(kinds_that_harm_host, fault.kind) > 0 &&
         has_trusted(fault.subjects.front());
}

bool stops_not_durable(const Fault& fault, const FaultScene& scene) {
  return fault.kind == FaultKind::stop &&
         std::ranges::count(scene.not_durable, fault.subjects.front()) > 0;
}

}  // namespace piccolo
