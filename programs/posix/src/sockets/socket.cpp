#include "sockets/socket.hpp"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>

#include <algorithm>

#include "files/ioctl.hpp"
#include "fs/credentials.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {

Socket::Socket(Env& env, int of_family, int of_type, int status_flags)
    : File(O_RDWR | status_flags),
      family(of_family),
      type(of_type),
      numbers_(host_state<Numbers>(env)),
      number_(++numbers_->last) {}

Socket::Socket(const Socket& same_host, int status_flags)
    : File(O_RDWR | status_flags),
      family(same_host.family),
      type(same_host.type),
      numbers_(same_host.numbers_),
      number_(++numbers_->last) {}

bool Socket::awaits_bytes(std::size_t wanted) {
  return type == SOCK_STREAM && !is_listening() &&
         unread_bytes() < static_cast<std::int64_t>(wanted) &&
         (ready() & (POLLRDHUP | POLLHUP | POLLERR | POLLPRI)) == 0;
}

std::int64_t Socket::read(std::span<std::byte> into) {
  const int how = waiting_flags();
  const auto low_water = static_cast<std::size_t>(options.receive_low_water);
  if (low_water > 1 && how == 0 && awaits_bytes(std::min(low_water, into.size()))) return -EAGAIN;
  return receive_bytes(into, how);
}

std::int64_t Socket::peek(std::span<std::byte> into) {
  return receive_bytes(into, MSG_PEEK | waiting_flags());
}

std::int64_t Socket::write(std::span<const std::byte> data) {
  return send_bytes(data, waiting_flags());
}

std::int64_t Socket::receive_bytes(std::span<std::byte> into, int how) {
  Message message;
  return receive(into, how, message);
}

std::int64_t Socket::send_bytes(std::span<const std::byte> data, int how) {
  return send(data, how, {});
}

void Socket::notify_room() noexcept {
  const bool is_awaited = std::exchange(lacks_room_, false);
  watchers.notify(is_awaited ? output_events : output_events | without_signal);
}

std::int64_t Socket::status(struct stat& into) const {
  into = {};
  into.st_dev = makedev(0, 8);
  into.st_ino = number_;
  into.st_mode = S_IFSOCK | 0777;
  into.st_nlink = 1;
  into.st_uid = into.st_gid = any_owner;
  into.st_blksize = 4096;
  return 0;
}

std::int64_t Socket::ioctl(const Ioctl& request) {
  if (request.request == SIOCGSTAMP_OLD || request.request == SIOCGSTAMPNS_OLD)
    return is_internet() ? request.refuse(ENOTTY, "SIOCGSTAMP") : -ENOTTY;
  if (request.request != SIOCOUTQ || family == AF_NETLINK) return -ENOTTY;
  const std::int64_t count = unsent_bytes();
  return count < 0 ? count : request.output(static_cast<int>(count));
}

}  // namespace piccolo::posix
