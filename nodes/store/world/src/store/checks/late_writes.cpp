#include "store/checks/late_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::sim {

LateWrites::Origin LateWrites::origin_at(const Endpoint& client) const {
  return {connections_.at(client), sim_.world().now()};
}

void LateWrites::closed(const StreamEnd& end) {
  if (end.role == Role::server && !killed_.contains(end.process))
    closed_at_.emplace(end.connection, sim_.world().now());
}

bool LateWrites::is_late(const Origin& origin) {
  const auto closed = closed_at_.find(origin.connection);
  latest_sent_at_ = std::max(latest_sent_at_, origin.sent_at);
  return closed != closed_at_.end() && closed->second < latest_sent_at_;
}

void LateWrites::report(raft::Index entry, std::string_view write) {
  sim_.violated("late_write",
                fmt::format("entry {} has {}, behind a write that was sent after a member had "
                            "closed the connection of this one",
                            entry, write));
}

void LateWrites::read_log(ConsensusLedger& ledger) {
  ledger.on_commit = [this](const LoggedEntry& entry) { committed(entry); };
}

void LateWrites::announce(std::string request, const Endpoint& client) {
  announced_.emplace(std::move(request), origin_at(client));
}

void LateWrites::committed(const LoggedEntry& entry) {
  if (entry.entry.kind != raft::Entry::Kind::command) return;
  std::string_view rest = *entry.entry.data;
  for (store::RequestParser request;
       request.parse(rest, {}) == store::RequestParser::Status::complete;
       rest.remove_prefix(request.length())) {
    const auto found = announced_.find(rest.substr(0, request.length()));
    if (found != announced_.end() && is_late(found->second))
      report(entry.at.index, fmt::format("`{} {} {}`", request[0], request[1], request[2]));
  }
}

}  // namespace piccolo::sim
