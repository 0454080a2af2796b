#pragma once

// The name server that programs ask: it knows the hosts of the simulated network, and has their
// faults. The C library finds it in /etc/resolv.conf, and speaks DNS with it (RFC 1035).

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/result.hpp"
#include "sockets/socket_address.hpp"

namespace piccolo::posix {

// 127.0.0.53:53, or in a container 127.0.0.11:53.
Endpoint name_server(Env& env);

// One question about a name.
struct NameQuestion {
  std::string name;
  unsigned type = 0;               // of the records that it asks for
  std::vector<std::byte> message;  // as it was sent
};

// Empty if the message is malformed.
std::optional<NameQuestion> read_question(std::span<const std::byte> message);

// The address that a name in in-addr.arpa or ip6.arpa stands for.
std::optional<IpAddress> reversed_address(const NameQuestion& question);

// Hosts have no other records than their addresses.
std::vector<std::byte> write_answer(const NameQuestion& question,
                                    const Result<std::vector<Endpoint>>& found);
// For a reverse lookup. `name` is empty if no host has the address.
std::vector<std::byte> write_reverse_answer(const NameQuestion& question, std::string_view name);

}  // namespace piccolo::posix
