#pragma once

// A BSD socket on `Env::network`, and its requests. Errors are those of Linux.

#include <sys/socket.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <system_error>
#include <utility>
#include <vector>

#include "piccolo/asio/detail/lane.hpp"
#include "piccolo/core/byte_buffer.hpp"

namespace piccolo::bridge::detail {

// Whether an `Env` has sockets with these arguments of socket(2).
bool is_tcp_or_udp(int family, int type, int protocol) noexcept;

// Maps an IPv4 address.
Endpoint as_v6(const Endpoint& endpoint) noexcept;
// `to` has room for an IPv6 address. Returns the size.
std::size_t write_address(const Endpoint& endpoint, void* to) noexcept;

// All that `close` forgets.
struct SocketData {
  // What a wait or a peek has taken from the `Env`, and a read has yet to return.
  struct Lookahead {
    bool has_input = false;  // bytes, a datagram or an error
    std::vector<std::byte> bytes;
    Endpoint sender;
    std::error_code error;
    Stream accepted;
  };

  int family = AF_UNSPEC;  // unless it is open
  bool is_datagram = false;
  bool is_non_blocking = false;
  bool is_connecting = false;
  bool has_shut_down_receive = false;
  std::optional<Endpoint> bound;
  std::map<std::pair<int, int>, std::vector<int>> options;  // by level and name
  std::optional<std::uint64_t> unacknowledged_when_full;
  Lookahead ahead;
  Stream stream;
  Listener listener;
  DatagramSocket datagrams;
};

class SocketState : public IoObject, public SocketData {
 public:
  explicit SocketState(Loop& in) noexcept : IoObject(in), reading(in), writing(in) {}
  ~SocketState() override { cancel(); }
  SocketState(const SocketState&) = delete;
  SocketState& operator=(const SocketState&) = delete;

  bool is_open() const noexcept { return family != AF_UNSPEC; }
  // `bad_file_descriptor` unless it is open.
  std::error_code check_open() const noexcept;
  void open(int of_family, int type, int protocol);
  void cancel(std::errc why = std::errc::operation_canceled) noexcept;
  void close() noexcept;
  // Takes a connected stream, and applies the options.
  void adopt(Stream connected) noexcept;

  // Reads a `sockaddr` that the socket is to use.
  Result<Endpoint> parse(const void* address) const noexcept;
  Endpoint in_family(const Endpoint& endpoint) const noexcept;
  Result<Endpoint> local_endpoint() const noexcept;
  Result<Endpoint> remote_endpoint() const noexcept;

  std::error_code bind(const Endpoint& local);
  // For a datagram socket: binds any port unless it has one.
  std::error_code bind_implicitly();
  std::error_code listen(int backlog);
  std::error_code shutdown(int how) noexcept;
  std::size_t available();
  // These throw as `Loop::refuse`.
  void require_unbound() const;
  void require_known(int flags) const;

  // ---- socket_options.cpp ----
  std::error_code set_option(int level, int name, std::span<const std::byte> value);
  std::error_code get_option(int level, int name, std::span<std::byte> value) const;

  void collect() noexcept final;
  void release() noexcept override;

  Lane reading;
  Lane writing;

 private:
  int option(int level, int name) const noexcept;
  ListenOptions listen_options() const noexcept;
  DatagramOptions datagram_options() const noexcept;
  void apply_keep_alive() noexcept;
  Endpoint wildcard() const noexcept;
  bool is_bound_by_another(const Endpoint& local) const;
};

// Its socket may be gone once it has finished.
class SocketRequest : public Request {
 public:
  explicit SocketRequest(SocketState& of) noexcept : Request(of.loop), socket_(of) {}

 protected:
  SocketState& socket_;
};

class Receive : public SocketRequest {
 public:
  enum class Mode : std::uint8_t { consume, peek, wait };

  using SocketRequest::SocketRequest;
  void start() noexcept;

  Mode mode = Mode::consume;
  std::span<std::byte> into;
  ByteBuffer to_scatter;  // for `into`, if the read has several buffers
  Endpoint sender;

 protected:
  bool advance(Lane& lane) override;

 private:
  bool read(Lane& lane, std::span<std::byte> buffer, bool may_wait);
  bool look_ahead(Lane& lane);
  bool take_lookahead() noexcept;

  ByteBuffer scratch_;
};

class Send : public SocketRequest {
 public:
  using SocketRequest::SocketRequest;
  void start() noexcept;

  std::span<const std::byte> from;
  ByteBuffer gathered;  // for `from`, if the write has several buffers
  std::optional<Result<Endpoint>> to;

 private:
  bool advance(Lane& lane) final;
  bool send_datagram(Lane& lane);
};

class WaitForRoom : public SocketRequest {
 public:
  using SocketRequest::SocketRequest;
  void start() noexcept { socket_.writing.add(*this); }

 private:
  bool advance(Lane& lane) final;

  Duration interval_ = std::chrono::microseconds(100);
};

class Connect : public SocketRequest {
 public:
  using SocketRequest::SocketRequest;
  void start(const Result<Endpoint>& to) noexcept;

 private:
  bool advance(Lane& lane) final;

  Endpoint to_;
};

class Accept : public SocketRequest {
 public:
  using SocketRequest::SocketRequest;
  void start() noexcept { socket_.reading.add(*this); }
  // Opens `peer` with the stream, and with the options of the listener.
  void hand_over(SocketState& peer) noexcept;

  Stream accepted;

 private:
  bool advance(Lane& lane) final;

  int family_ = AF_UNSPEC;
  decltype(SocketData::options) options_;
};

}  // namespace piccolo::bridge::detail
