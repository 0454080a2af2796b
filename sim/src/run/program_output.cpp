#include "run/program_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "faults/stable_sort.hpp"
#include "run/sanitizer_lines.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t bytes_per_program = std::size_t{2} << 20U;
constexpr std::size_t last_words_max = 8;  // lines
constexpr std::size_t line_characters_max = 300;
constexpr std::size_t program_files_max = 256;
constexpr std::size_t refusals_per_program = 32;

void add_bounded(std::set<std::string, std::less<>>& texts, std::string_view text) {
  if (texts.size() < refusals_per_program) texts.insert(cut_line(text, line_characters_max));
}

std::string shown_line(std::string text) {
  std::ranges::replace(text, '\t', ' ');
  return cut_line(text, line_characters_max);
}

}  // namespace

Failure::Section timeline(std::string heading, std::vector<TimedLine> lines) {
  return {std::move(heading), stably_sorted(std::move(lines), &TimedLine::at)};
}

void ProgramOutput::started(ProcessId process) {
  programs_[process].new_lines = 0;
  programs_[process].is_running = true;
  programs_[process].is_summary_new = false;
}

void ProgramOutput::loaded(std::string_view path) {
  if (files_.size() < program_files_max && !files_.contains(path)) files_.emplace(path);
}

void ProgramOutput::printed(ProcessId process, std::string_view line, TimePoint now) {
  constexpr std::size_t utf8_bytes_max = 4;
  line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
  if (line.empty()) return;
  line = line.substr(0, utf8_bytes_max * (line_characters_max + 1));
  Program& program = programs_[process];
  program.last_active = now;
  if (is_sanitizer_summary(line)) {
    program.summary = Line{now, now, std::string(line)};
    program.is_summary_new = true;
  }
  std::deque<Line>& lines = program.lines;
  if (!lines.empty() && lines.back().text == line) {
    lines.back().at = now;
    ++lines.back().times;
    program.new_lines = std::max<std::size_t>(program.new_lines, 1);
    return;
  }
  lines.push_back({now, now, std::string(line)});
  for (program.bytes += sizeof(Line) + line.size(); program.bytes > bytes_per_program;
       lines.pop_front())
    program.bytes -= sizeof(Line) + lines.front().text.size();
  program.new_lines = std::min(program.new_lines + 1, last_words_max);
}

void ProgramOutput::exited(ProcessId process, int code, const World& world, std::uint64_t seed) {
  Program& program = programs_[process];
  program.is_running = false;
  program.last_exit = Exit{world.now(), code};
  program.last_active = world.now();
  const bool is_helper = helpers_.contains(process);
  if (!program.failing_since) program.failing_since = world.now();
  if (code == 0) program.failing_since.reset();
  if (is_helper && code == 0) {
    program.lines.clear();
    program.bytes = program.new_lines = 0;
  }
  if (is_helper || code == 0) return;
  RunWarning once;
  once.exits = 1;
  if (program.new_lines > 0) {
    const Line& last =
        program.is_summary_new && program.summary ? *program.summary : program.lines.back();
    once.last_lines.push_back({seed, cut_line(last.text, line_characters_max)});
  }
  const auto [found, is_new] = program.errors.try_emplace(code);
  RunWarning& warning = found->second;
  if (is_new) {
    warning.text = fmt::format("{} ended with exit code {}", world.process_name(process), code);
    warning.runs = 1;
  }
  warning.add(once);
}

// A program that is killed between its failing starts keeps failing for the same reason.
void ProgramOutput::killed(ProcessId process) {
  const auto found = programs_.find(process);
  if (found != programs_.end() && found->second.is_running) found->second.failing_since.reset();
}

void ProgramOutput::refused(ProcessId process, std::string_view call) {
  add_bounded(programs_[process].refused, call);
}

void ProgramOutput::probed(ProcessId process, std::string_view call) {
  add_bounded(programs_[process].probed, call);
}

void ProgramOutput::hit_limit(ProcessId process, std::string_view what) {
  add_bounded(programs_[process].limits, what);
}

std::string ProgramOutput::last_words(ProcessId process) const {
  const auto found = programs_.find(process);
  if (found == programs_.end()) return {};
  const std::deque<Line>& lines = found->second.lines;
  std::string text;
  for (std::size_t at = lines.size() - found->second.new_lines; at < lines.size(); ++at)
    text += "\n" + lines[at].text;
  return text;
}

Failure::Section ProgramOutput::refusals(const World& world, ProcessId subject) const {
  Failure::Section section;
  for (const auto& [process, program] : programs_) {
    for (const std::string& limit : program.limits)
      section.lines.push_back({{}, fmt::format("{}: {}", world.process_name(process), limit)});
    auto calls = program.refused;
    if (process == subject || program.failing_since)
      calls.insert(program.probed.begin(), program.probed.end());
    if (calls.empty()) continue;
    section.lines.push_back(
        {{},
         fmt::format("{} used an unsimulated feature, which may be the cause: {}",
                     world.process_name(process), fmt::join(calls, "; "))});
  }
  return section;
}

Failure::Section ProgramOutput::sanitizer_summaries(const World& world, ProcessId subject) const {
  constexpr std::size_t others_max = 3;
  std::vector<TimedLine> found;
  std::size_t others = 0;
  for (const auto& [process, program] : programs_) {
    if (!program.summary || (process != subject && ++others > others_max)) continue;
    found.push_back({program.summary->at,
                     world.process_name(process) + ": " + shown_line(program.summary->text)});
  }
  Failure::Section section = timeline(std::string(sanitizer_heading), std::move(found));
  section.is_in_detail = false;
  return section;
}

Failure::Section ProgramOutput::describe(const std::string& name, const Program& program,
                                         std::size_t lines_max) {
  std::string exit;
  const bool has_printed_since = program.last_exit && !program.lines.empty() &&
                                 program.lines.back().at > program.last_exit->at;
  if (program.last_exit && program.last_exit->code != 0 && !has_printed_since) {
    exit = fmt::format(" (exit code {} at {} s)", program.last_exit->code,
                       format_seconds(program.last_exit->at.time_since_epoch()));
  }
  if (program.lines.empty() && !exit.empty())
    return {{}, {{{}, fmt::format("{} printed nothing{}", name, exit)}}};
  std::vector<TimedLine> shown;
  const std::size_t size = program.lines.size();
  for (std::size_t at = size - std::min(size, lines_max); at < size; ++at) {
    const Line& line = program.lines[at];
    shown.push_back({line.at, shown_line(line.text)});
    if (line.times > 1) shown.back().text += fmt::format(" ({} times)", line.times);
  }
  return timeline(fmt::format("last lines of {}{}", name, exit), std::move(shown));
}

ProcessId ProgramOutput::subject_of(const Failure& failure) const {
  if (failure.process && programs_.contains(*failure.process)) return *failure.process;
  const auto last_active = [](const auto& each) { return each.second.last_active; };
  return std::ranges::max_element(programs_, {}, last_active)->first;
}

// A node that exits with an error says why itself. Otherwise a helper such as `ready`, or another
// node, may know more.
std::vector<Failure::Section> ProgramOutput::last_lines(const World& world,
                                                        ProcessId subject) const {
  constexpr std::size_t subject_lines = 6;
  constexpr std::size_t other_lines = 2;
  constexpr std::size_t others_max = 3;
  std::vector sections{describe(world.process_name(subject), programs_.at(subject), subject_lines)};
  const bool is_node = !clients_.contains(subject) && !helpers_.contains(subject);
  if (is_node && failing_since(subject) && !programs_.at(subject).lines.empty()) return sections;
  std::vector<std::tuple<bool, Duration, ProcessId>> order;
  for (const auto& [process, program] : programs_) {
    if (process != subject)
      order.emplace_back(clients_.contains(process), world.now() - program.last_active, process);
  }
  std::ranges::sort(order);
  std::size_t shown = 0;
  for (const auto& [is_client, idle, process] : order) {
    Failure::Section part =
        describe(world.process_name(process), programs_.at(process), other_lines);
    if (!part.lines.empty() && ++shown <= others_max) sections.push_back(std::move(part));
  }
  return sections;
}

std::vector<TimedLine> ProgramOutput::lines_around(TimePoint cause, const World& world) const {
  constexpr std::ptrdiff_t each_side = 3;
  constexpr Duration distance_max = std::chrono::seconds(3);
  std::vector<TimedLine> near;
  for (const auto& [process, program] : programs_) {
    const std::deque<Line>& lines = program.lines;
    const auto later = std::ranges::upper_bound(lines, cause, {}, &Line::first_at);
    const auto end = later == lines.end() ? later : later + 1;
    for (auto line = later - std::min(each_side, later - lines.begin()); line != end; ++line) {
      const TimePoint at = line->at <= cause ? line->at : line->first_at;
      if (std::chrono::abs(at - cause) > distance_max) continue;
      near.push_back({at, world.process_name(process) + ": " + shown_line(line->text)});
    }
  }
  near = stably_sorted(std::move(near), &TimedLine::at);
  const auto later = std::ranges::upper_bound(near, std::optional(cause), {}, &TimedLine::at);
  return {later - std::min(each_side, later - near.begin()),
          later + std::min(each_side, near.end() - later)};
}

std::vector<TimedLine> ProgramOutput::lines_of_nodes(TimePoint from, TimePoint until,
                                                     const World& world) const {
  constexpr std::ptrdiff_t shown_max = 3;
  std::vector<TimedLine> found;
  for (const auto& [process, program] : programs_) {
    if (clients_.contains(process) || helpers_.contains(process)) continue;
    for (const Line& line : program.lines) {
      // The lines of the setup have the time 0.
      if (line.at > from && line.at <= until)
        found.push_back({line.at, world.process_name(process) + ": " + shown_line(line.text)});
    }
  }
  found = stably_sorted(std::move(found), &TimedLine::at);
  return {found.end() - std::min(shown_max, std::ssize(found)), found.end()};
}

std::vector<RunWarning> ProgramOutput::warnings(const World& world, std::uint64_t seed,
                                                const std::set<ProcessId>& judged) const {
  std::vector<RunWarning> all;
  for (const auto& [process, program] : programs_) {
    for (const auto& [code, warning] : program.errors) {
      all.push_back(warning);
      all.back().is_expected =
          clients_.contains(process) || judged.contains(process) || world.failure().has_value();
    }
    for (const std::string& limit : program.limits)
      all.push_back({.text = world.process_name(process) + ": " + limit, .runs = 1, .seed = seed});
    for (const std::string& call : program.refused) {
      all.push_back({.text = fmt::format("{} used an unsimulated feature: {}",
                                         world.process_name(process), call),
                     .runs = 1,
                     .is_refusal = true});
    }
  }
  return all;
}

}  // namespace piccolo::sim
