// BACKUP: a snapshot for a client. It is read from the disk, so commands go on meanwhile.

#include <fmt/format.h>

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/stream_io.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {

Task<void> Replica::backup(Stream& client, Reply& replies) {
  // A read, so that the data has every change that was answered before, on the leader.
  std::string request;
  append_request(request, {"DBSIZE"});
  std::string text;
  Reply size(text);
  co_await execute(Access::read, request, 1, size);
  if (text.starts_with('-')) co_return replies.encoded(text);
  if (driver_.raft().role() != raft::Role::leader) {
    co_return replies.error(fmt::format("NOTLEADER ask the leader, {}",
                                        driver_.membership().address_of(driver_.raft().leader())));
  }
  const bool has_snapshot = co_await driver_.snapshots().take_through(driver_.progress().applied);
  const Fiber* const fiber = co_await this_fiber();
  if (fiber->cancel_requested()) co_return;
  if (!has_snapshot) {
    env_.log.warn("No backup: the disk has no space for a snapshot");
    co_return replies.error("DISKFULL The disk has no space for a snapshot.");
  }
  driver_.warn_of_disputed_backup();
  Result<SnapshotReader> reader = co_await driver_.files().read_snapshot();
  if (!reader) co_return replies.error(fmt::format("ERR {}", in_words(reader.error())));
  const Endpoint peer = client.remote_endpoint();
  for (;;) {
    const Result<std::vector<std::byte>> part = co_await reader->next_part();
    if (!part) {
      env_.log.error("{}: {}", reader->place(), in_words(part.error()));
      co_return replies.error(fmt::format("ERR {}: {}", reader->place(), in_words(part.error())));
    }
    if (part->empty()) {
      env_.log.info("Sent a backup up to entry {} to [{}]", reader->snapshot().last_included.index,
                    peer);
      co_return replies.bulk("");
    }
    text.clear();
    size.bulk({reinterpret_cast<const char*>(part->data()), part->size()});
    const auto sent = co_await write_all(client, std::as_bytes(std::span(text)));
    if (!sent) {
      env_.log.warn("The backup for [{}] is incomplete: {}", peer, in_words(sent.error()));
      co_return;
    }
  }
}

}  // namespace piccolo::store
