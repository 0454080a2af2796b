#include "piccolo/consensus/detail/snapshot_transfer.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/error.hpp"

namespace piccolo::consensus {

SnapshotTransfer::SnapshotTransfer(const Parts& parts, const Membership& membership)
    : env_(parts.env),
      settings_(parts.settings),
      files_(parts.files),
      raft_(parts.raft),
      links_(parts.links),
      steps_(parts.steps),
      membership_(membership) {}

// ---- sent to another member ----

Task<void> SnapshotTransfer::send(std::shared_ptr<const raft::Message> message) {
  const raft::ServerId to = message->to;
  const std::uint64_t attempt = ++sent_[to].attempt;
  const auto& request = std::get<raft::InstallSnapshot>(message->body);
  const raft::Position wanted = request.snapshot.last_included;
  sent_[to].last_included = wanted.index;
  const bool is_announced = links_.send(*message);
  bool is_delivered = false;
  if (is_announced) {
    const LogLevel level = sending_.count(env_.clock.now());
    env_.log.log(level, "Sending a snapshot to [{}] (attempt {})", membership_.address_of(to),
                 attempt);
    is_delivered = co_await deliver(to, wanted, attempt);
  }
  // The receiver has dropped this one when the next was announced.
  if (is_delivered || sent_[to].attempt != attempt) co_return;
  env_.probes.reached("snapshot not delivered");
  // Not at once: the disk of the receiver may be full.
  const auto slept = co_await env_.clock.sleep_for(settings_.leader_timeout);
  if (slept && sent_[to].attempt == attempt) steps_.post(raft::SnapshotLost{to});
}

Task<bool> SnapshotTransfer::deliver(raft::ServerId to, raft::Position wanted,
                                     std::uint64_t attempt) {
  // As after a slow disk operation: meanwhile, a newer snapshot can replace the wanted one.
  if (env_.probes.buggify("snapshot opened late")) {
    const auto slept = co_await env_.clock.sleep_for(settings_.leader_timeout);
    if (!slept) co_return false;
  }
  Result<SnapshotReader> reader = co_await files_.read_snapshot();
  if (!reader) steps_.check(failure(reader.error()));
  if (!reader || reader->snapshot().last_included != wanted) co_return false;
  std::uint64_t offset = 0;
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    if (!slice) {
      env_.log.error("{} is damaged", reader->place());
      steps_.check(failure(slice.error()));
      co_return false;
    }
    const auto* const first = reinterpret_cast<const char*>(slice->data());
    const std::string_view data(first, slice->size());
    if (sent_[to].attempt != attempt) co_return false;
    const Result<void> sent = co_await links_.deliver(to, wanted, offset, data);
    if (!sent) co_return false;
    if (data.empty()) co_return true;  // marks the end
    offset += data.size();
  }
}

raft::Index SnapshotTransfer::last_unneeded(raft::Index index, std::uint64_t bytes) const {
  const raft::Log& log = raft_.log();
  const raft::Index last = index;
  for (const auto& [server, sent] : sent_) {
    const raft::Index has = std::max(sent.last_included, raft_.match_of(server));
    if (has < log.base().index || has >= index || !membership_.is_reachable(server)) continue;
    if (log.bytes(has, last) <= bytes) index = has;
  }
  return index;
}

// ---- received from the leader ----

void SnapshotTransfer::announced(raft::Message message) {
  const raft::Snapshot& snapshot = std::get<raft::InstallSnapshot>(message.body).snapshot;
  auto content = std::make_shared<SnapshotWriter>(files_, snapshot);
  incoming_ = {std::move(message), std::move(content)};
}

Task<bool> SnapshotTransfer::receive(raft::ServerId from, SnapshotSlice slice) {
  const std::shared_ptr<SnapshotWriter> content = incoming_.content;
  // A slice that arrives while another one is written is from an earlier attempt.
  const bool fits = content && !received_ && !incoming_.is_writing &&
                    incoming_.message.from == from && incoming_.bytes == slice.offset &&
                    content->snapshot().last_included == slice.last_included;
  if (!fits) co_return false;
  if (slice.data.empty()) {
    // A new server must know the cluster first: the leader sends the snapshot again.
    if (files_.cluster() == 0 && membership_.cluster_of(raft::Receive{incoming_.message}) == 0)
      co_return false;
    if (!steps_.post(raft::Receive{incoming_.message})) co_return false;
    received_ = std::move(incoming_.content);
    co_return true;
  }
  if (slice.offset == 0) env_.probes.reached("snapshot arriving");
  incoming_.bytes += slice.data.size();
  incoming_.is_writing = true;
  const Result<void> written = co_await content->write(std::as_bytes(std::span(slice.data)));
  const bool is_current = incoming_.content == content;
  if (is_current) incoming_.is_writing = false;
  if (written) co_return true;
  if (is_current) incoming_.content.reset();
  if (written.error() != std::errc::no_space_on_device) steps_.check(written);
  co_return false;
}

}  // namespace piccolo::consensus
