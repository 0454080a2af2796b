#pragma once

// Sockets of the family AF_UNIX: unix(7). As in the kernel, whoever sends puts packets into the
// queue of the receiver, and they count against the sender's buffer until they are read.

#include <sys/un.h>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/env.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {

// Whose socket it is, if that is unknown.
inline constexpr ucred nobody{0, static_cast<uid_t>(-1), static_cast<gid_t>(-1)};

class UnixSocket final : public Socket, public std::enable_shared_from_this<UnixSocket> {
 public:
  UnixSocket(Env& env, int of_type, int status_flags, const ucred& creator);
  // The end of a new connection that `listener` will accept.
  UnixSocket(const UnixSocket& listener, UnixSocket& client);
  ~UnixSocket() override;

  // socketpair(2).
  static std::pair<FilePtr, FilePtr> make_pair(Env& env, int type, int status_flags,
                                               const ucred& creator);

  bool is_bound() const noexcept { return !name_.empty(); }
  // The socket keeps `entry`, its name in the file system, if it has one.
  void set_name(const SocketAddress& name, std::shared_ptr<Dentry> entry = nullptr) noexcept;
  // -EAGAIN: the queue of the listener is full.
  std::int64_t connect_to(UnixSocket& other, const ucred& process);
  std::int64_t listen_as(int backlog, const ucred& process);
  // Of the process at the other end: SO_PEERCRED.
  const ucred& peer_owner() const noexcept { return is_listening_ ? owner_ : peer_owner_; }
  bool is_listening() const noexcept override { return is_listening_; }

  // Names need the process: see calls/sockets/unix_names.hpp.
  std::int64_t bind(const SocketAddress&) override { return -EINVAL; }
  std::int64_t connect(const SocketAddress&) override { return -EINVAL; }
  std::int64_t disconnect() override;
  OrErrno<std::shared_ptr<Socket>> accept() override;
  std::int64_t receive(std::span<std::byte> into, int how, Message& message) override;
  std::int64_t send(std::span<const std::byte> data, int how, const Message& message) override;
  std::int64_t shutdown(int how) override;
  SocketAddress local() const override;
  SocketAddress remote() const override;
  int take_error() override { return std::exchange(error_, 0); }
  void send_limit_changed() override { announce_room(); }
  std::int64_t unread_bytes() override;
  std::int64_t unsent_bytes() override { return static_cast<std::int64_t>(charged_); }
  int ready() override;
  bool can_change_owner() const noexcept override { return true; }

 private:
  struct Packet {
    std::vector<std::byte> bytes;
    std::size_t read = 0;  // bytes
    std::weak_ptr<UnixSocket> from;
    SocketAddress name;  // of the sender
    std::vector<FilePtr> files;
    std::optional<ucred> sender;
    std::optional<WallTime> time;
  };

  bool keeps_messages() const noexcept { return type != SOCK_STREAM; }
  bool has_connections() const noexcept { return type != SOCK_DGRAM; }
  bool takes_from(const UnixSocket& sender) const noexcept;
  void pair_with(UnixSocket& other) noexcept;
  void leave_peer() noexcept;
  void lose_peer(bool data_was_lost) noexcept;

  // ---- unix_transfer.cpp ----
  std::size_t send_buffer() const noexcept;
  bool is_writable() const noexcept { return 4 * charged_ <= send_buffer(); }
  bool is_full_for(const UnixSocket& sender) const noexcept;
  OrErrno<std::shared_ptr<UnixSocket>> receiver_of(const Message& message);
  std::int64_t send_stream(std::span<const std::byte> data, const Message& message);
  std::int64_t send_message(std::span<const std::byte> data, int how, const Message& message);
  std::int64_t offer_message(std::span<const std::byte> data, const Message& message);
  bool may_pass(const Message& message, const UnixSocket& receiver);
  void deliver(UnixSocket& receiver, std::span<const std::byte> data, const Message& message,
               bool with_files);
  std::int64_t receive_stream(std::span<std::byte> into, bool peeks, Message& message);
  std::int64_t receive_message(std::span<std::byte> into, bool peeks, Message& message);
  void drop_first_packet() noexcept;
  void tell_about_room(UnixSocket& sender);
  void wake_senders() noexcept;
  void announce_room() noexcept;

  const Env* const env_;  // only compared
  SocketAddress name_;
  std::shared_ptr<Dentry> entry_;
  ucred owner_;
  ucred peer_owner_ = nobody;

  std::deque<Packet> queue_;
  std::size_t queued_bytes_ = 0;
  std::size_t charged_ = 0;                         // for its packets in the queues of others
  std::vector<std::weak_ptr<UnixSocket>> senders_;  // wait until the queue has room

  std::weak_ptr<UnixSocket> peer_;
  SocketAddress peer_name_;
  bool is_connected_ = false;  // also if the peer has gone
  bool is_accepted_ = true;
  bool receives_no_more_ = false;
  bool sends_no_more_ = false;
  int error_ = 0;

  bool is_listening_ = false;
  std::size_t backlog_ = 0;
  std::deque<std::shared_ptr<UnixSocket>> to_accept_;
};

// The names that are not in the file system, by type and the bytes of the address. They belong to
// the host.
struct AbstractNames {
  std::map<std::pair<int, std::string>, std::weak_ptr<UnixSocket>> sockets;
  unsigned last_number = 0;  // of a name that the kernel has chosen
};

}  // namespace piccolo::posix
