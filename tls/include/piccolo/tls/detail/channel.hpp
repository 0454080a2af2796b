#pragma once

// A `Session` as the backend of a `Stream`. One fiber reads from the stream below, and one writes.
//
// A write completes when its bytes are encrypted, not when they are sent. Otherwise a canceled
// write could still arrive, and its sender would wrongly believe that it had no effect. So a
// channel outlives its handle until the rest is sent, as a socket does.

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/tls/detail/session.hpp"

namespace piccolo::tls::detail {

class Channel final : public StreamBackend, private FiberOwner {
 public:
  using List = std::list<std::unique_ptr<Channel>>;
  struct Owner {
    List channels;
    std::size_t closing = 0;  // of those, the ones without a handle
    Changes ended;
  };

  Channel(Env& env, Stream below) : env_(env), below_(std::move(below)) {}

  // Waits for the first bytes of the peer.
  Task<Result<bool>> peer_begins_tls();
  Task<Result<void>> handshake(SSL_CTX* context, Demand demand);
  // Sends the text, or the alert of a failed handshake. Then waits a moment for the peer to close,
  // because a reset could overtake them.
  Task<void> refuse(std::string_view text);
  // Without a handshake, the stream is not encrypted. The channel is in `owner` until it has ended.
  static Stream open(std::unique_ptr<Channel> channel, Owner& owner);
  // Returns the stream after the handshake, or refuses the peer.
  static Task<Result<Stream>> secure(Env& env, Stream stream, SSL_CTX* context, Demand demand,
                                     Owner& owner);

  std::string peer_name() const { return session_.peer_name(); }

 private:
  struct Wake {};

  void start_read() override;
  void start_write() override;
  Result<void> shutdown_send() noexcept override;
  Result<void> set_keep_alive(const KeepAlive& how) noexcept override {
    return below_.set_keep_alive(how);
  }
  Endpoint local_endpoint() const noexcept override { return below_.local_endpoint(); }
  Endpoint remote_endpoint() const noexcept override { return below_.remote_endpoint(); }
  void release() noexcept override;
  void fiber_finished(Fiber& fiber) noexcept override;

  Task<Result<void>> receive();
  Task<Result<void>> send();
  Task<Result<void>> drain();
  std::unique_ptr<Fiber> start(Task<void> task, std::uint64_t number);
  Task<void> keep_reading();
  Task<void> keep_writing();
  bool try_read() noexcept;
  void try_write() noexcept;
  void wake_writer() noexcept;

  Env& env_;
  Stream below_;
  Session session_;
  std::string sending_;                       // taken from the output of the session
  std::optional<std::error_code> input_end_;  // no error: the peer has closed its direction
  std::error_code output_error_;
  bool is_shut_down_ = false;
  bool is_released_ = false;
  // A fiber is only woken while it is idle, so these never allocate.
  Mailbox<Wake> reader_wake_{1};
  Mailbox<Wake> writer_wake_{1};
  bool is_reader_idle_ = false;
  bool is_writer_idle_ = false;
  Owner* owner_ = nullptr;
  List::iterator place_;
  // Not in a `Scope`, which must be joined by the task that has opened it.
  std::unique_ptr<Fiber> reader_;
  std::unique_ptr<Fiber> writer_;
};

}  // namespace piccolo::tls::detail
