// Thesis, chapter 4: changes of the configuration, one voter at a time. Thesis, 3.10: transfer of
// leadership.

#include <algorithm>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {
namespace {

// Any majority of one then overlaps any majority of the other.
bool differ_by_one_voter_at_most(const Configuration& a, const Configuration& b) {
  const auto missing_in = [](const Configuration& in, const Configuration& from) {
    return std::ranges::count_if(from.servers, [&in](const Server& server) {
      return server.votes && !in.has_voter(server.id);
    });
  };
  return missing_in(a, b) + missing_in(b, a) <= 1;
}

}  // namespace

void Raft::on(const ChangeConfiguration& event) {
  // An entry of this term must be committed first, otherwise two leaders can change it at once:
  // https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E (2015).
  const bool is_ready = role_ == Role::leader && commit_ >= own_first_ &&
                        configurations_.rbegin()->first <= commit_ && transfer_to_ == 0;
  if (!is_ready || event.next.voters() == 0) return;
  if (!differ_by_one_voter_at_most(configuration(), event.next)) return;
  append({term(), Entry::Kind::configuration,
          std::make_shared<const std::string>(to_text(event.next))});
  actions_.proposed = log_.last_index();
  track_servers();
  replicate();
  finish_read();  // it may be waiting for the server that was removed
}

void Raft::on(const Found& event) {
  if (log_.last_index() != 0) return;
  // It may have led before it lost the first entry in a crash.
  set_vote({term() + 1, self_});
  append({term(), Entry::Kind::configuration,
          std::make_shared<const std::string>(to_text(event.servers))});
}

void Raft::track_servers() {
  std::erase_if(others_, [this](const auto& other) { return !configuration().find(other.first); });
  for (const Server& server : configuration().servers) {
    if (server.id != self_) others_.try_emplace(server.id, Progress{.next = log_.last_index() + 1});
  }
}

void Raft::on(const TransferLeadership& event) {
  if (role_ != Role::leader || event.to == self_ || !configuration().has_voter(event.to)) return;
  transfer_to_ = event.to;
  continue_transfer();
}

void Raft::continue_transfer() {
  if (transfer_to_ == 0 || match_of(transfer_to_) != log_.last_index()) return;
  send(transfer_to_, term(), TimeoutNow());
}

}  // namespace piccolo::raft
