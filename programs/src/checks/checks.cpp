#include "checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <utility>

#include "assertion_line.hpp"
#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

Checks::Checks(sim::Simulation& simulation) : simulation_(simulation) {
  simulation_.world().add_observer(*this);
}

// At the front, so that a variable of the user replaces it.
void Checks::prepare(posix::Executable& program) {
  program.environment.insert(program.environment.begin(),
                             fmt::format("ANTITHESIS_SDK_LOCAL_OUTPUT={}", posix::assertions_path));
}

void Checks::add(ProcessId process, Source source) {
  printers_[process].source = source;
  if (source == Source::client && !std::exchange(has_clients_, true))
    simulation_.progress([this] { return acknowledged_; });
}

void Checks::program_started(ProcessId process) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  found->second = {.source = found->second.source};
  if (found->second.source == Source::final) acked_.begin_attempt();
}

void Checks::program_wrote(ProcessId process, const ProgramLine& line) {
  if (simulation_.world().failure()) return;
  count_output(process, line);
  if (line.is_assertion) return take_assertion(process, line);
  if (line.end == ProgramLine::End::too_long)
    simulation_.warn(judge_.who(process) + " printed a line of more than 4 MiB; it was truncated");
  const auto found = printers_.find(process);
  if (found != printers_.end()) take_printed(process, found->second, line);
}

// Printing takes no virtual time, so only the real time of a seed would end a program like `yes`.
void Checks::count_output(ProcessId process, const ProgramLine& line) {
  constexpr std::size_t lines_max = 3'000'000;
  constexpr std::size_t bytes_max = std::size_t{256} << 20U;
  Output& output = outputs_[process];
  output.bytes +=
      line.end == ProgramLine::End::too_long ? ProgramLine::bytes_max : line.text.size();
  if (++output.lines <= lines_max && output.bytes <= bytes_max) return;
  simulation_.reject(
      fmt::format("{} printed more than {}, the limit for a program in a run; print less, or "
                  "redirect its output to /dev/null",
                  judge_.who(process), output.lines > lines_max ? "3,000,000 lines" : "256 MiB"));
}

// SIGTERM can end the process that holds a lock, or make it release the lock without a word.
void Checks::process_asked_to_stop(ProcessId process) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  found->second.is_stopping = true;
  holders_.leave_all(process);
}

// Only a success shows that a line without a newline is complete, and not `12` of `123`.
void Checks::program_exited(ProcessId process, int code) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  Printer& printer = found->second;
  if (code == 0 && !printer.is_stopping && !simulation_.world().failure()) {
    for (const std::string& text : printer.unfinished) take_check(process, printer, text);
    if (printer.source == Source::final) acked_.attempt_succeeded(process);
  }
  end(process, printer);
}

void Checks::process_ended(ProcessId process, bool /*killed*/) {
  const auto found = printers_.find(process);
  if (found != printers_.end()) end(process, found->second);
}

void Checks::end(ProcessId process, Printer& printer) {
  printer.unfinished.clear();
  holders_.leave_all(process);
  calls_.forget_ids(process);
}

void Checks::take_assertion(ProcessId process, const ProgramLine& line) {
  try {
    if (line.end == ProgramLine::End::too_long)
      throw BadLine("a line can have 4 MiB; shorten its `details`");
    const auto assertion = parse_assertion_line(line.text);
    // Without a newline, it may have been cut off by a kill.
    if (!assertion && line.end == ProgramLine::End::newline) throw BadLine(assertion.error());
    if (assertion && *assertion) assertions_.take(process, **assertion);
  } catch (const BadLine& error) {
    reject(process, "wrote to ANTITHESIS_SDK_LOCAL_OUTPUT", line.text, error.what());
  }
}

void Checks::take_printed(ProcessId process, Printer& printer, const ProgramLine& line) {
  const std::string& who = judge_.who(process);
  std::optional<std::string> text = check_text_of(line.text);
  if (const auto failure = text ? parse_fail_line(*text) : std::nullopt)
    return judge_.fail(failure->name, failure->text.empty() ? who : who + ": " + failure->text);
  if (!text) {
    if (printer.source == Source::final) acked_.printed(line.text);
    if (const auto word = keyword_inside(line.text)) {
      simulation_.warn(
          fmt::format("{} printed `{}` inside a line; it only counts at the start", who, *word));
    }
    return;
  }
  switch (line.end) {
    case ProgramLine::End::newline:
      return take_check(process, printer, *text);
    case ProgramLine::End::closed:
      return printer.unfinished.push_back(std::move(*text));
    case ProgramLine::End::interrupted:
      return simulation_.warn(who + " began an `@` line and did not end it; it does not count");
    case ProgramLine::End::too_long:
      return reject(process, "printed", *text,
                    "a line can have 4 MiB; print shorter values, or several `@has` lines");
  }
}

void Checks::take_check(ProcessId process, const Printer& printer, std::string_view text) {
  LineOrigin origin{process, simulation_.world().now(), CheckPhase::faults};
  if (simulation_.healed()) origin.phase = CheckPhase::recovery;
  if (printer.source == Source::setup) origin.phase = CheckPhase::set_up;
  try {
    const auto line = parse_check_line(text);
    if (!line) throw BadLine(line.error());
    apply(origin, printer, *line);
    note_progress(origin, line->kind);
  } catch (const BadLine& error) {
    reject(process, "printed", text, error.what());
  }
}

void Checks::apply(const LineOrigin& origin, const Printer& printer, const CheckLine& line) {
  const std::string& name = line.fields.front();
  switch (line.kind) {
    case CheckLine::Kind::acked:
      return acked_.acked(origin, name, line.fields[1]);
    case CheckLine::Kind::has:
      if (printer.source != Source::final)
        throw BadLine("only `final` can report the final state; print `@has` there");
      return acked_.has(name, std::span(line.fields).subspan(1));
    case CheckLine::Kind::rises:
      return numbers_.rises(origin, name, line.fields[1]);
    case CheckLine::Kind::enter:
      return enter(origin, printer, name);
    case CheckLine::Kind::leave:
      return holders_.leave(origin.process, name);
    case CheckLine::Kind::call:
      return calls_.call(origin, line.fields);
    case CheckLine::Kind::returned:
      return calls_.returned(origin, line.fields);
    case CheckLine::Kind::failed:
      return calls_.failed(origin, name);
    case CheckLine::Kind::reached:
      judge_.count_name(name);
      return simulation_.world().reached(origin.process, one_line(name));
  }
}

void Checks::enter(const LineOrigin& origin, const Printer& printer, const std::string& name) {
  const auto is_client = [](const auto& each) { return each.second.source == Source::client; };
  if (std::ranges::count_if(printers_, is_client) == 1)
    simulation_.warn("there is only one client, so `@enter` cannot fail; set `count = 2`");
  holders_.enter(origin, name);
  if (printer.is_stopping) holders_.leave_all(origin.process);
}

void Checks::note_progress(const LineOrigin& origin, CheckLine::Kind kind) {
  using enum CheckLine::Kind;
  if (kind == reached || kind == failed) return;
  const bool is_progress = kind == acked || kind == rises || kind == enter || kind == returned;
  has_progress_ |= is_progress && origin.phase == CheckPhase::faults;
  if (is_progress && origin.phase != CheckPhase::set_up) ++acknowledged_;
  if (std::exchange(needs_progress_, true)) return;
  simulation_.require_in_some_run(
      "nothing was acknowledged during the faults: no client printed `@acked`, `@rises`, `@enter` "
      "or `@return` then; `replay` shows what the clients did",
      [this] { return has_progress_; });
}

void Checks::reject(ProcessId process, std::string_view verb, std::string_view line,
                    std::string_view why) const {
  constexpr std::size_t characters_max = 100;
  simulation_.reject(fmt::format("{} {} `{}`: {}", judge_.who(process), verb,
                                 printable(line, characters_max), why));
}

}  // namespace piccolo::programs
