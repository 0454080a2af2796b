#include "calls/sockets/unix_names.hpp"

#include <fmt/format.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>

#include "calls/paths/lookup.hpp"
#include "fs/dentry.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t path_offset = offsetof(sockaddr_un, sun_path);

// What follows the family. An abstract name begins with a zero, and a path ends before one.
OrErrno<std::string> name_in(const SocketAddress& address) {
  const std::span<const std::byte> bytes = address.bytes();
  if (address.family() != AF_UNIX || bytes.size() > sizeof(sockaddr_un))
    return std::unexpected(-EINVAL);
  const auto rest = bytes.subspan(path_offset);
  std::string name(reinterpret_cast<const char*>(rest.data()), rest.size());
  if (!name.empty() && name.front() != '\0') name.resize(std::min(name.size(), name.find('\0')));
  return name;
}

bool is_abstract(const std::string& name) noexcept { return name.front() == '\0'; }

// A path has a zero at its end, even if it fills `sun_path`.
SocketAddress address_of_name(const std::string& name) {
  std::array<std::byte, sizeof(sockaddr_un) + 1> bytes{};
  const sa_family_t family = AF_UNIX;
  std::memcpy(bytes.data(), &family, sizeof family);
  std::ranges::copy(std::as_bytes(std::span(name)), bytes.begin() + path_offset);
  const std::size_t size = path_offset + name.size() + (is_abstract(name) ? 0 : 1);
  return SocketAddress(std::span(bytes).first(size));
}

// With an empty name, the kernel chooses one.
SysResult bind_abstract(const Call& call, UnixSocket& socket, std::string name) {
  const auto names = host_state<AbstractNames>(call.process.env);
  std::erase_if(names->sockets, [](const auto& each) { return each.second.expired(); });
  if (name.empty()) {
    do name = fmt::format("{}{:05x}", '\0', ++names->last_number % 0x100000);
    while (names->sockets.contains({socket.type, name}));
  }
  if (!names->sockets.try_emplace({socket.type, name}, socket.weak_from_this()).second)
    return -EADDRINUSE;
  socket.set_name(address_of_name(name));
  return 0;
}

}  // namespace

SysResult bind_unix(const Call& call, UnixSocket& socket, const SocketAddress& address) {
  const OrErrno<std::string> name = name_in(address);
  if (!name) return name.error();
  if (name->empty() || is_abstract(*name)) {
    if (socket.is_bound()) return name->empty() ? 0 : -EINVAL;
    return bind_abstract(call, socket, *name);
  }
  if (socket.is_bound())
    return find_path(call, AT_FDCWD, *name, AT_SYMLINK_NOFOLLOW) ? -EADDRINUSE : -EINVAL;
  return create_socket_name(
      call, socket, *name,
      [bound = socket.shared_from_this(), own = address_of_name(*name)](const DentryPtr& entry) {
        entry->inode().socket = bound;
        bound->set_name(own, entry);
      });
}

void name_if_needed(const Call& call, UnixSocket& socket) {
  if (socket.options.pass_credentials != 0 && !socket.is_bound()) bind_abstract(call, socket, {});
}

OrErrno<std::shared_ptr<UnixSocket>> find_unix(const Call& call, UnixSocket& asking,
                                               const SocketAddress& address) {
  const OrErrno<std::string> name = name_in(address);
  if (!name || name->empty()) return std::unexpected(-EINVAL);
  name_if_needed(call, asking);
  if (!is_abstract(*name)) {
    const OrErrno<FilePtr> found = find_socket(call, *name);
    if (!found) return std::unexpected(found.error());
    return std::static_pointer_cast<UnixSocket>(*found);
  }
  const auto names = host_state<AbstractNames>(call.process.env);
  const auto named = names->sockets.find({asking.type, *name});
  if (named == names->sockets.end() || named->second.expired())
    return std::unexpected(-ECONNREFUSED);
  return named->second.lock();
}

}  // namespace piccolo::posix
