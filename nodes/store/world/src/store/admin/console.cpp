#include "store/admin/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "piccolo/node/store/commands.hpp"
#include "store/checks/backup_check.hpp"

namespace piccolo::sim {
namespace {

std::int64_t info_number(std::string_view info, std::string_view name) {
  std::int64_t number = 0;
  return store::parse_integer(info_value(info, name), number) ? number : -1;
}

// Of a member that has lost its files and moved. At its new address, it is another member.
std::optional<std::string> abandoned_address(const AdministeredStore& store) {
  const ConsensusLedger& ledger = store.replicas.ledger();
  for (const raft::Server& server : ledger.committed(ledger.commit_index()).members().servers) {
    bool is_abandoned = ledger.lost.contains(server.id);
    for (std::size_t node = 0; node < store.machines.count(); ++node)
      is_abandoned = is_abandoned && store.machines.address(node) != server.address;
    if (is_abandoned) return server.address;
  }
  return std::nullopt;
}

}  // namespace

std::string_view info_value(std::string_view info, std::string_view name) {
  const std::size_t line = info.find(fmt::format("\n{}:", name));
  if (line == std::string_view::npos) return {};
  const std::string_view rest = info.substr(line + name.size() + 2);
  return rest.substr(0, rest.find('\r'));
}

std::string_view info_of_member(std::string_view info, const std::string& address) {
  const std::size_t begin = std::min(info.find(":address=" + address + ","), info.size());
  return info.substr(begin, info.find('\r', begin) - begin);
}

Task<store::ReplyValue> AdminConsole::ask(std::size_t node, std::string request) {
  const StoreService& service = store_.clients.service;
  connection_.close();
  const Result<void> opened =
      co_await connection_.open(service.nodes[node], service.request_timeout, &service.tls);
  if (!opened) co_return store::ReplyValue();
  std::string requests;
  store::append_request(requests, {"AUTH", "default", service.password});
  requests += request;
  co_return co_await next(std::move(requests), 2);
}

// The last of these replies.
Task<store::ReplyValue> AdminConsole::next(std::string requests, std::size_t count) {
  std::vector<store::ReplyValue> replies;
  const Result<void> done = co_await connection_.exchange(
      std::move(requests), count, store_.clients.service.request_timeout, &replies);
  if (!done) co_return store::ReplyValue();
  co_return std::move(replies.back());
}

Task<std::string> AdminConsole::change(std::size_t node, std::string_view action,
                                       std::size_t member) {
  return change_address(node, action, store_.machines.address(member));
}

Task<std::string> AdminConsole::change_address(std::size_t node, std::string_view action,
                                               std::string_view address) {
  if (action == "ADD") store_.replicas.ledger().asked_to_add.emplace(address);
  if (action == "REMOVE") store_.replicas.ledger().asked_to_remove.emplace(address);
  std::string request;
  store::append_request(request, {"MEMBER", action, address});
  const store::ReplyValue reply = co_await ask(node, std::move(request));
  if (reply.text == "OK") ++store_.changes;
  co_return reply.text;
}

Task<std::string> AdminConsole::info(std::size_t node) {
  std::string request;
  store::append_request(request, {"INFO"});
  const store::ReplyValue reply = co_await ask(node, std::move(request));
  co_return reply.text;
}

Task<bool> AdminConsole::back_up(std::size_t node) {
  using Type = store::ReplyValue::Type;
  const ConsensusLedger& ledger = store_.replicas.ledger();
  const raft::Index committed = ledger.commit_index();
  std::string request;
  store::append_request(request, {"BACKUP"});
  std::string file;
  store::ReplyValue part = co_await ask(node, std::move(request));
  while (part.type == Type::bulk && !part.text.empty()) {
    file += part.text;
    part = co_await next(std::string(), 1);
  }
  if (part.type != Type::bulk) co_return false;
  ++store_.backups;
  const std::string complaint = complaint_about_backup(file, committed, ledger, draws_);
  if (!complaint.empty())
    store_.sim.violated("backup",
                        fmt::format("n{} has sent a backup, and {}", node + 1, complaint));
  co_return true;
}

Task<bool> AdminConsole::restore_members(bool removes_faulty) {
  const std::size_t leader = store_.replicas.latest_leader();
  const std::string state = co_await info(leader);
  if (info_value(state, "role") != "leader" && info_value(state, "raft_role") != "leader")
    co_return false;
  bool is_complete =
      info_number(state, "configuration_index") <= info_number(state, "commit_index");
  for (std::size_t node = 0; node < store_.machines.count(); ++node) {
    const bool is_healthy = store_.sim.in_core(static_cast<HostId>(node));
    if (!is_healthy && !removes_faulty) continue;
    // Also cancels the opposite request, if the leader still has one.
    const std::string_view action = is_healthy ? "ADD" : "REMOVE";
    const std::string reply = co_await change(leader, action, node);
    is_complete =
        is_complete &&
        (is_healthy
             ? reply.ends_with("is a member already") &&
                   info_of_member(state, store_.machines.address(node)).contains(",part=voter,")
             : reply.ends_with("is not a member"));
  }
  if (const std::optional<std::string> address = abandoned_address(store_)) {
    co_await change_address(leader, "REMOVE", *address);
    co_return false;
  }
  co_return is_complete;
}

}  // namespace piccolo::sim
