// Thesis, 6.4: linearizable reads without writing to the log. A read can be executed when a
// majority has confirmed the leader after the read arrived.

#include <algorithm>
#include <utility>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {

void Raft::on(const Read& event) {
  if (role_ != Role::leader) {
    actions_.read = ReadAnswer{event.id, 0};
    return;
  }
  // Until its first entry is committed, it does not know all committed entries.
  reading_ = ReadAnswer{event.id, std::max(commit_, own_first_)};
  ++round_;
  for (const auto& [server, progress] : others_) {
    if (configuration().has_voter(server)) send_heartbeat(server, progress);
  }
  finish_read();
}

void Raft::finish_read() {
  if (!reading_) return;
  if (!majority([this](const Progress& other) { return other.round >= round_; })) return;
  actions_.read = std::exchange(reading_, std::nullopt);
}

void Raft::refuse_read() {
  if (reading_) actions_.read = ReadAnswer{reading_->id, 0};
  reading_.reset();
}

}  // namespace piccolo::raft
