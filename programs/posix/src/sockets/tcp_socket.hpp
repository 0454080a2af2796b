#pragma once

// A TCP socket from socket(2) to close(2): tcp(7). `net_sim` has its connection.

#include <netinet/tcp.h>

#include <functional>
#include <optional>

#include "sockets/internet_socket.hpp"

namespace piccolo::posix {

// See `Executable::forwarded_port`. It can be empty.
using ForwardedPort = std::function<std::optional<Endpoint>(std::uint16_t port)>;
// Where a connection to `target` really leads, if that is somewhere else.
std::optional<Endpoint> forwarded_to(const ForwardedPort& forwarded_port, const Endpoint& target);

class TcpSocket final : public InternetSocket {
 public:
  TcpSocket(Env& env, int of_family, int status_flags)
      : InternetSocket(env, of_family, SOCK_STREAM, status_flags) {}
  ~TcpSocket() override;

  ForwardedPort forwarded_port;

  std::int64_t connect(const SocketAddress& remote) override;
  std::int64_t disconnect() override;
  std::int64_t listen(int backlog) override;
  OrErrno<std::shared_ptr<Socket>> accept() override;
  std::int64_t shutdown(int how) override;
  SocketAddress first_remote() const override;
  bool is_listening() const noexcept override { return backlog_.has_value(); }
  int take_error() override;
  void options_changed() override;
  void send_limit_changed() override;

  std::int64_t receive(std::span<std::byte> into, int how, Message& message) override;
  std::int64_t send(std::span<const std::byte> data, int how, const Message& message) override;
  std::int64_t unread_bytes() override;
  std::int64_t unsent_bytes() override;
  std::int64_t ioctl(const Ioctl& request) override;
  int ready() override;

  // ---- for options ----
  int state() const noexcept;  // TCP_ESTABLISHED, for example
  std::optional<StreamInfo> info() const noexcept;
  std::size_t waiting_connections() const noexcept;
  int backlog() const noexcept { return backlog_.value_or(0); }
  void push();
  void acknowledge_quickly(bool quickly);
  bool acknowledges_quickly() const noexcept;

  // ---- for a close that waits (SO_LINGER) ----
  void begin_close();
  // Whether the peer has acknowledged everything, or never will.
  bool has_delivered() const noexcept;

 private:
  // What connect(2) has told the program. The connection can be further.
  enum class Phase : std::uint8_t { unconnected, connecting, connected };
  struct Urgent {
    std::uint64_t offset = 0;
    std::byte value{};
    bool was_read = false;  // with MSG_OOB
  };

  std::int64_t bind_to(const Endpoint& local, const BindSettings& how) override;
  Endpoint local_endpoint() const override;
  std::optional<Endpoint> remote_endpoint() const override;
  void happened(Cause cause) noexcept override;
  StreamSettings settings() const noexcept;
  void adopt(Stream stream);
  std::int64_t begin_connect(const SocketAddress& remote);
  void notice_failed_connect();
  void close_stream() noexcept;

  // ---- tcp_transfer.cpp ----
  std::int64_t receive_bytes(std::span<std::byte> into, int how) override;
  std::int64_t send_bytes(std::span<const std::byte> data, int how) override;
  std::int64_t read_stream(std::span<std::byte> into, bool peeks);
  std::int64_t read_around_urgent(std::span<std::byte> into, bool peeks);
  std::int64_t receive_urgent(std::span<std::byte> into, int how, Message& message);
  void notice_urgent() noexcept;
  void drop_replaced_urgent();
  // The number of bytes before the urgent one, while a read has not passed it.
  std::optional<std::uint64_t> bytes_before_urgent() const noexcept;
  void announce_input() noexcept;
  bool has_room() const noexcept;
  void announce_room() noexcept;

  Listener binding_;            // holds the port, also if the socket does not listen
  std::optional<int> backlog_;  // while it listens
  Stream stream_;
  Phase phase_ = Phase::unconnected;
  // The loopback endpoint that the program has connected to, if the stream leads elsewhere.
  std::optional<Endpoint> forwarded_from_;
  int error_ = 0;             // while there is no stream
  bool is_loopback_ = false;  // the peer is on this host
  bool is_in_handshake_ = false;
  bool wants_quick_acks_ = true;
  std::optional<Urgent> urgent_;
  bool is_at_replaced_urgent_ = false;
};

}  // namespace piccolo::posix
