#pragma once

// The rule by which the leader refuses an addition, and `status` fails, if a member's list of hosts
// is too short.

#include <cstdint>
#include <string>

#include "piccolo/consensus/detail/settings.hpp"

namespace piccolo::consensus {

// If a member lists no majority of the voters, the group can outlive the disks of all listed hosts,
// which would then create a second one. `founding_hosts` is as in `Membership`.
constexpr bool could_found_second_group(std::uint64_t founding_hosts,
                                        std::uint64_t voters) noexcept {
  return founding_hosts != 0 && founding_hosts <= voters / 2;
}

// Returns the words of `status` for such a member, which follow its address, or an empty string.
std::string second_group_warning(std::uint64_t founding_hosts, std::uint64_t voters,
                                 const Terms& terms);

}  // namespace piccolo::consensus
