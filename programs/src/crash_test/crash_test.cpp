#include "crash_test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "errors.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/junit.hpp"
#include "piccolo/sim/usage.hpp"
#include "report.hpp"
#include "result_json.hpp"
#include "results/console.hpp"
#include "results/out/saved_secrets.hpp"
#include "runner.hpp"
#include "search.hpp"
#include "states.hpp"

namespace piccolo::programs::crash_test {
namespace {

std::string counted(std::size_t count, std::string_view what) {
  return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

class CrashTest {
 public:
  explicit CrashTest(const Options& options)
      : options_(options),
        runner_(options),
        recording_(runner_.record()),
        states_(recording_, options),
        search_(options, runner_, recording_, states_) {}

  // Instead of an exit code, the options that show the failure after an injected error.
  std::variant<int, Options> run() {
    if (!options_.error) require_working_test();
    const Findings findings = options_.state ? check_one(*options_.state) : check_all();
    if (after_error_) return *after_error_;
    if (options_.json)
      sim::print(result_json(options_, recording_, findings, shown_, runner_.refused()));
    if (!options_.junit.empty()) write_junit(findings);
    if (is_untested(findings)) return sim::exit_not_tested;
    return findings.failed == 0 ? sim::exit_passed : sim::exit_failed;
  }

 private:
  void require_working_test() {
    if (std::ranges::none_of(recording_.steps,
                             [](const Step& step) { return step.operation && !step.is_sync(); })) {
      throw sim::UsageError(
          "the command changes no file, so there is nothing to test; for a redirection, write "
          "`-- sh -c 'COMMAND > FILE'`");
    }
    require_success(recording_.after, recording_.output, "without any crash", "");
    require_success(recording_.before, "", "before the command has started",
                    " to accept the old files too, unless $PICCOLO_OUTPUT shows that the command "
                    "has acknowledged the new ones");
  }

  bool is_untested(const Findings& findings) const noexcept {
    return options_.is_strict && !warning_about(findings.control).empty();
  }

  // A watchdog may end the process at any time.
  void print_at_once(const std::string& text) const {
    if (options_.json) return sim::print_aside(text);
    sim::print(text);
    static_cast<void>(std::fflush(stdout));
  }

  void require_success(const DiskImage& files, std::string_view output, std::string_view when,
                       std::string_view advice) {
    const FinishedProgram check = runner_.check(
        files, output, sim::exit_usage,
        fmt::format(
            "{}: {}, the check did not end within {} of CPU time; fix it, or raise `--timeout`\n",
            options_.called, when, format_duration(options_.timeout)));
    options_.add_secrets();
    if (check.succeeded()) return;
    throw sim::UsageError(fmt::format("{}, the check {}; fix it{}{}", when,
                                      describe_end_in_line(check), advice,
                                      describe_refusals(runner_.refused())));
  }

  const CheckedState& show(const StateId& id) {
    const CheckedState& checked = shown_.emplace_back(search_.examine(id));
    options_.add_secrets();
    print_at_once(describe_state(recording_, checked));
    return checked;
  }

  Findings check_one(const StateId& id) {
    const auto exists = [&] { return states_.make(id).id.to_string() == id.to_string(); };
    const bool lacks_error = options_.error && recording_.error.empty();
    if (lacks_error || !recording_.points.contains(id.step) || !exists()) {
      throw sim::UsageError(fmt::format(
          "--state: this command has no state `{}`; use the full command line from the report",
          id.to_string()));
    }
    const CheckedState& checked = show(id);
    write_files(checked.state);
    if (options_.injects_errors)
      print_at_once(fmt::format("  repeat: {}\n", options_.command_to_repeat(id)));
    warn_of_refusals();
    Findings findings;
    findings.checked = 1;
    findings.failed = checked.check.succeeded() ? 0 : 1;
    return findings;
  }

  Findings check_all() {
    Findings findings = search_.check_states();
    if (findings.failed == 0) findings.control = run_controls(runner_, recording_);
    if (findings.failed == 0 && options_.injects_errors) {
      ErrorFindings errors = check_errors(options_, recording_);
      after_error_ = std::move(errors.failure);
      if (after_error_) return findings;
      findings.errors = errors.tried;
      findings.possible_errors = errors.possible;
    }
    for (const StateId& id : findings.examples) {
      const CheckedState& checked = show(id);
      if (&id == &findings.examples.front()) write_files(checked.state);
      print_at_once(fmt::format("  repeat: {}\n\n", options_.command_to_repeat(id)));
    }
    warn_of_refusals();
    print_at_once(summary(findings));
    return findings;
  }

  void write_files(const State& state) const {
    if (options_.out.empty()) return;
    // `write_image` refuses a directory that something else has filled during the test, and those
    // files must stay as they are. After any other error, it may have written some files.
    std::error_code error;
    const bool is_ours = std::filesystem::is_empty(options_.out, error) ||
                         error == std::errc::no_such_file_or_directory;
    const auto left_out = write_image(state.outcome.image, options_.out);
    if (is_ours) sim::blank_secrets_below(options_.out);
    if (!left_out) throw sim::UsageError("--out: " + left_out.error());
    print_at_once(fmt::format("  the files are in `{}`\n", one_line(options_.out)));
    for (const std::string& line : *left_out) print_at_once("    " + one_line(line) + "\n");
  }

  void write_junit(const Findings& findings) const {
    sim::JunitCase test{"all states"};
    if (findings.failed > 0) {
      test.outcome = sim::JunitCase::Outcome::failed;
      test.type = "check";
      test.message = fmt::format("{} of {} states fail", findings.failed, findings.checked);
      for (const CheckedState& each : shown_) test.text += describe_state(recording_, each);
      for (const StateId& id : findings.examples)
        test.text += fmt::format("repeat: {}\n", options_.command_to_repeat(id));
    }
    if (is_untested(findings)) {
      test.outcome = sim::JunitCase::Outcome::failed;
      test.type = "not tested";
      test.message = warning_about(findings.control);
    }
    sim::write_junit(options_.junit, {"crash-test", {test}, Duration(0), summary(findings)});
  }

  void warn_of_refusals() const {
    for (const std::string& call : runner_.refused())
      print_at_once(fmt::format("warning: not simulated: {}\n", one_line(call)));
  }

  std::string summary(const Findings& findings) const {
    const auto operations = std::ranges::count_if(
        recording_.steps, [](const Step& step) { return step.operation.has_value(); });
    std::string text = fmt::format(
        "{}; a kill and a power loss ({}{}) after {} and after the end\n",
        counted(static_cast<std::size_t>(operations), "file operation"),
        options_.file_system == FileSystem::posix ? "posix" : "ext4-xfs",
        options_.tears ? ", torn writes" : "",
        recording_.has_all_points
            ? "each"
            : fmt::format("{} steps, for lack of memory,", recording_.points.size() - 1));
    if (findings.errors > 0) {
      text += fmt::format(
          "the check also passes after each of {}{}\n", counted(findings.errors, "injected error"),
          findings.errors == findings.possible_errors
              ? ""
              : fmt::format(", a sample of {}; raise `--samples`", findings.possible_errors));
    }
    const std::string states = counted(findings.checked, "distinct state");
    if (!warning_about(findings.control).empty())
      text += fmt::format("warning: {}\n", warning_about(findings.control));
    if (findings.control == ControlResult::ignores_output) {
      text +=
          "note: durability was not tested: the check accepts the old files, whatever "
          "$PICCOLO_OUTPUT says\n";
    }
    if (is_untested(findings))
      return text + fmt::format("not tested: {}, but the check misses lost data\n", states);
    text += findings.failed == 0 ? "passed: " + states
                                 : fmt::format("failed: {} of {}", findings.failed, states);
    if (findings.is_exhaustive) return text + ", exhaustive\n";
    if (findings.failed > 0) {
      const bool is_at_hang = !findings.is_sample && recording_.has_all_points;
      return text + (is_at_hang ? ", stopped at a hang\n" : ", sampled\n");
    }
    const std::string reason =
        fmt::format("too many for `--max-states {}`; raise it, or", options_.states_max);
    return text + fmt::format(", sampled: {} use smaller files\n",
                              findings.is_sample ? reason : "for all steps,");
  }

  const Options& options_;
  Runner runner_;
  const Recording recording_;
  const States states_;
  Search search_;
  std::vector<CheckedState> shown_;
  std::optional<Options> after_error_;
};

}  // namespace

int run(const Options& options) {
  const std::variant<int, Options> result = CrashTest(options).run();
  const Options* const after_error = std::get_if<Options>(&result);
  return std::get<int>(after_error != nullptr ? CrashTest(*after_error).run() : result);
}

}  // namespace piccolo::programs::crash_test
