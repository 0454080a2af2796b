#include "store/workload/workload.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "store/reference/expected_reply.hpp"

namespace piccolo::sim {
namespace {

bool is_script(const CommandWords& words) {
  return words[0].starts_with("EVAL") || words[0] == "SCRIPT";
}

bool has_script(const SentWrite& write) {
  return is_script(write.words) || std::ranges::any_of(write.transaction.commands, is_script);
}

}  // namespace

std::string excerpt(std::string_view bytes) {
  constexpr std::size_t most = 80;
  std::string text;
  for (const char byte : bytes.substr(0, most)) {
    const auto code = static_cast<unsigned char>(byte);
    text += byte == '\r'               ? "\\r"
            : byte == '\n'             ? "\\n"
            : code < ' ' || code > '~' ? fmt::format("\\x{:02x}", code)
                                       : std::string(1, byte);
  }
  return bytes.size() > most ? fmt::format("`{}…` ({} bytes)", text, bytes.size())
                             : "`" + text + "`";
}

std::string excerpt(const CommandWords& words) {
  return excerpt(fmt::format("{}", fmt::join(words, " ")));
}

// A clock that drifts is at most 10 % too fast.
Duration shortest_life(Simulation& sim, Duration life) {
  return sim.world().fault_counts()[FaultKind::clock_drift].injected > 0 ? life / 11 * 10 : life;
}

StoreWorkload::StoreWorkload(Simulation& simulation, StoreReplicas& of, const StoreFeatures& used)
    : sim(simulation),
      replicas(of),
      ledger(of.ledger()),
      late_writes(of.late_writes()),
      features(used) {
  using namespace std::string_literals;
  Draws draws = sim.random().stream("workload");
  const std::array unusual{""s,
                           "A"s,
                           "a b"s,
                           "\r\n$1\r\n"s,
                           "a\0b"s,
                           "\xff\"'\\"s,
                           std::string(64, 'k'),
                           std::string(200, 'k')};
  keys = {"a", "b", "count", unusual[draws.below(unusual.size())]};
  const std::size_t more = draws.chance(1, 2) ? 4 : 40;
  for (std::size_t key = 0; key < more; ++key) keys.push_back(fmt::format("key:{}", key));
  // More than the buffers of clients and links, and rarely more than a message or an entry takes.
  if (features.large_values) large_bytes = draws.chance(1, 24) ? 1'500'000 : 120'000;
  // Too few to use up the steps of an entry. An endless one costs as much as several runs.
  has_endless_scripts = draws.chance(1, 200);
  runaway_scripts = has_endless_scripts ? 1 : 3;
  data.keeps_messages = features.subscribers;
  ledger.on_commit = [this](const LoggedEntry& entry) { execute(entry); };
  ledger.on_scripts = [this](std::string_view requests, raft::Position at, bool has_entry) {
    ran_scripts(requests, at, has_entry);
  };
}

SentWrite* StoreWorkload::announce(std::string bytes, SentWrite write) {
  write.sent_at = sim.world().now();
  const auto [known, is_new] = writes_.try_emplace(std::move(bytes), std::move(write));
  return is_new ? &known->second : nullptr;
}

bool StoreWorkload::may_use_old_version() const {
  const raft::Index first = data.first_header(store::newest_data_version);
  return first == 0 || replicas.applied_by_all() < first;
}

void StoreWorkload::ran_scripts(std::string_view requests, raft::Position at, bool has_entry) {
  if (has_entry) {
    scripts_[{at.index, at.term}] = requests;
    return;
  }
  // Otherwise there is a newer leader, and the client must not get these replies.
  if (at.index != ledger.commit_index()) return;
  ReferenceData copy = data;
  Referee referee(&referee_);
  copy.begin_entry(at.index + 1);
  execute(requests, {copy, referee, at.index, true, true});
  if (copy.changes() == data.changes()) return;
  sim.violated("exactly_once", fmt::format("after entry {}, the leader logs nothing for {}",
                                           at.index, excerpt(requests)));
}

void StoreWorkload::execute(const LoggedEntry& entry) {
  if (entry.entry.kind != raft::Entry::Kind::command) return;
  data.begin_entry(entry.at.index);
  const auto scripts = scripts_.find({entry.at.index, entry.at.term});
  const bool has_scripts = scripts != scripts_.end();
  execute(has_scripts ? scripts->second : *entry.entry.data,
          {data, referee_, entry.at.index, has_scripts, false, entry.at.term});
}

void StoreWorkload::execute(std::string_view requests, const Execution& on) {
  const auto complain = [&](std::string_view what, const std::string& command) {
    sim.violated("exactly_once", fmt::format("entry {} has {}: {}", on.entry, what, command));
  };
  store::RequestParser request;
  bool has_one_write = false;  // besides the scripts before it; the leader puts off the others
  bool is_spent = false;
  for (std::string_view rest = requests; !rest.empty(); rest.remove_prefix(request.length())) {
    if (request.parse(rest, {}) != store::RequestParser::Status::complete || request.size() == 0)
      return complain("bytes that are not a request", excerpt(rest));
    if (request[0] == "_FROM") continue;  // marks forwarded writes
    if (is_spent) continue;
    const std::string_view bytes = rest.substr(0, request.length());
    on.referee.add(bytes);
    if (request[0] == "_ENTRY" && request.size() >= 5 && rest.size() == requests.size()) {
      apply_header(request, on.data);
      has_one_write = request.size() > 6 && request[6] == "1";
      continue;
    }
    const auto found =
        writes_.find(request[0] == "_EXEC" ? "MULTI" + std::string(request[request.size() - 1])
                                           : std::string(bytes));
    if (found == writes_.end()) return complain("a write that no client has sent", excerpt(rest));
    SentWrite& write = found->second;
    if (write.entry != 0 && !write.is_repeatable)
      return complain("a write for the second time", excerpt(write.words));
    if (request[0].starts_with("EVAL") && on.data.version() >= 3 && !on.has_scripts)
      return complain("a script instead of its effects", excerpt(write.words));
    execute(write, on);
    is_spent = has_one_write && !has_script(write);
    if (write.is_refused && !write.is_repeatable)
      return complain("a write that was refused", excerpt(write.words));
  }
}

void StoreWorkload::execute(SentWrite& write, const Execution& on) {
  if (write.only_in != 0 && on.term > write.only_in && !replicas.was_handed_over(write.only_in)) {
    sim.violated(
        "late_write",
        fmt::format(
            "entry {} of term {} has {}, which was sent to the leader of term {} before a failover",
            on.entry, on.term, excerpt(write.words), write.only_in));
  }
  if (write.origin && !on.is_unlogged && late_writes.is_late(*write.origin))
    late_writes.report(on.entry, excerpt(write.words));
  write.entry = on.entry;
  write.order = ++executed_;
  if (on.data.is_full()) ++at_quota;
  const std::uint64_t changes = on.data.changes();
  const ReferenceWrite context{on.data, write.protocol, write.sent_at, on.data.is_full(),
                               [&on] { return on.referee.reply(); }};
  write.reply = write.words[0] == "EXEC" ? execute_transaction(write, context)
                                         : expect_write(context, write.words);
  write.is_repeatable = on.has_scripts && on.data.changes() == changes;
  write.is_unlogged = on.is_unlogged;
}

void StoreWorkload::apply_header(const store::RequestParser& header, ReferenceData& to) {
  const auto number = [&header](std::size_t word) {
    return strict_integer(header[word]).value_or(0);
  };
  if (std::cmp_not_equal(number(4), features.quota_bytes)) {
    sim.violated("quota", fmt::format("entry {} has a quota of {} bytes instead of {}", to.entry(),
                                      number(4), features.quota_bytes));
  }
  for (const auto& [key, deadline] : to.apply_header(number(1), number(2), number(3), number(4))) {
    ++expired;
    const Duration lived = sim.world().now() - deadline.sent_at;
    const Duration life = std::chrono::milliseconds(deadline.life_ms);
    if (lived >= shortest_life(sim, life)) continue;
    sim.violated(
        "expiry",
        fmt::format("the key {} expires in entry {}, {} after a client has asked for {}",
                    excerpt(key), to.entry(), format_duration(lived), format_duration(life)));
  }
}

std::string StoreWorkload::execute_transaction(const SentWrite& write,
                                               const ReferenceWrite& context) {
  const Transaction& transaction = write.transaction;
  if (context.began_full && std::ranges::any_of(transaction.commands, can_grow))
    return any_error_with("EXECABORT Transaction discarded because of: OOM");
  const bool aborts = transaction.must_abort(context.data, context.data.entry(), true) ||
                      (transaction.may_abort(context.data, context.data.entry()) &&
                       context.reply_of_referee() == resp_null_array(2));
  if (!aborts) return transaction.expect(context);
  ++aborted;
  return resp_null_array(write.protocol);
}

}  // namespace piccolo::sim
