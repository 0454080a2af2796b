#include "program_states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "run/run_facts.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t last_line_max = 300;  // characters

bool differ_only_in_digits(std::string_view one, std::string_view other) {
  const auto is_kept = [](char c) { return c < '0' || c > '9'; };
  for (;;) {
    const auto left = std::ranges::find_if(one, is_kept) - one.begin();
    const auto right = std::ranges::find_if(other, is_kept) - other.begin();
    one.remove_prefix(static_cast<std::size_t>(left));
    other.remove_prefix(static_cast<std::size_t>(right));
    if (one.empty() || other.empty() || one.front() != other.front()) return one == other;
    one.remove_prefix(1);
    other.remove_prefix(1);
  }
}

// Drops each word that has a digit, such as a time, a process id or an address.
std::string without_numbers(std::string_view text) {
  std::string kept;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, std::min(text.find(' '), text.size() - 1) + 1);
    if (word.find_first_of("0123456789") == std::string_view::npos) kept += word;
    text.remove_prefix(word.size());
  }
  return kept;
}

}  // namespace

// Faults can keep a program from loading its libraries, which has the same exit code.
bool ProgramState::lacks_program() const noexcept {
  constexpr int exit_not_executable = 126;
  if (!last_exit) return false;
  const std::string& line = last_exit->last_line;
  return (last_exit->code == exit_not_found && line.ends_with("not found")) ||
         (last_exit->code == exit_not_executable && line.ends_with(": Permission denied"));
}

// Later starts may evaluate text that a fault has damaged.
bool ProgramState::has_syntax_error() const noexcept {
  return starts_of_command == 1 && last_exit && last_exit->code == 2 &&
         last_exit->last_line.starts_with("sh: ") &&
         last_exit->last_line.contains(": Syntax error: ") &&
         !last_exit->last_line.contains(": eval: ");
}

std::string ProgramState::describe_exit() const {
  if (!last_exit) return {};
  if (last_exit->last_line.empty()) return fmt::format("{}, without any output", last_exit->code);
  const std::string& error = last_exit->error;
  return fmt::format("{}, after `{}`", last_exit->code,
                     error.empty() ? sim::cut_line(last_exit->last_line, last_line_max) : error);
}

std::string ProgramState::describe_recovery() const {
  if (starts == 0) return "it has not started, because clients are still running";
  std::string text = has_failed() ? "its last exit code was " + describe_exit() : "";
  if (running_since && errors_in_recovery == 0) {
    text += fmt::format("{}it started at {} s and has not exited", text.empty() ? "" : "; ",
                        format_seconds(running_since->time_since_epoch()));
  }
  return text;
}

std::string ProgramState::describe_command() const {
  return fmt::format("{}: `{}`", command.place, sim::cut_line(command.text, 200));
}

void ProgramStates::program_started(ProcessId process) {
  if (!states_.contains(process)) return;
  ProgramState& program = states_.at(process);
  ++program.starts;
  ++program.starts_of_command;
  program.running_since = world_.now();
  program.last_line.clear();
  program.is_held = false;
  errors_[process].started();
}

void ProgramStates::program_printed(ProcessId process, std::string_view line) {
  constexpr std::string_view blanks = " \t\r";
  constexpr std::size_t utf8_bytes_max = 4;
  const std::size_t first = line.find_first_not_of(blanks);
  if (first == std::string_view::npos || !states_.contains(process)) return;
  errors_[process].printed(line);
  line = line.substr(first, line.find_last_not_of(blanks) + 1 - first);
  line = line.substr(0, utf8_bytes_max * (last_line_max + 1));
  ProgramState& program = states_.at(process);
  if (!differ_only_in_digits(line, program.last_line)) program.last_line_since = world_.now();
  program.last_line = line;
}

void ProgramStates::program_exited(ProcessId process, int code) {
  if (!states_.contains(process)) return;
  ProgramState& program = states_.at(process);
  const Duration uptime = world_.now() - program.running_since.value_or(world_.now());
  program.last_exit = {code, uptime, program.last_line};
  program.running_since.reset();
  if (code != 0) find_error(process);
  note_first_exit(process, code);
  if (code != 0 && is_recovering_) ++program.errors_in_recovery;
  using enum sim::ProgramSection::Restart;
  const auto found = policies_.find(process);
  if (found == policies_.end() || found->second.restart == always) return;
  const Policy& policy = found->second;
  program.has_finished = code == 0 && !policy.is_server && !program.is_stopping;
  program.is_held = !program.has_finished && !is_recovering_ && (code == 0 || policy.restart == no);
}

// The errors of a shell are its last line. Patterns of `known` may quote the last line, too.
void ProgramStates::find_error(ProcessId process) {
  ProgramState& program = states_.at(process);
  if (program.lacks_program() || program.has_syntax_error()) return;
  std::string with_last_line = program.describe_exit();
  program.last_exit->error = errors_[process].failed();
  if (std::string with_error = program.describe_exit(); with_error != with_last_line)
    simulation_.known_alias(std::move(with_error), std::move(with_last_line));
}

// Numbers can tell errors apart, as `errno 5` does, or differ at each exit, as a time does. An
// error that has come twice with the same numbers is of the first kind.
void ProgramStates::note_first_exit(ProcessId process, int code) {
  constexpr std::size_t errors_max = 1000;
  auto& first_exits = first_exits_[process];
  if (code == 0) return first_exits.clear();
  const std::string text = states_.at(process).describe_exit();
  const auto same = first_exits.find({code, text});
  const bool is_repeated = same != first_exits.end();
  if (!is_repeated && first_exits.size() < errors_max)
    first_exits.try_emplace({code, text}, world_.now());
  const auto like = first_exits.try_emplace({code, without_numbers(text)}, world_.now()).first;
  simulation_.facts().same_error_since[process] = (is_repeated ? same : like)->second;
}

void ProgramStates::read(const StreamEnd& end, std::span<const std::byte> bytes) {
  if (!bytes.empty()) errors_[end.process].went_on();
}

void ProgramStates::listening(ProcessId process, const Endpoint& /*local*/) {
  errors_[process].went_on();
  if (const auto found = policies_.find(process); found != policies_.end())
    found->second.is_server = true;
}

void ProgramStates::process_asked_to_stop(ProcessId process) {
  if (policies_.contains(process)) states_.at(process).is_stopping = true;
}

// A success before a crash says nothing about the files that the next start finds, and a node
// that was asked to stop may end in any way.
void ProgramStates::process_ended(ProcessId process, bool killed) {
  if (!states_.contains(process)) return;
  if (killed) errors_[process].killed();
  ProgramState& program = states_.at(process);
  if (killed && program.running_since) first_exits_.erase(process);
  program.running_since.reset();
  if (std::exchange(program.is_stopping, false) || !program.has_failed()) program.last_exit.reset();
}

}  // namespace piccolo::programs
