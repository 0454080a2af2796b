#include "checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "assertion_line.hpp"
#include "buffered_lines.hpp"
#include "log_checks.hpp"
#include "ordinary_lines.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/posix/check_files.hpp"
#include "run/run_facts.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t shown_characters_max = 100;  // of a line in a message

thread_local Checks* newest_checks = nullptr;

// Otherwise the banner would be taken for a value, and fail a correct program.
void refuse_sdk_banner(std::string_view text) {
  if (!text.contains("Assertion output will be sent to: ")) return;
  throw BadLine(
      "the Antithesis SDK has printed its banner into this value; remove it with `| sed 1,2d`, or "
      "run that command with `env -u ANTITHESIS_SDK_LOCAL_OUTPUT`");
}

// "`@acked`, `@rises` or `@enter`"
std::string keywords_of_progress() {
  std::vector<std::string_view> words;
  for (const CheckRow& row : check_rows()) {
    if (row.requires_progress && row.shows == CheckRow::Shows::progress)
      words.push_back(row.keyword);
  }
  return fmt::format("`{}` or `{}`", fmt::join(words.begin(), words.end() - 1, "`, `"),
                     words.back());
}

}  // namespace

std::vector<Checks::Instance> Checks::create_checks(Judge& judge) {
  std::vector<Instance> checks;
  for (const CheckRow& row : check_rows()) {
    const auto is_same = [&row](const Instance& each) { return each.create == row.handler.create; };
    if (std::ranges::none_of(checks, is_same))
      checks.push_back({row.handler.create, row.handler.create(judge)});
  }
  return checks;
}

template <class Class>
Class& Checks::instance_of() const {
  Class* found = nullptr;
  for (const Instance& each : checks_) {
    if (found == nullptr) found = dynamic_cast<Class*>(each.check.get());
  }
  PICCOLO_ASSERT(found != nullptr, "no row of the table has this class");
  return *found;
}

Checks::Checks(sim::Simulation& simulation, Mode mode)
    : simulation_(simulation),
      mode_(mode),
      acked_(instance_of<AckedValues>()),
      calls_(instance_of<CallHistories>()),
      requests_(instance_of<OpenRequests>()) {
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

void Checks::add(ProcessId process, Source source, const sim::ProgramSection* section) {
  if (!printers_.try_emplace(process, Printer{source}).second || source != Source::client) return;
  timed_clients_.add(process, section);
  if (section != nullptr && section->on.empty()) sights_.add_client_with_own_host(process);
  if (++judge_.clients == 1 && mode_ == Mode::programs)
    simulation_.progress([this] { return acknowledged_; });
}

void Checks::add_if_node(ProcessId process) {
  if (printers_.contains(process)) return;
  nodes_.insert(process);
  add(process, Source::client);
}

// Silence passes `@fail`, and only that.
void Checks::add_log(ProcessId process, const sim::ProgramSection& section) {
  for (const sim::ProgramSection::LogCheck& rule : section.log_checks) {
    if (const std::string problem = problem_with(rule); !problem.empty())
      return simulation_.refuse(fmt::format("{}: {}", rule.place, problem));
    const auto [count, is_new] = matches_.try_emplace(&rule);
    if (!is_new || parse_fail_line(rule.check)) continue;
    judge_.require(
        fmt::format("no line of {} matched `{}` of its `log_checks`; `replay` shows them",
                    section.name, printable(rule.pattern.text(), 200)),
        [&matches = count->second] { return matches > 0; });
  }
  if (!section.log_checks.empty()) logs_[process] = &section;
}

void Checks::take_logged(ProcessId process, std::string_view line) {
  for (const sim::ProgramSection::LogCheck& rule : logs_.at(process)->log_checks) {
    std::optional<LoggedCheck> check;
    try {
      check = check_for(line, rule);
    } catch (const std::runtime_error& error) {
      return simulation_.reject(fmt::format("{}: {}", rule.place, error.what()));
    }
    if (!check) continue;
    ++matches_[&rule];
    if (const auto* const failure = std::get_if<FailLine>(&*check)) {
      fail(process, *failure);
    } else {
      take_check(process, {Source::log}, std::get<std::string>(*check));
    }
  }
}

void Checks::fail(ProcessId process, const FailLine& line) {
  const std::string& who = judge_.who(process);
  reporters_.insert(process);
  judge_.fail(line.name, line.text.empty() ? who : who + ": " + line.text, std::nullopt,
              acked_.value_in(line.text));
}

void Checks::program_started(ProcessId process) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  found->second = {.source = found->second.source};
  if (found->second.source != Source::final) return;
  for (const Instance& each : checks_) each.check->begin_attempt();
  sights_.begin_attempt();
}

void Checks::finish_attempt(ProcessId final) {
  bool may_converge = false;
  for (const Instance& each : checks_) {
    const std::vector<CheckFailure> failures = each.check->failures_of_attempt(final);
    may_converge |= !failures.empty() && each.check->may_converge();
    postponed_.insert(postponed_.end(), failures.begin(), failures.end());
  }
  if (!may_converge) postponed_.clear();
  if (must_repeat_final()) {
    return simulation_.note(fmt::format("`{}` does not hold yet; {} will run again",
                                        one_line(postponed_.front().name), judge_.who(final)));
  }
  for (const Instance& each : checks_) each.check->attempt_succeeded(final);
  sights_.attempt_succeeded();
}

void Checks::recovery_timed_out() {
  for (const Instance& each : checks_) each.check->recovery_timed_out();
  for (const CheckFailure& each : std::exchange(postponed_, {})) {
    simulation_.evaluated(each.evaluated.name, each.evaluated.evaluations,
                          each.evaluated.during_faults);
    judge_.fail(each.name, each.detail + "\nfinal was repeated until the recovery timed out",
                each.cause_at, each.value);
  }
}

void Checks::program_wrote(ProcessId process, const ProgramLine& line) {
  if (simulation_.world().failure()) return;
  if (mode_ != Mode::implicit) count_output(process, line);
  if (line.is_assertion) return take_assertion(process, line);
  if (line.end == ProgramLine::End::too_long)
    simulation_.warn(
        judge_.who(process) +
        " printed a line of more than 4 MiB; it was truncated, so print shorter lines");
  // A kill can cut a line short.
  if (logs_.contains(process) && line.end == ProgramLine::End::newline && !line.is_in_checks_file)
    take_logged(process, line.text);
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

void Checks::process_asked_to_stop(ProcessId process) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return;
  found->second.is_stopping = true;
  for (const Instance& each : checks_) each.check->asked_to_stop(process);
}

// Only a success shows that a line without a newline is complete, and not `12` of `123`.
void Checks::program_exited(ProcessId process, int code) {
  const auto found = printers_.find(process);
  if (found == printers_.end()) return end(process);
  Printer& printer = found->second;
  if (printer.source == Source::final) postponed_.clear();
  if (code == 0 && !printer.is_stopping && !simulation_.world().failure()) {
    for (const std::string& text : printer.unfinished) take_check(process, printer, text);
    if (printer.source == Source::final) finish_attempt(process);
  }
  end(process);
}

void Checks::process_ended(ProcessId process, bool /*killed*/) { end(process); }

void Checks::end(ProcessId process) {
  const auto found = printers_.find(process);
  if (found != printers_.end()) found->second.unfinished.clear();
  if (found == printers_.end() && !logs_.contains(process)) return;
  for (const Instance& each : checks_) each.check->program_ended(process);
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
      "for a node, {} or an Antithesis assertion",
      judge_.who(process), text->substr(0, text->find_first_of(" \t\r:")),
      mode_ == Mode::programs ? "set `checks = true`, or use `log_checks`"
                              : "use `programs::checked`"));
}

// Nothing for ordinary output. Warns if that may have been meant as a check.
std::optional<std::string> Checks::check_in(ProcessId process, const ProgramLine& line) {
  std::optional<std::string> text = check_text_of(line.text);
  if (line.is_in_checks_file) {
    if (!text && line.end == ProgramLine::End::newline && !without_blanks(line.text).empty())
      reject_unless_node(process, "wrote to PICCOLO_CHECKS", line.text,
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
  const LineIntent intent = intent_of(*text, {is_indented, calls_.has_called(process)});
  if (intent == LineIntent::check) return text;
  // The end of its program can have cut off a line that would have been a check.
  if (intent == LineIntent::unclear && line.end == ProgramLine::End::newline &&
      !std::exchange(output.has_unclear_line, true)) {
    simulation_.warn(fmt::format(
        "{} printed {}, which is not a check and is ignored; correct its keyword, or do not begin "
        "the line with `@`",
        judge_.who(process), Judge::shown(text->substr(0, text->find_first_of(" \t\r")))));
  }
  return std::nullopt;
}

void Checks::take_printed(ProcessId process, Printer& printer, const ProgramLine& line) {
  const std::string& who = judge_.who(process);
  std::optional<std::string> text = check_in(process, line);
  if (!text) {
    if (printer.source != Source::final) return;
    acked_.printed(line.text);
    return sights_.printed(line.text);
  }
  if (const auto failure = parse_fail_line(*text)) return fail(process, *failure);
  switch (line.end) {
    case ProgramLine::End::newline:
      return take_check(process, printer, *text);
    case ProgramLine::End::closed:
      return printer.unfinished.push_back(std::move(*text));
    case ProgramLine::End::interrupted:
      return simulation_.warn(who +
                              " began an `@` line and did not end it; it does not count, so print "
                              "each check with its newline in one write");
    case ProgramLine::End::too_long:
      return reject_unless_node(
          process, "printed", *text,
          "a line can have 4 MiB; print shorter values, or several `@has` lines");
  }
}

void Checks::take_check(ProcessId process, const Printer& printer, std::string_view text) {
  LineOrigin origin = origin_of(process);
  origin.is_final = printer.source == Source::final;
  origin.is_stopping = printer.is_stopping;
  const std::string_view verb = printer.source == Source::log ? "logged a line for" : "printed";
  try {
    const CheckRow* const row = find_check_row(text);
    if (row == nullptr || !row->lists_final_state) refuse_sdk_banner(text);
    const auto line = parse_check_line(text);
    if (!line) throw BadLine(line.error());
    warn_if_joined(process, *line);
    apply(origin, *line);
    note_progress(origin, printer.source, *line->row);
  } catch (const BeyondLimit& error) {
    reject(process, verb, text, error.what());
  } catch (const BadLine& error) {
    reject_unless_node(process, verb, text, error.what());
  }
}

// `cout << "@once ids " << call()` leaves half a line behind if the call throws.
void Checks::warn_if_joined(ProcessId process, const CheckLine& line) {
  const auto is_keyword = [](const std::string& field) {
    return field.starts_with('@') && find_check_row(field) != nullptr;
  };
  if (std::ranges::none_of(line.fields, is_keyword)) return;
  simulation_.warn(fmt::format(
      "{} printed two checks on one line; get the values first, and then print the whole line",
      judge_.who(process)));
}

void Checks::apply(const LineOrigin& origin, const CheckLine& line) {
  const CheckRow& row = *line.row;
  if (row.lists_final_state && !origin.is_final) {
    throw BadLine("only `final` can report the final state; " +
                  (mode_ == Mode::programs ? fmt::format("print `{}` there", row.keyword)
                                           : "add it with `programs::add_final`"));
  }
  const auto instance = std::ranges::find(checks_, row.handler.create, &Instance::create);
  row.handler.take(*instance->check, origin, line.fields);
  timed_clients_.take(origin.process, line);
  if (mode_ == Mode::programs) sights_.take(origin, line);
}

void Checks::note_progress(const LineOrigin& origin, Source source, const CheckRow& row) {
  using enum CheckRow::Shows;
  if (row.shows != nothing) reporters_.insert(origin.process);
  const bool is_progress =
      row.shows == progress || (row.shows == progress_of_client && source == Source::client);
  has_progress_ |= is_progress && origin.phase == CheckPhase::faults;
  if (is_progress && origin.phase != CheckPhase::set_up) ++acknowledged_;
  if (!row.requires_progress || std::exchange(needs_progress_, true)) return;
  judge_.require(fmt::format("nothing was acknowledged during the faults: no client printed {} "
                             "then; `replay` shows what the clients did",
                             keywords_of_progress()),
                 [this] { return has_progress_; });
}

void Checks::reject_unless_node(ProcessId process, std::string_view verb, std::string_view line,
                                std::string_view why) {
  if (!nodes_.contains(process)) return reject(process, verb, line, why);
  if (std::exchange(outputs_[process].has_malformed_line, true)) return;
  // The lines differ from seed to seed, so the pattern gives each node one warning.
  const std::string& who = judge_.who(process);
  simulation_.facts().warn(
      {.text = fmt::format("{} {} `{}`, which is ignored; if it is meant as a check: {}", who, verb,
                           sim::cut_line(line, shown_characters_max), why),
       .seed = simulation_.world().seed(),
       .pattern = "malformed checks of " + who});
}

void Checks::reject(ProcessId process, std::string_view verb, std::string_view line,
                    std::string_view why) {
  std::string text = fmt::format("{} {} `{}`: {}", judge_.who(process), verb,
                                 sim::cut_line(line, shown_characters_max), why);
  if (mode_ != Mode::implicit) return simulation_.reject(std::move(text));
  if (!std::exchange(has_bad_line_, true))
    simulation_.expect_in_some_run(std::move(text), [] { return false; });
}

}  // namespace piccolo::programs
