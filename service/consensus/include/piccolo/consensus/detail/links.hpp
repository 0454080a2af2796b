#pragma once

// The connections between the members of a group.
//
//   Links links(env, handler, hello);
//   links.set_members(hosts);               // may include this server itself
//   scope.spawn(links.run(std::move(listener)));
//   links.send(message);                    // does not wait
//
// Each member keeps one connection to every other one, and sends its messages only there. So
// between two members there are two connections, and none of them is a duplicate. On the connection
// of another one, a member answers forwarded requests, and uses `send_back`.
//
// Order. What is sent to a member arrives in order and unchanged, or not at all. After a connection
// is lost, the next one begins without what the old one had not delivered.
//
// Failures. A member that says nothing for `timing.idle_timeout` is considered unreachable. Until a
// connection exists again, the waits of `timing` apply. Everything that arrives is validated.
// Damaged or unexpected data ends only the connection on which it arrived.
//
// Memory. For each connection: `queue_bytes` and one frame for sending, one frame for receiving.
// For forwarded requests: see `LinkOptions`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/consensus/detail/names.hpp"
#include "piccolo/consensus/detail/settings.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/listener.hpp"

namespace piccolo::consensus {

// The TLS handshakes between members. Without them, members connect in plain text.
struct LinkSecurity {
  std::function<Task<Result<Stream>>(Stream, std::string host)> connect;
  std::function<Task<Result<Stream>>(Stream)> accept;
  // Whether an error needs an operator, and so belongs in the log.
  bool (*is_tls_error)(const std::error_code&) noexcept = nullptr;
  bool is_optional = false;  // if a handshake fails, the member connects again without one
};

struct LinkOptions {
  LinkOptions();  // with short waits, because a cluster waits for its members

  // `retry`, `retry_max`, `retry_jitter_percent`: the waits between two attempts to connect.
  // `connect_timeout`: for connecting and for the first `Hello`, and until a lookup is repeated.
  // `idle_timeout`: a connection without any data for this time is closed. Members send something
  // at least four times in this time.
  // `reply_timeout`: how long `Links::forward` waits for the answer.
  TimingConfig timing;
  // The shortest time between two calls of `LinkHandler::receiving` for one connection.
  Duration progress_interval = std::chrono::milliseconds(50);

  // The maximum size of one message. The longest ones have the replies to forwarded reads.
  std::size_t frame_bytes = std::size_t{288} << 20U;
  // Messages that wait for a connection to take them. Beyond, `send` drops messages.
  std::size_t queue_bytes = std::size_t{8} << 20U;
  // Forwarded requests and parts of snapshots that this member processes at the same time, and
  // their size with the replies. Others are refused.
  std::size_t forwards = 1024;
  std::size_t forward_bytes = std::size_t{64} << 20U;
  std::size_t connections = 64;  // that others may open
  ProtocolVersions versions;     // others than the default: for tests
  LinkSecurity security;
  // Members of different applications refuse each other. It is empty for the store.
  std::string application;
  Terms terms;
};

// Must outlive all tasks that it returns. The handler must outlive it.
class Links {
 public:
  // `hello` describes this server.
  Links(Env& env, LinkHandler& handler, Hello hello, LinkOptions options = LinkOptions());
  ~Links();
  Links(const Links&) = delete;
  Links& operator=(const Links&) = delete;

  // Keeps the members connected, and accepts their connections, until canceled. Call it once.
  Task<void> run(Listener listener);

  // Connections to addresses that are no longer listed end. The others stay.
  void set_members(const std::vector<HostPort>& addresses);
  // In the order of `set_members`.
  std::vector<MemberStatus> members() const;
  // The latest that this server has said about itself. Null if there is no connection with it,
  // whoever has opened it. Valid until the next await.
  const Hello* hello_of(raft::ServerId server) const;
  // That server's wall clock according to its last hello, so it lags by the time that this took to
  // arrive. Nothing if there is no connection, or if the server is too old to tell its time.
  std::optional<WallTime> wall_clock_of(raft::ServerId server) const;
  // Tells all members, for example after this server has joined a cluster. The id must stay the
  // same, and `cluster` must not become 0 again. Members of different clusters refuse each other.
  void set_hello(Hello hello);

  // Sends the message to `message.to`. False, and the message is dropped, if there is no connection
  // or too much waits for it. True does not mean that it arrives.
  bool send(const raft::Message& message);

  // The same on a connection that the other server has opened. For a server that is not listed
  // here, or cannot be reached: it may lead with a list of members that this one does not have yet.
  // False while `send` has a connection, because the message could overtake those that wait there.
  bool send_back(const raft::Message& message);

  // Sends a part of a snapshot, and completes when the handler of the other server has processed
  // it. So other messages never wait behind more than one part. Fails with `connection_refused` if
  // the other server refuses it, and with `not_connected` if there is no connection or it ends
  // earlier: the part may have arrived.
  Task<Result<void>> deliver(raft::ServerId to, raft::Position last_included, std::uint64_t offset,
                             std::string_view data);

  // Lets another member execute commands. Never sends them twice. `requests` must stay valid until
  // the task ends.
  Task<ForwardResult> forward(raft::ServerId to, bool writes, std::string_view requests,
                              std::uint32_t count, std::uint8_t resp_version);
  // The same with a deadline, about `lifetime` from now. A member before version 7 ignores it.
  Task<ForwardResult> forward_writes(raft::ServerId to, std::string_view requests,
                                     std::uint32_t count, std::uint8_t resp_version,
                                     Duration lifetime);
  // The clock of deadlines. It is monotonic, and also counts the time of a suspension.
  TimePoint now() noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace piccolo::consensus
