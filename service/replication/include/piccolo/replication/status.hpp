#pragma once

// The state of a member, for operators.

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace piccolo::replication {

// What one member knows about itself and its group.
struct Status {
  // One member of the group, as the reporting member sees it.
  struct Peer {
    std::string address;
    std::string part;           // "voter", "learner", or "none" if it has not joined yet
    std::string state;          // "self", "connected", or why it is not connected
    std::uint32_t version = 0;  // of its state machine; 0 if that is unknown
    std::uint32_t format = 0;   // the newest that it knows; 0 if that is unknown
    std::string problem = {};   // that the leader sees: "is far behind"
    auto fields() { return std::tie(address, part, state, version, format, problem); }
  };

  std::string application;  // the name of the state machine
  std::string address;
  // "leader", "follower", "candidate", "learner", "removed", or "stopped" while it does not run.
  std::string role = "stopped";
  std::string leader;  // its address; empty if there is none
  // Why this member is not ready. It is empty if the member is a voter that has a leader, has
  // caught up with that leader, and can write to its disk.
  std::string problem = "it is not running";
  std::uint64_t term = 0;
  std::uint64_t leader_changes = 0;  // since this member started
  std::uint64_t commit_index = 0;    // these two count entries of the log
  std::uint64_t applied_index = 0;
  std::uint64_t commands = 0;  // that the group has ever executed, as far as this member has got
  std::uint64_t sessions = 0;
  std::uint64_t snapshot_bytes = 0;
  std::uint32_t version = 0;         // that the group uses
  std::uint32_t newest_version = 0;  // that this member knows
  bool has_diverged = false;         // its state or replies differ from those of another member
  std::vector<Peer> members;
  std::uint32_t protocol = 1;  // the version of the client protocol; 1 leaves the rest at defaults
  std::uint64_t group = 0;     // the group's id, or 0 if this member has not joined one
  std::uint32_t format = 1;    // of the library: the one that the group uses
  std::uint32_t newest_format = 1;
  std::string held_back = {};  // why the format or the version does not rise, if one could
  // A danger that does not keep this member from working: "lists only 1 of 3 members ...".
  std::string warning = {};
  std::uint64_t clients = 0;        // that are connected
  std::uint64_t watches = 0;        // that wait at this member
  bool are_timers_stopped = false;  // the state machine has timers, but the group uses format 1

  bool is_ready() const noexcept { return problem.empty(); }
  auto fields() {
    return std::tie(application, address, role, leader, problem, term, leader_changes, commit_index,
                    applied_index, commands, sessions, snapshot_bytes, version, newest_version,
                    has_diverged, members, protocol, group, format, newest_format, held_back,
                    warning, clients, watches, are_timers_stopped);
  }
};

}  // namespace piccolo::replication
