// setsockopt(2) and getsockopt(2). `sockets/option_table.cpp` has the options.

#include <algorithm>
#include <array>
#include <cerrno>

#include "calls/sockets/socket_arguments.hpp"
#include "calls/sockets/sockets.hpp"
#include "sockets/option_table.hpp"

namespace piccolo::posix {

SysResult sys_setsockopt(const Call& call, Fd fd, Symbol<option_levels> level, int name,
                         GuestPtr<const std::byte> value, int size) {
  if (size < 0) return -EINVAL;
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  std::array<std::byte, 64> buffer{};  // more than any option needs
  const auto given =
      std::span(buffer).first(std::min(buffer.size(), static_cast<std::size_t>(size)));
  if (!given.empty() && !call.process.read(given, value.address)) return -EFAULT;
  return with_refusal(call, **socket, set_option(**socket, level.value, name, given));
}

SysResult sys_getsockopt(const Call& call, Fd fd, Symbol<option_levels> level, int name,
                         GuestPtr<int> value, GuestPtr<int> size) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  const std::optional<int> room = call.read(size);
  if (!room) return -EFAULT;
  if (*room < 0) return -EINVAL;
  const OptionOutput bytes =
      get_option(**socket, level.value, name, static_cast<std::size_t>(*room));
  if (!bytes) return with_refusal(call, **socket, bytes.error());
  if (!bytes->empty() && !call.process.write(value.address, *bytes)) return -EFAULT;
  return call.write(size, static_cast<int>(bytes->size()));
}

}  // namespace piccolo::posix
