#pragma once

// The guard of `status` against a list of members that is out of date.

#include <cstdint>
#include <string>

#include "piccolo/consensus/detail/settings.hpp"

namespace piccolo::consensus {

// If a member lists no majority of the voters, the group can outlive the disks of all listed hosts,
// which would then create a second one. Returns the words for that, which follow the member's
// address, or an empty string. `founding_hosts` is as in `Membership`.
std::string second_group_warning(std::uint64_t founding_hosts, std::uint64_t voters,
                                 const Terms& terms);

}  // namespace piccolo::consensus
