#pragma once

// Network namespaces: further instances of this kernel's network stack, each with its own
// interfaces, ports, connections and sysctls. Each thread is in one namespace, and so are its
// sockets and the threads that it creates. Creating a namespace needs CAP_SYS_ADMIN.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::netns {

using os::FileDescriptor;

// The reason why this machine does not permit namespaces with TUN devices. Empty if it does.
const std::string& why_unavailable();

class Namespace {
 public:
  // It only has a loopback, which is up. Throws std::system_error.
  Namespace();

  // Runs `action` on a new thread in the namespace, waits for it, and rethrows its exception.
  void inside(const std::function<void()>& action) const;
  // Moves the calling thread into the namespace permanently.
  void enter() const;

 private:
  FileDescriptor handle_;
};

// Replaces the content of the file for the calling thread and the threads that it creates. Others
// still see the old content. The file must exist. Throws std::system_error.
void replace_file(const std::string& path, std::string_view text);

// ---- for the calling thread's namespace; these functions throw std::system_error ----

// `name` is a path below /proc/sys/net: "ipv4/tcp_syn_retries".
void write_sysctl(std::string_view name, const std::string& value);

struct TunOptions {
  Address v4 = Address::v4(10, 0, 0, 1);  // a /24
  Address v6;                             // a /112; none if unspecified
  std::uint32_t mtu = 1500;
  Address route;  // its /24 is reached over this interface, too; none if unspecified
};
// Opens an interface whose other side is the descriptor. Each read returns a packet that the kernel
// sends, and each written packet arrives at the kernel. Non-blocking; any thread may use it.
// Closing the descriptor removes the interface.
FileDescriptor open_tun(const TunOptions& options);

}  // namespace piccolo::netns
