#pragma once

// The values of --heal and --faults within the options of a campaign (`CampaignHead::flags`). Users
// see their current names. JSON has the old ones, so that `merge` of any release joins shards of
// any other.

#include <string>

namespace piccolo::sim {

std::string with_current_names(std::string flags);
std::string with_stored_names(std::string flags);

}  // namespace piccolo::sim
