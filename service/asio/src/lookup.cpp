#include "piccolo/asio/detail/lookup.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

#include "piccolo/asio/detail/socket_state.hpp"

namespace piccolo::bridge::detail {
namespace {

// A run must not depend on the /etc/services of a machine.
std::optional<std::uint16_t> port_of_service(std::string_view service) {
  constexpr auto known = std::to_array<std::pair<std::string_view, std::uint16_t>>(
      {{"", 0},           {"echo", 7},          {"daytime", 13}, {"ftp", 21},    {"ssh", 22},
       {"telnet", 23},    {"smtp", 25},         {"domain", 53},  {"http", 80},   {"www", 80},
       {"pop3", 110},     {"ntp", 123},         {"imap", 143},   {"ldap", 389},  {"https", 443},
       {"syslog", 514},   {"submission", 587},  {"ldaps", 636},  {"imaps", 993}, {"socks", 1080},
       {"mysql", 3306},   {"postgresql", 5432}, {"amqps", 5671}, {"amqp", 5672}, {"redis", 6379},
       {"http-alt", 8080}});
  for (const auto& [name, port] : known) {
    if (name == service) return port;
  }
  std::uint16_t port = 0;
  const char* const end = service.data() + service.size();
  const auto parsed = std::from_chars(service.data(), end, port);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(port) : std::nullopt;
}

}  // namespace

bool Lookup::prepare(const addrinfo& hints, std::error_code unknown_service) {
  using enum Address::Family;
  family_ = hints.ai_family;
  flags_ = hints.ai_flags;
  const std::optional<std::uint16_t> port = port_of_service(service);
  port_ = port.value_or(0);
  if (!port) {
    finish(unknown_service);
  } else if (const Result<Address> address = Address::parse(host)) {
    finish(keep_wanted({{*address, port_}}));
  } else if (host.empty() ? service.empty() : (flags_ & AI_NUMERICHOST) != 0) {
    finish(Errc::host_not_found);
  } else if (!host.empty()) {
    return true;
  } else if ((flags_ & AI_PASSIVE) != 0) {
    finish(keep_wanted({{Address::any(v4), port_}, {Address::any(v6), port_}}));
  } else {
    finish(keep_wanted({{Address::loopback(v6), port_}, {Address::loopback(v4), port_}}));
  }
  return false;
}

bool Lookup::advance(Lane& lane) {
  auto all = lane.poll(loop_.env.network.resolve(host, port_));
  return all && end(*all ? keep_wanted(std::move(**all)) : all->error());
}

std::error_code Lookup::keep_wanted(std::vector<Endpoint> all) {
  const auto is_v4 = [](const Endpoint& each) { return each.address.is_v4(); };
  if (family_ == AF_INET6 && (flags_ & AI_V4MAPPED) != 0 &&
      ((flags_ & AI_ALL) != 0 || std::ranges::all_of(all, is_v4))) {
    for (Endpoint& each : all) each = as_v6(each);
  }
  if (family_ != AF_UNSPEC)
    std::erase_if(all, [&](const Endpoint& each) { return is_v4(each) != (family_ == AF_INET); });
  found = std::move(all);
  return found.empty() ? Errc::host_not_found : std::error_code();
}

}  // namespace piccolo::bridge::detail
