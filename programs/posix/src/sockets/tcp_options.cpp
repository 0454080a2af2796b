// The options of tcp(7) that are more than a flag or a number.

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

#include "sockets/option_access.hpp"
#include "sockets/tcp_socket.hpp"

namespace piccolo::posix::option {
namespace {

constexpr int default_segment_bytes = 536;  // TCP_MSS_DEFAULT
constexpr int retry_seconds_max = 120;      // TCP_RTO_MAX

// `struct tcp_info` of Linux 6.1; the C library only has its beginning.
struct WholeTcpInfo {
  tcp_info basic;
  std::uint64_t pacing_rate, max_pacing_rate, bytes_acked, bytes_received;
  std::uint32_t segs_out, segs_in, notsent_bytes, min_rtt, data_segs_in, data_segs_out;
  std::uint64_t delivery_rate, busy_time, rwnd_limited, sndbuf_limited;
  std::uint32_t delivered, delivered_ce;
  std::uint64_t bytes_sent, bytes_retrans;
  std::uint32_t dsack_dups, reord_seen, rcv_ooopack, snd_wnd;
};

TcpSocket& tcp_of(Socket& socket) noexcept { return static_cast<TcpSocket&>(socket); }

template <class Unit>
std::uint32_t count_of(Duration time) noexcept {
  return static_cast<std::uint32_t>(std::chrono::floor<Unit>(time).count());
}

void describe_connection(const StreamInfo& from, WholeTcpInfo& into) noexcept {
  using std::chrono::microseconds;
  tcp_info& basic = into.basic;
  basic.tcpi_retransmits = static_cast<std::uint8_t>(from.retries);
  basic.tcpi_rto = count_of<microseconds>(from.timeout);
  if (!from.was_connected) return;
  basic.tcpi_options = TCPI_OPT_TIMESTAMPS | TCPI_OPT_SACK;
  // The loopback takes no time, and Linux never measures 0.
  basic.tcpi_rtt = into.min_rtt = std::max(count_of<microseconds>(from.round_trip), 1U);
  basic.tcpi_snd_mss = basic.tcpi_rcv_mss = basic.tcpi_advmss =
      static_cast<std::uint32_t>(from.segment_bytes);
  basic.tcpi_snd_cwnd = static_cast<std::uint32_t>(from.window);
  basic.tcpi_unacked = static_cast<std::uint32_t>(from.in_flight);
  basic.tcpi_last_ack_recv = count_of<std::chrono::milliseconds>(from.silence);
  basic.tcpi_total_retrans = static_cast<std::uint32_t>(from.retransmitted);
  into.bytes_acked = from.acknowledged;
  into.bytes_received = from.received;
  into.bytes_sent = from.sent;
  into.notsent_bytes = static_cast<std::uint32_t>(from.written - from.sent);
}

OptionOutput get_connection_info(Socket& socket) {
  const TcpSocket& tcp = tcp_of(socket);
  WholeTcpInfo about{};
  about.basic.tcpi_state = static_cast<std::uint8_t>(tcp.state());
  about.basic.tcpi_snd_cwnd = 10;
  about.basic.tcpi_reordering = 3;
  about.pacing_rate = about.max_pacing_rate = UINT64_MAX;
  if (tcp.is_listening()) {
    about.basic.tcpi_unacked = static_cast<std::uint32_t>(tcp.waiting_connections());
    about.basic.tcpi_sacked = static_cast<std::uint32_t>(tcp.backlog());
    return bytes_of(about);
  }
  about.basic.tcpi_rto = 1'000'000;
  about.basic.tcpi_snd_mss = default_segment_bytes;
  about.basic.tcpi_pmtu = tcp.path_mtu().value_or(0);
  if (const std::optional<StreamInfo> info = tcp.info()) describe_connection(*info, about);
  return bytes_of(about);
}

// The time until the SYN-ACK has been repeated this often: retrans_to_secs().
int seconds_of_retries(int retries) noexcept {
  int seconds = 0;
  for (int step = 1; retries > 0; --retries, step = std::min(2 * step, retry_seconds_max))
    seconds += step;
  return seconds;
}

std::int64_t set_congestion(Socket& socket, const OptionInput& input) {
  if (input.bytes.empty()) return -EINVAL;
  std::string_view name(reinterpret_cast<const char*>(input.bytes.data()), input.bytes.size());
  name = name.substr(0, name.find('\0'));
  if (name == "cubic") return 0;
  if (name != "reno" && name != "bbr") return -ENOENT;
  return socket.refuse(ENOENT, "TCP_CONGESTION other than cubic");
}

}  // namespace

// Turning it on also sends what TCP_CORK holds back.
const OptionAccess no_delay{[](Socket& socket, const OptionInput& input) {
                              if (input.number.value_or(0) != 0) tcp_of(socket).push();
                              return set_flag<&SocketOptions::no_delay>(socket, input);
                            },
                            &get_field<&SocketOptions::no_delay>};

const OptionAccess segment_max{[](Socket& socket, const OptionInput& input) {
                                 if (input.number == 0)
                                   return set_flag<&SocketOptions::segment_max>(socket, input);
                                 return set_number<Range{88, 32767}, &SocketOptions::segment_max>(
                                     socket, input);
                               },
                               [](Socket& socket) {
                                 const std::optional<StreamInfo> info = tcp_of(socket).info();
                                 if (info && info->was_connected)
                                   return bytes_of(static_cast<int>(info->segment_bytes));
                                 const int wanted = socket.options.segment_max;
                                 return bytes_of(wanted > 0 ? wanted : default_segment_bytes);
                               }};

const OptionAccess syn_count{
    &set_number<Range{1, 127}, &SocketOptions::syn_count>, [](Socket& socket) {
      return bytes_of(socket.options.syn_count > 0 ? socket.options.syn_count : 6);
    }};

const OptionAccess fin_timeout{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (!input.number) return -EINVAL;
      socket.options.fin_timeout = std::clamp(*input.number, -1, 120);
      return 0;
    },
    [](Socket& socket) {
      return bytes_of(socket.options.fin_timeout != 0 ? socket.options.fin_timeout : 60);
    }};

const OptionAccess defer_accept{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (!input.number) return -EINVAL;
      int retries = 0;
      while (retries < 255 && seconds_of_retries(retries) < *input.number) ++retries;
      socket.options.deferring_retries = retries;
      return 0;
    },
    [](Socket& socket) { return bytes_of(seconds_of_retries(socket.options.deferring_retries)); }};

const OptionAccess quick_ack{
    [](Socket& socket, const OptionInput& input) -> std::int64_t {
      if (!input.number) return -EINVAL;
      tcp_of(socket).acknowledge_quickly(*input.number != 0);
      return 0;
    },
    [](Socket& socket) { return bytes_of(tcp_of(socket).acknowledges_quickly() ? 1 : 0); }};

const OptionAccess congestion{&set_congestion,
                              [](Socket&) { return bytes_of(std::array<char, 16>{"cubic"}); }};

const OptionAccess connection_info{nullptr, &get_connection_info};

}  // namespace piccolo::posix::option
