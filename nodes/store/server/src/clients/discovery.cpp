// What Sentinel and Cluster have in common, and the single commands that such clients send.

#include "clients/discovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

void serve_role(SessionCall& call) {
  const SessionContext& context = call.session.context;
  Reply reply = call.reply();
  if (context.options.is_sentinel) {
    reply.array(2);
    reply.bulk("sentinel");
    reply.array(1);
    return reply.bulk(master_name(context));
  }
  const Database::Topology topology = context.database.topology();
  // As a replica without a master, so that a Sentinel client asks the sentinels again.
  if (!context.options.sentinel_name.empty() && leader_in(topology) == nullptr) {
    reply.array(5);
    reply.bulk("slave");
    reply.bulk("");
    reply.integer(0);
    reply.bulk("connect");
    return reply.integer(-1);
  }
  reply.array(3);
  reply.bulk("master");
  reply.integer(static_cast<std::int64_t>(topology.applied_index));
  reply.array(0);
}

// READONLY allows stale reads, and READWRITE forbids them. There are none.
void serve_read_mode(SessionCall& call) { call.reply().ok(); }

// WAIT replicas timeout, and WAITAOF local replicas timeout. A write is on the disks of a majority
// before it is answered, so there is nothing to wait for.
template <bool OnDisk>
void serve_wait(SessionCall& call) {
  const RequestParser& request = call.request;
  Reply reply = call.reply();
  std::array<std::int64_t, 3> numbers{};
  for (std::size_t index = 1; index < request.size(); ++index) {
    if (!parse_integer(request[index], numbers[index - (OnDisk ? 1 : 0)]))
      return reply.error(not_an_integer);
  }
  const auto [local, wanted, timeout] = numbers;
  if (timeout < 0) return reply.error("ERR timeout is negative");
  if (local < 0 || local > 1)
    return reply.error("ERR value is out of range, must be between 0 and 1");
  const auto others =
      static_cast<std::int64_t>(call.session.context.database.topology().majority) - 1;
  if (wanted > others && timeout == 0) {
    return reply.error(
        fmt::format("ERR this would wait forever: the store confirms a majority, which is the "
                    "leader and {} more",
                    others));
  }
  if (OnDisk) {
    reply.array(2);
    reply.integer(1);
  }
  reply.integer(others);
}

// Scripts of data version 2 must not find them.
constexpr Command since_version_3(Command row) noexcept {
  row.version = 3;
  return row;
}

}  // namespace

std::string_view master_name(const SessionContext& context) noexcept {
  const std::string& name = context.options.sentinel_name;
  return name.empty() ? std::string_view("mymaster") : name;
}

const Topology::Member* leader_in(const Topology& topology) noexcept {
  const auto found = std::ranges::find(topology.members, topology.leader, &Topology::Member::id);
  return found != topology.members.end() && found->is_connected ? &*found : nullptr;
}

std::string node_id_of(const Topology::Member& member) { return fmt::format("{:040x}", member.id); }

void reply_own_id(SessionCall& call) {
  const Topology topology = call.session.context.database.topology();
  const auto self = std::ranges::find(topology.members, true, &Topology::Member::is_self);
  if (self == topology.members.end())
    return call.reply().error("ERR This node is not a member yet.");
  call.reply().bulk(node_id_of(*self));
}

std::span<const Command> discovery_commands() noexcept {
  static constexpr std::array rows{
      since_version_3(session_row("cluster", -2, serve_subcommand)),
      since_version_3(session_row("readonly", 1, serve_read_mode)),
      since_version_3(session_row("readwrite", 1, serve_read_mode)),
      since_version_3(session_row("role", 1, serve_role)),
      since_version_3(session_row("sentinel", -2, serve_subcommand)),
      since_version_3(session_row("wait", 3, serve_wait<false>)),
      since_version_3(session_row("waitaof", 4, serve_wait<true>)),
  };
  return rows;
}

}  // namespace piccolo::store
