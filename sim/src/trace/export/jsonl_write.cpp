#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "piccolo/sim/detail/export.hpp"
#include "run/failure.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

std::int64_t count(TimePoint at) { return at.time_since_epoch().count(); }

std::string hex(std::span<const std::byte> bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  text.reserve(2 * bytes.size());
  for (const std::byte byte : bytes) {
    text += digits[std::to_integer<std::size_t>(byte >> 4U)];
    text += digits[std::to_integer<std::size_t>(byte & std::byte{15})];
  }
  return text;
}

Json run_line(const Recording& recording) {
  return {{"type", "run"},
          {"format", 1},
          {"program", "piccolo"},
          {"world", recording.world},
          {"seed", recording.result.seed},
          {"wall_start_ns", recording.wall_start.time_since_epoch().count()},
          {"log_level", log_level_name(recording.log_level)},
          {"truncated", recording.truncated},
          {"scenario", recording.scenario}};
}

Json host_line(HostId id, const RecordedHost& host) {
  return {{"type", "host"},
          {"host", id},
          {"name", host.name},
          {"v4", host.v4.to_string()},
          {"v6", host.v6.to_string()}};
}

Json process_line(ProcessId id, const RecordedProcess& process) {
  return {{"type", "process"},
          {"process", id},
          {"name", process.name},
          {"host", process.host},
          {"client", process.client}};
}

Json fault_line(const RecordedFault& fault) {
  Json line{{"type", "fault"},
            {"kind", fault_kind_name(fault.kind)},
            {"from_ns", count(fault.from)},
            {"until_ns", count(fault.until)},
            {"hosts", fault.hosts},
            {"text", fault.text}};
  if (!fault.remark.empty()) line["remark"] = fault.remark;
  return line;
}

Json event_line(std::uint64_t number, const TraceEvent& event) {
  return {{"type", "event"},
          {"number", number},
          {"at_ns", count(event.at)},
          {"kind", event_kind_name(event.kind)},
          {"subject", event.subject},
          {"a", event.a},
          {"b", event.b},
          {"c", event.c}};
}

Json line_line(const LogLine& line) {
  Json json{{"type", "line"},
            {"at_ns", count(line.at)},
            {"event", line.event},
            {"kind", line_kind_name(line.kind)}};
  if (line.kind == LineKind::log) json["level"] = log_level_name(line.level);
  if (line.process) json["process"] = *line.process;
  if (line.connection) json["connection"] = *line.connection;
  json["text"] = clipped(line.text);
  return json;
}

Json tcp_fields(const TcpView& tcp) {
  Json flags = Json::array();
  if (tcp.flags.syn) flags.push_back("syn");
  if (tcp.flags.ack) flags.push_back("ack");
  if (tcp.flags.fin) flags.push_back("fin");
  if (tcp.flags.rst) flags.push_back("rst");
  if (tcp.flags.probe) flags.push_back("probe");
  Json ranges = Json::array();
  for (std::size_t index = 0; index < tcp.selective_count; ++index) {
    ranges.push_back(Json::array({tcp.selective[index].begin, tcp.selective[index].end}));
  }
  return {{"connection_end", tcp.to == Role::server ? "client" : "server"},
          {"flags", std::move(flags)},
          {"sequence", tcp.sequence},
          {"acknowledged", tcp.acknowledged},
          {"limit", tcp.limit},
          {"sacked", std::move(ranges)}};
}

Json udp_fields(const UdpView& udp) {
  return {{"datagram", udp.datagram},
          {"fragment", udp.fragment},
          {"fragments", udp.fragments},
          {"offset", udp.offset}};
}

Json packet_line(const Recording& recording, const RecordedPacket& packet) {
  constexpr std::array<std::string_view, 3> protocols{"tcp", "udp", "icmp"};
  constexpr std::array<std::string_view, 3> ends{"under_way", "arrived", "lost"};
  const PacketView& view = packet.view;
  Json json{{"type", "packet"},
            {"at_ns", count(view.at)},
            {"event", packet.sent_event},
            {"protocol", protocols[static_cast<std::size_t>(view.protocol)]},
            {"from", view.from},
            {"to", view.to},
            {"source", view.source.to_string()},
            {"destination", view.destination.to_string()},
            {"flow", view.flow},
            {"wire_bytes", view.wire_bytes},
            {"payload_bytes", view.payload_bytes},
            {"duplicate", packet.duplicate},
            {"retransmission", packet.retransmission},
            {"end", ends[static_cast<std::size_t>(packet.end)]}};
  if (packet.end != PacketEnd::under_way) {
    json["end_ns"] = count(packet.ended_at);
    json["end_event"] = packet.ended_event;
  }
  json.update(view.protocol == PacketProtocol::tcp ? tcp_fields(view.tcp) : udp_fields(view.udp));
  const auto payload =
      std::span(recording.payloads).subspan(packet.payload_at, packet.payload_bytes);
  if (!payload.empty()) json["payload"] = hex(payload);
  if (!packet.message.empty()) json["message"] = packet.message;
  return json;
}

Json result_line(const Recording& recording) {
  const RunResult& result = recording.result;
  Json violation;
  if (result.violation) {
    violation = {{"invariant", result.violation->invariant},
                 {"detail", clipped(result.violation->detail)},
                 {"explanation", clipped(result.violation->full_text())},
                 {"at_ns", result.violation->at.count()},
                 {"liveness", result.violation->liveness},
                 {"origin", origin_name(*result.violation)}};
  }
  return {{"type", "result"},
          {"trace_hash", fmt::format("{:016x}", result.trace_hash)},
          {"events", recording.events.size()},
          {"virtual_ns", result.totals.virtual_time.count()},
          {"violation", std::move(violation)}};
}

}  // namespace

void write_jsonl(const Recording& recording, const ByteSink& sink) {
  const auto put = [&sink](const Json& line) { sink(json_text(line) + '\n'); };
  put(run_line(recording));
  for (HostId host = 0; host < recording.hosts.size(); ++host) {
    put(host_line(host, recording.hosts[host]));
  }
  for (ProcessId process = 0; process < recording.processes.size(); ++process) {
    put(process_line(process, recording.processes[process]));
  }
  for (const RecordedFault& fault : recording.faults) put(fault_line(fault));
  auto packet = recording.packets.begin();
  auto line = recording.lines.begin();
  // Writes all packets and lines that belong after event `number`.
  const auto put_until = [&](std::uint64_t number) {
    for (; packet != recording.packets.end() && packet->sent_event <= number; ++packet) {
      put(packet_line(recording, *packet));
    }
    for (; line != recording.lines.end() && line->event <= number; ++line) put(line_line(*line));
  };
  for (std::uint64_t number = 0; number < recording.events.size(); ++number) {
    put(event_line(number, recording.events[number]));
    put_until(number);
  }
  put_until(UINT64_MAX);
  put(result_line(recording));
}

}  // namespace piccolo::sim
