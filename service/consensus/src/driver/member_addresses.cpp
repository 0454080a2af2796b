// Where the members are. The log has their addresses, but they can move.

#include <algorithm>
#include <utility>

#include "piccolo/consensus/detail/membership.hpp"

namespace piccolo::consensus {
namespace {

// Whether this server was the last to answer at the address.
bool was_seen_at(const std::vector<MemberStatus>& members, const std::string& address,
                 raft::ServerId server) {
  return std::ranges::any_of(members, [&](const MemberStatus& member) {
    return member.hello && member.hello->server == server && member.address.to_string() == address;
  });
}

}  // namespace

const MemberStatus* Membership::connected_at(const std::vector<MemberStatus>& members,
                                             const std::string& address) {
  const auto found = std::ranges::find_if(members, [&address](const MemberStatus& member) {
    return member.connected && member.address.to_string() == address;
  });
  return found == members.end() ? nullptr : &*found;
}

bool Membership::is_misled(const MemberStatus& member) {
  const std::string& own = member.hello->address;
  return !Address::parse(member.address.host) && !own.empty() && own != member.address.to_string();
}

bool Membership::has_moved() const {
  const raft::Server* const self = raft_.configuration().find(raft_.self());
  const HostPort& here = settings_.self;
  return self != nullptr && self->address != here.to_string() &&
         !was_seen_at(links_.members(), self->address, self->id);
}

// What it has said before, if it cannot tell.
std::string Membership::own_address() const {
  const raft::Server* const self = raft_.configuration().find(raft_.self());
  if (self != nullptr && !has_moved()) return self->address;
  const std::vector<HostPort>& hosts = settings_.hosts;
  const HostPort& here = settings_.self;
  const Result<Address> bound = Address::parse(here.host);
  if (std::ranges::count(hosts, here) > 0 && !(bound && bound->is_unspecified()))
    return here.to_string();
  const std::vector<MemberStatus> members = links_.members();
  const auto is_own = [&](const HostPort& host) {
    return was_seen_at(members, host.to_string(), raft_.self());
  };
  if (std::ranges::count_if(hosts, is_own) != 1) return told_.address;
  return std::ranges::find_if(hosts, is_own)->to_string();
}

// Other addresses at which members may be: those that they announce, and `hosts` after a move.
std::vector<HostPort> Membership::addresses_to_try() const {
  const std::vector<MemberStatus> members = links_.members();
  std::vector<HostPort> addresses;
  bool is_one_missing = false;
  for (const raft::Server& server : raft_.configuration().servers) {
    const MemberStatus* const member = connected_at(members, server.address);
    if (member != nullptr && member->hello->server == server.id) continue;
    const Hello* const hello = server.id == raft_.self() ? &told_ : links_.hello_of(server.id);
    if (hello == nullptr || hello->address.empty()) {
      is_one_missing = true;
    } else if (hello->address != server.address) {
      if (auto address = HostPort::parse(hello->address)) addresses.push_back(*std::move(address));
    }
  }
  const bool follows = raft_.leader() != 0 && raft_.leader() != raft_.self();
  if (is_one_missing && (!follows || told_.address.empty()) && has_moved()) {
    const std::vector<HostPort>& hosts = settings_.hosts;
    addresses.insert(addresses.end(), hosts.begin(), hosts.end());
  }
  return addresses;
}

void Membership::use_configuration() {
  std::vector<HostPort> addresses;
  const auto add = [&addresses](const HostPort& address) {
    const bool is_new = std::ranges::count(addresses, address) == 0;
    if (is_new) addresses.push_back(address);
    return is_new;
  };
  const std::vector<MemberStatus> members = links_.members();
  for (const raft::Server& server : raft_.configuration().servers) {
    if (const auto address = HostPort::parse(server.address)) add(*address);
    const MemberStatus* const met = connected_at(members, server.address);
    if (met != nullptr && met->hello->server != server.id) superseded_.insert(met->hello->server);
  }
  if (addresses.empty()) addresses = settings_.hosts;
  for (const HostPort& address : added_) add(address);
  if (observer_ != nullptr) observer_->connects_to(addresses);
  told_.address = own_address();
  tried_ = addresses_to_try();
  guessed_.clear();
  for (const HostPort& address : tried_) {
    if (add(address)) guessed_.push_back(address);
  }
  links_.set_members(addresses);
  introduce();
}

void Membership::look_for_members() {
  if (told_.address != own_address() || tried_ != addresses_to_try()) use_configuration();
}

// A server takes the address at which it answers, and leaves its old one to whoever had that. This
// also corrects what a name has caused that led to the wrong machine.
std::optional<raft::Configuration> Membership::moved_member() const {
  const std::vector<MemberStatus> members = links_.members();
  raft::Configuration next = raft_.configuration();
  for (const MemberStatus& member : members) {
    if (!member.connected) continue;
    const std::string address = member.address.to_string();
    const auto server = std::ranges::find(next.servers, member.hello->server, &raft::Server::id);
    if (server == next.servers.end() || server->address == address) continue;
    const auto holder = std::ranges::find(next.servers, address, &raft::Server::address);
    const bool is_taken = holder != next.servers.end();
    const std::string& announced = member.hello->address;
    const bool is_swapped = is_taken && connected_at(members, server->address) != nullptr;
    if (announced != address && !is_swapped && (is_taken || !announced.empty())) continue;
    env_.log.info("The member at [{}] has moved to [{}]", server->address, address);
    if (is_taken) holder->address = server->address;
    server->address = address;
    return next;
  }
  return std::nullopt;
}

void Membership::explain_start() const {
  const Terms& terms = settings_.terms;
  const std::vector<HostPort>& hosts = settings_.hosts;
  const HostPort& here = settings_.self;
  const raft::Configuration& members = raft_.configuration();
  if (members.servers.size() == 1 && members.has_voter(raft_.self()) && hosts.size() > 1) {
    env_.log.warn(
        "This is the only member of its {0}, although {1} lists {2}. Add the others with "
        "{3}. They must start with empty directories: each restore creates a "
        "separate {0}",
        terms.service, terms.hosts, hosts.size(), terms.add_command);
  }
  if (!is_fresh() || files_.is_repairing()) return;
  const Result<Address> bound = Address::parse(here.host);
  const auto may_be_here = [&](const HostPort& host) {
    const Result<Address> listed = Address::parse(host.host);
    return host.port == here.port && (!listed || listed->canonical() == bound->canonical());
  };
  if (bound && !bound->is_unspecified() && std::ranges::none_of(hosts, may_be_here)) {
    env_.log.warn(
        "{0} does not list [{1}]. Unless one of its addresses is forwarded here, correct "
        "{0}, {2}, or use {3}",
        terms.hosts, here, terms.own_address, terms.add_command);
  } else if (hosts.size() > 1) {
    env_.log.info("Waiting until all members are running, or until {} adds this one",
                  terms.add_command);
  }
}

void Membership::warn_if_lost() {
  if (raft_.leader() != 0 || was_removed_ || !has_moved()) return;
  const raft::Configuration& members = raft_.configuration();
  const auto reached = std::ranges::count_if(members.servers, [this](const raft::Server& server) {
    return server.votes && is_reachable(server.id);
  });
  if (std::cmp_greater_equal(reached, members.majority())) return;
  env_.log.log(lost_.count(env_.clock.now()),
               "This member is no longer at [{}], and finds only {} of {} voters. Start the "
               "others, and list the current addresses of all members in {}",
               address_of(raft_.self()), reached, members.voters(), settings_.terms.hosts);
}

}  // namespace piccolo::consensus
