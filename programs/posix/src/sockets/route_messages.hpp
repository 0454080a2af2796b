#pragma once

// Answers of the kernel to questions about links, addresses and routes: rtnetlink(7).

#include <linux/netlink.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "piccolo/core/network.hpp"

namespace piccolo::posix {

// A request, and the port of the socket that sent it.
struct RouteRequest {
  nlmsghdr header{};
  std::span<const std::byte> body;
  std::uint32_t port = 0;
};

using RoutePacket = std::vector<std::byte>;

// False for a question that Linux answers, and `answer` refuses with EOPNOTSUPP.
bool has_answer(const RouteRequest& request) noexcept;
// The packets to receive in answer.
std::vector<RoutePacket> answer(Network& network, const RouteRequest& request);

}  // namespace piccolo::posix
