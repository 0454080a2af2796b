#include "node/service_manager.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::cli {

std::error_code notify_service_manager() {
  const char* const variable =
      std::getenv("NOTIFY_SOCKET");  // NOLINT(concurrency-mt-unsafe): nothing sets one
  const std::string_view path = variable != nullptr ? variable : "";
  if (path.empty()) return {};
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  if (path.size() > sizeof address.sun_path)
    return std::make_error_code(std::errc::filename_too_long);
  path.copy(static_cast<char*>(address.sun_path), path.size());
  if (path.starts_with('@')) address.sun_path[0] = '\0';  // abstract

  const os::FileDescriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (!socket.valid()) return {errno, std::system_category()};
  constexpr std::string_view message = "READY=1";
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  const bool is_sent = ::sendto(socket.get(), message.data(), message.size(), MSG_NOSIGNAL,
                                reinterpret_cast<const sockaddr*>(&address), size) >= 0;
  return {is_sent ? 0 : errno, std::system_category()};
}

}  // namespace piccolo::cli
