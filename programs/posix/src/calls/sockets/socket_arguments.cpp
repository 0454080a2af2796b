#include "calls/sockets/socket_arguments.hpp"

#include <algorithm>
#include <array>
#include <cerrno>

#include "calls/io/open_files.hpp"
#include "process/process_tree.hpp"
#include "sockets/tcp_socket.hpp"

namespace piccolo::posix {

OrErrno<Socket*> find_open_socket(const Call& call, Fd fd) {
  File* const file = usable_file(call, fd);
  if (file == nullptr) return std::unexpected(-EBADF);
  auto* const socket = dynamic_cast<Socket*>(file);
  if (socket == nullptr) return std::unexpected(-ENOTSOCK);
  return socket;
}

void note_destination(const Call& call, const SocketAddress& remote) {
  if (remote.family() != AF_INET && remote.family() != AF_INET6) return;
  const auto endpoint = endpoint_from(remote, remote.family());
  // getaddrinfo(3) connects to port 0 to sort its results.
  if (!endpoint || endpoint->port == 0) return;
  if (!endpoint->address.is_loopback() ||
      forwarded_to(call.process.tree.settings.forwarded_port, *endpoint))
    call.process.has_sent_request = true;
}

SysResult with_refusal(const Call& call, Socket& socket, SysResult result) {
  if (const auto refusal = socket.take_refusal()) call.refuse(refusal->error, refusal->what);
  return result;
}

OrErrno<SocketAddress> read_socket_address(const Call& call, GuestPtr<const sockaddr> from,
                                           int size) {
  std::array<std::byte, sizeof(sockaddr_storage)> bytes{};
  if (static_cast<std::size_t>(size) > bytes.size()) return std::unexpected(-EINVAL);
  const auto given = std::span(bytes).first(static_cast<std::size_t>(size));
  if (size > 0 && !call.process.read(given, from.address)) return std::unexpected(-EFAULT);
  return SocketAddress(given);
}

SysResult write_socket_address(const Call& call, const SocketAddress& address,
                               GuestPtr<sockaddr> to, GuestPtr<int> size) {
  const std::optional<int> room = call.read(size);
  if (!room) return -EFAULT;
  if (*room < 0) return -EINVAL;
  const auto bytes = address.bytes();
  const auto part = bytes.first(std::min(static_cast<std::size_t>(*room), bytes.size()));
  if (!part.empty() && !call.process.write(to.address, part)) return -EFAULT;
  return call.write(size, static_cast<int>(bytes.size()));
}

ucred credentials_of(const Call& call) noexcept {
  const Credentials& own = call.process.credentials();
  return {call.process.id, own.user.effective, own.group.effective};
}

}  // namespace piccolo::posix
