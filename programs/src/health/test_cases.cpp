#include "test_cases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <set>

#include "case_evidence.hpp"
#include "checks/fail_line.hpp"
#include "faults/families.hpp"
#include "output/case_names.hpp"
#include "output/line_patterns.hpp"
#include "piccolo/config/printable.hpp"
#include "run/case_counts.hpp"
#include "scenario/toml_writer.hpp"
#include "secrets/masking.hpp"
#include "suite_values.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view cure_for_cut_output =
    "print less, or raise ctest's --test-output-size-failed";

std::string results_text(const sim::ProgramSection& client) {
  return one_line(fmt::format("`{}`", fmt::join(result_patterns(client), "`, `")));
}

std::string detail_of_case(const FailedCase& failed) {
  return failed.message.empty() ? "it failed without a message"
                                : sim::cut_line(failed.message, 1000);
}

std::string short_message(const FailedCase& failed) {
  return failed.message.empty() ? "no message" : sim::cut_line(failed.message, 200);
}

// A literal string needs no second level of backslashes.
std::string as_toml_pattern(const std::string& pattern) {
  return pattern.contains('\'') ? sim::toml_string(pattern) : "'" + pattern + "'";
}

// The most ordinary family among the faults that have hit the requests of the failed case, or else
// among all faults so far. It is empty if there were none.
std::string_view suspected_family(const piccolo::detail::RunFacts& run) {
  Families families = run.failed_case ? run.failed_case->blamed : 0;
  if (families == 0) {
    for (const BegunFault& each : run.faults) families |= families_of(each.kind);
  }
  return families == 0 ? "" : family_names.at(static_cast<std::size_t>(std::countr_zero(families)));
}

}  // namespace

TestCases::TestCases(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation), facts_(facts) {
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (!client.must_succeed) continue;
    if (client.keys->outages)
      simulation.facts().hosts_of_tests.insert(simulation.world().process_host(client.run));
    if (client.keys->results.empty()) continue;
    rspec_reports_.try_emplace(client.run);
    simulation.require_in_some_run(
        fmt::format(
            "{} of {} never had a test case that ran; check which tests its command selects",
            results_text(*client.keys), client.section),
        [&cases = cases_[client.section]] { return cases > 0; });
  }
  simulation.facts().destroyed_messages = [this] {
    return destroyed_messages(simulation_.world(), facts_);
  };
  if (!rspec_reports_.empty()) simulation.world().add_observer(*this);
}

void TestCases::program_started(ProcessId process) {
  if (rspec_reports_.contains(process)) rspec_reports_.at(process) = {};
}

void TestCases::program_printed(ProcessId process, std::string_view line) {
  if (rspec_reports_.contains(process)) rspec_reports_.at(process).printed(line);
}

// A pipe such as `| tee log` can hide the exit code of the runner.
bool TestCases::take_results(ProcessId process,
                             const std::vector<posix::Executable::ResultFiles::Found>& files) {
  return (results_[process] = read_results(files)).cases.failures.empty();
}

std::vector<FailedCase> TestCases::read_cases(const RunProcesses::Client& client,
                                              const PassResults& results, int code) {
  cases_[client.section] += results.cases.cases.size();
  std::vector<FailedCase> failed = failed_cases(results.cases);
  if (failed.empty() && code != 0 && !results.broken)
    failed.push_back({{}, without_colours(facts_.states.of(client.run).last_line)});
  return failed;
}

// A file that cannot be read must not hide a wrong answer in another one.
bool TestCases::judge(const RunProcesses::Client& client, int code) {
  PassResults results = std::exchange(results_[client.run], {});
  if (rspec_reports_.contains(client.run))
    rspec_reports_.at(client.run).reveal_errors(results.cases);
  note_classes(results.cases);
  const bool has_failed = judge_cases(client, results, read_cases(client, results, code));
  const auto& problem = results.broken || code != 0 ? results.broken : results.missing;
  return has_failed || (problem && report_problem(client, *problem));
}

// A fault can have cut the runner off, or have hit its disk. The recovery still needs valid files.
bool TestCases::report_problem(const RunProcesses::Client& client,
                               const PassResults::Problem& problem) {
  const Attempts::Error* const error = facts_.attempts.error_of(client.run);
  const bool may_be_disturbed = error != nullptr ? error->is_disturbed
                                                 : !client.has_own_host && !simulation_.healed() &&
                                                       facts_.excuses.has_any_fault();
  if (!may_be_disturbed) {
    simulation_.reject(fmt::format("{}: cannot read `{}`, its `results`: {}", client.section,
                                   one_line(problem.path), problem.text));
    return true;
  }
  simulation_.expect_in_some_run(
      fmt::format("{} was not judged after a fault, because {} could not be read; let a "
                  "timeout end it with exit code 124, and keep the file off faulty disks",
                  client.section, results_text(*client.keys)),
      [] { return false; });
  list(client.section, {{}, problem.text}, "not judged");
  return false;
}

std::string TestCases::excuse_of(const RunProcesses::Client& client, const FailedCase& failed) {
  constexpr std::size_t pattern_shown_max = 40;
  std::vector<std::string> messages{without_names(failed)};
  if (failed.is_completed)
    messages.push_back(
        without_names({failed.name, failed.summary.value_or(""), failed.class_name}));
  try {
    for (const Pattern& outage : client.keys->outages.value_or(std::vector<Pattern>())) {
      const auto message =
          std::ranges::find_if(messages, [&](const auto& each) { return outage.is_in(each); });
      if (message == messages.end()) continue;
      // A long pattern has many alternatives.
      const std::string shown = outage.text().size() <= pattern_shown_max
                                    ? outage.text()
                                    : outage.groups_in(*message).at(0);
      return fmt::format("matches `{}`", sim::cut_line(shown, pattern_shown_max));
    }
  } catch (const std::runtime_error& error) {
    simulation_.reject(fmt::format("{}: `outages`: {}", client.section, error.what()));
  }
  return {};
}

bool TestCases::judge_cases(const RunProcesses::Client& client, const PassResults& results,
                            const std::vector<FailedCase>& cases) {
  const auto& outages = client.keys->outages;
  std::vector<FailedCase> excused;
  std::vector<FailedCase> wrong;
  for (const FailedCase& each : cases) {
    const std::string excuse = excuse_of(client, each);
    const bool is_excused = !outages || !excuse.empty();
    if (is_excused) list(client.section, each, excuse);
    if (outages && is_excused && each.has_cut_output) warn_of_cut_output(client);
    if (each.is_certain) {
      (is_excused ? excused : wrong).push_back(each);
    } else if (!is_excused && !is_known(client, each)) {
      warn_of_doubt(client, each);
    }
  }
  if (!outages && !cases.empty()) {
    simulation_.remark([&world = simulation_.world(), &client] {
      return world.failure() ? ""
                             : fmt::format(
                                   "the messages of {} were not judged, so a wrong answer during a "
                                   "fault passes; declare its `outages`",
                                   client.section);
    });
  }
  passes_.add_results(client, results.has_valid_file ? &results.cases : nullptr, excused, wrong);
  const bool has_wrong = !wrong.empty();
  std::erase_if(wrong, [&](const FailedCase& each) { return is_known(client, each); });
  if (!wrong.empty() && !simulation_.world().failure()) fail(client, wrong);
  return has_wrong;
}

void TestCases::warn_of_doubt(const RunProcesses::Client& client, const FailedCase& failed) {
  list(client.section, failed, "the test may have handled it");
  simulation_.facts().warn(
      {.text = one_line(fmt::format(
           "`{}` also reported a message that is none of the `outages`: {}; the test may have "
           "handled it, so it fails no seed, but check that it is not a wrong answer",
           shown_name(failed), short_message(failed))),
       .seed = simulation_.world().seed(),
       .pattern = one_line(client.section + ": " +
                           message_pattern(sim::without_secrets(failed.message)))});
}

void TestCases::warn_of_cut_output(const RunProcesses::Client& client) {
  if (!cut_outputs_.insert(client.section).second) return;
  simulation_.warn_with_seed(
      fmt::format("CTest has cut the output of a failed case of {}, and the part that it removed "
                  "can have a wrong answer; {}",
                  client.section, cure_for_cut_output));
}

std::string TestCases::invariant_of(const RunProcesses::Client& client,
                                    const FailedCase& failed) const {
  return failed.name.empty() ? simulation_.world().process_name(client.run) + " succeeds"
                             : failed.name;
}

bool TestCases::is_known(const RunProcesses::Client& client, const FailedCase& failed) {
  const std::string invariant = invariant_of(client, failed);
  simulation_.facts().subjects[invariant] = client.run;
  KnownCases::Texts texts{invariant, failed.class_name, {detail_of_case(failed)}};
  if (failed.summary) texts.details.push_back(detail_of_case({{}, *failed.summary}));
  return known_.recognise(texts);
}

void TestCases::note_classes(const JunitFile& file) {
  for (const JunitFile::Case& each : file.cases) classes_[each.name].insert(each.class_name);
}

std::string TestCases::shown_name(const FailedCase& failed) const {
  const auto found = classes_.find(failed.name);
  const bool has_namesake = found != classes_.end() && found->second.size() > 1;
  return has_namesake && !failed.class_name.empty() ? failed.class_name + "." + failed.name
                                                    : failed.name;
}

void TestCases::fail(const RunProcesses::Client& client, std::span<const FailedCase> failed) {
  // A case can have several failures.
  std::vector<FailedCase> distinct;
  std::vector<sim::RunTotals::Case> counts;
  std::set<std::pair<std::string, std::string>> seen;
  for (const FailedCase& each : failed) {
    if (!seen.emplace(each.class_name, each.name).second) continue;
    distinct.push_back(each);
    if (each.name.empty()) continue;
    counts.push_back({.client = client.section,
                      .class_name = each.class_name,
                      .name = each.name,
                      .failed_runs = 1,
                      .failure = {simulation_.world().seed(), short_message(each)}});
  }
  sim::add_cases(simulation_.facts().cases, counts);
  if (simulation_.facts().only_counts_cases) return;
  const FailedCase& first = failed.front();
  if (!first.name.empty()) simulation_.group_by_name(first.name);
  simulation_.violated(invariant_of(client, first), detail_of_case(first));
  FailedCase shown = first;
  shown.name = shown_name(first);
  simulation_.facts().failed_case =
      evidence_of_case(simulation_.world(), facts_, shown, passes_.note_failure(client, first));
  explain(client, distinct);
}

void TestCases::explain(const RunProcesses::Client& client, std::span<const FailedCase> failed) {
  constexpr std::size_t others_shown = 5;
  const std::string& who = simulation_.world().process_name(client.run);
  const std::string& name = failed.front().name;
  const auto add = [this](std::string line) {
    simulation_.hint([text = std::move(line)] { return text; });
  };
  if (name.empty() && !client.keys->results.empty())
    add(fmt::format("the message is the last line of {}, which has written no failed case to {}",
                    who, results_text(*client.keys)));
  if (client.keys->results.empty())
    add(
        fmt::format("the message is the last line of {}; if that only counts the failures, name "
                    "its JUnit file in `results`",
                    who));
  if (failed.front().has_cut_output)
    add(fmt::format("CTest has cut the output of this case; {}", cure_for_cut_output));
  // Some runners repeat the class in the name.
  if (const std::string& class_name = failed.front().class_name; !name.contains(class_name))
    add(fmt::format("the class of the failed case is `{}`", class_name));
  const std::span<const FailedCase> others = failed.subspan(1);
  for (const FailedCase& each : others.first(std::min(others.size(), others_shown)))
    add(fmt::format("`{}` failed in the same pass: {}", shown_name(each), short_message(each)));
  if (others.size() > others_shown)
    add(fmt::format("{} more cases failed in the same pass", others.size() - others_shown));
  if (failed.front().source != nullptr && hides_rspec_errors(*failed.front().source)) {
    add("this case had several errors, which may be outages, but they are only in RSpec's printed "
        "report; pass `--format progress`, and neither redirect nor shorten that output");
    return;
  }
  add("the message is none of the `outages`; before you add a pattern, make sure that the test "
      "checks the status of each request");
  if (!name.empty()) suggest_known(failed.front());
}

void TestCases::suggest_known(const FailedCase& failed) {
  const std::string pattern = exact_pattern(shown_name(failed));
  simulation_.hint([pattern] {
    return fmt::format("if the bug is in the test, add {} to `known`; seeds then go on after it",
                       as_toml_pattern(pattern));
  });
  const std::string_view family = suspected_family(simulation_.facts());
  if (family.empty()) return;
  simulation_.hint([entry = as_toml_pattern(fmt::format("needs {}: {}", family, pattern))] {
    return fmt::format("{} is safer, because it only hides failures that need such faults", entry);
  });
}

void TestCases::list(const std::string& command, const FailedCase& failed,
                     std::string_view reason) {
  constexpr std::size_t per_run_max = 100;
  using Line = sim::RunTotals::ErrorLine;
  std::vector<Line>& lines = simulation_.facts().excused;
  std::string words =
      one_line(command + ": " + message_pattern(sim::without_secrets(failed.message)));
  const auto place = std::ranges::lower_bound(lines, words, {}, &Line::words);
  if (lines.size() == per_run_max || (place != lines.end() && place->words == words)) return;
  std::string example = fmt::format("{}: {}", failed.name.empty() ? command : shown_name(failed),
                                    short_message(failed));
  if (!reason.empty()) example += fmt::format(" ({})", reason);
  lines.insert(place, {std::move(words), 1, simulation_.world().seed(), std::move(example)});
}

}  // namespace piccolo::programs
