#pragma once

// Datagrams: UDP as a program sees it. `DatagramSocket` is a move-only handle like `Stream`; the
// environment owns its backend. Destroying the handle closes the socket. The network may lose,
// duplicate and reorder datagrams, but never splits or joins them.

#include <cstddef>
#include <optional>
#include <span>
#include <utility>

#include "piccolo/core/detail/text.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo {

class DatagramReceiveOperation;
class DatagramSendOperation;

// The largest payload of one datagram. IPv4: 65535 bytes less 20 for the IP header and 8 for the
// UDP header.
inline constexpr std::size_t datagram_bytes_max_v4 = 65507;
inline constexpr std::size_t datagram_bytes_max_v6 = 65527;

// The options of `Network::bind_datagram`.
struct DatagramOptions {
  DatagramOptions() noexcept = default;
  // The size of the receive buffer, including kernel overhead, counted like
  // `net.core.rmem_default`; 0: the system's default. Linux doubles and limits the requested size:
  // see SO_RCVBUF in socket(7).
  std::uint32_t receive_buffer_bytes = 0;
  bool ipv6_only = false;   // as for `ListenOptions`
  bool share_port = false;  // the same; all datagrams of a sender reach the same socket
};

// The size and the sender of a datagram that has arrived.
struct Received {
  Received() noexcept = default;
  Received(std::size_t count, const Endpoint& sender, bool cut) noexcept
      : bytes(count), from(sender), truncated(cut) {}

  std::size_t bytes = 0;   // bytes written to the buffer; 0 for an empty datagram
  Endpoint from;           // canonical
  bool truncated = false;  // the buffer was too small; the rest is lost
};

// The part of a UDP socket that depends on the environment.
// Implemented by each environment. At most one receive and one send are pending at a time; the
// operations check this before they call `start_receive` or `start_send`.
class DatagramBackend {
 public:
  // Completes `receiving()`, now or later, with `complete_receive`.
  virtual void start_receive() = 0;
  virtual void start_send() = 0;
  virtual Result<void> connect(const Endpoint& remote) noexcept = 0;
  virtual Endpoint local_endpoint() const noexcept = 0;
  virtual std::optional<Endpoint> remote_endpoint() const noexcept = 0;
  // Called when the handle is closed. Closes the socket and frees whatever is no longer needed. No
  // operation is pending.
  virtual void release() noexcept = 0;

  DatagramBackend(const DatagramBackend&) = delete;
  DatagramBackend& operator=(const DatagramBackend&) = delete;

 protected:
  DatagramBackend() noexcept = default;
  ~DatagramBackend() = default;

  // Null if none is pending, and also while a `race` holds it back.
  DatagramReceiveOperation* receiving() const noexcept;
  DatagramSendOperation* sending() const noexcept;
  void complete_receive(Result<Received> result) noexcept;
  void complete_send(Result<std::size_t> result) noexcept;

 private:
  friend class DatagramSocket;
  friend class DatagramReceiveOperation;
  friend class DatagramSendOperation;
  DatagramReceiveOperation* receiving_ = nullptr;
  DatagramSendOperation* sending_ = nullptr;
};

// A UDP socket.
// Use it only on the thread of its environment, like everything that comes from a `Network`.
class DatagramSocket {
 public:
  struct ReceiveFrom;
  struct SendTo;

  DatagramSocket() noexcept = default;
  explicit DatagramSocket(DatagramBackend& backend) noexcept : backend_(&backend) {}
  DatagramSocket(DatagramSocket&& other) noexcept
      : backend_(std::exchange(other.backend_, nullptr)) {}
  DatagramSocket& operator=(DatagramSocket&& other) noexcept {
    if (this != &other) {
      close();
      backend_ = std::exchange(other.backend_, nullptr);
    }
    return *this;
  }
  ~DatagramSocket() { close(); }

  // `Result<Received>`: one datagram. With an empty buffer, the datagram is received and its data
  // is dropped. Fails with `connection_refused` (connected sockets only: the peer's host answered
  // an earlier send with "port unreachable"; reported once, by a receive or a send),
  // `operation_canceled`, `concurrent_receive`, `bad_file_descriptor` (closed here). The buffer
  // must stay valid until the operation completes.
  [[nodiscard]] ReceiveFrom receive_from(std::span<std::byte> buffer) noexcept;

  // `Result<size_t>`: all of `data`, which may be empty, was sent as one datagram. It may still be
  // lost. A connected socket can also send to other endpoints. Fails with `message_size` (above
  // `datagram_bytes_max_*`), `invalid_argument` (port 0, or from a loopback address to another
  // host), `address_family_not_supported` (IPv6 from an IPv4 socket), `network_unreachable`,
  // `permission_denied` (broadcast), `connection_refused` (as for receives; nothing was sent),
  // `operation_canceled`, `concurrent_send`, `bad_file_descriptor`. `data` must stay valid until
  // the operation completes.
  [[nodiscard]] SendTo send_to(std::span<const std::byte> data, const Endpoint& to) noexcept;
  // The same for a string or a string view, which must stay valid as well.
  template <detail::OnlyText Text>
  [[nodiscard]] SendTo send_to(const Text& text, const Endpoint& to) noexcept;
  // Sends to the connected peer. Fails with `destination_address_required` if there is none.
  [[nodiscard]] SendTo send(std::span<const std::byte> data) noexcept;

  // Sets the peer of `send`. From now on, the socket only receives datagrams from this peer, and
  // those that were queued before. If the socket is bound to a wildcard address, it changes to the
  // local address that reaches the peer. Sends nothing and does not wait. May be called again with
  // another peer. Fails like `send_to` does for the same endpoint; port 0 is `invalid_argument` as
  // well.
  Result<void> connect(const Endpoint& remote) noexcept;

  // Datagrams that were received but not read are lost. Pending operations complete with
  // `operation_canceled`.
  void close() noexcept;

  bool is_open() const noexcept { return backend_ != nullptr; }
  // For other parts of the same environment; null if it is closed.
  DatagramBackend* backend() const noexcept { return backend_; }
  // With the port that was actually bound. The socket must be open.
  Endpoint local_endpoint() const noexcept;
  // The peer of a connected socket, otherwise empty. The socket must be open.
  std::optional<Endpoint> remote_endpoint() const noexcept;

 private:
  DatagramBackend* backend_ = nullptr;
};

// The state of a pending `receive_from`.
class DatagramReceiveOperation final : public BasicOperation<DatagramReceiveOperation, Received> {
 public:
  static constexpr bool takes_effect = true;
  explicit DatagramReceiveOperation(const DatagramSocket::ReceiveFrom& description) noexcept;
  ~DatagramReceiveOperation() { abandon(); }
  std::span<std::byte> buffer() const noexcept { return buffer_; }

  void start();
  void forget() noexcept { backend_->receiving_ = nullptr; }

 private:
  DatagramBackend* backend_;
  std::span<std::byte> buffer_;
};

// The state of a pending `send_to`.
class DatagramSendOperation final : public BasicOperation<DatagramSendOperation, std::size_t> {
 public:
  static constexpr bool takes_effect = true;
  explicit DatagramSendOperation(const DatagramSocket::SendTo& description) noexcept;
  ~DatagramSendOperation() { abandon(); }
  std::span<const std::byte> data() const noexcept { return data_; }
  // Canonical. Empty: to the connected peer.
  const std::optional<Endpoint>& to() const noexcept { return to_; }

  void start();
  void forget() noexcept { backend_->sending_ = nullptr; }

 private:
  DatagramBackend* backend_;
  std::span<const std::byte> data_;
  std::optional<Endpoint> to_;
};

// The awaitable that `receive_from` returns.
struct DatagramSocket::ReceiveFrom {
  using operation_type = DatagramReceiveOperation;
  DatagramBackend* backend;
  std::span<std::byte> buffer;
};

// The awaitable that `send_to` returns.
struct DatagramSocket::SendTo {
  using operation_type = DatagramSendOperation;
  DatagramBackend* backend;
  std::span<const std::byte> data;
  std::optional<Endpoint> to;
};

inline DatagramReceiveOperation::DatagramReceiveOperation(
    const DatagramSocket::ReceiveFrom& description) noexcept
    : backend_(description.backend), buffer_(description.buffer) {}

inline DatagramSendOperation::DatagramSendOperation(
    const DatagramSocket::SendTo& description) noexcept
    : backend_(description.backend), data_(description.data), to_(description.to) {}

inline DatagramSocket::ReceiveFrom DatagramSocket::receive_from(
    std::span<std::byte> buffer) noexcept {
  return ReceiveFrom{backend_, buffer};
}

inline DatagramSocket::SendTo DatagramSocket::send_to(std::span<const std::byte> data,
                                                      const Endpoint& to) noexcept {
  return SendTo{backend_, data, to.canonical()};
}

inline DatagramSocket::SendTo DatagramSocket::send(std::span<const std::byte> data) noexcept {
  return SendTo{backend_, data, std::nullopt};
}

template <detail::OnlyText Text>
DatagramSocket::SendTo DatagramSocket::send_to(const Text& text, const Endpoint& to) noexcept {
  return send_to(detail::bytes_of_text(text), to);
}

}  // namespace piccolo
