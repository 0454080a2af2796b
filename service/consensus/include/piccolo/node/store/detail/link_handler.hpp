#pragma once

// What the connections between members report to their owner. Users include links.hpp.

#include <cstdint>
#include <optional>
#include <string>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/message.hpp"
#include "piccolo/node/store/link_messages.hpp"

namespace piccolo::store {

// Why two servers refuse each other.
enum class Conflict : std::uint8_t {
  none,
  versions,  // they have no version of the protocol in common, or run different applications
  clusters,  // they belong to different ones
  identity,  // they run with copies of the same files
};

// One of the addresses that were passed to `set_members`.
struct MemberStatus {
  HostPort address;
  bool connected = false;
  // The latest that the server at this address has said about itself, also if it is no longer
  // connected. When one of its messages arrives, this is at least as new as the message. The id is
  // that of this server if the address leads here, and another one than before if the member has
  // lost its files.
  std::optional<Hello> hello;
  // Why there is no connection: "connection_refused", "belongs to another cluster". Empty while
  // connected, and before the first attempt has ended.
  std::string problem;
  // With the last server that introduced itself there.
  Conflict conflict = Conflict::none;
};

// Implemented by the owner of the links.
class LinkHandler {
 public:
  // Sent to this server, by the server that it names. Must not wait.
  virtual void received(raft::Message message) = 0;
  // A part of a long message has arrived from this server. Must not wait.
  virtual void receiving(raft::ServerId /*from*/) {}
  // `deliver` of the sender completes when this task ends, so a slow disk slows the sender down.
  // False refuses the part, for example because an earlier one is missing.
  virtual Task<bool> received(raft::ServerId from, SnapshotSlice slice) = 0;
  // Executes commands, and gives the replies; or `not_executed` if this member is not the leader.
  // Called at most once for each `forward`. Several run at the same time. Canceled if the sender
  // disconnects, because then nobody waits for the replies.
  virtual Task<ForwardResult> execute(raft::ServerId from, ForwardedRequest request) = 0;
  // The member was connected or disconnected, or its `hello` or `conflict` is another one.
  virtual void changed(const MemberStatus& member) = 0;

 protected:
  ~LinkHandler() = default;
};

}  // namespace piccolo::store
