#include "run/program_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t lines_per_program = 8;
constexpr std::size_t programs_shown = 8;
constexpr std::size_t line_characters_max = 300;
constexpr std::size_t program_files_max = 256;
constexpr std::size_t refusals_per_program = 32;

}  // namespace

void ProgramOutput::started(ProcessId process) { programs_[process].new_lines = 0; }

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
  std::deque<Line>& lines = program.lines;
  if (!lines.empty() && lines.back().text == line) {
    lines.back().at = now;
    ++lines.back().times;
    program.new_lines = std::max<std::size_t>(program.new_lines, 1);
    return;
  }
  if (lines.size() == lines_per_program) lines.pop_front();
  lines.push_back({now, std::string(line)});
  program.new_lines = std::min(program.new_lines + 1, lines.size());
}

void ProgramOutput::exited(ProcessId process, int code, const World& world, std::uint64_t seed) {
  Program& program = programs_[process];
  program.last_exit = Exit{world.now(), code};
  program.last_active = world.now();
  const bool is_helper = helpers_.contains(process);
  if (is_helper && code == 0) program.lines.clear();
  if (is_helper || code == 0) return;
  RunWarning once;
  once.exits = 1;
  if (program.new_lines > 0)
    once.last_lines.push_back({seed, printable(program.lines.back().text, line_characters_max)});
  const auto [found, is_new] = program.errors.try_emplace(code);
  RunWarning& warning = found->second;
  if (is_new) {
    warning.text = fmt::format("{} ended with exit code {}", world.process_name(process), code);
    warning.runs = 1;
  }
  warning.add(once);
}

void ProgramOutput::refused(ProcessId process, std::string_view call) {
  auto& calls = programs_[process].refused;
  if (calls.size() < refusals_per_program) calls.insert(printable(call, line_characters_max));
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

std::string ProgramOutput::refusals(const World& world) const {
  std::string text;
  for (const auto& [process, program] : programs_) {
    if (program.refused.empty()) continue;
    text += fmt::format("\n{} used an unsimulated feature, which may be the cause: {}",
                        world.process_name(process), fmt::join(program.refused, "; "));
  }
  return text;
}

std::string ProgramOutput::describe(const std::string& name, const Program& program) {
  std::string exit;
  const bool has_printed_since = program.last_exit && !program.lines.empty() &&
                                 program.lines.back().at > program.last_exit->at;
  if (program.last_exit && program.last_exit->code != 0 && !has_printed_since) {
    exit = fmt::format(" (exit code {} at {} s)", program.last_exit->code,
                       format_seconds(program.last_exit->at.time_since_epoch()));
  }
  if (program.lines.empty())
    return exit.empty() ? "" : fmt::format("\n{} printed nothing{}", name, exit);
  std::string text = fmt::format("\nlast lines of {}{}:", name, exit);
  for (const Line& line : program.lines) {
    std::string shown = line.text;
    std::ranges::replace(shown, '\t', ' ');
    text += fmt::format("\n{:>12}  {}", format_seconds(line.at.time_since_epoch()),
                        printable(shown, line_characters_max));
    if (line.times > 1) text += fmt::format(" ({} times)", line.times);
  }
  return text;
}

// First comes the program that the invariant names, and then the one that was active last: most
// often, it is the one that has failed.
std::string ProgramOutput::last_lines(const World& world, std::string_view invariant) const {
  std::vector<std::pair<Duration, ProcessId>> order;
  order.reserve(programs_.size());
  for (const auto& [process, program] : programs_) {
    const bool is_named = invariant.starts_with(world.process_name(process) + " ");
    order.emplace_back(is_named ? Duration::min() : world.now() - program.last_active, process);
  }
  std::ranges::sort(order);
  std::string text;
  std::size_t shown = 0;
  for (const auto& [idle, process] : order) {
    const std::string part = describe(world.process_name(process), programs_.at(process));
    if (!part.empty() && ++shown <= programs_shown) text += part;
  }
  return text;
}

std::vector<RunWarning> ProgramOutput::warnings(const World& world) const {
  std::vector<RunWarning> all;
  for (const auto& [process, program] : programs_) {
    for (const auto& [code, warning] : program.errors) all.push_back(warning);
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
