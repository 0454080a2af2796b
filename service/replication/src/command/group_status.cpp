#include "command/group_status.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "quotes.hpp"

namespace piccolo::replication::detail {
namespace {

std::string state_of(const Status& status) {
  if (!status.is_ready()) return "not ready: " + one_line(status.problem);
  return status.has_diverged ? "DIVERGED from another member; see its log" : "ready";
}

// The group may spell it differently than the member's own options do.
std::string_view address_in_group(const Status& status) {
  const auto self = std::ranges::find(status.members, "self", &Status::Peer::state);
  return self == status.members.end() ? std::string_view() : self->address;
}

std::string json_text(std::string_view text) { return '"' + escape_quotes(one_line(text)) + '"'; }

std::string json_or_null(std::string_view text) { return text.empty() ? "null" : json_text(text); }

std::string id_of(const Status& status) {
  return status.group == 0 ? "" : fmt::format("{:016x}", status.group);
}

}  // namespace

void GroupStatus::add(const HostPort& client_address, Result<Status> status) {
  Row& row = rows_.emplace_back(client_address, std::nullopt, "");
  if (!status) {
    row.problem = "no answer: " + error_name(status.error());
  } else if (status->application != application_) {
    row.problem = fmt::format("it runs `{}`", printable(status->application));
  } else {
    row.status = *std::move(status);
  }
}

const Status* GroupStatus::leader() const {
  if (asked_leader_) return *asked_leader_ ? &**asked_leader_ : nullptr;
  const Status* latest = nullptr;
  for (const Row& row : rows_) {
    if (!row.status || row.status->role != "leader") continue;
    if (latest == nullptr || row.status->term > latest->term) latest = &*row.status;
  }
  return latest;
}

bool GroupStatus::lacks_leader() const {
  const Status* const known = leader();
  return std::ranges::any_of(rows_, [known](const Row& row) {
    return row.status && !row.status->leader.empty() &&
           (known == nullptr ||
            (row.status->group == known->group && row.status->term > known->term));
  });
}

std::vector<std::string> GroupStatus::problems() const {
  std::vector<std::string> found;
  std::set<std::uint64_t> groups;
  for (const Row& row : rows_) {
    if (!row.status) continue;
    if (row.status->group != 0) groups.insert(row.status->group);
    if (!row.status->warning.empty())
      found.push_back(fmt::format("the member {} {}", row.status->address, row.status->warning));
  }
  if (groups.size() > 1) {
    std::vector<std::string> parts;
    for (const Row& row : rows_) {
      if (row.status && row.status->group != 0)
        parts.push_back(fmt::format("{} to {}", row.status->address, id_of(*row.status)));
    }
    found.push_back(
        fmt::format("the members belong to different groups: {}. Each has its own state. Stop the "
                    "clients, back "
                    "up each group, and add the other members to the one that you keep",
                    fmt::join(parts, ", ")));
  } else if (const Status* const known = leader()) {
    add_problems_of_leader(*known, found);
  } else if (asked_leader_) {
    found.push_back("the leader does not answer: " + error_name(asked_leader_->error()));
  }
  return found;
}

void GroupStatus::add_problems_of_leader(const Status& leader,
                                         std::vector<std::string>& problems) const {
  const auto add = [&problems](std::string_view address, std::string_view what) {
    std::string line = fmt::format("the member {} {}", address, what);
    if (!what.empty() && std::ranges::count(problems, line) == 0)
      problems.push_back(std::move(line));
  };
  add(leader.address, leader.warning);
  if (asked_leader_ && state_of(leader) != "ready")
    add(leader.address, "leads, but is " + state_of(leader));
  for (const Status::Peer& peer : leader.members) {
    add(peer.address, peer.problem);
    if (peer.state != "self" && peer.state != "connected")
      problems.push_back(
          fmt::format("the leader cannot reach the member {}: {}", peer.address, peer.state));
  }
  // A member of 0.6.0 does not tell the id of its group.
  for (const Row& row : rows_) {
    if (!row.status || !row.status->is_ready() || (row.status->group != 0 && leader.group != 0))
      continue;
    const std::string_view address = address_in_group(*row.status);
    if (!address.empty() &&
        std::ranges::count(leader.members, address, &Status::Peer::address) == 0)
      add(address, fmt::format("does not belong to the group that {} leads", leader.address));
  }
}

// It is no failure, because a rolling upgrade waits for `status` to succeed.
bool GroupStatus::are_timers_stopped() const {
  return std::ranges::any_of(
      rows_, [](const Row& row) { return row.status && row.status->are_timers_stopped; });
}

bool GroupStatus::is_healthy() const {
  const auto is_ready = [](const Row& row) {
    return row.status && state_of(*row.status) == "ready";
  };
  return std::ranges::all_of(rows_, is_ready) && problems().empty();
}

std::string GroupStatus::text() const {
  std::string text;
  for (const Row& row : rows_) {
    if (!row.status) {
      text += fmt::format("{}: {}\n", row.client_address, row.problem);
      continue;
    }
    const Status& each = *row.status;
    text += fmt::format("{}: member {}, {}, version {} of {}, {} commands, {}\n",
                        row.client_address, one_line(each.address), one_line(each.role),
                        each.version, each.newest_version, each.commands, state_of(each));
  }
  for (const std::string& problem : problems()) text += one_line(problem) + "\n";
  return text;
}

std::string GroupStatus::remarks() const {
  std::string text;
  if (const Status* const known = leader(); known != nullptr && known->group != 0) {
    text = fmt::format(
        "group {}, format {} of {}{}\n", id_of(*known), known->format, known->newest_format,
        known->held_back.empty() ? "" : ", not upgraded because " + one_line(known->held_back));
  } else if (known != nullptr) {
    // Scripts for 0.6.0 find the leader's line by that word, so this line avoids it.
    text = fmt::format("format 1, not upgraded because {} was built with an earlier Piccolo\n",
                       one_line(known->address));
  }
  if (are_timers_stopped()) text += "no timer runs until the group uses format 2\n";
  return text;
}

std::string GroupStatus::json() const {
  std::vector<std::string> members;
  for (const Row& row : rows_) {
    std::string member =
        fmt::format("\n    {{\"clients\": {}", json_text(row.client_address.to_string()));
    if (row.status) {
      const Status& each = *row.status;
      member += fmt::format(
          R"(, "address": {}, "role": {}, "group": {}, "term": {}, "commit_index": {}, )"
          R"("commands": {}, "version": {}, "newest_version": {}, "format": {}, )"
          R"("newest_format": {}, "connected_clients": {}, "diverged": {})",
          json_text(each.address), json_text(each.role), json_or_null(id_of(each)), each.term,
          each.commit_index, each.commands, each.version, each.newest_version, each.format,
          each.newest_format, each.clients, each.has_diverged);
    }
    const std::string& problem = row.status ? row.status->problem : row.problem;
    members.push_back(fmt::format(R"({}, "ready": {}, "problem": {}}})", member, problem.empty(),
                                  json_or_null(problem)));
  }
  std::vector<std::string> lines = problems();
  for (std::string& line : lines) line = json_text(line);
  const Status none;
  const Status& known = leader() != nullptr ? *leader() : none;
  return fmt::format(
      "{{\n  \"healthy\": {},\n  \"leader\": {},\n  \"group\": {},\n  \"held_back\": {},\n"
      "  \"timers_stopped\": {},\n  \"members\": [{}\n  ],\n  \"problems\": [{}]\n}}\n",
      is_healthy(), json_or_null(known.address), json_or_null(id_of(known)),
      json_or_null(known.held_back), are_timers_stopped(), fmt::join(members, ","),
      fmt::join(lines, ", "));
}

}  // namespace piccolo::replication::detail
