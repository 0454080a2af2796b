// CLUSTER. The store is one shard with all slots. Each member serves them, unless it is cut off.

#include <fmt/format.h>

#include <array>
#include <vector>

#include "clients/discovery.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

constexpr int cluster_slots = 16'384;

// The leader, and then the other members that are connected. Clients ask those when it fails.
// Empty after it has replied with an error.
std::vector<Topology::Member> open_shard(const SessionCall& call, const Topology& topology) {
  const Topology::Member* const leader = leader_in(topology);
  // It asks every server, and would then refuse commands with keys of several slots.
  if (call.session.library.starts_with("SE.Redis")) {
    call.reply().error("ERR This instance has cluster support disabled");
    return {};
  }
  call.session.uses_cluster = true;
  if (leader == nullptr) {
    call.reply().error("CLUSTERDOWN This member has no leader at the moment.");
    return {};
  }
  std::vector<Topology::Member> shard{*leader};
  for (const Topology::Member& member : topology.members) {
    if (&member != leader && member.is_connected) shard.push_back(member);
  }
  return shard;
}

void cluster_slots_of_shard(SessionCall& call) {
  const auto shard = open_shard(call, call.session.context.database.topology());
  if (shard.empty()) return;
  Reply reply = call.reply();
  reply.array(1);
  reply.array(2 + shard.size());
  reply.integer(0);
  reply.integer(cluster_slots - 1);
  for (const Topology::Member& member : shard) {
    reply.array(4);
    reply.bulk(member.host);
    reply.integer(member.client_port);
    reply.bulk(node_id_of(member));
    reply.map(0);
  }
}

void cluster_shards(SessionCall& call) {
  const Topology topology = call.session.context.database.topology();
  const auto shard = open_shard(call, topology);
  if (shard.empty()) return;
  Reply reply = call.reply();
  const auto field = [&reply](std::string_view name) -> Reply& {
    reply.bulk(name);
    return reply;
  };
  reply.array(1);
  reply.map(2);
  field("slots").array(2);
  reply.integer(0);
  reply.integer(cluster_slots - 1);
  field("nodes").array(shard.size());
  for (const Topology::Member& member : shard) {
    reply.map(7);
    field("id").bulk(node_id_of(member));
    field(call.session.context.options.tls != nullptr ? "tls-port" : "port")
        .integer(member.client_port);
    field("ip").bulk(member.host);
    field("endpoint").bulk(member.host);
    field("role").bulk(member.id == topology.leader ? "master" : "replica");
    field("replication-offset").integer(static_cast<std::int64_t>(topology.applied_index));
    field("health").bulk("online");
  }
}

void cluster_nodes(SessionCall& call) {
  const Topology topology = call.session.context.database.topology();
  const auto shard = open_shard(call, topology);
  if (shard.empty()) return;
  std::string lines;
  for (const Topology::Member& member : shard) {
    const bool leads = member.id == topology.leader;
    lines += fmt::format("{} {}:{}@0 {}{} {} 0 0 {} connected{}\n", node_id_of(member), member.host,
                         member.client_port, member.is_self ? "myself," : "",
                         leads ? "master" : "slave", leads ? "-" : node_id_of(shard.front()),
                         topology.term, leads ? " 0-16383" : "");
  }
  call.reply().text(lines);
}

void cluster_info(SessionCall& call) {
  const Topology topology = call.session.context.database.topology();
  const int served = leader_in(topology) != nullptr ? cluster_slots : 0;
  call.reply().text(
      fmt::format("cluster_state:{}\r\ncluster_slots_assigned:{}\r\ncluster_slots_ok:{}\r\ncluster_"
                  "slots_pfail:0\r\n"
                  "cluster_slots_fail:{}\r\ncluster_known_nodes:{}\r\ncluster_size:1\r\n"
                  "cluster_current_epoch:{}\r\ncluster_my_epoch:{}\r\n",
                  served != 0 ? "ok" : "fail", cluster_slots, served, cluster_slots - served,
                  topology.members.size(), topology.term, topology.term));
}

// CRC-16/XMODEM of the key, or of its first part in braces if that is not empty.
unsigned slot_of_key(std::string_view key) noexcept {
  const std::size_t open = key.find('{');
  const std::size_t close = key.find('}', open);
  if (close != std::string_view::npos && close > open + 1)
    key = key.substr(open + 1, close - open - 1);
  unsigned crc = 0;
  for (const char letter : key) {
    unsigned mix = ((crc >> 8U) ^ static_cast<unsigned char>(letter)) & 0xffU;
    mix ^= mix >> 4U;
    crc = (crc << 8U) ^ (mix << 12U) ^ (mix << 5U) ^ mix;
  }
  return crc % cluster_slots;
}

void cluster_keyslot(SessionCall& call) { call.reply().integer(slot_of_key(call.request[2])); }

// Of the first key, or 0.
unsigned slot_of_request(const RequestParser& request) {
  const Command& command = *find_logged_command(request[0]);
  if (command.kind == Command::Kind::transaction) {
    std::string_view requests = request[request.size() - 1];
    RequestParser first;
    return take_request(requests, first) ? slot_of_request(first) : 0;
  }
  auto key = static_cast<std::size_t>(command.first_key);
  if (command.name.starts_with("eval") && request[2] != "0") key = 3;
  if (command.name == "_watch") key = 1;
  return key > 0 && key < request.size() ? slot_of_key(request[key]) : 0;
}

}  // namespace

// It cannot know which members have a leader, so it names each in turn.
bool redirect(Session& session, std::string_view requests, Reply& replies) {
  SessionContext& context = session.context;
  if (!session.uses_cluster && !context.options.cluster_redirects) return false;
  if (!context.database.is_cut_off()) return false;
  std::vector<Topology::Member> others = context.database.topology().members;
  std::erase_if(others, [](const Topology::Member& member) { return member.is_self; });
  if (others.empty()) return false;
  const Topology::Member& next = others[context.redirects++ % others.size()];
  for (RequestParser request; take_request(requests, request);) {
    replies.error(
        fmt::format("MOVED {} {}:{}", slot_of_request(request), next.host, next.client_port));
  }
  return true;
}

std::span<const Subcommand> cluster_subcommands() noexcept {
  static constexpr std::array rows{
      Subcommand{"cluster", "info", 2, cluster_info},
      Subcommand{"cluster", "keyslot", 3, cluster_keyslot},
      Subcommand{"cluster", "myid", 2, reply_own_id},
      Subcommand{"cluster", "nodes", 2, cluster_nodes},
      Subcommand{"cluster", "shards", 2, cluster_shards},
      Subcommand{"cluster", "slots", 2, cluster_slots_of_shard},
  };
  return rows;
}

}  // namespace piccolo::store
