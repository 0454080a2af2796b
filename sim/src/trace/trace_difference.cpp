#include "trace/trace_difference.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "secrets/masking.hpp"
#include "trace/event_text.hpp"

namespace piccolo::sim {
namespace {

bool same_event(const TraceEvent& one, const TraceEvent& other) {
  return one.at == other.at && one.kind == other.kind && one.subject == other.subject &&
         one.a == other.a && one.b == other.b && one.c == other.c;
}

bool same_line(const LogLine& one, const LogLine& other) {
  // The events cover the bytes of messages, and older files have only their sizes as text.
  const bool is_message = one.kind == LineKind::data || one.kind == LineKind::datagram;
  return one.at == other.at && one.event == other.event && one.kind == other.kind &&
         one.level == other.level && one.process == other.process &&
         one.connection == other.connection &&
         (is_message || one.text == other.text ||
          without_secrets(one.text) == without_secrets(other.text));  // a file has none
}

bool has_all_events(const Recording& recording) {
  Trace again;
  for (const TraceEvent& event : recording.events)
    again.record(event.at, event.kind, event.subject, event.a, event.b, event.c);
  return again.hash() == recording.result.trace_hash;
}

// The first line from `at` on, without program logs below the level.
std::size_t next_line(const Recording& recording, std::size_t at, LogLevel level) {
  const auto is_compared = [level](const LogLine& line) {
    return line.kind != LineKind::log || line.level >= level;
  };
  const auto from = recording.lines.begin() + static_cast<std::ptrdiff_t>(at);
  return static_cast<std::size_t>(std::find_if(from, recording.lines.end(), is_compared) -
                                  recording.lines.begin());
}

std::optional<TraceComparison::Lines> first_lines_to_differ(const Recording& one,
                                                            const Recording& other) {
  const LogLevel level = std::max(one.log_level, other.log_level);
  TraceComparison::Lines at;
  for (;; ++at.one, ++at.other) {
    at.one = next_line(one, at.one, level);
    at.other = next_line(other, at.other, level);
    const bool one_ended = at.one == one.lines.size();
    const bool other_ended = at.other == other.lines.size();
    if (one_ended && other_ended) return std::nullopt;
    if (one_ended || other_ended) return at;
    if (!same_line(one.lines[at.one], other.lines[at.other])) return at;
  }
}

// The task that the event made ready; null if there is none.
const RecordedWake* wake_of(const Recording& recording, std::uint64_t event) {
  const auto wake = std::ranges::lower_bound(recording.wakes, event, {}, &RecordedWake::event);
  return wake != recording.wakes.end() && wake->event == event ? &*wake : nullptr;
}

// A program's line is logged just before its event. Null for other events.
const LogLine* line_printed_at(const Recording& recording, std::uint64_t number) {
  const TraceEvent& event = recording.events[number];
  const auto after = std::ranges::lower_bound(recording.lines, number, {}, &LogLine::event);
  if (event.kind != EventKind::printed || after == recording.lines.begin()) return nullptr;
  const LogLine& line = *(after - 1);
  const bool is_its_line =
      line.kind == LineKind::log && line.event + 1 == number && line.process == event.subject;
  return is_its_line ? &line : nullptr;
}

// "1.872s n1 resumes `...` at line 23", or the event itself if it made no task ready.
std::string tell(const Recording& recording, std::uint64_t number) {
  if (number >= recording.events.size()) return "end of the run";
  const TraceEvent& event = recording.events[number];
  const std::string when = format_duration(event.at.time_since_epoch());
  if (const RecordedWake* const wake = wake_of(recording, number)) {
    return fmt::format("{} {} resumes {}", when, recording.processes[wake->process].name,
                       wake->task);
  }
  if (const LogLine* const line = line_printed_at(recording, number)) {
    constexpr std::size_t characters_max = 200;
    return fmt::format("{} {} prints `{}`", when, recording.processes[event.subject].name,
                       cut_line(line->text, characters_max));
  }
  // Recordings that were read from a file have no wakes.
  if (event.kind == EventKind::event && recording.wakes.empty()) {
    return fmt::format("{} another event", when);
  }
  return fmt::format("{} {}", when, EventText(recording).tell(event));
}

// The last log line before the event; only lines of the process that the event resumed, if any.
std::string last_line(const Recording& recording, std::uint64_t event) {
  const RecordedWake* const wake = wake_of(recording, event);
  const LogLine* const own =
      event < recording.events.size() ? line_printed_at(recording, event) : nullptr;
  const auto after = std::ranges::lower_bound(recording.lines, event, {}, &LogLine::event);
  for (auto line = after; line != recording.lines.begin();) {
    --line;
    if (wake != nullptr && line->process != wake->process) continue;
    if (&*line == own) continue;
    if (line->kind <= LineKind::log) return format_log_line(recording, *line);
  }
  return "nothing";
}

}  // namespace

TraceComparison compare_traces(const Recording& one, const Recording& other) {
  TraceComparison found;
  const auto [here, there] = std::ranges::mismatch(one.events, other.events, &same_event);
  found.alike = static_cast<std::uint64_t>(here - one.events.begin());
  const bool one_ended = here == one.events.end();
  const bool other_ended = there == other.events.end();
  const bool is_truncated =
      (one_ended && !has_all_events(one)) || (other_ended && !has_all_events(other));
  found.events_differ = !(one_ended && other_ended) && !is_truncated;
  found.beyond = is_truncated && one.result.trace_hash != other.result.trace_hash;
  if (found.equal()) found.lines = first_lines_to_differ(one, other);
  return found;
}

std::string tell_difference(const Recording& one, const Recording& other) {
  const TraceComparison found = compare_traces(one, other);
  if (found.beyond) {
    return fmt::format("the first {} events of the compared runs are equal", found.alike);
  }
  if (found.equal()) return "the compared runs have equal traces";
  return fmt::format(
      "the compared runs first differ at event {}:\n  {}\n  {}\nthe last line before it:\n  {}",
      found.alike, tell(one, found.alike), tell(other, found.alike), last_line(one, found.alike));
}

}  // namespace piccolo::sim
