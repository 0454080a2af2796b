// SENTINEL. Each member is a sentinel, and they watch one master without replicas.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "clients/discovery.hpp"

namespace piccolo::store {
namespace {

using SentinelFields = std::vector<std::pair<std::string_view, std::string>>;

void reply_fields(Reply reply, const SentinelFields& fields) {
  reply.map(fields.size());
  for (const auto& [name, value] : fields) {
    reply.bulk(name);
    reply.bulk(value);
  }
}

// Returns false after it has replied with an error.
bool check_master_name(const SessionCall& call) {
  const std::string_view name = master_name(call.session.context);
  if (call.request[2] == name) return true;
  call.reply().error(
      fmt::format("ERR No such master with that name. The `sentinel_name` is '{}'.", name));
  return false;
}

// At the kind of port that this client uses; 0 if it has none.
std::uint16_t sentinel_port_of(const Topology::Member& member,
                               const SessionContext& context) noexcept {
  return context.options.is_sentinel ? member.sentinel_port : member.client_port;
}

std::vector<Topology::Member> other_sentinels(Topology topology, const SessionContext& context) {
  std::erase_if(topology.members, [&context](const Topology::Member& member) {
    return member.is_self || sentinel_port_of(member, context) == 0;
  });
  return std::move(topology.members);
}

// Without a leader, it is down, at the address of this member.
SentinelFields fields_of_master(const SessionContext& context) {
  const Topology topology = context.database.topology();
  const Topology::Member* const leader = leader_in(topology);
  const auto self = std::ranges::find(topology.members, true, &Topology::Member::is_self);
  Topology::Member master{.host = "?"};
  if (leader != nullptr || self != topology.members.end())
    master = leader != nullptr ? *leader : *self;
  return {{"name", std::string(master_name(context))},
          {"ip", master.host},
          {"port", fmt::to_string(master.client_port)},
          {"runid", node_id_of(master)},
          {"flags", leader != nullptr ? "master" : "s_down,o_down,master,disconnected"},
          {"role-reported", "master"},
          {"config-epoch", fmt::to_string(topology.term)},
          {"num-slaves", "0"},
          {"num-other-sentinels", fmt::to_string(other_sentinels(topology, context).size())},
          {"quorum", fmt::to_string(topology.majority)}};
}

void sentinel_masters(SessionCall& call) {
  call.reply().array(1);
  reply_fields(call.reply(), fields_of_master(call.session.context));
}

void sentinel_master(SessionCall& call) {
  if (check_master_name(call)) reply_fields(call.reply(), fields_of_master(call.session.context));
}

void sentinel_address(SessionCall& call) {
  const SessionContext& context = call.session.context;
  const Topology topology = context.database.topology();
  const Topology::Member* const leader = leader_in(topology);
  Reply reply = call.reply();
  if (leader == nullptr || call.request[2] != master_name(context)) return reply.null_array();
  reply.array(2);
  reply.bulk(leader->host);
  reply.bulk(fmt::to_string(leader->client_port));
}

// Followers would only forward the reads that clients send to replicas.
void sentinel_replicas(SessionCall& call) {
  if (check_master_name(call)) call.reply().array(0);
}

void sentinel_sentinels(SessionCall& call) {
  if (!check_master_name(call)) return;
  const SessionContext& context = call.session.context;
  const std::vector<Topology::Member> others =
      other_sentinels(context.database.topology(), context);
  call.reply().array(others.size());
  for (const Topology::Member& member : others) {
    reply_fields(call.reply(),
                 {{"name", node_id_of(member)},
                  {"ip", member.host},
                  {"port", fmt::to_string(sentinel_port_of(member, context))},
                  {"runid", node_id_of(member)},
                  {"flags", member.is_connected ? "sentinel" : "s_down,sentinel,disconnected"}});
  }
}

void sentinel_check_quorum(SessionCall& call) {
  if (!check_master_name(call)) return;
  const Topology topology = call.session.context.database.topology();
  const auto usable = std::ranges::count(topology.members, true, &Topology::Member::is_connected);
  if (leader_in(topology) == nullptr) {
    return call.reply().error(fmt::format("NOQUORUM {} usable Sentinels, and no leader.", usable));
  }
  call.reply().simple(fmt::format(
      "OK {} usable Sentinels. Quorum and failover authorization can be reached", usable));
}

}  // namespace

std::span<const Subcommand> sentinel_subcommands() noexcept {
  static constexpr std::array rows{
      Subcommand{"sentinel", "ckquorum", 3, sentinel_check_quorum},
      Subcommand{"sentinel", "get-master-addr-by-name", 3, sentinel_address},
      Subcommand{"sentinel", "get-primary-addr-by-name", 3, sentinel_address},
      Subcommand{"sentinel", "master", 3, sentinel_master},
      Subcommand{"sentinel", "masters", 2, sentinel_masters},
      Subcommand{"sentinel", "myid", 2, reply_own_id},
      Subcommand{"sentinel", "primaries", 2, sentinel_masters},
      Subcommand{"sentinel", "primary", 3, sentinel_master},
      Subcommand{"sentinel", "replicas", 3, sentinel_replicas},
      Subcommand{"sentinel", "sentinels", 3, sentinel_sentinels},
      Subcommand{"sentinel", "slaves", 3, sentinel_replicas},
  };
  return rows;
}

std::string sentinel_info(const SessionContext& context) {
  const Topology topology = context.database.topology();
  const Topology::Member* const leader = leader_in(topology);
  return fmt::format(
      "# Server\r\nredis_version:7.0.0\r\nredis_mode:sentinel\r\n\r\n# "
      "Sentinel\r\nsentinel_masters:1\r\n"
      "master0:name={},status={},address={},slaves=0,sentinels={}\r\n",
      master_name(context), leader != nullptr ? "ok" : "odown",
      leader != nullptr ? fmt::format("{}:{}", leader->host, leader->client_port) : "?:0",
      other_sentinels(topology, context).size() + 1);
}

Task<void> announce_leaders(SessionContext& context, Clock& clock) {
  std::string announced;
  for (std::uint64_t term = 0;;) {
    const Result<void> elected = co_await context.database.next_leader(term);
    if (!elected) co_return;
    const Topology topology = context.database.topology();
    const Topology::Member* const leader = leader_in(topology);
    if (leader == nullptr) {  // a new member does not know the addresses yet
      const auto slept = co_await clock.sleep_for(std::chrono::milliseconds(100));
      if (!slept) co_return;
      continue;
    }
    term = topology.term;
    const std::string address = fmt::format("{} {}", leader->host, leader->client_port);
    const std::string old = std::exchange(announced, address);
    if (old == address) continue;
    context.subscriptions.announce(
        "+switch-master",
        fmt::format("{} {} {}", master_name(context), old.empty() ? address : old, address));
  }
}

}  // namespace piccolo::store
