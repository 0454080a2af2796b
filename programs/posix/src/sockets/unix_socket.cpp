#include "sockets/unix_socket.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::posix {

UnixSocket::UnixSocket(Env& env, int of_type, int status_flags, const ucred& creator)
    : Socket(env, AF_UNIX, of_type, status_flags), env_(&env), owner_(creator) {}

UnixSocket::UnixSocket(const UnixSocket& listener, UnixSocket& client)
    : Socket(listener, 0),
      env_(listener.env_),
      name_(listener.name_),
      owner_(listener.owner_),
      is_accepted_(false) {
  pair_with(client);
}

UnixSocket::~UnixSocket() {
  if (const auto peer = peer_.lock(); peer != nullptr && has_connections())
    peer->lose_peer(!queue_.empty() || !is_accepted_);
  while (!queue_.empty()) drop_first_packet();
  wake_senders();
  if (is_listening_) watchers.notify(no_event);  // for those that wait to connect
}

void UnixSocket::set_name(const SocketAddress& name, std::shared_ptr<Dentry> entry) noexcept {
  name_ = name;
  entry_ = std::move(entry);
}

void UnixSocket::pair_with(UnixSocket& other) noexcept {
  peer_ = other.weak_from_this();
  peer_name_ = other.name_;
  if (has_connections()) peer_owner_ = other.owner_;
  is_connected_ = true;
}

std::pair<FilePtr, FilePtr> UnixSocket::make_pair(Env& env, int type, int status_flags,
                                                  const ucred& creator) {
  const auto first = std::make_shared<UnixSocket>(env, type, status_flags, creator);
  const auto second = std::make_shared<UnixSocket>(env, type, status_flags, creator);
  first->pair_with(*second);
  second->pair_with(*first);
  first->peer_owner_ = second->peer_owner_ = creator;
  return {first, second};
}

bool UnixSocket::takes_from(const UnixSocket& sender) const noexcept {
  return !is_connected_ || peer_.lock().get() == &sender;
}

std::int64_t UnixSocket::connect_to(UnixSocket& other, const ucred& process) {
  if (other.type != type) return -EPROTOTYPE;
  if (!has_connections()) {
    if (!other.takes_from(*this)) return -EPERM;
    if (is_connected_) watchers.notify(output_events | without_signal);  // see `disconnect`
    if (peer_.lock().get() != &other) leave_peer();
    pair_with(other);
    return 0;
  }
  if (!other.is_listening_ || other.receives_no_more_) return -ECONNREFUSED;
  if (other.to_accept_.size() > other.backlog_) return -EAGAIN;
  if (is_connected_) return -EISCONN;
  if (is_listening_) return -EINVAL;
  owner_ = process;
  other.to_accept_.push_back(std::make_shared<UnixSocket>(other, *this));
  pair_with(*other.to_accept_.back());
  other.watchers.notify(input_events);
  return 0;
}

// unix_dgram_disconnected(): what the old peer has sent is lost.
void UnixSocket::leave_peer() noexcept {
  if (!std::exchange(is_connected_, false)) return;
  const auto peer = std::exchange(peer_, {}).lock();
  if (queue_.empty()) return;
  while (!queue_.empty()) drop_first_packet();
  wake_senders();
  if (peer == nullptr || peer->peer_.lock().get() != this) return;
  peer->error_ = ECONNRESET;
  peer->watchers.notify(POLLERR);
}

std::int64_t UnixSocket::disconnect() {
  if (has_connections()) return -EINVAL;
  // A writer may have waited for the queue of the old peer.
  if (is_connected_) watchers.notify(output_events | without_signal);
  leave_peer();
  return 0;
}

std::int64_t UnixSocket::listen_as(int backlog, const ucred& process) {
  if (!has_connections()) return -EOPNOTSUPP;
  if (!is_bound() || is_connected_) return -EINVAL;
  backlog_ = static_cast<std::size_t>(backlog < 0 ? backlog_max : std::min(backlog, backlog_max));
  is_listening_ = true;
  owner_ = process;
  watchers.notify(no_event);  // for those that wait to connect
  return 0;
}

OrErrno<std::shared_ptr<Socket>> UnixSocket::accept() {
  if (!has_connections()) return std::unexpected(-EOPNOTSUPP);
  if (!is_listening_) return std::unexpected(-EINVAL);
  if (to_accept_.empty())
    return std::unexpected(receives_no_more_ && (flags & O_NONBLOCK) == 0 ? -EINVAL : -EAGAIN);
  std::shared_ptr<UnixSocket> accepted = std::move(to_accept_.front());
  to_accept_.pop_front();
  accepted->is_accepted_ = true;
  accepted->options.pass_credentials = options.pass_credentials;
  accepted->options.pass_security = options.pass_security;
  if (to_accept_.size() == backlog_) watchers.notify(no_event);  // for those that wait to connect
  return accepted;
}

std::int64_t UnixSocket::shutdown(int how) {
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  if (how != SHUT_WR) receives_no_more_ = true;
  if (how != SHUT_RD) sends_no_more_ = true;
  if (const auto peer = peer_.lock(); peer != nullptr && has_connections()) {
    if (how != SHUT_WR) peer->sends_no_more_ = true;
    if (how != SHUT_RD) peer->receives_no_more_ = true;
    peer->watchers.notify();
  }
  watchers.notify();
  wake_senders();
  return 0;
}

void UnixSocket::lose_peer(bool data_was_lost) noexcept {
  receives_no_more_ = sends_no_more_ = true;
  if (data_was_lost) error_ = ECONNRESET;
  watchers.notify();
}

SocketAddress UnixSocket::local() const {
  return is_bound() ? name_ : SocketAddress::of(sa_family_t{AF_UNIX});
}

SocketAddress UnixSocket::remote() const {
  if (!is_connected_) return {};
  const auto peer = peer_.lock();
  const SocketAddress& name = peer == nullptr ? peer_name_ : peer->name_;
  return name.empty() ? SocketAddress::of(sa_family_t{AF_UNIX}) : name;
}

// unix_poll() and unix_dgram_poll()
int UnixSocket::ready() {
  int events = 0;
  if (!queue_.empty() || !to_accept_.empty()) events |= POLLIN;
  if (receives_no_more_) events |= POLLIN | POLLRDHUP;
  if (receives_no_more_ && sends_no_more_) events |= POLLHUP;
  if (error_ != 0) events |= POLLERR;
  if (is_listening_) return events;
  if (has_connections() && !is_connected_) events |= POLLHUP;
  if (!is_writable()) return events;
  const auto peer = has_connections() ? nullptr : peer_.lock();
  if (peer == nullptr || !peer->is_full_for(*this)) return events | output_events;
  peer->tell_about_room(*this);
  return events;
}

}  // namespace piccolo::posix
