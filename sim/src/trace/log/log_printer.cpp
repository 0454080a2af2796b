#include "piccolo/sim/detail/log_printer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "faults/readable_faults.hpp"
#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

constexpr HostId no_host = static_cast<HostId>(-1);
constexpr std::size_t indent = 20;     // columns before the text
constexpr std::size_t width_min = 40;  // on narrower terminals, wrapped lines are not readable

LogDetail detail_of(LineKind kind) {
  switch (kind) {
    case LineKind::note:
    case LineKind::fault:
    case LineKind::process:
      return LogDetail::faults;
    case LineKind::log:
      return LogDetail::logs;
    case LineKind::connect:
    case LineKind::stream:
      return LogDetail::streams;
    case LineKind::listen:
    case LineKind::data:
    case LineKind::datagram:
    case LineKind::storage:
      return LogDetail::data;
  }
  return LogDetail::data;
}

bool is_shown(const LogLine& line, LogDetail detail) {
  const bool is_failure = line.kind == LineKind::stream && line.text.starts_with("stream with ");
  if (detail == LogDetail::requests && (line.is_request_or_reply || is_failure)) return true;
  const LogDetail needed = line.has_message  ? LogDetail::streams
                           : line.is_routine ? LogDetail::logs
                                             : detail_of(line.kind);
  return needed <= (detail > LogDetail::packets ? LogDetail::logs : detail);
}

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '.';
}

// Whether the text contains the name as a whole word.
bool names(std::string_view text, std::string_view name) {
  for (std::size_t at = text.find(name); at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    const bool begins = at == 0 || !is_name_character(text[at - 1]);
    if (begins && (end == text.size() || !is_name_character(text[end]))) return true;
  }
  return false;
}

bool names_any_host(const World& world, std::string_view text) {
  for (HostId host = 0; host < world.host_count(); ++host) {
    if (names(text, world.host_name(host))) return true;
  }
  return false;
}

// Not red, which marks failures.
std::string_view color_of(HostId host) {
  constexpr std::array<std::string_view, 8> colors{"\x1b[36m", "\x1b[33m", "\x1b[32m", "\x1b[35m",
                                                   "\x1b[34m", "\x1b[96m", "\x1b[93m", "\x1b[92m"};
  return host == no_host ? "\x1b[1m" : colors[host % colors.size()];
}

std::size_t line_end(std::string_view text, std::size_t width) {
  if (text.size() <= width) return text.size();
  const std::size_t space = text.rfind(' ', width);
  return space == std::string_view::npos || space == 0 ? width : space;
}

std::string wrapped(std::string_view text, std::size_t width) {
  std::string lines;
  for (;;) {
    const std::size_t end = line_end(text, width);
    lines += text.substr(0, end);
    text.remove_prefix(
        std::min(text.size(), end + (end < text.size() && text[end] == ' ' ? 1 : 0)));
    if (text.empty()) return lines;
    lines += "\n" + std::string(indent, ' ');
  }
}

std::string flags_text(const TcpFlags& flags) {
  std::string text;
  const auto add = [&text](bool set, std::string_view name) {
    if (!set) return;
    if (!text.empty()) text += '-';
    text += name;
  };
  add(flags.syn, "SYN");
  add(flags.fin, "FIN");
  add(flags.rst, "RST");
  add(flags.probe, "PROBE");
  add(flags.ack, "ACK");
  return text;
}

std::string tcp_text(const PacketView& packet) {
  const TcpView& tcp = packet.tcp;
  std::string text = fmt::format("{} {} > {}", flags_text(tcp.flags), packet.source.to_string(),
                                 packet.destination.to_string());
  if (packet.payload_bytes > 0) {
    text += fmt::format(" bytes {}..{}", tcp.sequence, tcp.sequence + packet.payload_bytes);
  }
  if (tcp.flags.ack && !tcp.flags.syn) text += fmt::format(" ack {}", tcp.acknowledged);
  return text;
}

}  // namespace

std::string packet_text(const PacketView& packet) {
  switch (packet.protocol) {
    case PacketProtocol::tcp:
      return tcp_text(packet);
    case PacketProtocol::udp:
      return fmt::format("datagram {} > {} {} bytes", packet.source.to_string(),
                         packet.destination.to_string(), packet.payload_bytes);
    case PacketProtocol::icmp:
      return fmt::format("port unreachable {} > {}", packet.source.address.to_string(),
                         packet.destination.address.to_string());
  }
  return {};
}

LogPrinter::LogPrinter(Sink sink, LogOptions options)
    : LogObserver(options.level, options.detail == LogDetail::data ||
                                     options.detail == LogDetail::packets ||
                                     options.detail == LogDetail::requests),
      sink_(std::move(sink)),
      options_(std::move(options)) {}

LogPrinter::LogPrinter(Sink sink, LogLevel level)
    : LogPrinter(std::move(sink), LogOptions{.level = level}) {}

void LogPrinter::follow(World& world) {
  LogObserver::follow(world);
  if (trace_sink_ != nullptr) world.watch_trace(trace_sink_);
  if (options_.detail == LogDetail::packets) world.tap_packets(this);
}

bool LogPrinter::selects_name(std::string_view name) const {
  return options_.hosts.empty() || std::ranges::find(options_.hosts, name) != options_.hosts.end();
}

bool LogPrinter::selects(const LogLine& line) const {
  if (!in_time_span(line.at) || !is_shown(line, options_.detail)) return false;
  if (line.kind == LineKind::log && line.level < options_.level) return false;
  if (options_.hosts.empty()) return true;
  if (line.process) {
    return selects_name(world().process_name(*line.process)) ||
           selects_name(world().host_name(world().process_host(*line.process)));
  }
  const auto is_named = [&line](const std::string& name) { return names(line.text, name); };
  return std::ranges::any_of(options_.hosts, is_named) || !names_any_host(world(), line.text);
}

void LogPrinter::line(LogLine line) {
  if (!selects(line)) return;
  const HostId host = line.process ? world().process_host(*line.process) : no_host;
  const std::string who = line.process ? one_line(world().process_name(*line.process)) : "*";
  if (!options_.is_exact && line.kind == LineKind::fault) line.text = readable_fault(line.text);
  if (!options_.is_exact && line.mark == LineMark::undone)
    line.text = without_loss_number(line.text);
  const std::string text = printed_text(line);
  // Only these can have several lines, each of which gets the time. In others, a line break is part
  // of a name.
  const bool has_lines = line.kind == LineKind::note || line.kind == LineKind::log;
  std::string_view rest = text;
  do {
    const std::string_view first = rest.substr(0, has_lines ? rest.find('\n') : rest.size());
    print(line.at, host, who, std::string(first));
    rest.remove_prefix(std::min(first.size() + 1, rest.size()));
  } while (!rest.empty());
}

void LogPrinter::program_called(ProcessId process, std::string_view text) {
  if (!traces_calls()) return;
  LogLine made;
  made.at = now();
  made.kind = LineKind::process;
  made.process = process;
  made.text = text;
  line(std::move(made));
}

void LogPrinter::program_refused(ProcessId process, std::string_view call) {
  if (traces_calls()) program_called(process, fmt::format("not simulated: {}", call));
}

void LogPrinter::packet(const PacketView& packet) noexcept {
  const std::string& from = world().host_name(packet.from);
  const std::string& to = world().host_name(packet.to);
  if (!in_time_span(packet.at) || !(selects_name(from) || selects_name(to))) return;
  const std::string message = message_texts().packet(packet);
  const auto print_at = [&](HostId host, std::string_view step) {
    print(
        packet.at, host, world().host_name(host),
        fmt::format("{} {}{}{}", step, packet_text(packet), message.empty() ? "" : ": ", message));
  };
  switch (packet.step) {
    case PacketStep::sent:
      return print_at(packet.from, fmt::format("-> {}", to));
    case PacketStep::duplicated:
      return print_at(packet.from, fmt::format("=> {} (a duplicate)", to));
    case PacketStep::arrived:
      return print_at(packet.to, fmt::format("<- {}", from));
    case PacketStep::lost:
      return print_at(packet.from, fmt::format("-x {} (lost)", to));
  }
}

void LogPrinter::print(TimePoint at, HostId host, std::string_view who, std::string text) const {
  text = one_line(text);
  if (options_.width >= width_min) text = wrapped(without_secrets(text), options_.width - indent);
  if (!options_.colors) return sink_(format_log_line(at, who, text));
  const std::string time = format_seconds(at.time_since_epoch());
  sink_(fmt::format("\x1b[2m{:>12}\x1b[0m  {}{:<5}\x1b[0m {}", time, color_of(host), who, text));
}

}  // namespace piccolo::sim
