// How a group begins, and why it does so only once: docs/internals/consensus.md, "Disks that
// forget".

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/consensus/detail/second_group.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::consensus {

// A member with damaged files had data, and one that is joining may soon have some.
bool Membership::is_empty() const {
  return is_fresh() && !files_.is_repairing() && joining_ == Joining::no;
}

void Membership::describe_hosts() {
  if (settings_.hosts.empty()) return;
  for (const HostPort& host : settings_.hosts) told_.hosts += mix64(site_hash(host.to_string()));
  told_.hosts |= 1U;
  told_.first_host = site_hash(settings_.hosts.front().to_string());
}

// The first of the hosts creates the group. If all members list the same addresses but begin with
// different ones, the smallest address does. There must be some hosts.
const HostPort& Membership::founder() const {
  const std::vector<HostPort>& hosts = settings_.hosts;
  bool are_orders_different = false;
  for (const MemberStatus& member : links_.members()) {
    if (!member.hello || std::ranges::count(hosts, member.address) == 0) continue;
    if (told_.hosts == 0 || member.hello->hosts != told_.hosts) return hosts.front();
    are_orders_different = are_orders_different || member.hello->first_host != told_.first_host;
  }
  if (!are_orders_different) return hosts.front();
  return *std::ranges::min_element(hosts, {}, [](const HostPort& at) { return at.to_string(); });
}

// All listed members, if this is the founder, and all have said that they are empty.
std::optional<raft::Configuration> Membership::empty_members() const {
  if (!is_empty() || settings_.hosts.empty()) return std::nullopt;
  const HostPort& first = founder();
  raft::Configuration all;
  for (const MemberStatus& member : links_.members()) {
    if (!member.hello || !member.hello->fresh) return std::nullopt;
    const raft::ServerId id = member.hello->server;
    if (!member.connected && id != raft_.self()) return std::nullopt;
    if (member.address == first && id != raft_.self()) return std::nullopt;
    if (all.find(id) != nullptr) {
      env_.log.error("Two addresses in {} resolve to the same node: [{}] and [{}]",
                     settings_.terms.hosts, all.find(id)->address, member.address);
      return std::nullopt;
    }
    all.servers.push_back({id, member.address.to_string(), true});
  }
  return all.servers.empty() ? std::nullopt : std::optional(std::move(all));
}

void Membership::warn_if_nobody_founds() {
  constexpr unsigned lasting = 6;  // leader timeouts
  const auto is_waiting = [](const MemberStatus& member) {
    return member.connected && member.hello->fresh;
  };
  if (!is_empty() || !std::ranges::all_of(links_.members(), is_waiting)) {
    timeouts_without_founder_ = 0;
  } else if (++timeouts_without_founder_ >= lasting) {
    env_.log.log(no_founder_.count(env_.clock.now()),
                 "All listed members are running and empty, but none of them has created the {}. "
                 "List the same addresses in the same order in {} of each",
                 settings_.terms.service, settings_.terms.hosts);
  }
}

// An address that the store does not know may be another spelling of this member's own.
std::size_t Membership::founding_hosts() const {
  const std::vector<HostPort>& hosts = settings_.hosts;
  if (hosts.empty()) return 0;
  const std::vector<raft::Server>& servers = raft_.configuration().servers;
  const auto first = std::ranges::find(servers, founder().to_string(), &raft::Server::address);
  return first != servers.end() && first->id != raft_.self() ? 0 : hosts.size();
}

// Returns and logs why the node at this address must not be added now, or returns an empty string.
// That node's own list only counts once it is connected. The node may be the replacement of
// a member that is down. So the lists of such members do not count, and neither does one seat.
std::string Membership::objection_to_adding(const HostPort& address) {
  const raft::Configuration& group = raft_.configuration();
  const std::string added = address.to_string();
  const std::vector<MemberStatus> links = links_.members();
  const MemberStatus* const node = connected_at(links, added);
  if (node != nullptr && group.find(node->hello->server) != nullptr) return {};  // it has moved

  // A node without a log cannot tell that the first of its hosts is another member.
  const auto founding_hosts_in = [&group](const Hello& hello) -> std::uint64_t {
    const auto is_its_founder = [&hello](const raft::Server& server) {
      return server.id != hello.server && site_hash(server.address) == hello.first_host;
    };
    if (hello.fresh && std::ranges::any_of(group.servers, is_its_founder)) return 0;
    return hello.health.founding_hosts;
  };
  std::vector<std::pair<std::string, std::uint64_t>> running;  // with their `founding_hosts`
  for (const raft::Server& server : group.servers) {
    if (server.id == raft_.self()) {
      running.emplace_back(server.address, founding_hosts());
    } else if (const Hello* const hello = links_.hello_of(server.id)) {
      running.emplace_back(server.address, founding_hosts_in(*hello));
    }
  }
  const bool is_one_down = running.size() < group.servers.size();
  const std::size_t voters = group.servers.size() + (is_one_down ? 0 : 1);
  running.emplace_back(added, node != nullptr ? founding_hosts_in(*node->hello) : 0);

  for (const auto& [member, listed] : running) {
    if (!could_found_second_group(listed, voters)) continue;
    std::string objection = fmt::format(
        "{0} would list only {1} of {2} members in {3}, and would create a second {4} if {5}; "
        "list all members there, including {6}, restart {0}, and repeat the addition",
        member, listed, voters, settings_.terms.hosts, settings_.terms.service,
        listed == 1 ? "it lost its disk" : "those lost their disks", added);
    env_.log.log(refused_addition_.count(env_.clock.now()), "[{}] is not added: {}", added,
                 objection);
    return objection;
  }
  return {};
}

void Membership::found_if_possible() {
  if (is_founding_ || !empty_members()) return;
  is_founding_ = true;
  steps_.spawn(found());
}

// They have said so at different times. If each says it again, all were empty at one moment.
Task<void> Membership::found() {
  for (std::optional<raft::Configuration> all = empty_members(); all; all = empty_members()) {
    bool are_empty = true;
    for (const raft::Server& server : all->servers) {
      const Hello* const hello = links_.hello_of(server.id);
      if (server.id == raft_.self() ||
          (hello != nullptr && hello->data_version < settings_.first_version_to_confirm_founding))
        continue;
      const ForwardResult answer = co_await links_.forward(server.id, false, empty_request, 1, 2);
      are_empty = are_empty && answer.replies == ":1\r\n";
    }
    if (are_empty && empty_members() == all) {
      steps_.post(raft::Found{*std::move(all)});
      steps_.begin_election();
      break;
    }
    const auto slept = co_await env_.clock.sleep_for(settings_.heartbeat);
    if (!slept) break;
  }
  is_founding_ = false;
}

// Until something is committed, the sender may have had the only copy, and may have lost it since.
// So this member stops saying that it is empty, and then makes sure that the sender still runs.
std::uint64_t Membership::join(const raft::Event& event) {
  const auto* const receive = std::get_if<raft::Receive>(&event);
  const std::uint64_t cluster = cluster_of(event);
  const bool is_confirmed = receive != nullptr && joining_ == Joining::confirmed &&
                            confirmed_sender_ == receive->message.from;
  if (is_confirmed) joining_ = Joining::no;
  if (cluster == 0) return 0;
  if (std::exchange(told_.fresh, false)) links_.set_hello(told_);
  if (receive == nullptr || is_confirmed ||
      std::holds_alternative<raft::InstallSnapshot>(receive->message.body) ||
      std::get<raft::AppendEntries>(receive->message.body).leader_commit > 0)
    return cluster;
  if (joining_ == Joining::no) {
    joining_ = Joining::asking;
    steps_.spawn(confirm_sender(std::make_shared<raft::Message>(receive->message)));
  }
  return 0;
}

// If only the sender can connect, it proves itself by outlasting the timeout of a dead connection.
Task<void> Membership::confirm_sender(std::shared_ptr<raft::Message> first) {
  const TimePoint end = env_.clock.now() + 2 * LinkOptions().timing.idle_timeout;
  while (is_reachable(first->from) && env_.clock.now() < end) {
    const ForwardResult answer = co_await links_.forward(first->from, false, clock_request, 1, 2);
    if (answer.outcome == ForwardResult::Outcome::answered) break;
    const auto slept = co_await env_.clock.sleep_for(settings_.heartbeat / 4 + Duration(1));
    if (!slept) co_return;
  }
  confirmed_sender_ = first->from;
  const bool joins = is_reachable(first->from) && steps_.post(raft::Receive{*first});
  joining_ = joins ? Joining::confirmed : Joining::no;
}

std::uint64_t Membership::cluster_of(const raft::Event& event) const {
  if (std::holds_alternative<raft::Found>(event)) {
    // A member can have joined an earlier attempt without storing an entry. It would refuse
    // another.
    for (const MemberStatus& member : links_.members()) {
      if (member.hello && member.hello->cluster != 0) return member.hello->cluster;
    }
    return env_.random.stream("store.cluster", raft_.self()).next() | 1U;
  }
  const auto* const receive = std::get_if<raft::Receive>(&event);
  const Hello* const sender = receive == nullptr ? nullptr : links_.hello_of(receive->message.from);
  return sender == nullptr ? 0 : sender->cluster;
}

std::uint32_t Membership::format_of(const raft::Event& event) const {
  std::uint32_t format = settings_.format;
  if (const auto* const receive = std::get_if<raft::Receive>(&event)) {
    const Hello* const sender = links_.hello_of(receive->message.from);
    return sender == nullptr ? first_version : std::min(format, sender->health.used_format);
  }
  for (const MemberStatus& member : links_.members())
    format = std::min(format, member.hello ? member.hello->format : first_version);
  return format;
}

bool Membership::begins_log(const raft::Event& event) {
  if (std::holds_alternative<raft::Found>(event)) return true;
  const auto* const receive = std::get_if<raft::Receive>(&event);
  if (receive == nullptr) return false;
  const auto* const entries = std::get_if<raft::AppendEntries>(&receive->message.body);
  if (entries != nullptr) return !entries->entries.empty() && entries->prev_log.index == 0;
  return std::holds_alternative<raft::InstallSnapshot>(receive->message.body);
}

}  // namespace piccolo::consensus
