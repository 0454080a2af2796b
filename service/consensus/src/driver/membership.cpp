#include "piccolo/consensus/detail/membership.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::consensus {

Membership::Membership(const Parts& parts, Hello hello)
    : env_(parts.env),
      settings_(parts.settings),
      observer_(parts.observer),
      files_(parts.files),
      raft_(parts.raft),
      links_(parts.links),
      steps_(parts.steps),
      told_(std::move(hello)) {
  if (parts.sizes.links.versions.newest >= 9) describe_hosts();
  // The leader decides on an addition as soon as it has the new member's first hello.
  told_.health.founding_hosts = founding_hosts();
}

void Membership::stepped(const raft::Event& event) {
  if (std::holds_alternative<raft::ChangeConfiguration>(event)) is_change_posted_ = false;
  if (joining_ == Joining::confirmed && !is_reachable(confirmed_sender_)) joining_ = Joining::no;
  if (raft_.leader() != 0) was_removed_ = false;
  if (told_.cluster != files_.cluster() || told_.fresh != is_empty()) introduce();
  if (std::exchange(leader_, raft_.leader()) != raft_.leader()) look_for_members();
  begin_due_removal();
}

void Membership::announce(const MemberHealth& health) {
  const std::uint32_t held = held_version();
  if (health == told_.health && held == told_.held_version) return;
  told_.health = health;
  told_.held_version = held;
  links_.set_hello(told_);
}

// An older member refuses a server that seems to know less than the group uses. So a server that
// has just joined goes by the others, and one that has not joined yet tells the truth.
std::uint32_t Membership::held_version() const {
  if (!settings_.holds_versions) return 0;
  if (is_fresh()) return settings_.version;
  std::uint32_t version = files_.data_version();
  for (const MemberStatus& member : links_.members()) {
    if (member.hello) version = std::max(version, member.hello->health.used_version);
  }
  return version;
}

void Membership::review() {
  look_for_members();
  adjust_members();
  check_removed();
  warn_if_lost();
  warn_if_nobody_founds();
}

void Membership::changed(const MemberStatus& member) {
  if (member.conflict != Conflict::none) return check_data(member);
  if (!member.connected && member.hello) steps_.post(raft::SnapshotLost{member.hello->server});
  found_if_possible();
}

// Ends this member if its files are a copy, or come from another cluster. The members where they
// belong go on.
void Membership::check_data(const MemberStatus& member) {
  std::vector<MemberStatus> members = links_.members();
  // A node that an operator has asked to add says nothing about the files of this one.
  std::erase_if(members, [this](const MemberStatus& each) {
    return std::ranges::find(added_, each.address) != added_.end();
  });
  // Neither do strangers at the old addresses, or at those that it only tries.
  const bool is_away = !told_.address.empty() && has_moved();
  std::erase_if(members, [&](const MemberStatus& each) {
    const std::vector<HostPort>& hosts = settings_.hosts;
    return is_away ? std::ranges::count(hosts, each.address) == 0
                   : std::ranges::count(guessed_, each.address) > 0;
  });
  const auto foreign = std::ranges::count(members, Conflict::clusters, &MemberStatus::conflict);
  const bool is_copy = member.conflict == Conflict::identity &&
                       (is_fresh() || address_of(raft_.self()) == member.address.to_string());
  if (is_copy) {
    env_.log.error("Another node with this identity runs at [{}]", member.address);
  } else if (2 * foreign > std::ssize(members)) {
    env_.log.error("Most members belong to another cluster");
  } else {
    return;
  }
  steps_.check(failure(Errc::foreign_data));
}

void Membership::introduce() {
  told_.cluster = files_.cluster();
  told_.fresh = is_empty();
  told_.held_version = held_version();
  told_.configured_at = raft_.configured_at(raft_.commit_index());
  told_.members.clear();
  for (const raft::Server& server : raft_.configuration_at(told_.configured_at).servers) {
    told_.members.push_back(server.id);
  }
  links_.set_hello(told_);
}

// A removed member gets no more entries, and perhaps not even the one that removes it. But all
// members tell it their configuration.
bool Membership::is_removed() const {
  if (is_fresh() || raft_.leader() != 0) return false;
  const std::vector<MemberStatus> members = links_.members();
  const Hello* latest = &told_;
  for (const MemberStatus& member : members) {
    if (member.hello && member.hello->configured_at > latest->configured_at)
      latest = &*member.hello;
  }
  if (latest->members.empty() ||
      std::ranges::find(latest->members, raft_.self()) != latest->members.end()) {
    return false;
  }
  // Its log can have a later configuration, perhaps committed, with this member.
  for (raft::Index index = raft_.log().last_index();; --index) {
    index = raft_.configured_at(index);
    if (index <= latest->configured_at) return true;
    if (raft_.configuration_at(index).find(raft_.self()) != nullptr) return false;
    if (index <= raft_.snapshot().last_included.index) return true;  // the log begins here
  }
}

void Membership::check_removed() {
  const bool is_new = !was_removed_;
  was_removed_ = is_removed();
  if (was_removed_ && is_new) {
    env_.log.warn("This node was removed from the {}. Stop it, and remove its data directory",
                  settings_.terms.service);
  }
}

// One change after the other: the core ignores a change until the last one is committed.
void Membership::adjust_members() {
  if (raft_.role() != raft::Role::leader) {
    removed_.clear();
    if (!std::exchange(added_, {}).empty()) use_configuration();
    return;
  }
  begin_wanted_transfer();
  auto next = moved_member();
  if (!next) next = next_configuration();
  if (!next) next = wanted_change();
  if (next) post_change(*std::move(next));
}

// A change that waited behind another one would undo it.
void Membership::post_change(raft::Configuration next) {
  if (is_change_posted_) return;
  forget_finished_requests(next);
  is_change_posted_ = steps_.post(raft::ChangeConfiguration{std::move(next)});
}

// If a member has lost its files, another server answers at its address. It takes the place of the
// old one: first as a learner, and as a voter when it has nearly all entries. It can have entries
// already, from a leader whose change of the members was lost.
std::optional<raft::Configuration> Membership::next_configuration() {
  const std::vector<MemberStatus> members = links_.members();
  // Committed entries that a learner may lack when it becomes a voter: what can be on its way to
  // it.
  const std::size_t lag_bytes = raft_.limits().in_flight_bytes;
  raft::Configuration next = raft_.configuration();
  const raft::Log& log = raft_.log();
  // A change that cannot be committed may stay in the log. If a wrong name has caused it, the voter
  // that it replaces could then never restore the majority.
  const auto has_majority_without = [&](const raft::Server& replaced) {
    int balance = 0;
    for (const raft::Server& other : next.servers) {
      if (other.votes && other.id != replaced.id) balance += is_reachable(other.id) ? 1 : -1;
    }
    return balance > 0;
  };
  for (raft::Server& server : next.servers) {
    const MemberStatus* const member = connected_at(members, server.address);
    if (member != nullptr && is_successor(*member, server) && has_majority_without(server)) {
      env_.log.warn("[{}] has lost its data, and is recovering it from the other members",
                    server.address);
      server.id = member->hello->server;
      server.votes = false;
      return next;
    }
    const raft::Index match = raft_.match_of(server.id);
    if (!server.votes && is_reachable(server.id) && match > 0 && match >= log.base().index &&
        log.bytes(match, std::max(match, raft_.commit_index())) < lag_bytes) {
      server.votes = true;
      return next;
    }
  }
  return std::nullopt;
}

// Whether the server that answers at the address of this one replaces it.
bool Membership::is_successor(const MemberStatus& member, const raft::Server& server) {
  const Hello& hello = *member.hello;
  if (raft_.configuration().find(hello.server) != nullptr || is_reachable(server.id)) return false;
  if (is_misled(member)) {
    env_.log.log(misled_.count(env_.clock.now()),
                 "[{}] resolves to a node that calls itself [{}]. Fix the name, or {} of that node",
                 member.address, printable(hello.address), settings_.terms.hosts);
    return false;
  }
  // A connection to a machine that has lost its disk looks open until it times out, and has the
  // hello of the old server.
  if (superseded_.contains(hello.server) || std::ranges::count(hello.members, hello.server) > 0) {
    const TimePoint now = env_.clock.now();
    const TimePoint since = former_members_.try_emplace(hello.server, now).first->second;
    if (now - since <= LinkOptions().timing.idle_timeout) return false;
  }
  // Without an announcement, a name could lead to a node that was removed.
  return hello.fresh || !hello.address.empty() || Address::parse(member.address.host).has_value();
}

bool Membership::is_reachable(raft::ServerId server) const {
  return server == raft_.self() || links_.hello_of(server) != nullptr;
}

std::string_view Membership::address_of(raft::ServerId server) const {
  const raft::Server* const found = raft_.configuration().find(server);
  return found == nullptr ? std::string_view("unknown") : std::string_view(found->address);
}

}  // namespace piccolo::consensus
