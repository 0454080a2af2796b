// What an operator asks of a member: changes of the group, and backups.

#include <algorithm>
#include <utility>

#include "member/replica.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::replication::detail {

Task<Result<Answer>> Replica::administer(const Administer& request) {
  if (std::optional<Answer> refusal = refusal_as_leader(request.application, request.sender))
    co_return *std::move(refusal);
  // A deposed leader could take an old list of members for the present one.
  const bool is_current = co_await catch_up();
  if (!is_current || !driver_.is_leader()) co_return redirect();
  if (request.action == Administer::Action::find_leader) co_return answer_with({});
  const Result<HostPort> address = HostPort::parse(request.address);
  if (!address || request.action > Administer::Action::lead)
    co_return Answer(Answer::Kind::refused, Error::bad_request);
  co_return change_members(request.action, *address);
}

Answer Replica::change_members(Administer::Action action, const HostPort& address) {
  using Change = consensus::Membership::Change;
  using Refusal = consensus::Membership::Refusal;
  Answer under_way(Answer::Kind::unsure, Error::outcome_unknown);
  const raft::Raft& raft = driver_.raft();
  const auto& servers = raft.configuration().servers;
  const auto server = std::ranges::find(servers, address.to_string(), &raft::Server::address);
  const bool is_committed = raft.configured_at(raft.log().last_index()) <= raft.commit_index();
  const auto& committed = raft.configuration_at(raft.commit_index()).servers;
  const bool is_leaving =
      std::ranges::count(committed, address.to_string(), &raft::Server::address) > 0;
  const bool is_present_voter =
      server != servers.end() && server->votes && driver_.membership().is_reachable(server->id);
  if (action == Administer::Action::lead && server != servers.end()) {
    if (server->id == raft.self()) return {};
    if (!is_present_voter) return under_way;  // an attempt would hold up all commands
  }
  const Change change = action == Administer::Action::add      ? Change::add
                        : action == Administer::Action::remove ? Change::remove
                                                               : Change::lead;
  auto [refusal, reason] = driver_.membership().change(change, address);
  switch (refusal) {
    case Refusal::none:
      break;
    case Refusal::not_leader:
      return redirect();
    case Refusal::is_member:
      return is_committed && is_present_voter ? Answer() : under_way;
    case Refusal::not_a_member:
      return is_leaving ? under_way : Answer(Answer::Kind::refused, Error::not_a_member);
    case Refusal::last_member:
      return {Answer::Kind::refused, Error::last_member};
    case Refusal::no_majority:
      return {Answer::Kind::try_again, Error::no_majority};
    case Refusal::second_group: {
      Answer refused(Answer::Kind::refused, Error::second_group);
      refused.warning = std::move(reason);
      return refused;
    }
  }
  return under_way;
}

// The backup is the snapshot on disk, so commands go on while it is sent.
Task<Result<void>> Replica::backup(const Backup& request, rpc::ServerStream<Backup>& stream) {
  std::optional<Answer> refusal = refusal_as_leader(request.application, request.sender);
  if (!refusal) {
    const bool is_current = co_await catch_up();
    if (!is_current) refusal = redirect();
  }
  if (!refusal) {
    const bool has_snapshot = co_await driver_.snapshots().take_through(driver_.progress().applied);
    if (!has_snapshot)
      refusal = has_stopped_ ? redirect() : Answer(Answer::Kind::refused, Error::disk_full);
  }
  if (refusal) co_return co_await stream.send(*refusal);
  Result<consensus::SnapshotReader> reader = co_await driver_.files().read_snapshot();
  if (!reader) co_return failure(backup_failed("the snapshot", reader.error()));
  for (std::string warning(driver_.warn_of_disputed_backup());;) {
    const Result<std::vector<std::byte>> part = co_await reader->next_part();
    if (!part) co_return failure(backup_failed(reader->place(), part.error()));
    if (part->empty()) break;
    Answer message(std::string(reinterpret_cast<const char*>(part->data()), part->size()));
    message.warning = std::exchange(warning, {});
    Result<void> sent = co_await stream.send(message);
    // As with a large state: much can happen between two parts.
    if (sent && env_.probes.buggify("slow backup"))
      sent = co_await env_.clock.sleep_for(options_.leader_timeout);
    if (!sent) co_return sent;
  }
  env_.log.info("Sent a backup up to entry {} to [{}]", reader->snapshot().last_included.index,
                stream.caller().address);
  co_return Result<void>();
}

// Damage ends the member, which then repairs itself. Otherwise each backup would meet it again.
std::error_code Replica::backup_failed(std::string_view place, const std::error_code& why) {
  if (!is_canceled(why)) env_.log.error("No backup: {}: {}", place, in_words(why));
  if (why == Errc::damaged_data) driver_.check(failure(why));
  return why;
}

}  // namespace piccolo::replication::detail
