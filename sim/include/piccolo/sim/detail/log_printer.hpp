#pragma once

// Prints the log of a run while it runs, one line at a time:
//     1.204000  n2     connected to 10.0.0.1:19919

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/packet_tap.hpp"
#include "piccolo/sim/detail/log_observer.hpp"

namespace piccolo::sim {

// Each level includes those before it, except for the last two.
enum class LogDetail : std::uint8_t {
  faults,    // faults, processes, and notes about the run
  logs,      // lines logged by programs
  streams,   // connects, their failures, ends of streams, described messages
  data,      // ports, reads, writes, datagrams
  packets,   // every packet: sent, duplicated, arrived, lost
  syscalls,  // `logs`, and the system calls of existing programs
  requests,  // `logs`, the messages that are sent, and streams that fail
};

struct LogOptions {
  LogLevel level = LogLevel::debug;  // lowest level of lines logged by programs
  LogDetail detail = LogDetail::streams;
  // Only lines from this time span; both ends are included.
  TimePoint from{};
  TimePoint until = TimePoint::max();
  // Only lines of these hosts or processes, faults that name them, and lines that name no host.
  // Empty: all lines.
  std::vector<std::string> hosts{};
  bool colors = false;    // ANSI, one colour per host
  std::size_t width = 0;  // longer lines are wrapped and indented; 0: never
  bool is_exact = true;   // otherwise faults have rounded times, and losses have no numbers
};

class LogPrinter : public LogObserver, public PacketTap {
 public:
  using Sink = std::function<void(std::string_view line)>;  // without a newline
  LogPrinter(Sink sink, LogOptions options);
  LogPrinter(Sink sink, LogLevel level);

  // Also sends the trace of the run to `sink`, which must outlive the run. Call it before the run.
  void forward_trace_to(TraceSink& sink) noexcept { trace_sink_ = &sink; }
  // Virtual time; for the sink.
  TimePoint now() const noexcept { return world().now(); }

  void follow(World& world) override;
  void packet(const PacketView& packet) noexcept override;
  bool traces_calls() const override { return options_.detail == LogDetail::syscalls; }
  void program_called(ProcessId process, std::string_view text) override;
  void program_refused(ProcessId process, std::string_view call) override;

 protected:
  // Prints the line if the options select it.
  void line(LogLine line) override;
  bool selects(const LogLine& line) const;

 private:
  bool in_time_span(TimePoint at) const noexcept {
    return at >= options_.from && at <= options_.until;
  }
  bool selects_name(std::string_view name) const;
  void print(TimePoint at, HostId host, std::string_view who, std::string text) const;

  Sink sink_;
  LogOptions options_;
  TraceSink* trace_sink_ = nullptr;
};

// "SYN 10.0.0.1:40000 > 10.0.0.2:19919", "datagram ...", "port unreachable ...".
std::string packet_text(const PacketView& packet);

}  // namespace piccolo::sim
