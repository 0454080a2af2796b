#pragma once

// How a cluster begins, who belongs to it, and what this member tells the others about itself.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/consensus/detail/parts.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::consensus {

class Membership {
 public:
  enum class Change : std::uint8_t { add, remove, lead };
  enum class Refusal : std::uint8_t {
    none,
    not_leader,
    is_member,
    not_a_member,
    last_member,
    no_majority,   // too many of the other members are down
    second_group,  // after the addition, a member with a lost disk could found a second group
  };
  struct Decision {
    Refusal refusal = Refusal::none;
    std::string reason = {};  // for `second_group`: names the member, and the fix
  };

  // `hello` has what does not depend on the log.
  Membership(const Parts& parts, Hello hello);

  // ---- what has happened ----

  // The member has started: logs what it waits for, and where `hosts` looks wrong.
  void explain_start() const;
  // The latest configuration in the log may be another one: connects to its members.
  void use_configuration();
  // The log has begun, or a configuration was committed: tells the other members.
  void introduce();
  // Tells the other members, if it is news.
  void announce(const MemberHealth& health);
  // `LinkHandler::changed`.
  void changed(const MemberStatus& member);
  // Before an event that `begins_log`: returns the cluster of the first entry, or 0 if the event
  // must be ignored. It may then be posted again.
  std::uint64_t join(const raft::Event& event);
  // After each step of the core.
  void stepped(const raft::Event& event);
  // After each `LeaderTimeout`: the leader begins the next change, and others check whether they
  // were removed.
  void review();
  // Begins a change that an operator has asked for, and does not wait until it is complete.
  Decision change(Change change, const HostPort& address);

  // ---- questions ----

  // Whether the event gives the server its first entry. Later ones are of no use yet.
  static bool begins_log(const raft::Event& event);
  // The cluster of which this event makes a new server a member: that of its first entry. 0: none.
  std::uint64_t cluster_of(const raft::Event& event) const;
  // The format of the group that this event begins: what all founders know, or the sender uses.
  std::uint32_t format_of(const raft::Event& event) const;
  // The answer to a founder's `empty_request`.
  bool says_empty() const noexcept { return told_.fresh; }
  // If this member loses its disk, it creates a new store as soon as so many hosts are empty,
  // including itself. 0 if it never does, because another member would create it.
  std::size_t founding_hosts() const;
  bool is_fresh() const { return raft_.log().last_index() == 0; }
  // From the cluster, as far as it knows.
  bool was_removed() const { return was_removed_; }
  bool is_reachable(raft::ServerId server) const;
  // "unknown" if it is not a member.
  std::string_view address_of(raft::ServerId server) const;

 private:
  // founding.cpp
  bool is_empty() const;
  void describe_hosts();
  const HostPort& founder() const;
  std::optional<raft::Configuration> empty_members() const;
  void warn_if_nobody_founds();
  std::string objection_to_adding(const HostPort& address);
  void found_if_possible();
  Task<void> found();
  Task<void> confirm_sender(std::shared_ptr<raft::Message> first);

  // membership.cpp
  void check_data(const MemberStatus& member);
  std::uint32_t held_version() const;
  void adjust_members();
  void post_change(raft::Configuration next);
  std::optional<raft::Configuration> next_configuration();
  bool is_successor(const MemberStatus& member, const raft::Server& server);
  bool is_removed() const;
  void check_removed();

  // member_addresses.cpp
  // Null if there is no connection.
  static const MemberStatus* connected_at(const std::vector<MemberStatus>& members,
                                          const std::string& address);
  // Whether its address is a name, and the server that answers there has another one.
  static bool is_misled(const MemberStatus& member);
  // Whether the address that the log has for this server has not led here so far.
  bool has_moved() const;
  std::string own_address() const;
  std::vector<HostPort> addresses_to_try() const;
  void look_for_members();
  std::optional<raft::Configuration> moved_member() const;
  void warn_if_lost();

  // member_command.cpp
  std::optional<raft::Configuration> wanted_change();
  void begin_wanted_transfer();
  void begin_due_removal();
  void forget_finished_requests(const raft::Configuration& next);
  bool has_majority_without(raft::ServerId removed) const;

  Env& env_;
  const Settings& settings_;
  MemberObserver* const observer_;
  const ServerFiles& files_;
  const raft::Raft& raft_;
  Links& links_;
  Steps& steps_;

  // What an operator has asked for, until it is done or this member no longer leads.
  std::vector<HostPort> added_;
  std::vector<HostPort> removed_;
  std::optional<TimePoint> removals_wait_until_;
  bool is_change_posted_ = false;
  struct Transfer {
    raft::Term term = 0;
    raft::ServerId to = 0;
    bool is_wanted = false;
    TimePoint not_before = TimePoint::min();
  } transfer_;
  Hello told_;  // to the other members
  bool is_founding_ = false;
  enum class Joining : std::uint8_t { no, asking, confirmed } joining_ = Joining::no;
  raft::ServerId confirmed_sender_ = 0;
  bool was_removed_ = false;
  raft::ServerId leader_ = 0;            // after the last step
  std::vector<HostPort> tried_;          // `addresses_to_try`, as last used
  std::vector<HostPort> guessed_;        // those of them that are not addresses of members
  std::set<raft::ServerId> superseded_;  // were connected where a new configuration had another
  std::map<raft::ServerId, TimePoint> former_members_;  // when each first answered for another
  unsigned timeouts_without_founder_ = 0;
  RareLine no_founder_{LogLevel::warn};
  RareLine lost_{LogLevel::warn};
  RareLine misled_{LogLevel::warn};
  RareLine refused_addition_{LogLevel::warn};
};

}  // namespace piccolo::consensus
