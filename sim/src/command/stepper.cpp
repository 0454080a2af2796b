#include "command/stepper.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "run/world_names.hpp"

namespace piccolo::sim {
namespace {

constexpr std::string_view help =
    "  n         go to the next line; an empty line repeats the last command\n  f         go to "
    "the next fault\n  e [N]     go to the next event of the trace, or to event N\n  t TIME    go "
    "to a virtual time, such as 12.3s\n  h NAME    show the current state of a host\n  c         "
    "continue to the end\n  q         quit\n";

struct Words {
  std::string_view first;
  std::string_view rest;
};

Words words_of(std::string_view text) {
  const auto trim = [](std::string_view of) {
    while (!of.empty() && of.front() == ' ') of.remove_prefix(1);
    while (!of.empty() && (of.back() == ' ' || of.back() == '\r')) of.remove_suffix(1);
    return of;
  };
  text = trim(text);
  const std::size_t end = std::min(text.find(' '), text.size());
  return {text.substr(0, end), trim(text.substr(end))};
}

// It could not pause at packets.
LogOptions without_packets(LogOptions options) {
  if (options.detail == LogDetail::packets) options.detail = LogDetail::data;
  return options;
}

}  // namespace

Stepper::Stepper(LogOptions options, Print print, Ask ask)
    : LogPrinter([this](std::string_view line) { print_(std::string(line) + "\n"); },
                 without_packets(std::move(options))),
      print_(std::move(print)),
      ask_(std::move(ask)) {}

void Stepper::follow(World& world) {
  LogPrinter::follow(world);
  world.watch_trace(this);
}

void Stepper::recorded(std::uint64_t number, const TraceEvent& event) noexcept {
  event_ = number;
  const bool is_reached = (stop_at_ == StopAt::event && number >= target_event_) ||
                          (stop_at_ == StopAt::time && event.at >= target_time_);
  if (!is_reached) return;
  print_(fmt::format("{:>12}  event {}: {} of {}\n", format_seconds(event.at.time_since_epoch()),
                     number, event_kind_name(event.kind), event.subject));
  pause(number);
}

void Stepper::line(LogLine line) {
  if (stop_at_ == StopAt::quit) return;
  const bool pauses = (stop_at_ == StopAt::line && selects(line)) ||
                      (stop_at_ == StopAt::fault && line.kind == LineKind::fault);
  const std::uint64_t event = line.event;
  LogPrinter::line(std::move(line));
  if (pauses) pause(event);
}

void Stepper::pause(std::uint64_t event) {
  for (;;) {
    print_(fmt::format("[{} event {}] ", format_seconds(world().now().time_since_epoch()), event));
    std::optional<std::string> command = ask_();
    if (!command) {
      print_("\n");
      return leave();
    }
    if (words_of(*command).first.empty()) command = last_.empty() ? "n" : last_;
    last_ = *command;
    if (execute(*command)) return;
  }
}

bool Stepper::execute(std::string_view command) {
  const auto [word, rest] = words_of(command);
  if (word == "h" || word == "host") return show_host(rest);
  if (word == "e" || word == "event") return go_to_event(rest);
  if (word == "t" || word == "time") return go_to_time(rest);
  if (word == "q" || word == "quit") {
    leave();
    return true;
  }
  if (word == "n" || word == "next")
    stop_at_ = StopAt::line;
  else if (word == "f" || word == "fault")
    stop_at_ = StopAt::fault;
  else if (word == "c" || word == "continue")
    stop_at_ = StopAt::never;
  else {
    print_(word == "?" || word == "help"
               ? std::string(help)
               : fmt::format("unknown command `{}`; `?` lists all commands\n", word));
    return false;
  }
  return true;
}

bool Stepper::go_to_event(std::string_view number) {
  std::uint64_t wanted = event_ + 1;
  if (!number.empty()) {
    const char* const end = number.data() + number.size();
    const auto [stop, error] = std::from_chars(number.data(), end, wanted);
    if (error != std::errc() || stop != end || wanted <= event_) {
      print_(fmt::format("`{}` is not a later event; use a number above {}\n", number, event_));
      return false;
    }
  }
  target_event_ = wanted;
  stop_at_ = StopAt::event;
  return true;
}

bool Stepper::go_to_time(std::string_view time) {
  const auto wanted = parse_duration(time);
  if (!wanted || TimePoint(*wanted) <= world().now()) {
    print_(fmt::format("`{}` is not a later time; use one after {}, such as 12.3s\n", time,
                       format_duration(world().now().time_since_epoch())));
    return false;
  }
  target_time_ = TimePoint(*wanted);
  stop_at_ = StopAt::time;
  return true;
}

bool Stepper::show_host(std::string_view name) const {
  const auto host = find_host(world(), name);
  print_(host ? world().tell_host(*host) : host.error() + "\n");
  return false;
}

void Stepper::leave() {
  stop_at_ = StopAt::quit;
  world().report_failure("stopped", "the run was stopped before its end");
}

}  // namespace piccolo::sim
