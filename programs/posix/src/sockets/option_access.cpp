// The options of socket(7), ip(7), ipv6(7) and netlink(7) that are more than a flag or a number.

#include "sockets/option_access.hpp"

#include <netinet/in.h>
#include <sys/time.h>

#include <algorithm>
#include <chrono>
#include <cstring>

#include "files/times.hpp"
#include "sockets/internet_socket.hpp"
#include "sockets/unix_socket.hpp"

namespace piccolo::posix::option {
namespace {

template <class T>
std::optional<T> structure_in(const OptionInput& input) noexcept {
  if (input.bytes.size() < sizeof(T)) return std::nullopt;
  T value{};
  std::memcpy(&value, input.bytes.data(), sizeof value);
  return value;
}

// The kernel doubles what programs ask for.
template <int SocketOptions::* Field, int Least, int DefaultOfTcp>
constexpr OptionAccess buffer_size{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (!input.number) return -EINVAL;
      const int asked = *input.number < 0 ? INT_MAX : *input.number;
      socket.options.*Field = std::max(2 * std::min(asked, default_buffer_bytes), Least);
      return 0;
    },
    [](Socket& socket) {
      const int by_default = socket.is_tcp() ? DefaultOfTcp : default_buffer_bytes;
      return bytes_of(socket.options.*Field > 0 ? socket.options.*Field : by_default);
    }};

// sock_set_timeout(): no time is forever, and a negative one is no time.
template <std::optional<Duration> File::* Field>
constexpr OptionAccess timeout{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      const std::optional<timeval> time = structure_in<timeval>(input);
      if (!time) return -EINVAL;
      if (time->tv_usec < 0 || time->tv_usec >= 1'000'000) return -EDOM;
      socket.*Field = to_duration({time->tv_sec, time->tv_usec * 1000}).value_or(Duration(0));
      if (time->tv_sec == 0 && time->tv_usec == 0) (socket.*Field).reset();
      return 0;
    },
    [](Socket& socket) {
      const timespec time = to_timespec((socket.*Field).value_or(Duration(0)));
      return bytes_of(timeval{time.tv_sec, time.tv_nsec / 1000});
    }};

// These options replace each other.
template <int Name>
constexpr OptionAccess timestamps_as{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (!input.number) return -EINVAL;
      socket.options.timestamps = *input.number != 0 ? Name : 0;
      return 0;
    },
    [](Socket& socket) { return bytes_of(socket.options.timestamps == Name ? 1 : 0); }};

// TCP keeps the two bits of ECN for itself.
int without_ecn(const Socket& socket, int value) noexcept {
  return value & (socket.type == SOCK_STREAM ? 0xfc : 0xff);
}

OptionOutput get_path_mtu(Socket& socket) {
  const std::optional<std::uint32_t> mtu = static_cast<InternetSocket&>(socket).path_mtu();
  return mtu ? bytes_of(*mtu) : std::unexpected(-ENOTCONN);
}

OptionOutput get_nothing(Socket&) { return std::vector<std::byte>(); }

}  // namespace

// ---- socket(7) ----

const OptionAccess type{nullptr, [](Socket& socket) { return bytes_of(socket.type); }};
const OptionAccess domain{nullptr, [](Socket& socket) { return bytes_of(socket.family); }};
const OptionAccess protocol{nullptr, [](Socket& socket) {
                              const int internet = socket.is_tcp() ? IPPROTO_TCP : IPPROTO_UDP;
                              return bytes_of(socket.is_internet() ? internet : 0);
                            }};
const OptionAccess accepts_connections{
    nullptr, [](Socket& socket) { return bytes_of(socket.is_listening() ? 1 : 0); }};
const OptionAccess error{nullptr, [](Socket& socket) { return bytes_of(socket.take_error()); }};

const OptionAccess send_buffer = buffer_size<&SocketOptions::send_buffer, 4608, 16'384>;
const OptionAccess receive_buffer = buffer_size<&SocketOptions::receive_buffer, 2304, 131'072>;
const OptionAccess send_timeout = timeout<&File::write_patience>;
const OptionAccess receive_timeout = timeout<&File::read_patience>;
const OptionAccess timestamp = timestamps_as<SO_TIMESTAMP_OLD>;
const OptionAccess timestamp_ns = timestamps_as<SO_TIMESTAMPNS_OLD>;
const OptionAccess timestamp_new = timestamps_as<SO_TIMESTAMP_NEW>;
const OptionAccess timestamp_ns_new = timestamps_as<SO_TIMESTAMPNS_NEW>;

// tcp_set_rcvlowat(): at most half of the largest buffer.
const OptionAccess receive_low_water{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      constexpr int grown_buffer = 6 << 20;  // net.ipv4.tcp_rmem
      if (!input.number) return -EINVAL;
      int value = *input.number < 0 ? INT_MAX : std::max(*input.number, 1);
      const int buffer = socket.options.receive_buffer;
      if (socket.is_tcp()) value = std::min(value, (buffer > 0 ? buffer : grown_buffer) / 2);
      socket.options.receive_low_water = value;
      if (socket.is_tcp() && (socket.ready() & POLLIN) != 0) socket.watchers.notify(input_events);
      return 0;
    },
    &get_field<&SocketOptions::receive_low_water>};

const OptionAccess linger_time{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      const std::optional<linger> wanted = structure_in<linger>(input);
      if (!wanted) return -EINVAL;
      socket.options.lingers = wanted->l_onoff != 0 ? 1 : 0;
      if (wanted->l_onoff != 0) socket.options.linger_seconds = wanted->l_linger;
      return 0;
    },
    [](Socket& socket) {
      return bytes_of(linger{socket.options.lingers, socket.options.linger_seconds});
    }};

const OptionAccess priority{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                              if (!input.number) return -EINVAL;
                              if (*input.number < 0 || *input.number > 6) return -EPERM;
                              socket.options.priority = *input.number;
                              return 0;
                            },
                            &get_field<&SocketOptions::priority>};

const OptionAccess peer_credentials{
    nullptr, [](Socket& socket) {
      if (socket.family != AF_UNIX) return bytes_of(nobody);
      return bytes_of(static_cast<UnixSocket&>(socket).peer_owner());
    }};

const OptionAccess peer_name{nullptr, [](Socket& socket) -> OptionOutput {
                               const SocketAddress name = socket.remote();
                               if (name.empty()) return std::unexpected(-ENOTCONN);
                               return std::vector(name.bytes().begin(), name.bytes().end());
                             }};

const OptionAccess bound_device{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                                  if (input.bytes.empty() || input.bytes.front() == std::byte{0})
                                    return 0;
                                  return socket.refuse(ENOPROTOOPT, "SO_BINDTODEVICE");
                                },
                                &get_nothing};

// ---- ip(7) and ipv6(7) ----

const OptionAccess type_of_service{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      socket.options.v4.traffic_class = without_ecn(socket, input.number.value_or(0));
      return 0;
    },
    &get_field<&SocketOptions::v4, &SocketOptions::Ip::traffic_class>};

const OptionAccess traffic_class{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                                   if (!input.number || *input.number < -1 || *input.number > 255)
                                     return -EINVAL;
                                   socket.options.v6.traffic_class =
                                       without_ecn(socket, std::max(*input.number, 0));
                                   return 0;
                                 },
                                 &get_field<&SocketOptions::v6, &SocketOptions::Ip::traffic_class>};

const OptionAccess ip_options{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                                if (input.bytes.size() > 40) return -EINVAL;
                                if (input.bytes.empty()) return 0;
                                return socket.refuse(ENOPROTOOPT, "IP_OPTIONS");
                              },
                              &get_nothing};

const OptionAccess path_mtu{nullptr, &get_path_mtu};

const OptionAccess ipv6_mtu{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                              constexpr int least = 1280;
                              if (!input.number || (*input.number != 0 && *input.number < least))
                                return -EINVAL;
                              socket.options.ipv6_mtu = *input.number;
                              return 0;
                            },
                            &get_path_mtu};

const OptionAccess ipv6_only{[](Socket& socket, const OptionInput& input) -> std::int64_t {
                               if (static_cast<InternetSocket&>(socket).has_port()) return -EINVAL;
                               return set_flag<&SocketOptions::ipv6_only>(socket, input);
                             },
                             &get_field<&SocketOptions::ipv6_only>};

// An `in_addr`, or an `ip_mreq`, which has it in its second place.
const OptionAccess multicast_address{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (socket.type == SOCK_STREAM || input.bytes.size() < sizeof(in_addr)) return -EINVAL;
      const std::optional<ip_mreq> request = structure_in<ip_mreq>(input);
      socket.options.multicast_address =
          request ? static_cast<int>(request->imr_interface.s_addr) : input.number.value_or(0);
      return 0;
    },
    &get_field<&SocketOptions::multicast_address>};

const OptionAccess membership{[](Socket& socket, const OptionInput&) -> std::int64_t {
  return socket.type == SOCK_STREAM ? -EPROTO : socket.refuse(ENODEV, "multicast groups");
}};

// ---- netlink(7) ----

const OptionAccess netlink_group{[](Socket&, const OptionInput& input) -> std::int64_t {
  constexpr int groups = 36;  // RTNLGRP_MAX
  return input.number > 0 && input.number <= groups ? 0 : -EINVAL;
}};

}  // namespace piccolo::posix::option
