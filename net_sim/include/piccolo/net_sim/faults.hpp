#pragma once

// The faults of a simulated world. Each is a value, and `World::inject` puts it in place. The
// effects are in net_sim/src/faults, the lines of text and random choices in sim/src/faults/kinds.
//
// To add a kind, add an entry in fault_kinds.hpp and a value type here, and list that type in
// `detail::LaterFault`. CONTRIBUTING.md has the details.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/detail/all_links.hpp"
#include "piccolo/net_sim/detail/operator_faults.hpp"
#include "piccolo/net_sim/fault_kinds.hpp"
#include "piccolo/net_sim/injected_fault.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/packet_tap.hpp"

namespace piccolo {

// ---- the faults ----
//
// `apply` is for `World::inject`. For a lasting fault it returns the handle, which is empty if
// there was nothing to affect. Faults of one kind add up, unless stated otherwise.

// The host answers connects with RST, as if nobody listened.
struct Refuse {
  static constexpr FaultKind kind = FaultKind::refuse;
  HostId host;
  InjectedFault apply(WorldImpl& world) const;
};

// A single connect from one host to the other is refused, whenever it arrives. `nth` is its number,
// counted from 1 since the start of the world. If that connect was already answered, nothing
// happens.
struct RefuseConnect {
  static constexpr FaultKind kind = FaultKind::refuse;
  HostId from;
  HostId to;
  std::uint64_t nth;
  void apply(WorldImpl& world) const;
};

// The link is slower by that much.
struct Delay {
  static constexpr FaultKind kind = FaultKind::delay;
  HostId from;
  HostId to;
  Duration by;
  InjectedFault apply(WorldImpl& world) const;
};

enum class HangUp : std::uint8_t { reset, end_of_stream };

// One of the established streams between the two hosts is reset or ended, between two segments.
// `pick` selects the stream. If there is none, nothing happens.
struct Hup {
  // Of the next segment with two or more bytes between these hosts, only a part arrives, as behind
  // a proxy. Then its stream is hung up. `pick` selects the length of the part. Healing only has an
  // effect if there has been no such segment.
  struct InsideMessage {
    static constexpr FaultKind kind = FaultKind::hup;
    HostId from;
    HostId to;
    HangUp how;
    std::uint64_t pick;
    InjectedFault apply(WorldImpl& world) const;
  };

  static constexpr FaultKind kind = FaultKind::hup;
  HostId a;
  HostId b;
  HangUp how;
  std::uint64_t pick;
  void apply(WorldImpl& world) const;
};

// Like `Hup`, for one of all established streams of the world.
struct HupAny {
  static constexpr FaultKind kind = FaultKind::hup;
  HangUp how;
  std::uint64_t pick;
  void apply(WorldImpl& world) const;
};

// The link loses all packets, including those in flight.
struct Cut {
  static constexpr FaultKind kind = FaultKind::partition;
  HostId from;
  HostId to;
  InjectedFault apply(WorldImpl& world) const;
};

// Both directions between the two hosts are cut.
struct Partition {
  static constexpr FaultKind kind = FaultKind::partition;
  HostId a;
  HostId b;
  InjectedFault apply(WorldImpl& world) const;
};

// These hosts are cut off from all others: `Split{{host}}` isolates one.
struct Split {
  static constexpr FaultKind kind = FaultKind::partition;
  std::vector<HostId> hosts;
  InjectedFault apply(WorldImpl& world) const;
};

// Each host reaches only its two neighbours. Needs at least 4 hosts.
struct OnlyRing {
  static constexpr FaultKind kind = FaultKind::partition;
  InjectedFault apply(WorldImpl& world) const;
};

// The process is killed, as by `World::kill`, and started again when the fault heals.
struct Crash {
  static constexpr FaultKind kind = FaultKind::crash;
  ProcessId process;
  InjectedFault apply(WorldImpl& world) const;
};

// The host loses power, as by `World::power_off`. When the fault heals, the host has power again,
// and all its processes are started. No effect if the host already has no power.
//
// It undoes some of the changes of files that were not synced. Each page, each size and the names
// of each process change independently, and are numbered. `may_undo` has a bit for each number; the
// numbers from 64 on begin again at 0.
struct PowerLoss {
  enum class Extent : std::uint8_t {
    random,    // the seed chooses
    all,       // every change that can be undone
    pages,     // likewise, but names and sizes stay, so new parts of a file read as zeros
    contents,  // likewise, but only names stay, so a new file is empty
  };

  static constexpr FaultKind kind = FaultKind::power_loss;
  HostId host = 0;
  std::uint64_t may_undo = UINT64_MAX;
  std::string files = {};  // a pattern, as for other faults of disks: only these lose changes
  Extent extent = Extent::random;
  InjectedFault apply(WorldImpl& world) const;
};

// The link loses `ppm` packets in a million, in addition to its own losses.
struct Loss {
  static constexpr FaultKind kind = FaultKind::loss;
  HostId from;
  HostId to;
  std::uint32_t ppm;
  InjectedFault apply(WorldImpl& world) const;
};

// The link delivers `ppm` packets in a million twice.
struct Duplicate {
  static constexpr FaultKind kind = FaultKind::duplicate;
  HostId from;
  HostId to;
  std::uint32_t ppm;
  InjectedFault apply(WorldImpl& world) const;
};

// The link delays `ppm` packets in a million by up to `by`, so that later packets overtake them.
struct Reorder {
  static constexpr FaultKind kind = FaultKind::reorder;
  HostId from;
  HostId to;
  std::uint32_t ppm;
  Duration by;
  InjectedFault apply(WorldImpl& world) const;
};

// The link holds back all packets. When the fault heals, they continue in their order.
struct Hold {
  static constexpr FaultKind kind = FaultKind::hold;
  HostId from;
  HostId to;
  InjectedFault apply(WorldImpl& world) const;
};

// The link has little bandwidth. If several limits apply, the lowest counts.
struct Throttle {
  static constexpr FaultKind kind = FaultKind::throttle;
  HostId from;
  HostId to;
  std::uint64_t bytes_per_second;
  InjectedFault apply(WorldImpl& world) const;
};

// The host is cut off from all others. Counts as part of a swizzle.
struct Clog {
  static constexpr FaultKind kind = FaultKind::swizzle;
  HostId host;
  InjectedFault apply(WorldImpl& world) const;
};

// The hosts are cut off one by one, and return in a different order. This takes `lasting` from now
// and needs no handle. `pick` determines the times.
struct Swizzle {
  static constexpr FaultKind kind = FaultKind::swizzle;
  std::vector<HostId> hosts;
  Duration lasting;
  std::uint64_t pick;
  void apply(WorldImpl& world) const;
};

// The process stops, while its kernel continues. No effect if the process does not run or is
// already paused. The end of the process also ends the pause.
struct Pause {
  static constexpr FaultKind kind = FaultKind::pause;
  ProcessId process;
  InjectedFault apply(WorldImpl& world) const;
};

// The host's wall clock jumps by that much and keeps the offset. Its monotonic clock is not
// affected.
struct ClockStep {
  static constexpr FaultKind kind = FaultKind::clock_step;
  HostId host;
  Duration by;
  void apply(WorldImpl& world) const;
};

// Both clocks of the host run too fast, or too slow if `ppm` is negative; at most 100,000 ppm. A
// new drift replaces the previous one of the same host. When the fault heals, the clocks run at the
// correct speed, but keep their offset.
struct ClockDrift {
  static constexpr FaultKind kind = FaultKind::clock_drift;
  HostId host;
  std::int32_t ppm;
  InjectedFault apply(WorldImpl& world) const;
};

// Another program listens on the port: `listen` fails with `address_in_use`, and connects are
// refused. An existing listener is not affected, unless `restart` is set: then all running
// processes of the host are restarted now, and again when the port is free.
struct PortTaken {
  static constexpr FaultKind kind = FaultKind::port_taken;
  HostId host = 0;
  std::uint16_t port = 0;
  bool restart = false;
  InjectedFault apply(WorldImpl& world) const;
};

// Accept, connect, bind and listen fail with `too_many_files_open`. Open sockets continue to work.
// No effect if the process does not run or already has no descriptors. A restarted process has all
// its descriptors again.
struct NoDescriptors {
  static constexpr FaultKind kind = FaultKind::no_descriptors;
  ProcessId process;
  InjectedFault apply(WorldImpl& world) const;
};

// Reads and writes on this host transfer fewer bytes than possible, down to one.
struct ShortIo {
  static constexpr FaultKind kind = FaultKind::short_io;
  HostId host;
  InjectedFault apply(WorldImpl& world) const;
};

// Lookups of the host's name fail with `host_not_found`, get no answer, get it late, or get the
// addresses of another host. They can also lack one address family, as when one of glibc's two
// queries fails. A new fault replaces the previous one of the same host. Lookups that are in
// progress are not affected.
struct NameTrouble {
  static constexpr FaultKind kind = FaultKind::names;
  enum class What : std::uint8_t { unknown = 1, unanswered, late, moved, no_ipv4, no_ipv6, absent };
  HostId host;
  What what;
  Duration late = Duration(0);
  HostId moved_to = 0;
  // If set, the fault hits the shared names that include the host (`World::add_name`), not its own.
  // `absent`, which takes the host out of their answers, needs this, and `moved` cannot have it.
  bool is_of_groups = false;
  InjectedFault apply(WorldImpl& world) const;
};

// The process is asked to stop, as by `World::stop`. When the fault heals, the process is killed if
// it still runs, `switch_version` is called, and the process is started again.
struct Upgrade {
  static constexpr FaultKind kind = FaultKind::upgrade;
  ProcessId process = 0;
  std::function<void()> switch_version;
  InjectedFault apply(WorldImpl& world) const;
};

// Lookups of the host's name return one more IPv4 and IPv6 address, before its own. Packets to them
// are lost, or refused if `refuses` is set. When the fault heals, lookups no longer return them,
// and they refuse all packets.
struct DeadAddress {
  static constexpr FaultKind kind = FaultKind::dead_address;
  HostId host = 0;
  bool refuses = false;
  InjectedFault apply(WorldImpl& world) const;
};

// The host stops without sending anything, and keeps all its files. When the fault heals, it boots
// with new addresses, and its name follows. Packets to the old addresses are lost for good. No
// effect if the host has no power, or a fixed address.
struct NewAddress {
  static constexpr FaultKind kind = FaultKind::new_address;
  HostId host = 0;
  // True: its processes are asked to stop, and it only goes down for an instant, at the heal.
  bool is_orderly = false;
  InjectedFault apply(WorldImpl& world) const;
};

// The host sleeps: its processes, its kernel and its monotonic clock stand still, and packets to it
// are lost. Its wall clock goes on. No effect if it has no power or is already suspended. A power
// loss also ends the suspension.
struct Suspend {
  static constexpr FaultKind kind = FaultKind::suspend;
  HostId host = 0;
  InjectedFault apply(WorldImpl& world) const;
};

// ---- faults of a firewall or gateway between two hosts; they only affect some packets ----

// Selects the packets that meet all conditions. The defaults select everything.
struct PacketSelector {
  std::optional<PacketProtocol> protocol = std::nullopt;
  std::optional<Address::Family> family = std::nullopt;
  std::uint16_t port = 0;         // the source or destination port
  std::uint16_t above_bytes = 0;  // of the IP packet or fragment, with its headers
  std::uint16_t below_bytes = 0;
  Duration idle{0};  // its flow has been without packets for longer than this

  bool operator==(const PacketSelector&) const = default;
};

// The selected packets do not arrive. A connection that was once idle for too long stays selected
// until the fault heals. A UDP flow is renewed by a datagram from the inside, as in a NAT. The
// inside is `to`, or with `both_ways` the first host that sends.
struct Filter {
  static constexpr FaultKind kind = FaultKind::filter;
  enum class Action : std::uint8_t {
    drop,             // iptables -j DROP
    refuse,           // -j REJECT: the sender gets "port unreachable"
    reset,            // -j REJECT --reject-with tcp-reset: the sender is reset. Only TCP
    reset_both_ends,  // the receiver, too
  };
  HostId from = 0;
  HostId to = 0;
  PacketSelector packets = {};
  Action action = Action::drop;
  bool both_ways = false;
  InjectedFault apply(WorldImpl& world) const;
};

// The selected connections between the two hosts are reset at `a`. Unless `both_ends` is set, `b`
// learns of it only when it sends. Sizes select nothing here.
struct ResetFlows {
  static constexpr FaultKind kind = FaultKind::filter;
  HostId a = 0;
  HostId b = 0;
  PacketSelector connections = {};
  bool both_ends = false;
  void apply(WorldImpl& world) const;
};

// The selected connections between the two hosts lose all their packets, for good. New connections
// work. Sizes select nothing here.
struct ForgetFlows {
  static constexpr FaultKind kind = FaultKind::dead_flow;
  HostId a = 0;
  HostId b = 0;
  PacketSelector connections = {};
  void apply(WorldImpl& world) const;
};

// ---- faults of a host's disk; they affect the files of all its processes ----
//
// If `files` is not empty, they only affect the files whose path, or a part of it after a slash,
// matches this pattern of fnmatch(3): `*.wal`, `data/*`. A `*` also matches slashes.

// Each operation takes longer by that much.
struct SlowDisk {
  static constexpr FaultKind kind = FaultKind::slow_disk;
  HostId host = 0;
  Duration by{0};
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

// No operation completes until the fault is healed.
struct StalledDisk {
  static constexpr FaultKind kind = FaultKind::slow_disk;
  HostId host = 0;
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

// Writes, or syncs, fail with `io_error`. After a failed sync, later ones succeed, but do not cover
// the same changes again, as on Linux: a power loss can undo them.
struct DiskError {
  static constexpr FaultKind kind = FaultKind::disk_error;
  enum class Of : std::uint8_t { writes, syncs };
  HostId host = 0;
  Of of = Of::writes;
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

// Operations that need space fail with `no_space_on_device`.
struct FullDisk {
  static constexpr FaultKind kind = FaultKind::full_disk;
  HostId host = 0;
  // Existing programs can still use so many pages of 4 KiB. The write that needs more is short.
  std::uint64_t free_pages = 0;
  InjectedFault apply(WorldImpl& world) const;
};

// A power loss can leave a page between two of its changes: with sectors of 512 bytes from both.
struct TornWrites {
  static constexpr FaultKind kind = FaultKind::torn_write;
  HostId host;
  InjectedFault apply(WorldImpl& world) const;
};

// A bit changes in one of the process's files. Nothing happens if it has none.
struct BitFlip {
  static constexpr FaultKind kind = FaultKind::damage;
  ProcessId process = 0;
  std::uint64_t pick = 0;
  std::string files = {};
  void apply(WorldImpl& world) const;
};

// Writes go to another place of the same file, and report success.
struct MisdirectedWrites {
  static constexpr FaultKind kind = FaultKind::damage;
  HostId host = 0;
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

// The host gets a new, empty disk. Its processes are killed, and start again when the fault is
// healed.
struct NewDisk {
  // As when a container is replaced: the processes of the host are asked to stop. When the fault
  // heals, those that still run are killed, the files outside the volumes return to what they were
  // before the first start, and the processes start again. No effect if the host has no power, or
  // without `World::allow_recreation`.
  struct Recreate {
    static constexpr FaultKind kind = FaultKind::recreate;
    HostId host;
    InjectedFault apply(WorldImpl& world) const;
  };

  static constexpr FaultKind kind = FaultKind::new_disk;
  HostId host;
  InjectedFault apply(WorldImpl& world) const;
};

// Syncs report success and do nothing, so a power loss can undo what they should have covered.
struct IgnoredSyncs {
  static constexpr FaultKind kind = FaultKind::ignored_sync;
  HostId host = 0;
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

// Reads of files fail with `io_error`.
struct ReadError {
  static constexpr FaultKind kind = FaultKind::read_error;
  HostId host = 0;
  std::string files = {};
  InjectedFault apply(WorldImpl& world) const;
};

namespace detail {

// A swizzle that ends early if it is healed.
struct HealableSwizzle {
  static constexpr FaultKind kind = FaultKind::swizzle;
  Swizzle swizzle;
  InjectedFault apply(WorldImpl& world) const;
};

}  // namespace detail

// These stay in place until they are healed.
using LastingFault =
    std::variant<Refuse, Delay, Cut, Partition, Split, OnlyRing, Crash, PowerLoss, Loss, Duplicate,
                 Reorder, Hold, Throttle, Clog, Pause, ClockDrift, PortTaken, NoDescriptors,
                 ShortIo, NameTrouble, SlowDisk, StalledDisk, DiskError, FullDisk, TornWrites,
                 MisdirectedWrites, NewDisk, IgnoredSyncs, ReadError, Upgrade, Filter, DeadAddress,
                 NewAddress, Suspend, Hup::InsideMessage, NewDisk::Recreate>;

// These are over at once, or end by themselves.
using InstantFault =
    std::variant<RefuseConnect, Hup, HupAny, Swizzle, ClockStep, BitFlip, ResetFlows, ForgetFlows>;

}  // namespace piccolo
