#pragma once

// How clients find a member: with the commands of Redis Sentinel, or with those of Redis Cluster.
// Both name the leader as the master, although every member takes every command. A member without
// a leader names none, so that its clients ask another one.

#include <span>
#include <string>
#include <string_view>

#include "clients/session.hpp"
#include "clients/subcommands.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

using Topology = Database::Topology;

std::string_view master_name(const SessionContext& context) noexcept;
// Null if there is none, or no connection to it.
const Topology::Member* leader_in(const Topology& topology) noexcept;
// 40 hexadecimal digits, as in Redis.
std::string node_id_of(const Topology::Member& member);

// SENTINEL MYID and CLUSTER MYID.
void reply_own_id(SessionCall& call);
std::span<const Subcommand> sentinel_subcommands() noexcept;
std::span<const Subcommand> cluster_subcommands() noexcept;
// If a Cluster client is at a member that is cut off, replies to each request with MOVED.
bool redirect(Session& session, std::string_view requests, Reply& replies);

// INFO on the `sentinel_port`.
std::string sentinel_info(const SessionContext& context);

// Until canceled: publishes `+switch-master` whenever another member has become the leader.
Task<void> announce_leaders(SessionContext& context, Clock& clock);

}  // namespace piccolo::store
