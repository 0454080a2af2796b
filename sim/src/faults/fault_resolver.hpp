#pragma once

// Decides what a fault hits when its time has come, and whether it may begin.

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "faults/activity.hpp"
#include "faults/cast.hpp"
#include "faults/faulty_hosts.hpp"
#include "faults/rules.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

struct SkippedFault {
  Fault fault;
  std::string why;  // follows "because"; the same text for all faults with this cause
};

class FaultResolver {
 public:
  struct RoleCount {
    std::uint64_t sought = 0;  // by a fault whose time had come
    std::uint64_t held = 0;    // of these times
    std::uint64_t hit = 0;
  };
  // When and where a fault is due.
  struct Occasion {
    const World& world;
    const FaultScene& scene;
    TimePoint until;
    std::optional<ProcessId> stepper;  // made the step of its moment; preferred among holders
  };

  FaultResolver(const Cast& cast, const Activity& activity) noexcept
      : cast_(cast), activity_(activity) {}

  // The faults that begin now instead of this one, with ids as their subjects: one, or one for each
  // node if it names `all`.
  std::expected<FaultPlan, const SkippedFault*> resolve(Fault&& fault, const Occasion& occasion);
  Injected inject(World& world, const Fault& fault) const;
  // Its host stays faulty for longer than planned, and its node gets no other fault of this kind.
  void prolong(const Fault& fault, const Occasion& occasion);
  // Ends that for a `stop`, earlier than `until`.
  void release(ProcessId node, HostId host, TimePoint until);
  bool holds(ProcessId process, std::uint32_t role) const;
  // Whether a client has the role now.
  bool is_of_clients(std::uint32_t role, const FaultScene& scene) const;

  RoleCount count_of(std::size_t role_index) const;
  const std::vector<SkippedFault>& skipped() const noexcept { return skipped_; }

 private:
  // A fault that another of its kind must not overlap (`FaultRules::claims`).
  struct Claim {
    TimePoint until;
    bool is_aimed = false;
  };

  std::expected<FaultPlan, std::string> with_holders(const Fault& fault, const Occasion& occasion);
  std::vector<ProcessId> holders(std::uint32_t role) const;  // not for `any_node`
  std::vector<ProcessId> holders(std::uint32_t role, const Fault& fault,
                                 const Occasion& occasion) const;
  std::expected<FaultPlan, std::string> admit(Fault& fault, const Occasion& occasion);
  bool is_claimed(const Fault& fault, const FaultScene& scene) const;

  const Cast& cast_;
  const Activity& activity_;
  FaultyHosts faulty_;
  std::multimap<std::pair<FaultKind, std::uint32_t>, Claim> claims_;  // by kind and subject
  std::map<std::uint32_t, RoleCount> counts_;                         // by subject
  std::vector<SkippedFault> skipped_;
};

}  // namespace piccolo
