#pragma once

// The values of the options of one socket, with the defaults of Linux. `option_table.hpp` says what
// each of them does.

#include <netinet/in.h>

namespace piccolo::posix {

inline constexpr int default_buffer_bytes = 212'992;  // net.core.rmem_default, _max, and for wmem
inline constexpr int default_hop_limit = 64;          // net.ipv4.ip_default_ttl

struct SocketOptions {
  // ---- socket(7) ----
  int reuse_address = 0;
  int reuse_port = 0;
  int keep_alive = 0;
  int broadcast = 0;
  int urgent_inline = 0;
  int lingers = 0;
  int linger_seconds = 0;
  int send_buffer = 0;     // doubled; 0: not set
  int receive_buffer = 0;  // the same
  int receive_low_water = 1;
  int pass_credentials = 0;
  int timestamps = 0;  // the name of the option that has turned them on
  int reports_drops = 0;
  int dont_route = 0;
  int no_checksum = 0;
  int pass_security = 0;
  int priority = 0;
  int incoming_cpu = -1;

  // ---- ip(7) and ipv6(7) ----
  struct Ip {
    int hop_limit = default_hop_limit;
    int traffic_class = 0;
    int mtu_discovery = IP_PMTUDISC_WANT;
    int keeps_errors = 0;
    int reports_destination = 0;
    int reports_original_destination = 0;
    int reports_hop_limit = 0;
    int reports_traffic_class = 0;
    int multicast_hop_limit = 1;
    int multicast_loop = 1;
    int multicast_all = 1;
  };
  Ip v4;
  Ip v6;
  int free_bind = 0;
  int binds_no_port = 0;
  int reports_ip_options = 0;
  int returns_ip_options = 0;
  int ipv6_only = 0;
  int dont_fragment = 0;
  int ipv6_mtu = 0;
  int multicast_address = 0;
  int multicast_interface = 0;
  int reports_hop_options = 0;
  int reports_destination_options = 0;
  int reports_routing_header = 0;
  int reports_path_mtu = 0;

  // ---- tcp(7) ----
  int no_delay = 0;
  int cork = 0;  // also of UDP
  int segment_max = 0;
  int keep_idle = 7200;
  int keep_interval = 75;
  int keep_count = 9;
  int syn_count = 0;    // 0: not set
  int fin_timeout = 0;  // the same
  int deferring_retries = 0;
  int user_timeout = 0;  // milliseconds
  int unsent_low_water = 0;
  int reports_unread = 0;
  int fast_open_queue = 0;
  int fast_open_connect = 0;

  // ---- udp(7) ----
  int datagram_segment = 0;
  int joins_datagrams = 0;

  // ---- netlink(7) ----
  int extended_ack = 0;
  int capped_ack = 0;
  int strict_check = 0;
  int no_overrun_errors = 0;
};

}  // namespace piccolo::posix
