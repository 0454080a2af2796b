#pragma once

// The subjects of faults: ids of hosts or processes, roles, and `all`.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "faults/steps.hpp"
#include "piccolo/sim/fault.hpp"

namespace piccolo {

inline constexpr std::string_view all_word = "all";
inline constexpr std::string_view anyone_word = "anyone";  // also in `Moment::of`
inline constexpr std::string_view busiest_word = "busiest";
inline constexpr std::string_view any_client_word = "any-client";
inline constexpr std::string_view start_step = "start";  // in `Moment::name`
// The message for `leader` in a world without roles.
inline constexpr std::string_view no_leader =
    "this world has no role `leader`; declare it with the key `leader` of a node, or with "
    "`Simulation::role`";

// Roles that every world has; see `Activity`.
inline constexpr std::uint32_t busiest_node = any_node - 1;
inline constexpr std::uint32_t any_client = any_node - 2;

inline bool is_id(std::uint32_t subject) noexcept { return subject < first_role; }
// `anyone` is a role that all nodes have.
inline bool is_role(std::uint32_t subject) noexcept {
  return !is_id(subject) && subject != all_nodes;
}
// Whether some subject is only known when the fault begins.
inline bool is_aimed(const Fault& fault) noexcept {
  return !std::ranges::all_of(fault.subjects, is_id);
}

// Whether the fault waits for a named step or a rare probe, which many runs never have.
inline bool lies_in_wait(const Fault& fault) noexcept {
  if (!fault.moment) return false;
  return fault.moment->is_probe == fault.moment->name.empty();
}

// Whether the subjects of the fault are processes. Otherwise they are hosts.
bool names_processes(const Fault& fault) noexcept;
// A role and `all` stay as they are.
std::uint32_t host_of_subject(std::uint32_t subject, const Fault& fault, const FaultScene& scene);
// The process, or its host, as a subject of this fault.
std::uint32_t subject_for(std::uint32_t process, const Fault& fault, const FaultScene& scene);
std::string_view subject_name(std::uint32_t subject, const Fault& fault, const FaultScene& scene);
// The subject for the name of a role, or for `all` or `anyone`. Also for `busiest` and
// `any-client`, unless the world itself uses that name.
std::optional<std::uint32_t> find_aim(std::string_view name, const FaultScene& scene);

}  // namespace piccolo
