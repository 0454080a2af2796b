#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::test {

// Whether the calling thread's network namespace has an IPv6 loopback.
inline bool has_ipv6() {
  const os::FileDescriptor socket(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket.valid()) return false;
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_addr = in6addr_loopback;
  return ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

}  // namespace piccolo::test
