#pragma once

// For emulations of an operating system: what sockets of a simulated environment can do beyond
// `piccolo/core/network.hpp`. Nothing here waits. An empty result means that the caller would have
// to (EAGAIN).

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "piccolo/core/network.hpp"

namespace piccolo {

class Link;

// As poll(2) sees a socket.
struct Readiness {
  bool readable = false;  // also at the end of the input, and if there is an error to report
  bool writable = false;
  bool ended = false;   // the peer has closed its direction
  bool closed = false;  // both directions have ended
  bool failed = false;  // there is an error to report
};

// The states of RFC 9293, with the numbers of Linux. A socket does not show TIME_WAIT.
enum class TcpState : std::uint8_t {
  established = 1,
  syn_sent = 2,
  fin_wait_1 = 4,
  fin_wait_2 = 5,
  closed = 7,
  close_wait = 8,
  last_ack = 9,
  closing = 11,
};

// Part of TCP_INFO (tcp(7)).
struct StreamInfo {
  Duration round_trip{0};  // smoothed; 0 before the first measurement
  std::uint64_t segment_bytes = 0;
  std::uint64_t window = 0;  // segments that may be in flight
  std::uint64_t in_flight = 0;
  std::uint64_t retransmitted = 0;  // segments since the beginning
  TcpState state = TcpState::closed;
  bool was_connected = false;  // the handshake has succeeded
  bool delays_acknowledgements = false;
  Duration timeout{0};        // of the next retransmission
  Duration silence{0};        // since the last segment of the peer
  std::uint32_t retries = 0;  // since the last answer of the peer
  // Bytes since the beginning.
  std::uint64_t written = 0;
  std::uint64_t sent = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t received = 0;
  std::uint64_t read = 0;
  std::optional<std::uint64_t> urgent;  // the offset of the latest urgent byte that has arrived
  std::byte urgent_byte{};
};

// Two sockets can have the same port if both have the same one of these options.
struct PortSharing {
  bool reuse_address = false;  // SO_REUSEADDR; not with a socket that listens
  bool reuse_port = false;     // SO_REUSEPORT
};

struct BindSettings {
  PortSharing sharing;
  bool ipv6_only = false;
  bool any_address = false;  // IP_FREEBIND: the host need not have the address
};

// The options of one TCP socket (tcp(7)). Empty: as `TcpOptions` of the host.
struct StreamSettings {
  PortSharing sharing;
  KeepAlive keep_alive;
  std::optional<Duration> user_timeout;
  std::optional<Duration> fin_timeout;
  std::optional<std::uint32_t> syn_retries;
  std::optional<std::uint32_t> send_buffer;
  std::optional<std::uint32_t> receive_buffer;
  std::optional<std::uint32_t> segment_bytes_max;
  std::uint32_t receive_buffer_min = 0;
  // TCP_DEFER_ACCEPT: a handshake without data ends after this many repetitions of the SYN-ACK.
  std::uint32_t deferring_retries = 0;
  bool nagle = false;  // a short segment waits until the previous short one is acknowledged
  bool cork = false;   // a short segment waits for more data, for one retransmission timeout
  bool resets_when_closed = false;
  bool resets_at_new_data = false;  // shutdown(2) has ended both directions
};

struct WriteFlags {
  bool more = false;    // MSG_MORE: as `cork`, for this write
  bool urgent = false;  // MSG_OOB: the last byte is urgent
};

// The options of one UDP socket.
struct DatagramSettings {
  PortSharing sharing;
  std::optional<std::uint32_t> receive_buffer;  // including the kernel's overhead
  // IP_RECVERR, IPV6_RECVERR: keeps undeliverable datagrams, also if it is not connected.
  bool keeps_errors_v4 = false;
  bool keeps_errors_v6 = false;
};

// Fields of the IP header that the sender chooses. There are no routers that would change them.
struct PacketMarks {
  std::uint8_t hop_limit = 64;
  std::uint8_t traffic_class = 0;
};

struct ReceivedDatagram {
  std::size_t bytes = 0;        // written to the buffer
  std::size_t whole_bytes = 0;  // more if the buffer was too small
  Endpoint from;
  Endpoint to;
  PacketMarks marks{};
  Duration age{0};            // since it arrived
  std::uint32_t dropped = 0;  // datagrams that did not fit into the socket's buffer so far
};

// A datagram that was answered with "port unreachable".
struct UndeliveredDatagram {
  Endpoint to;
  std::vector<std::byte> quoted;  // the part of the payload that came back
};

class ReadinessWatcher {
 public:
  enum class Cause : std::uint8_t {
    input,  // data or a connection has arrived
    room,   // data was acknowledged
    error,  // of a datagram socket
    state,  // of a connection
  };
  // The readiness may have changed. Must not change the socket.
  virtual void readiness_changed() noexcept = 0;
  // The same, for watchers that need to know why.
  virtual void happened(Cause /*cause*/) noexcept { readiness_changed(); }

 protected:
  ~ReadinessWatcher() = default;
};

namespace sockets {

// Linux delivers the packets of its loopback, and the answers to them, before the system call
// returns. So does the end of this scope, for the packets that the host has sent to itself in it.
// A loopback with faults, or with a latency above the default, keeps its timing.
class LoopbackScope {
 public:
  explicit LoopbackScope(Network& network);
  ~LoopbackScope();
  LoopbackScope(const LoopbackScope&) = delete;
  LoopbackScope& operator=(const LoopbackScope&) = delete;

 private:
  Link* link_ = nullptr;  // null: there is nothing to deliver
};

// ---- hosts ----
// Whether the host of the process has this address.
bool is_local(Network& network, const Address& address) noexcept;
// The name of the host with this address; empty if there is none.
std::string name_of(Network& network, const Address& address);
// The longest IP packet that reaches the address without fragments.
std::uint32_t path_mtu(Network& network, const Address& address);

// ---- streams ----
// Sends the SYN. The stream is in the state `syn_sent` until its watcher hears otherwise. The
// address and the port of `local` are chosen if they are unspecified.
Result<Stream> connect(Network& network, const Endpoint& local, const Endpoint& remote,
                       const StreamSettings& settings);
void configure(const Stream& stream, const StreamSettings& settings);
Readiness ready(const Stream& stream) noexcept;
StreamInfo describe(const Stream& stream) noexcept;
// A socket has at most one watcher; null removes it. It must outlive the socket.
void watch(const Stream& stream, ReadinessWatcher* watcher) noexcept;
// With `peek`, the bytes can be read again.
std::optional<Result<std::size_t>> read(const Stream& stream, std::span<std::byte> buffer,
                                        bool peek = false) noexcept;
// The number of bytes that can be read now.
std::size_t unread_bytes(const Stream& stream) noexcept;
std::optional<Result<std::size_t>> write(const Stream& stream,
                                         std::span<const std::byte> data) noexcept;
// The stream must have `StreamSettings`.
std::optional<Result<std::size_t>> write(const Stream& stream, std::span<const std::byte> data,
                                         WriteFlags flags) noexcept;
// Sends what `nagle` and `cork` hold back.
void push(const Stream& stream) noexcept;
// TCP_QUICKACK: until the kernel decides otherwise.
void acknowledge_quickly(const Stream& stream, bool quickly) noexcept;
// SO_ERROR: an error that was not reported yet. It is reported once.
std::error_code take_error(const Stream& stream) noexcept;
// SO_LINGER with a time of 0: closing the stream resets the connection.
void reset_when_closed(const Stream& stream) noexcept;
// Ends the connection as closing the stream would, which can still be watched and described.
void begin_close(const Stream& stream) noexcept;

// ---- listeners ----
// As `Network::listen`, but connections are refused until `listen` is called.
Result<Listener> bind(Network& network, const Endpoint& local, const ListenOptions& options);
// The same with the rules of bind(2), by which the options of both sockets decide a conflict.
Result<Listener> bind_stream(Network& network, const Endpoint& local, const BindSettings& settings);
// Accepted streams inherit the settings.
void configure(const Listener& listener, const StreamSettings& settings);
// False if another socket that shares the port prevents it.
bool may_listen(const Listener& listener) noexcept;
void listen(const Listener& listener, int backlog) noexcept;
// Resets the connections that wait, and keeps the port.
void stop_listening(const Listener& listener) noexcept;
std::size_t waiting_connections(const Listener& listener) noexcept;
Readiness ready(const Listener& listener) noexcept;
void watch(const Listener& listener, ReadinessWatcher* watcher) noexcept;
std::optional<Result<Stream>> accept(const Listener& listener);

// ---- datagrams ----
Result<DatagramSocket> bind_datagram(Network& network, const Endpoint& local,
                                     const BindSettings& settings);
void configure(const DatagramSocket& socket, const DatagramSettings& settings) noexcept;
// As `DatagramSocket::connect`, but port 0 is allowed.
Result<void> connect(const DatagramSocket& socket, const Endpoint& remote) noexcept;
// Receives from everybody again, at the address that it was bound to.
void disconnect(const DatagramSocket& socket) noexcept;
std::error_code take_error(const DatagramSocket& socket) noexcept;
bool has_undelivered(const DatagramSocket& socket) noexcept;
std::optional<UndeliveredDatagram> take_undelivered(const DatagramSocket& socket);
// The size of the next datagram; empty if there is none.
std::optional<std::size_t> next_size(const DatagramSocket& socket) noexcept;
Readiness ready(const DatagramSocket& socket) noexcept;
void watch(const DatagramSocket& socket, ReadinessWatcher* watcher) noexcept;
std::optional<Result<ReceivedDatagram>> receive(const DatagramSocket& socket,
                                                std::span<std::byte> buffer, bool peek = false);
// To the connected peer if `to` is empty. With `from`, it is sent from this address of the host.
Result<std::size_t> send(const DatagramSocket& socket, std::span<const std::byte> data,
                         const std::optional<Endpoint>& to,
                         const std::optional<Address>& from = std::nullopt, PacketMarks marks = {});

}  // namespace sockets
}  // namespace piccolo
