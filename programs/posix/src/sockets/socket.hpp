#pragma once

// Sockets of all families, as system calls use them. Like all files, they never wait.

#include <sys/socket.h>

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "files/file.hpp"
#include "piccolo/core/env.hpp"
#include "sockets/socket_address.hpp"
#include "sockets/socket_options.hpp"

namespace piccolo::posix {

inline constexpr int backlog_max = 4096;  // net.core.somaxconn

// The events with which a socket notifies its watchers. Linux names all events of a direction,
// whether or not they are true.
inline constexpr int input_events = POLLIN | POLLPRI | POLLRDBAND;
inline constexpr int output_events = POLLOUT | POLLWRBAND;
// Added to the events of a notification that is an edge for epoll, but sends no SIGIO.
inline constexpr int without_signal = 1 << 24;

// What a message has besides its bytes.
struct Message {
  struct Marks {
    std::optional<int> hop_limit;
    std::optional<int> traffic_class;
  };

  SocketAddress peer;             // its sender or receiver; empty: none, or that of the connection
  std::optional<Endpoint> local;  // at this end: IP_PKTINFO
  Marks v4;
  Marks v6;
  std::vector<FilePtr> files;    // SCM_RIGHTS
  std::optional<ucred> sender;   // SCM_CREDENTIALS
  std::optional<WallTime> time;  // of its arrival

  // ---- of a sent message ----
  FilePtr receiver;  // the socket with the name `peer`, for the family AF_UNIX
  bool has_explicit_sender = false;
  std::optional<int> segment_bytes;  // UDP_SEGMENT
  std::optional<int> dont_fragment;  // IPV6_DONTFRAG

  // ---- of a received message ----
  int flags = 0;                        // MSG_OOB, MSG_ERRQUEUE, MSG_TRUNC
  std::size_t whole_bytes = 0;          // it may be longer than the buffer
  bool is_boundary = false;             // of a stream: MSG_WAITALL ends here
  std::optional<int> unread_bytes;      // after it, for TCP_INQ
  std::uint32_t dropped = 0;            // SO_RXQ_OVFL
  std::optional<Endpoint> unreachable;  // with MSG_ERRQUEUE: where the datagram was sent
};

// What Linux can do and the simulator cannot.
struct SocketRefusal {
  int error = 0;
  std::string_view what;
};

class Socket : public File {
 public:
  std::int64_t read(std::span<std::byte> into) final;
  std::int64_t peek(std::span<std::byte> into) final;
  std::int64_t write(std::span<const std::byte> data) final;
  std::int64_t status(struct stat& into) const final;
  std::int64_t ioctl(const Ioctl& request) override;

  // The system calls of the same names. `how` has the flags of recv(2), with MSG_DONTWAIT if the
  // caller will not wait.
  virtual std::int64_t bind(const SocketAddress& local) = 0;
  // After -EINPROGRESS and -EALREADY the socket changes, and another call gives the result.
  virtual std::int64_t connect(const SocketAddress& remote) = 0;
  virtual std::int64_t disconnect() = 0;  // `connect` to AF_UNSPEC
  virtual std::int64_t listen(int /*backlog*/) { return -EOPNOTSUPP; }
  virtual OrErrno<std::shared_ptr<Socket>> accept() { return std::unexpected(-EOPNOTSUPP); }
  virtual std::int64_t receive(std::span<std::byte> into, int how, Message& message) = 0;
  virtual std::int64_t send(std::span<const std::byte> data, int how, const Message& message) = 0;
  virtual std::int64_t shutdown(int /*how*/) { return -EOPNOTSUPP; }
  virtual SocketAddress local() const = 0;
  virtual SocketAddress remote() const = 0;  // empty: not connected
  // For accept(2), which also names a peer that has reset the connection.
  virtual SocketAddress first_remote() const { return remote(); }
  virtual bool is_listening() const noexcept { return false; }
  // SIOCOUTQ: what the peer has not taken yet.
  virtual std::int64_t unsent_bytes() { return 0; }
  // SO_ERROR: an error that has not been reported yet. It is reported once.
  virtual int take_error() { return 0; }
  virtual void options_changed() {}
  // Called in addition after SO_SNDBUF or TCP_NOTSENT_LOWAT was set, even to the same value.
  virtual void send_limit_changed() { notify_room(); }

  bool is_internet() const noexcept { return family == AF_INET || family == AF_INET6; }
  bool is_tcp() const noexcept { return is_internet() && type == SOCK_STREAM; }
  // Whether a stream has fewer bytes than this, and may get more.
  bool awaits_bytes(std::size_t wanted);
  // For the system call to report. Returns `-error`.
  std::int64_t refuse(int error, std::string_view what) noexcept {
    refusal_ = {error, what};
    return -error;
  }
  std::optional<SocketRefusal> take_refusal() noexcept { return std::exchange(refusal_, {}); }

  const int family;
  const int type;
  SocketOptions options;

 protected:
  Socket(Env& env, int of_family, int of_type, int status_flags);
  Socket(const Socket& same_host, int status_flags);  // of the same family and type
  // `read` and `write` with these flags. Most sockets leave them to `receive` and `send`.
  virtual std::int64_t receive_bytes(std::span<std::byte> into, int how);
  virtual std::int64_t send_bytes(std::span<const std::byte> data, int how);
  // Gives an edge of EPOLLOUT. Only a writer that has run out of room also gets a SIGIO.
  void notify_room() noexcept;

  bool lacks_room_ = false;  // a writer waits for POLLOUT: SOCK_NOSPACE

 private:
  struct Numbers {
    ino_t last = 10'000;
  };

  int waiting_flags() const noexcept { return (flags & O_NONBLOCK) != 0 ? MSG_DONTWAIT : 0; }

  std::shared_ptr<Numbers> numbers_;  // of the host
  ino_t number_;
  std::optional<SocketRefusal> refusal_;
};

}  // namespace piccolo::posix
