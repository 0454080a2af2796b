// leases_test.py preloads this library into real members, to control their clocks and connections.
// It leaves the monotonic clocks alone.
//
//   CLOCK_FILE  holds the seconds that are added to the wall clock, and may change at any time
//   RELAY_IP    replaces the IP address of each outgoing connection

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <ctime>

// NOLINTBEGIN(concurrency-mt-unsafe, readability-inconsistent-declaration-parameter-name): a member
// does not change its environment, and libc's parameters have reserved names
namespace {

const char* setting(const char* name) {
  const char* const value = std::getenv(name);
  if (value == nullptr) std::abort();
  return value;
}

const std::atomic<std::int64_t>* map_clock_file() {
  const int file = ::open(setting("CLOCK_FILE"), O_RDONLY | O_CLOEXEC);
  const void* const memory = ::mmap(nullptr, sizeof(std::int64_t), PROT_READ, MAP_SHARED, file, 0);
  if (memory == MAP_FAILED) std::abort();
  ::close(file);
  return static_cast<const std::atomic<std::int64_t>*>(memory);
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  static const std::atomic<std::int64_t>* const offset = map_clock_file();
  const auto result = static_cast<int>(::syscall(SYS_clock_gettime, clock, now));
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
    now->tv_sec += offset->load();
  return result;
}

extern "C" int connect(int socket, const sockaddr* address, socklen_t size) {
  if (address->sa_family != AF_INET)
    return static_cast<int>(::syscall(SYS_connect, socket, address, size));
  sockaddr_in relay{};
  std::memcpy(&relay, address, sizeof(relay));
  if (::inet_pton(AF_INET, setting("RELAY_IP"), &relay.sin_addr) != 1) std::abort();
  return static_cast<int>(::syscall(SYS_connect, socket, &relay, sizeof(relay)));
}

// A member closes a connection that does not lead to its peer's address, so this hides the relay.
extern "C" int getpeername(int socket, sockaddr* address, socklen_t* size) noexcept {
  const auto result = static_cast<int>(::syscall(SYS_getpeername, socket, address, size));
  if (result == 0 && address->sa_family == AF_INET) {
    sockaddr_in peer{};
    std::memcpy(&peer, address, sizeof(peer));
    peer.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    std::memcpy(address, &peer, sizeof(peer));
  }
  return result;
}
// NOLINTEND(concurrency-mt-unsafe, readability-inconsistent-declaration-parameter-name)
