#include "workers/crash_report.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <map>
#include <optional>
#include <string_view>

#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "results/failure_text.hpp"
#include "results/simulator_limits.hpp"
#include "run/stack_text.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t detail_max = 4096;
constexpr std::size_t log_lines = 10;

using Lines = std::vector<std::string_view>;

Lines lines_of(std::string_view text) {
  Lines lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    if (!std::ranges::all_of(line, [](unsigned char c) { return std::isspace(c) != 0; })) {
      lines.push_back(line);
    }
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

// The index of the line that names the error. For a sanitizer this is the summary, because its
// first line contains addresses.
std::optional<std::size_t> error_line(const Lines& lines) {
  for (const std::string_view mark :
       {"runtime error: ", "SUMMARY: ", "ERROR: ", "Assertion ", "terminate called"}) {
    for (std::size_t line = lines.size(); line-- > 0;) {
      if (lines[line].find(mark) != std::string_view::npos) return line;
    }
  }
  if (lines.empty()) return std::nullopt;
  return lines.size() - 1;
}

// libstdc++ reports an exception in two lines.
std::string headline(const Lines& lines) {
  constexpr std::string_view what = "  what():  ";
  const auto line = error_line(lines);
  if (!line) return {};
  std::string text(lines[*line]);
  const bool goes_on = *line + 1 < lines.size() && lines[*line + 1].starts_with(what) &&
                       text.starts_with("terminate called");
  if (goes_on) text.append(": ").append(lines[*line + 1].substr(what.size()));
  return text;
}

// The last lines, as many as fit.
Failure::Section section(std::string title, const Lines& lines, std::size_t lines_max) {
  std::size_t first = lines.size();
  std::size_t bytes = 0;
  while (first > 0 && lines.size() - first < lines_max &&
         bytes + lines[first - 1].size() + 1 <= detail_max) {
    bytes += lines[--first].size() + 1;
  }
  Failure::Section found{std::move(title), {}};
  for (; first < lines.size(); ++first) found.lines.push_back({{}, std::string(lines[first])});
  return found;
}

// Finding the functions takes time, and the same bug often has the same stack, so they are cached.
const std::vector<std::string>& functions_of(const std::vector<void*>& frames) {
  static std::map<std::vector<void*>, std::vector<std::string>> known;
  const auto [found, is_new] = known.try_emplace(frames);
  if (is_new) found->second = stack_text(frames, LibraryFrames::skipped);
  return found->second;
}

// With the position of the run, the last log lines, standard error and the stack.
RunResult aborted_run(std::uint64_t seed, const WorkerDeath& death, Failure::Origin origin,
                      std::string message) {
  RunResult run;
  run.seed = seed;
  run.totals.runs = 1;
  run.totals.events = death.events;
  run.totals.virtual_time = death.virtual_time;
  run.violation = violation_of(origin, origin == Failure::Origin::worker_hang ? "hang" : "crash",
                               std::move(message), death.virtual_time);
  std::vector<Failure::Section>& sections = run.violation->failure.sections;
  if (death.events > 0) {
    const std::string position =
        fmt::format("in {} at {}, after event {}", death.place.empty() ? "no process" : death.place,
                    format_duration(death.virtual_time), death.events - 1);
    sections.push_back(section("", {position}, 1));
  }
  sections.push_back(section("last log lines", lines_of(death.log), log_lines));
  if (const Lines errors = lines_of(death.errors); errors.size() > 1)
    sections.push_back(section("standard error", errors, errors.size()));
  // From its first second on, a long computation has its stack in standard error.
  if (const Lines busy = lines_of(death.busy_thread);
      origin == Failure::Origin::worker_hang && death.errors.empty() && !busy.empty())
    sections.push_back(section("busiest thread", busy, busy.size()));
  const std::vector<std::string>& stack = functions_of(death.frames);
  sections.push_back(section("stack", Lines(stack.begin(), stack.end()), stack.size()));
  describe_failure(run);
  return run;
}

const char* signal_name(int signal) noexcept {
  switch (signal) {
    case SIGSEGV:
      return "SIGSEGV";
    case SIGBUS:
      return "SIGBUS";
    case SIGFPE:
      return "SIGFPE";
    case SIGILL:
      return "SIGILL";
    case SIGABRT:
      return "SIGABRT";
    case SIGTRAP:
      return "SIGTRAP";
    case SIGKILL:
      return "SIGKILL";
    case SIGTERM:
      return "SIGTERM";
    default:
      return nullptr;
  }
}

}  // namespace

WorkerDeath::WorkerDeath(const WorkerProcess& worker)
    : status(worker.status()), errors(worker.errors()) {
  const WorkerRecord& record = worker.record();
  lost_socket = record.lost_socket;
  virtual_time = Duration(record.virtual_time);
  events = record.events;
  if (record.process[0] != '\0') {
    place = fmt::format("process {} on host {}", record.process.data(), record.host.data());
  }
  log.assign(record.log.data(), std::min(record.log_bytes, record.log.size()));
  if (const os::BusyThread& busy = record.busy_thread; busy.ticks > 0) {
    busy_thread.assign(busy.text.begin(), std::ranges::find(busy.text, '\0'));
    is_polling = busy.is_polling;
  }
  frames.assign(record.frames.begin(),
                record.frames.begin() + static_cast<std::ptrdiff_t>(
                                            std::min(record.frame_count, record.frames.size())));
}

std::string cause_of_death(int status) {
  if (!WIFSIGNALED(status)) return "exit code " + std::to_string(WEXITSTATUS(status));
  const int signal = WTERMSIG(status);
  const char* const name = signal_name(signal);
  return name != nullptr ? name : "signal " + std::to_string(signal);
}

RunResult crashed_run(std::uint64_t seed, const WorkerDeath& death) {
  const Lines errors = lines_of(death.errors);
  const auto& stack = functions_of(death.frames);
  std::string detail = cause_of_death(death.status);
  if (death.lost_socket) {
    detail = "the program closed a file descriptor that it did not open";
  } else if (const std::string text = headline(errors); !text.empty()) {
    detail += ": " + text.substr(0, detail_max);
  } else if (!stack.empty()) {
    detail += " in " + stack.front();
  }
  return aborted_run(seed, death, Failure::Origin::worker_crash, std::move(detail));
}

RunResult hanging_run(std::uint64_t seed, const WorkerDeath& death, Duration patience) {
  if (const std::size_t at = death.errors.rfind(piccolo::detail::may_wait_in_loop);
      at != std::string::npos) {
    const std::size_t begin = death.errors.rfind('\n', at) + 1;
    return unfinished_run(
        seed, death.errors.substr(begin, death.errors.find_last_not_of('\n') + 1 - begin));
  }
  return aborted_run(seed, death, Failure::Origin::worker_hang,
                     fmt::format("did not end within {} of real time", format_duration(patience)));
}

RunResult slow_run(std::uint64_t seed, const WorkerDeath& death, Duration patience) {
  std::string text =
      fmt::format("the run was still advancing at {} s when it reached its limit of {} of CPU time",
                  format_seconds(death.virtual_time), format_duration(patience));
  if (death.is_polling) {
    std::string thread = death.busy_thread;
    thread.insert(std::min(thread.find('\n'), thread.size()),
                  "; if that loop should have ended, find out why it has not; otherwise let it "
                  "sleep, or allow more time with --seed-timeout");
    return unfinished_run(seed, text + ", with a busy loop of " + thread);
  }
  text += "; raise --seed-timeout, or use a shorter --duration";
  if (!death.busy_thread.empty()) text += "\nthe busiest thread was " + death.busy_thread;
  return unfinished_run(seed, std::move(text));
}

}  // namespace piccolo::sim
