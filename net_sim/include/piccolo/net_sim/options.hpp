#pragma once

// How a simulated world behaves without faults. The defaults are those of Linux.

#include <cstdint>
#include <optional>

#include "piccolo/core/executor.hpp"
#include "piccolo/core/logger.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/link_model.hpp"

namespace piccolo {

// The TCP settings of a simulated kernel.
struct TcpOptions {
  std::uint32_t send_buffer = 64 * 1024;     // bytes written and not yet acknowledged
  std::uint32_t receive_buffer = 64 * 1024;  // bytes received and not yet read
  std::uint32_t segment_bytes_max = 1448;    // Ethernet's 1500 minus IP, TCP and timestamps
  // The initial congestion window in segments (RFC 6928, and Linux); 0: only the buffers limit it.
  std::uint32_t initial_window_segments = 10;
  // RFC 6298 requires at least 1 s; Linux uses TCP_RTO_MIN = 200 ms and TCP_RTO_MAX = 120 s.
  Duration retransmit_initial = std::chrono::seconds(1);
  Duration retransmit_min = std::chrono::milliseconds(200);
  Duration retransmit_max = std::chrono::seconds(120);
  // Retransmission time-outs are multiples of the kernel's tick: CONFIG_HZ is 250 in Debian.
  Duration timer_tick = std::chrono::milliseconds(4);
  // net.ipv4.tcp_retries2. It does not count tries. A stream without acknowledgements fails after
  // the time that this number of doublings of `retransmit_min` would take: 924.6 s for 15.
  std::uint32_t retransmits_max = 15;
  // How long an acknowledgement is delayed, so that it can be sent with an answer: TCP_DELACK_MIN
  // and TCP_ATO_MIN. At the beginning of a stream there is no delay. Zero: never delayed.
  Duration ack_delay = std::chrono::milliseconds(40);
  // net.ipv4.tcp_early_retrans: 3, or 0.
  bool tail_loss_probes = true;
  std::uint32_t syn_retries = 6;          // net.ipv4.tcp_syn_retries: 127 s in total
  std::uint32_t syn_linear_timeouts = 0;  // net.ipv4.tcp_syn_linear_timeouts, since 6.5: 4
  std::uint32_t synack_retries = 5;       // net.ipv4.tcp_synack_retries
  Duration fin_timeout = std::chrono::seconds(60);  // net.ipv4.tcp_fin_timeout
  // A waiting reader is woken at a random time up to this long after bytes have arrived, so it may
  // get more bytes at once. Zero: immediately.
  Duration wake_delay_max{0};

  bool operator==(const TcpOptions&) const = default;
};

// The ephemeral ports of a simulated host.
// net.ipv4.ip_local_port_range; includes both ports.
struct PortRange {
  std::uint16_t first = 32768;
  std::uint16_t last = 60999;
};

// The UDP settings of a simulated kernel.
struct UdpOptions {
  // Bytes waiting to be received, including the kernel's overhead: net.core.rmem_default.
  std::uint32_t receive_buffer = 212'992;
};

// The latencies of a simulated disk.
// A fast SSD.
struct DiskOptions {
  Duration call = std::chrono::microseconds(10);   // of an operation that the page cache answers
  Duration sync = std::chrono::microseconds(500);  // until the device has stored what it was given
  std::uint64_t bytes_per_second = 500'000'000;    // of a sync

  bool operator==(const DiskOptions&) const = default;
};

// Which states a power loss can leave on a disk (docs/reference/disks.md).
enum class FileSystem : std::uint8_t {
  // Those that ext4 or XFS can leave: a synced file keeps its name, and the kernel writes back
  // every change within 35 s.
  ext4_xfs,
  // Those that POSIX allows: a name needs a sync of its directory, and nothing is written back with
  // time.
  posix,
};

// How the links, kernels and disks of a simulated world behave without faults.
struct WorldOptions {
  LinkOptions link;  // between any two hosts
  LinkOptions loopback =
      LatencyModel{LatencyModel::Shape::constant, std::chrono::microseconds(10), Duration(0)};
  Duration resolve_latency = std::chrono::microseconds(500);
  TcpOptions tcp;  // for all hosts without their own options (`World::set_tcp`)
  UdpOptions udp;
  DiskOptions disk;           // for all hosts without their own options (`World::set_disk`)
  PortRange ephemeral_ports;  // TCP and UDP use them independently
  // Of all disks. Unset: `ext4_xfs` for the disk of existing programs (`posix::executable`), and
  // `posix` for the others.
  std::optional<FileSystem> file_system;
  // The order of ready tasks in each process. With `fifo`, simultaneous events come in the order in
  // which they were scheduled, otherwise in a random one.
  ReadyOrder ready_order = ReadyOrder::random;
  // Now and then, a C++ process runs no task for a moment while its operations go on completing, as
  // a busy event loop does. It has no effect with `fifo`.
  bool lateness = true;
  // The wall clock at the start of the world: 2026-01-01T00:00:00Z.
  WallTime wall_start{std::chrono::seconds(1'767'225'600)};
  // Log lines of processes below this level are not even formatted.
  LogLevel log_level = LogLevel::off;
  // The run fails after more resumptions than this at the same virtual time.
  std::uint64_t spin_limit = 1'000'000;
  // The run fails after this number of events, at any virtual time; 0: no limit.
  std::uint64_t events_max = 0;
  // The share of `Probes::buggify` sites that are on, in parts per million; 0: no site ever fires.
  std::uint32_t buggify_ppm = 0;
  // For `offload`, in each process, as `RealOptions::workers`. A job takes up to `longest_job`, and
  // an idle worker needs up to as long again to begin it.
  unsigned workers = 4;
  Duration longest_job = std::chrono::milliseconds(100);
  // While those two have their defaults, jobs get shorter as the queue grows, so that each ends
  // within 200 ms of its call. `set_workers` turns this off.
  bool shortens_queued_jobs = true;
  // If this is false, `Network::local_addresses` fails, as in a sandbox that forbids netlink
  // sockets.
  bool lists_local_addresses = true;

  bool has_lateness() const noexcept { return lateness && ready_order != ReadyOrder::fifo; }
};

}  // namespace piccolo
