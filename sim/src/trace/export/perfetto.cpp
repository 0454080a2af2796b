// The Trace Event Format:
// https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "piccolo/sim/detail/export.hpp"
#include "trace/export/packet_words.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t world_pid = 1;  // for events without a host
constexpr std::size_t wire_tid = 1;   // for the packets of a host
constexpr std::size_t first_tid = 2;  // for the first program

std::size_t pid_of(HostId host) { return world_pid + 1 + host; }

// The format uses microseconds; the decimal places are nanoseconds.
double micros(TimePoint at) { return static_cast<double>(at.time_since_epoch().count()) / 1000; }

class Writer {
 public:
  Writer(const Recording& recording, const ByteSink& sink) : recording_(recording), sink_(sink) {}

  void write() {
    const Json about{{"program", "piccolo"},
                     {"world", recording_.world},
                     {"seed", std::to_string(recording_.result.seed)},
                     {"trace_hash", fmt::format("{:016x}", recording_.result.trace_hash)}};
    // The events are written one by one, because all of them together would take too much memory.
    sink_(R"({"displayTimeUnit":"ns","otherData":)" + json_text(about) + ",\n\"traceEvents\":[");
    names();
    faults();
    lines();
    packets();
    if (recording_.result.violation) violation(*recording_.result.violation);
    sink_("\n]}\n");
  }

 private:
  // `rest`: all members after the name and the phase.
  void event(std::string_view name, std::string_view phase, const Json& rest) {
    Json json{{"name", name}, {"ph", phase}};
    json.update(rest);
    sink_((first_ ? "\n" : ",\n") + json_text(json));
    first_ = false;
  }

  void name(std::string_view what, std::size_t pid, std::size_t tid, std::string_view is) {
    event(what, "M", {{"pid", pid}, {"tid", tid}, {"args", {{"name", is}}}});
  }

  void order(std::string_view what, std::size_t pid, std::size_t tid, std::size_t place) {
    event(what, "M", {{"pid", pid}, {"tid", tid}, {"args", {{"sort_index", place}}}});
  }

  void names() {
    name("process_name", world_pid, 0, "world " + recording_.world);
    order("process_sort_index", world_pid, 0, 0);
    for (HostId host = 0; host < recording_.hosts.size(); ++host) {
      name("process_name", pid_of(host), 0, recording_.hosts[host].name);
      order("process_sort_index", pid_of(host), 0, host + 1);
      name("thread_name", pid_of(host), wire_tid, "packets");
    }
    for (ProcessId process = 0; process < recording_.processes.size(); ++process) {
      const RecordedProcess& of = recording_.processes[process];
      name("thread_name", pid_of(of.host), first_tid + process, of.name);
    }
  }

  // Faults can overlap, so each has its own track on each host that it affects.
  void faults() {
    for (std::size_t index = 0; index < recording_.faults.size(); ++index) {
      const RecordedFault& fault = recording_.faults[index];
      if (fault.hosts.empty()) show(fault, index, world_pid);
      for (const HostId host : fault.hosts) show(fault, index, pid_of(host));
    }
  }

  void show(const RecordedFault& fault, std::size_t index, std::size_t pid) {
    const auto place = [&](TimePoint at) {
      return Json{{"cat", "fault"},
                  {"id2", {{"local", fmt::format("f{}", index)}}},
                  {"pid", pid},
                  {"tid", 0},
                  {"ts", micros(at)}};
    };
    event(fault.shown(), "b", place(fault.from));
    event(fault.shown(), "e", place(fault.until));
  }

  void lines() {
    for (const LogLine& line : recording_.lines) {
      if (!line.process || *line.process >= recording_.processes.size()) {
        instant(line, "g", world_pid, 0);
        continue;
      }
      const HostId host = recording_.processes[*line.process].host;
      instant(line, "t", pid_of(host), first_tid + *line.process);
    }
  }

  void instant(const LogLine& line, std::string_view scope, std::size_t pid, std::size_t tid) {
    Json args{{"event", line.event}};
    if (line.kind == LineKind::log) args["level"] = log_level_name(line.level);
    if (line.connection) args["connection"] = *line.connection;
    event(line.text, "i",
          {{"cat", line_kind_name(line.kind)},
           {"s", scope},
           {"pid", pid},
           {"tid", tid},
           {"ts", micros(line.at)},
           {"args", std::move(args)}});
  }

  // An arrow needs a slice at both ends. Slices of one thread must not overlap, so they last for
  // one nanosecond.
  void packets() {
    for (std::size_t index = 0; index < recording_.packets.size(); ++index) {
      const RecordedPacket& packet = recording_.packets[index];
      const bool arrived = packet.end == PacketEnd::arrived;
      slice(packet, packet.view.from, packet.view.at, fate_of(packet));
      if (!arrived) continue;
      flow("s", index, packet.view.from, packet.view.at);
      slice(packet, packet.view.to, packet.ended_at, "arrived");
      flow("f", index, packet.view.to, packet.ended_at);
    }
  }

  static std::string_view fate_of(const RecordedPacket& packet) {
    switch (packet.end) {
      case PacketEnd::lost:
        return "lost";
      case PacketEnd::under_way:
        return "in flight when the run ended";
      case PacketEnd::arrived:
        break;
    }
    return "sent";
  }

  void slice(const RecordedPacket& packet, HostId host, TimePoint at, std::string_view fate) {
    const bool lost = packet.end == PacketEnd::lost;
    event((lost ? "lost: " : "") + packet_words(packet), "X",
          {{"cat", "packet"},
           {"pid", pid_of(host)},
           {"tid", wire_tid},
           {"ts", micros(at)},
           {"dur", 0.001},
           {"args",
            {{"from", packet.view.source.to_string()},
             {"to", packet.view.destination.to_string()},
             {"flow", packet.view.flow},
             {"fate", fate},
             {"duplicate", packet.duplicate},
             {"retransmission", packet.retransmission}}}});
  }

  void flow(std::string_view phase, std::size_t id, HostId host, TimePoint at) {
    Json rest{{"cat", "packet"}};
    if (phase == "f") rest["bp"] = "e";
    rest.update({{"id", id}, {"pid", pid_of(host)}, {"tid", wire_tid}, {"ts", micros(at)}});
    event("packet", phase, rest);
  }

  void violation(const Violation& violation) {
    event("violation of " + violation.invariant, "i",
          {{"cat", "violation"},
           {"s", "g"},
           {"pid", world_pid},
           {"tid", 0},
           {"ts", micros(TimePoint(violation.at))},
           {"args", {{"detail", violation.detail}, {"explanation", violation.full_text()}}}});
  }

  const Recording& recording_;
  const ByteSink& sink_;
  bool first_ = true;
};

}  // namespace

void write_perfetto(const Recording& recording, const ByteSink& sink) {
  Writer(recording, sink).write();
}

}  // namespace piccolo::sim
