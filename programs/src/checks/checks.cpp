#include "checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <utility>

#include "assertion_line.hpp"
#include "buffered_lines.hpp"
#include "fail_line.hpp"
#include "ordinary_lines.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/posix/check_files.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {
namespace {

thread_local Checks* newest_checks = nullptr;

// Otherwise the banner would be taken for a value, and fail a correct program.
void refuse_sdk_banner(std::string_view text) {
  if (!text.contains("Assertion output will be sent to: ")) return;
  throw BadLine(
      "the Antithesis SDK has printed its banner into this value; remove it with `| sed 1,2d`, or "
      "run that command with `env -u ANTITHESIS_SDK_LOCAL_OUTPUT`");
}

}  // namespace

Checks::Checks(sim::Simulation& simulation, Mode mode) : simulation_(simulation), mode_(mode) {
  simulation_.world().add_observer(*this);
  newest_checks = this;
}

Checks::~Checks() {
  if (newest_checks == this) newest_checks = nullptr;
}

Checks* Checks::of(const sim::Simulation& simulation) noexcept {
  const bool is_same = newest_checks != nullptr && &newest_checks->simulation_ == &simulation;
  return is_same ? newest_checks : nullptr;
}

// At the front, so that a variable of the user replaces it.
void Checks::prepare(posix::Executable& program) {
  program.environment.insert(program.environment.begin(),
                             {fmt::format("ANTITHESIS_SDK_LOCAL_OUTPUT={}", posix::assertions_path),
                              fmt::format("ANTITHESIS_OUTPUT_DIR={}", posix::assertions_directory),
                              fmt::format("PICCOLO_CHECKS={}", posix::checks_path)});
}

void Checks::add(ProcessId process, Source source) {
  printers_.try_emplace(process, Printer{source});
  if (mode_ == Mode::programs && source == Source::client && !std::exchange(has_clients_, true))
    simulation_.progress([this] { return acknowledged_; });
}

void Checks::program_started(ProcessId process) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  found->second = {.source = found->second.source};
  if (found->second.source != Source::final) return;
  acked_.begin_attempt();
  unique_.begin_attempt();
  equal_.begin_attempt();
}

void Checks::finish_attempt(ProcessId final) {
  const std::vector<CheckFailure> differences = equal_.differences();
  if (!differences.empty() || simulation_.scenario().programs.has_waits)
    postponed_ = acked_.losses(final);
  postponed_.insert(postponed_.end(), differences.begin(), differences.end());
  if (must_repeat_final()) {
    return simulation_.note(fmt::format("`{}` does not hold yet; {} will run again",
                                        one_line(postponed_.front().name), judge_.who(final)));
  }
  acked_.attempt_succeeded(final);
  unique_.attempt_succeeded();
  equal_.attempt_succeeded();
}

void Checks::recovery_timed_out() {
  calls_.check();
  transactions_.check();
  for (const CheckFailure& each : std::exchange(postponed_, {}))
    judge_.fail(each.name, each.detail + "\nfinal was repeated until the recovery timed out",
                each.cause_at, each.value);
}

void Checks::program_wrote(ProcessId process, const ProgramLine& line) {
  if (simulation_.world().failure()) return;
  if (mode_ != Mode::implicit) count_output(process, line);
  if (line.is_assertion) return take_assertion(process, line);
  if (line.end == ProgramLine::End::too_long)
    simulation_.warn(judge_.who(process) + " printed a line of more than 4 MiB; it was truncated");
  const auto found = printers_.find(process);
  if (found == printers_.end()) return warn_if_ignored(process, line);
  take_printed(process, found->second, line);
}

void Checks::program_buffered(ProcessId process, std::string_view lines, bool is_lost) {
  if (!printers_.contains(process) || !(is_lost ? has_check_line(lines) : has_delayed_check(lines)))
    return;
  const std::string& who = judge_.who(process);
  constexpr std::string_view fix = "flush the output after each line";
  std::string text =
      fmt::format("{} buffers its checks, so {}; {}", who,
                  is_lost ? "some were lost when it was stopped" : "they count too late", fix);
  judge_.set_caveat("this may be a false alarm: " + text);
  if (!is_lost) return simulation_.warn(std::move(text));
  if (std::exchange(outputs_[process].has_lost_checks, true)) return;
  simulation_.expect_in_some_run(std::move(text), [] { return false; });
  judge_.require(fmt::format("no check ever left the output buffers of the clients; {}", fix),
                 [this] { return acknowledged_ > 0; });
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
  if (printer.source == Source::final) postponed_.clear();
  if (code == 0 && !printer.is_stopping && !simulation_.world().failure()) {
    for (const std::string& text : printer.unfinished) take_check(process, printer, text);
    if (printer.source == Source::final) finish_attempt(process);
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
  transactions_.forget_ids(process);
  requests_.forget(process);
}

void Checks::take_assertion(ProcessId process, const ProgramLine& line) {
  try {
    if (line.end == ProgramLine::End::too_long)
      throw BadLine("a line can have 4 MiB; shorten its `details`");
    const auto assertion = parse_assertion_line(line.text);
    // Without a newline, it may have been cut off by a kill.
    if (!assertion && line.end == ProgramLine::End::newline) throw BadLine(assertion.error());
    if (!assertion || !*assertion) return;
    if ((*assertion)->hit) reporters_.insert(process);
    assertions_.take(origin_of(process), **assertion);
  } catch (const BadLine& error) {
    reject(process, "wrote to ANTITHESIS_SDK_LOCAL_OUTPUT", line.text, error.what());
  }
}

LineOrigin Checks::origin_of(ProcessId process) const {
  LineOrigin origin{process, simulation_.world().now(), CheckPhase::faults};
  if (simulation_.healed()) origin.phase = CheckPhase::recovery;
  if (simulation_.is_setting_up()) origin.phase = CheckPhase::set_up;
  return origin;
}

void Checks::warn_if_ignored(ProcessId process, const ProgramLine& line) const {
  const std::optional<std::string> text = check_text_of(line.text);
  if (!text || intent_of(*text, {}) != LineIntent::check) return;
  if (!parse_fail_line(*text) && !parse_check_line(*text)) return;
  simulation_.warn(fmt::format(
      "{} printed `{}`, which is ignored: only the checks of clients, `setup` and `final` count; "
      "for a node, set `checks = true`, or use `never_prints` or an Antithesis assertion",
      judge_.who(process), text->substr(0, text->find_first_of(" \t\r:"))));
}

// Nothing for ordinary output. Warns if that may have been meant as a check.
std::optional<std::string> Checks::check_in(ProcessId process, const ProgramLine& line) {
  std::optional<std::string> text = check_text_of(line.text);
  if (line.is_in_checks_file) {
    if (!text && line.end == ProgramLine::End::newline && !without_blanks(line.text).empty())
      reject(process, "wrote to PICCOLO_CHECKS", line.text,
             "this file is only for checks, such as `@acked NAME VALUE`");
    return text;
  }
  if (!text) {
    if (const auto word = keyword_inside(line.text)) {
      simulation_.warn(fmt::format(
          "{} printed `{}` inside a line; it only counts at the start, so if a test runner or a "
          "logger adds a prefix, append checks to the file $PICCOLO_CHECKS",
          judge_.who(process), *word));
    }
    return std::nullopt;
  }
  Output& output = outputs_[process];
  const bool is_indented = without_colours(line.text).find_first_of(" \t") == 0;
  const LineIntent intent = intent_of(*text, {is_indented, output.has_called});
  if (intent == LineIntent::check) return text;
  if (intent == LineIntent::unclear && !std::exchange(output.has_unclear_line, true)) {
    simulation_.warn(fmt::format("{} printed {}, which is not a check and is ignored",
                                 judge_.who(process),
                                 Judge::shown(text->substr(0, text->find_first_of(" \t\r")))));
  }
  return std::nullopt;
}

void Checks::take_printed(ProcessId process, Printer& printer, const ProgramLine& line) {
  const std::string& who = judge_.who(process);
  std::optional<std::string> text = check_in(process, line);
  if (!text) {
    if (printer.source == Source::final) acked_.printed(line.text);
    return;
  }
  if (const auto failure = parse_fail_line(*text)) {
    reporters_.insert(process);
    return judge_.fail(failure->name, failure->text.empty() ? who : who + ": " + failure->text,
                       std::nullopt, acked_.value_in(failure->text));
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
  const LineOrigin origin = origin_of(process);
  try {
    if (!text.starts_with("@has")) refuse_sdk_banner(text);
    const auto line = parse_check_line(text);
    if (!line) throw BadLine(line.error());
    apply(origin, printer, *line);
    note_progress(origin, printer.source, line->kind);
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
      if (printer.source != Source::final) {
        throw BadLine(fmt::format(
            "only `final` can report the final state; {}",
            mode_ == Mode::programs ? "print `@has` there" : "add it with `programs::add_final`"));
      }
      return acked_.has(name, std::span(line.fields).subspan(1));
    case CheckLine::Kind::rises:
      return numbers_.rises(origin, name, line.fields[1]);
    case CheckLine::Kind::enter:
      return enter(origin, printer, name);
    case CheckLine::Kind::leave:
      return holders_.leave(origin.process, name);
    case CheckLine::Kind::call:
    case CheckLine::Kind::returned:
    case CheckLine::Kind::failed:
      return apply_call(origin, line);
    case CheckLine::Kind::once:
      if (printer.source == Source::final)
        return unique_.once_in_attempt(origin, name, std::span(line.fields).subspan(1));
      return unique_.once(origin, name, std::span(line.fields).subspan(1));
    case CheckLine::Kind::same:
      if (printer.source == Source::final)
        return equal_.same_in_attempt(origin, name, line.fields[1]);
      return equal_.same(origin, name, line.fields[1]);
    case CheckLine::Kind::begin:
      return requests_.begin(origin, name, line.fields[1]);
    case CheckLine::Kind::end:
      return requests_.end(origin, name, line.fields[1]);
    case CheckLine::Kind::reached:
      judge_.count_name(name);
      return simulation_.world().reached(origin.process, one_line(name));
  }
}

// Calls of registers and transactions share the IDs of a program.
void Checks::apply_call(const LineOrigin& origin, const CheckLine& line) {
  const std::string& id = line.fields.front();
  if (line.kind == CheckLine::Kind::call) {
    outputs_[origin.process].has_called = true;
    calls_.forget_id(origin.process, id);
    transactions_.forget_id(origin.process, id);
    if (line.fields[1] == "txn") return transactions_.call(origin, line.fields);
    return calls_.call(origin, line.fields);
  }
  const bool is_transaction = transactions_.is_open(origin.process, id);
  if (line.kind == CheckLine::Kind::failed)
    return is_transaction ? transactions_.failed(origin, id) : calls_.failed(origin, id);
  if (is_transaction) return transactions_.returned(origin, line.fields);
  calls_.returned(origin, line.fields);
}

void Checks::enter(const LineOrigin& origin, const Printer& printer, const std::string& name) {
  const auto is_client = [](const auto& each) { return each.second.source == Source::client; };
  if (std::ranges::count_if(printers_, is_client) == 1)
    simulation_.warn("there is only one client, so `@enter` cannot fail; set `count = 2`");
  holders_.enter(origin, name);
  if (printer.is_stopping) holders_.leave_all(origin.process);
}

void Checks::note_progress(const LineOrigin& origin, Source source, CheckLine::Kind kind) {
  using enum CheckLine::Kind;
  if (kind != call && kind != failed && kind != begin) reporters_.insert(origin.process);
  if (kind == reached || kind == failed || kind == begin) return;
  // Such a `final` can check the work of clients that print nothing.
  if (source != Source::client && (kind == once || kind == same)) return;
  const bool is_progress = kind != has && kind != leave && kind != call;
  has_progress_ |= is_progress && origin.phase == CheckPhase::faults;
  if (is_progress && origin.phase != CheckPhase::set_up) ++acknowledged_;
  // These have their own requirements, and a client may print its digest only when it stops.
  if (kind == once || kind == same || kind == end) return;
  if (std::exchange(needs_progress_, true)) return;
  judge_.require(
      "nothing was acknowledged during the faults: no client printed `@acked`, `@rises`, `@enter` "
      "or `@return` then; `replay` shows what the clients did",
      [this] { return has_progress_; });
}

void Checks::reject(ProcessId process, std::string_view verb, std::string_view line,
                    std::string_view why) {
  constexpr std::size_t characters_max = 100;
  std::string text = fmt::format("{} {} `{}`: {}", judge_.who(process), verb,
                                 printable(line, characters_max), why);
  if (mode_ != Mode::implicit) return simulation_.reject(std::move(text));
  if (!std::exchange(has_bad_line_, true))
    simulation_.expect_in_some_run(std::move(text), [] { return false; });
}

}  // namespace piccolo::programs
