#include "cluster/cluster_status.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/consensus/detail/second_group.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/store/write_probe.hpp"

namespace piccolo::cli {
namespace {

constexpr Duration answer_patience = std::chrono::seconds(2);
constexpr Duration write_timeout = std::chrono::seconds(12);  // twice `request_timeout`, and more
constexpr std::size_t rows_max = 64;

Task<void> ask(Env& env, Login login, StatusRow* row) {
  const HostPort at = *row->clients;
  NodeAnswer answer = co_await ask_node(env, at, std::move(login), answer_patience);
  row->problem = std::move(answer.problem);
  row->may_answer_later = answer.may_answer_later;
  if (!answer.info) co_return;
  const std::string address(answer.info->address());
  // 127.0.0.1 leads to another node on each machine.
  if (!row->address.empty() && !address.empty() && address != row->address) {
    row->problem = "serves only clients on its own machine";
    co_return;
  }
  row->address = address;
  row->info = std::move(answer.info);
}

// A member that keeps up learns of a commit with the next heartbeat.
Task<void> await_applied(Env& env, Login login, std::uint64_t committed, StatusRow* row) {
  constexpr Duration pause = std::chrono::milliseconds(50);
  const HostPort at = *row->clients;
  const TimePoint end = env.clock.now() + answer_patience;
  std::uint64_t applied = row->info->applied_index;
  while (applied < committed && env.clock.now() < end) {
    const auto slept = co_await env.clock.sleep_for(pause);
    if (!slept) break;
    const NodeAnswer answer = co_await ask_node(env, at, login, answer_patience);
    if (answer.info) applied = answer.info->applied_index;
  }
  row->unapplied = committed - std::min(committed, applied);
}

Task<void> try_write(Env& env, Login login, std::uint64_t committed, StatusRow* row) {
  const HostPort at = *row->clients;
  std::string request = store::write_probe(env.random.stream("probe").next());
  const auto reply = co_await call_node_until(env, at, login, std::move(request), write_timeout);
  const bool is_error = reply && reply->type == store::ReplyValue::Type::error;
  row->write_problem = !reply ? error_name(reply.error()) : is_error ? reply->text : "";
  if (row->write_problem->empty()) co_await await_applied(env, std::move(login), committed, row);
}

// Where clients can reach the member. A node that serves them on all addresses of its machine says
// "0.0.0.0:6379".
std::optional<HostPort> client_address(const MemberInfo& member) {
  auto clients = HostPort::parse(member.client_address);
  if (!clients) return std::nullopt;
  const auto address = Address::parse(clients->host);
  const auto own = HostPort::parse(member.address);
  if (address && address->is_unspecified() && own) clients->host = own->host;
  return *std::move(clients);
}

void add_member(const MemberInfo& member, std::vector<StatusRow>& rows) {
  auto clients = client_address(member);
  for (StatusRow& row : rows) {
    if (row.address.empty() && row.clients == clients) row.address = member.address;
    if (row.address == member.address) return;
  }
  if (rows.size() >= rows_max) return;
  rows.push_back({member.address, std::move(clients), std::nullopt, member.state});
}

void add_members(std::vector<StatusRow>& rows) {
  std::vector<MemberInfo> members;
  for (const StatusRow& row : rows) {
    if (row.info) members.insert(members.end(), row.info->members.begin(), row.info->members.end());
  }
  for (const MemberInfo& member : members) add_member(member, rows);
}

// A node that was restored from a backup, for example, while the others still run.
void exclude_other_stores(std::vector<StatusRow>& rows) {
  const std::vector<StatusRow> all = rows;
  for (StatusRow& row : rows) {
    const bool is_refused = std::ranges::any_of(all, [&row](const StatusRow& other) {
      const MemberInfo* const known = other.info ? other.info->find(row.address) : nullptr;
      return known != nullptr && known->state.starts_with("belongs to cluster");
    });
    if (!row.info || !is_refused) continue;
    row.info.reset();
    row.problem = "belongs to another store";
  }
}

void sort_like_configuration(std::vector<StatusRow>& rows) {
  const auto first =
      std::ranges::find_if(rows, [](const StatusRow& row) { return row.info.has_value(); });
  if (first == rows.end()) return;
  const std::vector<MemberInfo> members = first->info->members;
  std::ranges::sort(rows, {}, [&members](const StatusRow& row) {
    return std::ranges::find(members, row.address, &MemberInfo::address) - members.begin();
  });
}

// Whether most members run, and have data.
bool can_elect(const std::vector<StatusRow>& rows) {
  const auto votes = [](const StatusRow& row) { return row.info && row.info->last_index != 0; };
  return 2 * std::ranges::count_if(rows, votes) > std::ssize(rows);
}

std::string state_warning_for(const StatusRow& member, const std::vector<StatusRow>& rows) {
  const StatusRow* const leader = leader_of(rows);
  const auto is_outvoted = [](const StatusRow& row) {
    return row.info && row.info->data == "outvoted";
  };
  if (is_outvoted(member)) {
    return "has diverged from the majority; keep its directory, and start it with an empty one";
  }
  if (member.info && member.info->data == "differs" && std::ranges::none_of(rows, is_outvoted)) {
    return "has diverged from another member; its log says which";
  }
  if (member.info && leader == nullptr && member.info->is_repairing) {
    return "is repairing its damaged files and does not vote, so a majority without it must run; "
           "if that is lost, see its log";
  }
  if (member.info && leader == nullptr && member.info->last_index == 0 && !is_new(rows)) {
    return "has no data and does not vote, so a majority without it must run";
  }
  if (!member.info || leader == nullptr) return {};
  const MemberInfo* const known = leader->info->find(member.address);
  if (known == nullptr || known->part == "none") {
    return "is not a member; to add it, use `piccolo member add`";
  }
  if (member.info->role == "removed") {
    return "has an old copy of its data directory, or was removed; start it with an empty "
           "directory";
  }
  // It may still be served over the connection that it has opened.
  if (known->state.contains("certificate"))
    return "has no TLS connection from the leader: " + known->state;
  if (member.info->disk == "full") return "has a full disk; free some space";
  if (member.info->is_repairing)
    return "is repairing its damaged files; do not stop another member yet";
  if (known->part == "learner" || member.info->last_index == 0)
    return "is catching up and does not vote; do not stop another member yet";
  if (!member.write_problem.value_or("").empty()) return "fails writes: " + *member.write_problem;
  if (member.unapplied > 0) return "is still loading its data; do not stop another member yet";
  return {};
}

}  // namespace

std::vector<StatusRow> rows_of(const std::vector<HostPort>& clients) {
  std::vector<StatusRow> rows;
  rows.reserve(clients.size());
  for (const HostPort& node : clients) rows.push_back({"", node, std::nullopt, ""});
  return rows;
}

Task<void> ask_cluster(Env& env, Login login, std::vector<StatusRow>* rows) {
  std::size_t asked = 0;
  while (asked < rows->size()) {
    Scope scope(env.executor);
    for (; asked < rows->size(); ++asked) {
      StatusRow& row = (*rows)[asked];
      if (row.clients) scope.spawn(ask(env, login, &row));
    }
    co_await scope.join();
    add_members(*rows);
  }
  exclude_other_stores(*rows);
  sort_like_configuration(*rows);
}

Task<void> ask_for_leader(Env& env, Login login, std::vector<HostPort>* nodes, TimePoint end,
                          std::vector<StatusRow>* rows) {
  constexpr Duration pause = std::chrono::milliseconds(100);
  for (;;) {
    *rows = rows_of(*nodes);
    co_await ask_cluster(env, login, rows);
    remember_nodes(*rows, *nodes);
    if (leader_of(*rows) != nullptr || !can_elect(*rows) || env.clock.now() >= end) co_return;
    const auto slept = co_await env.clock.sleep_for(pause);
    if (!slept) co_return;
  }
}

void remember_nodes(const std::vector<StatusRow>& rows, std::vector<HostPort>& nodes) {
  for (const StatusRow& row : rows) {
    if (row.info && row.clients && std::ranges::count(nodes, *row.clients) == 0)
      nodes.push_back(*row.clients);
  }
}

Task<void> try_writes(Env& env, Login login, std::vector<StatusRow>* rows) {
  const StatusRow* const leader = leader_of(*rows);
  if (leader == nullptr) co_return;
  const std::uint64_t committed = leader->info->commit_index;
  Scope scope(env.executor);
  for (StatusRow& row : *rows) {
    if (row.info && state_warning_for(row, *rows).empty())
      scope.spawn(try_write(env, login, committed, &row));
  }
  co_await scope.join();
}

const StatusRow* leader_of(const std::vector<StatusRow>& rows) noexcept {
  const StatusRow* leader = nullptr;
  for (const StatusRow& row : rows) {
    if (!row.info || !row.info->is_leader()) continue;
    if (leader == nullptr || row.info->term > leader->info->term) leader = &row;
  }
  return leader;
}

bool is_new(const std::vector<StatusRow>& rows) noexcept {
  const auto has_data = [](const StatusRow& row) {
    return row.info && (row.info->last_index != 0 || row.info->is_repairing);
  };
  const auto answers = [](const StatusRow& row) { return row.info.has_value(); };
  return std::ranges::any_of(rows, answers) && std::ranges::none_of(rows, has_data);
}

std::string warning_for(const StatusRow& member, const std::vector<StatusRow>& rows) {
  std::string warning = state_warning_for(member, rows);
  if (!warning.empty() || !member.info) return warning;
  const StatusRow* const leader = leader_of(rows);
  const NodeInfo& store = leader != nullptr ? *leader->info : *member.info;
  const auto voters = std::ranges::count(store.members, "voter", &MemberInfo::part);
  return consensus::second_group_warning(member.info->founding_hosts,
                                         static_cast<std::uint64_t>(voters), consensus::Terms());
}

std::optional<std::uint64_t> lag_of(const StatusRow& member, const StatusRow* leader) noexcept {
  if (leader == nullptr || !member.info) return std::nullopt;
  const MemberInfo* const known = leader->info->find(member.address);
  if (known == nullptr) return std::nullopt;
  return leader->info->last_index - std::min(leader->info->last_index, known->match_index);
}

}  // namespace piccolo::cli
