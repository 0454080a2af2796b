#pragma once

// The value of --heal within the options of a campaign (`CampaignHead::flags`). Users see its
// current name. JSON has the old one, so that `merge` of any release joins shards of any other.

#include <string>

namespace piccolo::sim {

std::string with_current_heal(std::string flags);
std::string with_stored_heal(std::string flags);

}  // namespace piccolo::sim
