#pragma once

// A `Session` as the backend of a `Stream`. One fiber reads from the stream below, and one writes.
//
// As on a plain stream, a write completes when the kernel has its bytes. Encrypted bytes cannot be
// taken back, so a write that is canceled after that reports them as written.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/closer.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/detail/stream_layer.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/tls/detail/session.hpp"

namespace piccolo::tls::detail {

class Channel final : public StreamBackend, private piccolo::detail::StreamLayer {
 public:
  // What the channels of one `Tls` share. They may outlive it, and are still closed gracefully.
  struct Owner {
    Owner(Env& env, piccolo::detail::CloseTimes times, std::size_t closing_max);
    ~Owner();
    Owner(const Owner&) = delete;
    Owner& operator=(const Owner&) = delete;

    static constexpr std::size_t refused_max = 16;
    const std::shared_ptr<piccolo::detail::Closer> streams;
    piccolo::detail::Closer refused;  // apart, so that a port scan displaces no data
    std::map<std::string_view, RareLine> reasons;
    piccolo::detail::WaitList<Channel> channels;
  };

  Channel(Env& env, Stream below)
      : env_(env), below_(std::move(below)), fibers_(env.executor, site_hash("tls")) {}
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  // Waits for the first bytes of the peer.
  Task<Result<bool>> peer_begins_tls();
  Task<Result<void>> handshake(SSL_CTX* context, Demand demand);
  // Sends the text, or the alert of a failed handshake, and closes gracefully.
  Task<void> refuse(std::string_view text, Owner& owner);
  // Without a handshake, the stream is not encrypted. The stream owns the channel.
  static Stream open(std::unique_ptr<Channel> channel, Owner& owner);
  // Returns the stream after the handshake, or refuses the peer.
  static Task<Result<Stream>> secure(Env& env, Stream stream, SSL_CTX* context, Demand demand,
                                     Owner& owner);

  const Session& session() const noexcept { return session_; }

  Channel* previous = nullptr;  // among those of its owner
  Channel* next = nullptr;

 private:
  void start_read() override;
  void start_write() override;
  Result<void> shutdown_send() noexcept override;
  Result<void> set_keep_alive(const KeepAlive& how) noexcept override {
    return below_.set_keep_alive(how);
  }
  Endpoint local_endpoint() const noexcept override { return below_.local_endpoint(); }
  Endpoint remote_endpoint() const noexcept override { return below_.remote_endpoint(); }
  void release() noexcept override { delete this; }
  Progress progress() noexcept override;

  Task<Result<void>> receive();
  Task<Result<void>> send();
  Task<void> guard_memory(Task<void> task);
  Task<void> keep_reading();
  Task<void> keep_writing();
  void try_read() noexcept;
  Result<std::size_t> read_at_end() const noexcept;
  void try_write() noexcept;
  void log_reason(Owner& owner) noexcept;
  std::uint64_t output_end() noexcept { return sending_end_ + session_.output().size(); }

  Env& env_;
  Stream below_;
  Session session_;
  std::shared_ptr<piccolo::detail::Closer> kept_closer_;  // keeps the owner's closer alive
  Owner* owner_ = nullptr;                                // while it is open, and the owner exists
  std::optional<std::error_code> input_end_;  // no error: the peer has closed its direction
  std::uint64_t undecoded_ = 0;
  std::error_code output_error_;
  // Offsets in the output since the handshake.
  std::uint64_t sent_end_ = 0;     // the stream below has taken so much
  std::uint64_t sending_end_ = 0;  // the writer has taken so much from the session
  std::uint64_t payload_end_ = 0;  // only records of TLS itself follow
  std::size_t committed_ = 0;      // the bytes of the latest write that are encrypted
  bool is_shut_down_ = false;
  Changes has_space_;
  Changes has_output_;
  piccolo::detail::FiberSet fibers_;
};

}  // namespace piccolo::tls::detail
