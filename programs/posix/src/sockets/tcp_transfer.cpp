// What a TCP socket sends and receives, and when it is ready for that.

#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "files/error_number.hpp"
#include "files/ioctl.hpp"
#include "sockets/tcp_socket.hpp"

namespace piccolo::posix {

// ---- receiving ----

std::int64_t TcpSocket::receive(std::span<std::byte> into, int how, Message& message) {
  if ((how & MSG_ERRQUEUE) != 0) return -EAGAIN;  // only options that are refused fill it
  if ((how & MSG_OOB) != 0) return receive_urgent(into, how, message);
  const std::int64_t got = receive_bytes(into, how);
  if (got < 0 || !stream_.is_open()) return got;
  message.is_boundary = bytes_before_urgent() == 0U;
  if (options.reports_unread != 0) {
    // A FIN counts as a byte, but a reset does not.
    const Readiness now = sockets::ready(stream_);
    const auto unread = static_cast<int>(sockets::unread_bytes(stream_));
    message.unread_bytes = unread + (now.ended && !now.failed ? 1 : 0);
  }
  return got;
}

std::int64_t TcpSocket::receive_bytes(std::span<std::byte> into, int how) {
  notice_failed_connect();
  if (is_in_handshake_) return -EAGAIN;
  if (!stream_.is_open()) {
    if (is_listening()) return -ENOTCONN;
    if (error_ != 0) return -take_error();
    return receives_no_more_ ? 0 : -ENOTCONN;
  }
  const auto loopback = loopback_if(is_loopback_);
  const bool peeks = (how & MSG_PEEK) != 0;
  return urgent_ ? read_around_urgent(into, peeks) : read_stream(into, peeks);
}

std::int64_t TcpSocket::read_stream(std::span<std::byte> into, bool peeks) {
  if (into.empty() && sockets::unread_bytes(stream_) > 0) return 0;
  const auto got = sockets::read(stream_, into, peeks);
  if (!got) return receives_no_more_ ? 0 : -EAGAIN;
  if (!*got) return error_number(got->error());
  // Linux reads as much as it can. With EPOLLET, programs rely on it (epoll(7)): after less than
  // that, they wait for another event. So a fault that reads less must cause one.
  if (!peeks && **got < into.size() && sockets::unread_bytes(stream_) > 0) announce_input();
  return static_cast<std::int64_t>(**got);
}

// tcp_data_ready(): fewer bytes than SO_RCVLOWAT are no event.
void TcpSocket::announce_input() noexcept {
  const bool is_enough =
      sockets::unread_bytes(stream_) >= static_cast<std::size_t>(options.receive_low_water);
  watchers.notify(is_enough ? input_events : no_event);
}

std::int64_t TcpSocket::unread_bytes() {
  if (is_listening()) return -EINVAL;
  if (!stream_.is_open()) return 0;
  drop_replaced_urgent();
  const std::uint64_t unread = sockets::unread_bytes(stream_);
  if (options.urgent_inline != 0) return static_cast<std::int64_t>(unread);
  return static_cast<std::int64_t>(bytes_before_urgent().value_or(unread));
}

// ---- urgent data ----

// tcp_check_urg(): there is only one urgent byte at a time.
void TcpSocket::notice_urgent() noexcept {
  const StreamInfo about = sockets::describe(stream_);
  if (!about.urgent || (urgent_ && urgent_->offset == *about.urgent)) return;
  if (bytes_before_urgent() == 0U && options.urgent_inline == 0) is_at_replaced_urgent_ = true;
  urgent_ = Urgent{*about.urgent, about.urgent_byte};
  watchers.notify(POLLPRI);                        // SIGURG
  watchers.notify(input_events | without_signal);  // regardless of SO_RCVLOWAT
}

void TcpSocket::drop_replaced_urgent() {
  std::byte dropped{};
  if (std::exchange(is_at_replaced_urgent_, false)) sockets::read(stream_, std::span(&dropped, 1));
}

std::optional<std::uint64_t> TcpSocket::bytes_before_urgent() const noexcept {
  if (!urgent_) return std::nullopt;
  const std::uint64_t position = sockets::describe(stream_).read;
  if (position > urgent_->offset) return std::nullopt;
  return urgent_->offset - position;
}

// A read ends before the urgent byte, and the next one skips it.
std::int64_t TcpSocket::read_around_urgent(std::span<std::byte> into, bool peeks) {
  drop_replaced_urgent();
  const std::optional<std::uint64_t> before = bytes_before_urgent();
  if (before > 0U) return read_stream(into.first(std::min(into.size(), *before)), peeks);
  if (!before || options.urgent_inline != 0 || into.empty()) return read_stream(into, peeks);
  std::vector<std::byte> skipping(peeks ? into.size() + 1 : 1);
  const std::size_t got = sockets::read(stream_, skipping, peeks)->value_or(0);
  if (!peeks) return read_stream(into, false);
  if (got <= 1) return sockets::ready(stream_).ended ? 0 : -EAGAIN;
  std::copy_n(skipping.begin() + 1, got - 1, into.begin());
  return static_cast<std::int64_t>(got - 1);
}

// tcp_recv_urg()
std::int64_t TcpSocket::receive_urgent(std::span<std::byte> into, int how, Message& message) {
  if (is_listening()) return -ENOTCONN;
  if (options.urgent_inline != 0 || !bytes_before_urgent() || urgent_->was_read) return -EINVAL;
  if ((how & MSG_PEEK) == 0) urgent_->was_read = true;
  message.flags = into.empty() ? MSG_OOB | MSG_TRUNC : MSG_OOB;
  message.is_boundary = true;
  if (into.empty()) return 0;
  into.front() = urgent_->value;
  return 1;
}

// ---- sending ----

std::int64_t TcpSocket::send(std::span<const std::byte> data, int how, const Message& message) {
  // No server gives out a cookie (net.ipv4.tcp_fastopen), so the data waits for the handshake.
  if ((how & MSG_FASTOPEN) != 0) {
    const std::int64_t connected = connect(message.peer);
    const bool is_pending = connected == -EINPROGRESS || connected == -EALREADY;
    if (connected < 0 && (!is_pending || (how & MSG_DONTWAIT) != 0)) return connected;
  }
  return send_bytes(data, how);
}

std::int64_t TcpSocket::send_bytes(std::span<const std::byte> data, int how) {
  notice_failed_connect();
  if (is_in_handshake_) return -EAGAIN;
  if (!stream_.is_open()) return error_ != 0 ? -take_error() : -EPIPE;
  if (data.empty() && !sends_no_more_ && state() != TCP_CLOSE) return 0;
  const auto loopback = loopback_if(is_loopback_);
  std::optional<Result<std::size_t>> sent;
  if (options.unsent_low_water <= 0 || has_room())
    sent = sockets::write(stream_, data, {(how & MSG_MORE) != 0, (how & MSG_OOB) != 0});
  if (sent && !*sent) return error_number(sent->error());
  if (!sent || **sent < data.size()) {
    lacks_room_ = true;
    announce_room();  // if a fault has shortened the write
  }
  return sent ? static_cast<std::int64_t>(**sent) : -EAGAIN;
}

std::int64_t TcpSocket::unsent_bytes() {
  if (is_listening()) return -EINVAL;
  const StreamInfo about = info().value_or(StreamInfo());
  if (about.state == TcpState::closed) return 0;
  return static_cast<std::int64_t>(about.written - about.acknowledged);
}

bool TcpSocket::has_room() const noexcept {
  const Readiness now = sockets::ready(stream_);
  if (!now.writable || options.unsent_low_water <= 0 || now.closed || sends_no_more_)
    return now.writable;
  const StreamInfo about = sockets::describe(stream_);
  return 2 * (about.written - about.sent) < static_cast<std::uint64_t>(options.unsent_low_water);
}

// tcp_check_space(): acknowledgements are an event only for a writer that has run out of room.
void TcpSocket::announce_room() noexcept {
  if (lacks_room_ && stream_.is_open() && has_room()) notify_room();
}

// sk_stream_write_space()
void TcpSocket::send_limit_changed() {
  if (!stream_.is_open() || has_room()) notify_room();
}

// ---- asking ----

// tcp_poll()
int TcpSocket::ready() {
  if (is_listening()) return sockets::ready(binding_).readable ? POLLIN : 0;
  notice_failed_connect();
  if (is_in_handshake_) return 0;
  int events = receives_no_more_ ? POLLIN | POLLRDHUP : 0;
  if (!stream_.is_open()) return events | POLLOUT | POLLHUP | (error_ != 0 ? POLLERR : 0);
  const Readiness now = sockets::ready(stream_);
  auto wanted = static_cast<std::size_t>(options.receive_low_water);
  if (urgent_) {
    const std::optional<std::uint64_t> before = bytes_before_urgent();
    if (before && !urgent_->was_read) events |= POLLPRI;
    if (is_at_replaced_urgent_) ++wanted;
    if (before == (is_at_replaced_urgent_ ? 1U : 0U) && options.urgent_inline == 0) ++wanted;
  }
  if (sockets::unread_bytes(stream_) >= wanted) events |= POLLIN;
  if (now.ended) events |= POLLIN | POLLRDHUP;
  if (now.closed || (receives_no_more_ && sends_no_more_)) events |= POLLHUP;
  if (now.failed) events |= POLLERR;
  if (has_room()) return events | POLLOUT;
  lacks_room_ = true;
  return events;
}

std::int64_t TcpSocket::ioctl(const Ioctl& request) {
  if (request.request == SIOCATMARK) {
    drop_replaced_urgent();
    return request.output(bytes_before_urgent() == 0U ? 1 : 0);
  }
  if (request.request != SIOCOUTQNSD) return Socket::ioctl(request);
  if (is_listening()) return -EINVAL;
  const StreamInfo about = info().value_or(StreamInfo());
  return request.output(static_cast<int>(about.written - about.sent));
}

}  // namespace piccolo::posix
