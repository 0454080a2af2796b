#pragma once

// Everything that happened in one run, as a value that does not depend on its world. Report pages,
// captures and comparisons are made from it.
//
// It takes about 56 bytes per event and 200 per packet, and the payloads. `RecordLimits` bounds it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/net_sim/packet_tap.hpp"
#include "piccolo/net_sim/trace.hpp"
#include "piccolo/sim/client_operation.hpp"
#include "piccolo/sim/detail/log_line.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

struct RecordedHost {
  std::string name;
  Address v4;
  Address v6;
};

struct RecordedProcess {
  std::string name;
  HostId host = 0;
  bool client = false;  // faults only affect its links
};

enum class PacketEnd : std::uint8_t { under_way, arrived, lost };

struct RecordedPacket {
  PacketView view;             // as sent, without payload
  std::size_t payload_at = 0;  // in `Recording::payloads`
  std::size_t payload_bytes = 0;
  bool duplicate = false;         // created by the network
  bool retransmission = false;    // TCP: some of its bytes, its SYN or its FIN was sent before
  std::uint64_t sent_event = 0;   // numbers in the trace
  std::uint64_t ended_event = 0;  // unless under way
  PacketEnd end = PacketEnd::under_way;
  TimePoint ended_at;
  std::string message = {};  // from `Simulation::describe_messages`; one printable line
};

struct RecordedFault {
  FaultKind kind = FaultKind::refuse;
  TimePoint from;
  TimePoint until;            // equal to `from` for faults without a duration
  std::string text;           // "isolate n2 for 3s"
  std::vector<HostId> hosts;  // that it affects
  std::string remark = {};    // names the connection that a hang-up has ended

  // The text and the remark, for people.
  std::string shown() const;
};

// The task that an event made ready, and its process.
struct RecordedWake {
  std::uint64_t event = 0;  // its number in the trace
  ProcessId process = 0;
  std::string task;
};

struct RecordLimits {
  std::size_t events = 4'000'000;
  std::size_t packets = 1'000'000;
  std::size_t lines = 1'000'000;
  std::size_t payload_bytes = std::size_t{256} << 20U;
  std::size_t wakes = 0;                             // only needed to compare runs
  std::size_t text_bytes = std::size_t{128} << 20U;  // of all lines
};

struct Recording {
  std::string world;
  std::string scenario;  // as TOML
  RunResult result;
  WallTime wall_start;  // time of the hosts' wall clocks at the start
  std::vector<RecordedHost> hosts;
  std::vector<RecordedProcess> processes;
  std::vector<TraceEvent> events;  // the index is the number of the event
  std::vector<LogLine> lines;
  std::vector<RecordedPacket> packets;  // in the order in which they were sent
  std::vector<std::byte> payloads;
  std::vector<RecordedFault> faults;
  std::vector<RecordedWake> wakes;  // by event; not written to files
  bool truncated = false;           // the run exceeded the limits: only its beginning was recorded
  LogLevel log_level = LogLevel::debug;     // lower levels were not recorded
  std::vector<ClientOperation> operations;  // in the order of their calls; not in JSON Lines
};

// Runs the seed and records the run, with log lines of `level` and higher. Throws the exceptions of
// `run_world`.
Recording record_world(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                       LogLevel level = LogLevel::debug, const RecordLimits& limits = {});

// The line as `replay` prints it.
std::string format_log_line(const Recording& recording, const LogLine& line);

}  // namespace piccolo::sim
