#include "run/real_calls/outbound_call.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstring>
#include <span>

namespace piccolo::sim {
namespace {

std::optional<OutboundCall> call_to(std::string_view name, const void* address,
                                    socklen_t size) noexcept {
  if (address == nullptr) return std::nullopt;
  sockaddr_in v4{};
  sockaddr_in6 v6{};
  std::memcpy(&v4, address, std::min<std::size_t>(size, sizeof v4));
  const int family = v4.sin_family;
  if (family == AF_PACKET) return OutboundCall{name, std::nullopt};
  // UDP sends to AF_UNSPEC as to AF_INET.
  if (family != AF_INET && family != AF_INET6 && (family != AF_UNSPEC || name == "connect"))
    return std::nullopt;
  Address to = Address::v4_bytes(std::bit_cast<std::array<std::uint8_t, 4>>(v4.sin_addr));
  if (family == AF_INET6) {
    std::memcpy(&v6, address, std::min<std::size_t>(size, sizeof v6));
    to = Address::v6_bytes(std::bit_cast<std::array<std::uint8_t, 16>>(v6.sin6_addr)).canonical();
  }
  if (to.is_loopback() || to.is_unspecified()) return std::nullopt;
  return OutboundCall{name, Endpoint(to, ntohs(v4.sin_port))};
}

std::optional<OutboundCall> destination_of(const TrappedCall& call) noexcept {
  const auto pointer = [&call](std::size_t at) { return std::bit_cast<void*>(call.arguments[at]); };
  const auto size = [&call](std::size_t at) { return static_cast<socklen_t>(call.arguments[at]); };
  if (call.number == SYS_connect) return call_to("connect", pointer(1), size(2));
  if (call.number == SYS_sendto) return call_to("sendto", pointer(4), size(5));
  if (pointer(1) == nullptr) return std::nullopt;
  if (call.number == SYS_sendmsg) {
    const auto& message = *static_cast<const msghdr*>(pointer(1));
    return call_to("sendmsg", message.msg_name, message.msg_namelen);
  }
  if (call.number != SYS_sendmmsg) return std::nullopt;
  for (const mmsghdr& each : std::span(static_cast<const mmsghdr*>(pointer(1)), size(2))) {
    if (auto found = call_to("sendmmsg", each.msg_hdr.msg_name, each.msg_hdr.msg_namelen))
      return found;
  }
  return std::nullopt;
}

class ThreadGuard final : public CallTrap::Listener {
 public:
  CallTrap::Decision trapped(const TrappedCall& call) noexcept override {
    const std::optional<OutboundCall> outbound = allows_all ? std::nullopt : outbound_call_in(call);
    if (outbound && !is_taken_.exchange(true)) {
      first_ = outbound;
      is_stored_ = true;
    }
    return {.is_refused = outbound.has_value(), .of_new_thread = this};
  }

  std::optional<OutboundCall> take() noexcept {
    if (!is_stored_.exchange(false)) return std::nullopt;
    const std::optional<OutboundCall> first = first_;
    is_taken_ = false;
    return first;
  }

  std::atomic<bool> allows_all = false;

 private:
  std::atomic<bool> is_taken_ = false;
  std::atomic<bool> is_stored_ = false;
  std::optional<OutboundCall> first_;
};

constinit ThreadGuard thread_guard;

}  // namespace

std::optional<OutboundCall> outbound_call_in(const TrappedCall& call) noexcept {
  std::optional<OutboundCall> found = destination_of(call);
  if (found) found->frame_count = call.unwind(found->frames);
  return found;
}

CallTrap::Listener& guard_of_threads() noexcept { return thread_guard; }

void allow_outbound_calls_of_threads(bool are_allowed) noexcept {
  thread_guard.allows_all = are_allowed;
}

std::optional<OutboundCall> take_outbound_call_of_threads() noexcept { return thread_guard.take(); }

}  // namespace piccolo::sim
