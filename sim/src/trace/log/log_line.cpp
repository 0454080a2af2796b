#include "piccolo/sim/detail/log_line.hpp"

#include <fmt/format.h>

#include <array>

namespace piccolo::sim {

std::string_view line_kind_name(LineKind kind) noexcept {
  constexpr std::array<std::string_view, 10> names{"note",     "fault",   "process", "log",
                                                   "listen",   "connect", "stream",  "data",
                                                   "datagram", "storage"};
  return names[static_cast<std::size_t>(kind)];
}

std::string printed_text(const LogLine& line) {
  if (line.kind == LineKind::fault) return "fault: " + line.text;
  if (line.kind != LineKind::log || line.level < LogLevel::warn) return line.text;
  return fmt::format("{}: {}", log_level_name(line.level), line.text);
}

std::string format_log_line(TimePoint at, std::string_view who, std::string_view text) {
  return fmt::format("{:>12}  {:<5} {}", format_seconds(at.time_since_epoch()), who, text);
}

}  // namespace piccolo::sim
