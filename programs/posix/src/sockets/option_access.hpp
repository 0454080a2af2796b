#pragma once

// How the options in the table are checked, stored and read.

#include <cerrno>
#include <climits>

#include "sockets/option_table.hpp"

namespace piccolo::posix::option {

template <class T>
OptionOutput bytes_of(const T& value) {
  const auto bytes = std::as_bytes(std::span(&value, 1));
  return std::vector<std::byte>(bytes.begin(), bytes.end());
}

// `Path` is a member of `SocketOptions`, or its `v4` or `v6` and then a member of that.
template <auto... Path>
int& field(Socket& socket) noexcept {
  return (socket.options.*....*Path);
}

template <auto... Path>
OptionOutput get_field(Socket& socket) {
  return bytes_of(field<Path...>(socket));
}

template <auto... Path>
std::int64_t set_flag(Socket& socket, const OptionInput& input) {
  if (!input.number) return -EINVAL;
  field<Path...>(socket) = *input.number != 0 ? 1 : 0;
  return 0;
}

struct Range {
  int least = 0;
  int most = INT_MAX;
  int for_minus_one = -1;  // the value that -1 stands for, if it is allowed
};

template <Range Allowed, auto... Path>
std::int64_t set_number(Socket& socket, const OptionInput& input) {
  if (!input.number || input.bytes.empty()) return -EINVAL;
  const int value = *input.number == -1 ? Allowed.for_minus_one : *input.number;
  if (value < Allowed.least || value > Allowed.most) return -EINVAL;
  field<Path...>(socket) = value;
  return 0;
}

template <auto... Path>
inline constexpr OptionAccess flag{&set_flag<Path...>, &get_field<Path...>};
template <Range Allowed, auto... Path>
inline constexpr OptionAccess number{&set_number<Allowed, Path...>, &get_field<Path...>};

template <int Value>
OptionOutput get_constant(Socket&) {
  return bytes_of(Value);
}
template <int Error>
std::int64_t set_fails(Socket&, const OptionInput&) {
  return -Error;
}
// For options that only the administrator can turn on.
template <int Error>
std::int64_t set_only_zero(Socket&, const OptionInput& input) {
  if (!input.number) return -EINVAL;
  return *input.number == 0 ? 0 : -Error;
}

template <int Value>
inline constexpr OptionAccess constant{nullptr, &get_constant<Value>};
template <int Error>
inline constexpr OptionAccess privileged{&set_only_zero<Error>, &get_constant<0>};

// ---- socket(7) ----
extern const OptionAccess type, domain, protocol, accepts_connections, error;
extern const OptionAccess send_buffer, receive_buffer, receive_low_water;
extern const OptionAccess send_timeout, receive_timeout, linger_time;
extern const OptionAccess timestamp, timestamp_ns, timestamp_new, timestamp_ns_new;
extern const OptionAccess priority, peer_credentials, peer_name, bound_device;

// ---- ip(7) and ipv6(7) ----
extern const OptionAccess type_of_service, traffic_class, ip_options, path_mtu, ipv6_mtu, ipv6_only;
extern const OptionAccess multicast_address, membership;

// ---- tcp(7) ----
extern const OptionAccess no_delay, segment_max, syn_count, fin_timeout, defer_accept, quick_ack;
extern const OptionAccess congestion, connection_info;

// ---- netlink(7) ----
extern const OptionAccess netlink_group;

}  // namespace piccolo::posix::option
