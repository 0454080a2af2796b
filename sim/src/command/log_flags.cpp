#include "command/log_flags.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "command/seed_flags.hpp"
#include "command/terminal.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/rpc/detail/message_shapes.hpp"
#include "piccolo/sim/usage.hpp"
#include "run/world_names.hpp"

namespace piccolo::sim {
namespace {

constexpr std::array<std::string_view, 7> details{"faults",  "logs",     "streams", "data",
                                                  "packets", "syscalls", "requests"};

// Printed time before and after the moment of `--around`.
constexpr Duration around_by = std::chrono::seconds(1);

LogLevel level_in(std::string_view text) {
  if (const auto level = parse_log_level(text)) return *level;
  throw UsageError(fmt::format(
      "--log-level: `{}` is not a log level; use trace, debug, info, warn, error or off", text));
}

LogDetail detail_in(std::string_view text) {
  const auto found = find_name(text, details);
  if (found) return static_cast<LogDetail>(*found);
  throw UsageError(fmt::format("--detail: unknown detail `{}`; {}", text, found.error()));
}

BreakAt break_in(std::string_view text) {
  const auto event = number_in(text, 10);
  if (event || text == "failure") return {event};
  throw UsageError(
      fmt::format("--break: `{}` is not an event number; use 0 or more, or `failure`", text));
}

void check_hosts(const LogFlags& flags, const ChosenWorld& chosen, std::uint64_t seed) {
  if (flags.hosts.empty()) return;
  const std::vector<std::string> names = world_names(*chosen.world, chosen.scenario, seed);
  for (const std::string& host : flags.hosts) {
    const auto found = find_name(host, names);
    if (found) continue;
    throw UsageError(fmt::format("--host: no host `{}` in this world; {}", host, found.error()));
  }
}

}  // namespace

std::string default_detail() {
  return rpc::detail::known_requests().empty() ? "streams" : "requests";
}

TimePoint time_in(std::string_view option, std::string_view text) {
  const auto time = parse_duration(text);
  if (time && time->count() >= 0) return TimePoint(*time);
  throw UsageError(
      fmt::format("{}: `{}` is not a valid time; use one such as 12.3s or 1500ms", option, text));
}

void add_log_level_flag(args::Command& command, LogFlags& flags) {
  command
      .add_option(
          "--log-level", flags.log_level,
          "Lowest log level to print for a single run: trace, debug, info, warn, error or off")
      ->type_name("LEVEL")
      ->default_str(flags.log_level);
}

void add_log_selection_flags(args::Command& command, LogFlags& flags) {
  add_log_level_flag(command, flags);
  command
      .add_option("--detail", flags.detail,
                  "What to print: faults, logs, streams, data or packets, each including the "
                  "previous ones; or requests or syscalls, each together with the logs")
      ->type_name("DETAIL")
      ->default_str(flags.detail);
  command.add_option("--around", flags.around, "Print only events within one second of this time")
      ->type_name("TIME")
      ->default_str("none");
  command.add_option("--until", flags.until, "Print nothing after this time")
      ->type_name("TIME")
      ->default_str("none");
  command
      .add_option("--host", flags.hosts, "Hide lines about other hosts or processes; repeatable")
      ->type_name("NAME")
      ->default_str("none");
}

void add_log_flags(args::Command& command, LogFlags& flags) {
  add_log_selection_flags(command, flags);
  command.add_flag("--step", flags.step,
                   "Pause at each line and read a command; `?` lists all commands");
  command
      .add_option_function(
          "--break", [&flags](const std::string& text) { flags.break_at = break_in(text); },
          "Raise SIGTRAP for a debugger at this event number, or at the `failure`")
      ->type_name("EVENT")
      ->default_str("none");
}

LogOptions log_options(const LogFlags& flags, const ChosenWorld& chosen, std::uint64_t seed) {
  check_hosts(flags, chosen, seed);
  LogOptions options;
  options.level = level_in(flags.log_level);
  options.detail = detail_in(flags.detail);
  options.hosts = flags.hosts;
  if (flags.around) {
    const TimePoint at = time_in("--around", *flags.around);
    options.from = TimePoint(std::max(at.time_since_epoch() - around_by, Duration(0)));
    options.until = saturating_add(at, around_by);
  }
  if (flags.until) {
    options.until = std::min(options.until, time_in("--until", *flags.until));
  }
  options.colors = wants_colors(STDOUT_FILENO);
  options.width = columns_of(STDOUT_FILENO);
  return options;
}

}  // namespace piccolo::sim
