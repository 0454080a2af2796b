#include "process/race_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "machine/code_origin.hpp"
#include "machine/guard.hpp"
#include "process/crash.hpp"
#include "process/process.hpp"
#include "process/program_name.hpp"

namespace piccolo::posix {
namespace {

// The detector writes each of these by itself.
constexpr std::string_view first_line = "WARNING: DATA RACE";
constexpr std::string_view last_line = "==================\n";
constexpr std::size_t report_bytes_max = 16 << 10;

// Each access has a heading, and two lines for each frame:
//   Previous write at 0x00c000012345 by goroutine 7:
//     main.add()
//         /src/main.go:21 +0x3c
// The place is the same whichever access came first.
std::pair<std::string, std::string> place_and_accesses(std::string_view report,
                                                       CodeOrigin last_kept) {
  constexpr int frames_max = 4;
  std::string place;
  std::string accesses;
  std::string_view function;
  int frames = 0;
  for (const auto part : std::views::split(report.substr(0, report.find("\nGoroutine ")), '\n')) {
    const std::string_view line(part.begin(), part.end());
    if (line.starts_with("      ")) {
      if (origin_of_go_function(function) > last_kept || ++frames > frames_max) continue;
      const std::string_view path = line.substr(0, line.rfind(" +0x"));
      const std::string frame =
          fmt::format("{} at {}", function, path.substr(path.find_last_of("/ ") + 1));
      if (frames == 1 && (place.empty() || " in " + frame < place)) place = " in " + frame;
      accesses += "\n  " + frame;
    } else if (line.starts_with("  ")) {
      function = line.substr(2, line.rfind("()") - 2);
    } else if (!line.empty()) {
      accesses.append("\n").append(line);
      frames = 0;
    }
  }
  return {place, accesses};
}

}  // namespace

void watch_for_race_report(Process& process, const Thread& thread, std::uint64_t data,
                           std::size_t size) {
  const bool is_in_report = process.race_reporter == thread.id;
  if (!is_in_report && (size != first_line.size() || !process.memory->has_go_shadow())) return;
  std::string text(std::min(size, report_bytes_max), '\0');
  if (!copy_from_program(std::as_writable_bytes(std::span(text)), data)) return;
  if (!is_in_report) {
    if (text == first_line) process.race_reporter = thread.id;
  } else if (text != last_line) {
    process.race_report += text.substr(0, report_bytes_max - process.race_report.size());
  } else {
    process.race_reporter = 0;
    const std::string report = std::exchange(process.race_report, {});
    auto [place, accesses] = place_and_accesses(report, CodeOrigin::own);
    if (place.empty())
      std::tie(place, accesses) = place_and_accesses(report, CodeOrigin::primitive);
    const std::string what =
        fmt::format("`{}` has a data race", program_name(process.started_with));
    fail_as_crash(process, thread.cpu, {what, {}, place, accesses});
  }
}

}  // namespace piccolo::posix
