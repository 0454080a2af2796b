#pragma once

// The state of all members of a store, found by asking one or more of them.

#include <optional>
#include <string>
#include <vector>

#include "cluster/node_info.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::cli {

struct StatusRow {
  std::string address;              // for the other members; empty if unknown
  std::optional<HostPort> clients;  // where it serves clients, if known
  std::optional<NodeInfo> info;
  std::string problem;  // without `info`
  // After `try_writes`: empty if a write through this member succeeded, and otherwise why not.
  std::optional<std::string> write_problem = std::nullopt;
  std::uint64_t unapplied = 0;    // after `try_writes`: of the entries that were committed before
  bool may_answer_later = false;  // see `NodeAnswer`
};

// To begin with.
std::vector<StatusRow> rows_of(const std::vector<HostPort>& clients);

// `rows` has the addresses to begin with. Asks them, then the members that they know, and so on.
// Afterwards `rows` has all of them, in the order of the store's configuration.
Task<void> ask_cluster(Env& env, Login login, std::vector<StatusRow>* rows);
// The same, and again until `end` while an election is under way. It calls `remember_nodes`.
Task<void> ask_for_leader(Env& env, Login login, std::vector<HostPort>* nodes, TimePoint end,
                          std::vector<StatusRow>* rows);
// Adds those that have answered, because the one that was asked first may fail, or be removed.
void remember_nodes(const std::vector<StatusRow>& rows, std::vector<HostPort>& nodes);

// Makes a write that changes nothing through each member that has answered, if one is the leader.
// A member forwards that write even while it loads its data, so it also asks what it has applied.
Task<void> try_writes(Env& env, Login login, std::vector<StatusRow>* rows);

// The leader of the highest term, or null.
const StatusRow* leader_of(const std::vector<StatusRow>& rows) noexcept;

// Whether the store has not begun yet, because not all members have met.
bool is_new(const std::vector<StatusRow>& rows) noexcept;

// What is wrong with a member that answers, and what to do. Usually empty.
std::string warning_for(const StatusRow& member, const std::vector<StatusRow>& rows);

// How many entries of the log the member lacks, compared with the leader. Nothing if unknown.
std::optional<std::uint64_t> lag_of(const StatusRow& member, const StatusRow* leader) noexcept;

// For people. Ends in a newline.
std::string status_table(const std::vector<StatusRow>& rows);
// For programs: one JSON object, and a newline.
std::string status_json(const std::vector<StatusRow>& rows);

}  // namespace piccolo::cli
