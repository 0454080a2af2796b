// Deprecated members of `CampaignResult`. Included in its definition.

[[deprecated("a campaign has no threads")]] static constexpr bool threads_left = false;
