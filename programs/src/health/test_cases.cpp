#include "test_cases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "checks/fail_line.hpp"
#include "output/line_patterns.hpp"
#include "piccolo/config/printable.hpp"
#include "run/case_counts.hpp"
#include "scenario/toml_writer.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t pattern_shown_max = 40;

std::string problem_with_results(int error) {
  if (error == 0 || error == ENOENT)
    return "the test exited with 0, and has not written it; give its runner the same path, without "
           "wildcards, as in "
           "`pytest --junitxml=junit.xml`, and let no pipe hide the exit code of `timeout`";
  if (error == EFBIG)
    return "it is larger than the limit of 16 MiB; keep the output of the tests out of it";
  if (error == EINVAL) return "it is not a regular file; name the JUnit file itself";
  return std::generic_category().message(error) +
         "; use a directory that the test can write, such as /tmp";
}

// Null if the message is no outage. Throws as `Pattern::is_in`.
const Pattern* outage_in(std::string_view message, const std::vector<Pattern>& outages) {
  const auto found =
      std::ranges::find_if(outages, [message](const Pattern& each) { return each.is_in(message); });
  return found == outages.end() ? nullptr : &*found;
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

}  // namespace

TestCases::TestCases(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation), facts_(facts) {
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (!client.must_succeed) continue;
    if (client.keys->outages)
      simulation.facts().hosts_of_tests.insert(simulation.world().process_host(client.run));
    if (client.keys->results.empty()) continue;
    simulation.require_in_some_run(
        fmt::format(
            "`{}` of {} never had a test case that ran; check which tests its command selects",
            one_line(client.keys->results), client.section),
        [&cases = cases_[client.section]] { return cases > 0; });
  }
}

// A pipe such as `| tee log` can hide the exit code of the runner.
bool TestCases::take_results(ProcessId process, const std::string& content, int error) {
  File& file = files_[process];
  file.is_absent = content.empty() && (error == 0 || error == ENOENT);
  file.parsed =
      content.empty() ? std::unexpected(problem_with_results(error)) : parse_junit(content);
  return !file.parsed || file.parsed->failures.empty();
}

std::expected<std::vector<FailedCase>, std::string> TestCases::read_cases(
    const RunProcesses::Client& client, const File& file, int code) {
  const auto& [is_absent, parsed] = file;
  std::vector<FailedCase> failed;
  if (!client.keys->results.empty() && (!is_absent || code == 0)) {
    if (!parsed) return std::unexpected(parsed.error());
    const std::uint64_t count = parsed->cases.size();
    cases_[client.section] += count;
    if (client.keys->outages)
      simulation_.evaluated("cases of " + client.section, count, simulation_.healed() ? 0 : count);
    failed = failed_cases(*parsed);
  }
  if (failed.empty() && code != 0)
    failed.push_back({{}, without_colours(facts_.states.of(client.run).last_line)});
  return failed;
}

bool TestCases::judge(const RunProcesses::Client& client, int code) {
  const File file = std::exchange(files_[client.run], {});
  const auto cases = read_cases(client, file, code);
  if (!cases) {
    // A fault can have cut the runner off, or have hit its disk. The recovery still needs a valid
    // file.
    const Attempts::Error* const error = facts_.attempts.error_of(client.run);
    const bool may_be_disturbed =
        error != nullptr
            ? error->is_disturbed
            : !client.has_own_host && !simulation_.healed() && facts_.excuses.has_any_fault();
    if (may_be_disturbed) {
      simulation_.expect_in_some_run(
          fmt::format("{} was not judged after a fault, because `{}` could not be read; let a "
                      "timeout end it with exit code 124, and keep the file off faulty disks",
                      client.section, one_line(client.keys->results)),
          [] { return false; });
      list(client.section, {{}, cases.error()}, "not judged");
      return false;
    }
    simulation_.reject(fmt::format("{}: cannot read `{}`, its `results`: {}", client.section,
                                   one_line(client.keys->results), cases.error()));
    return true;
  }
  const auto& outages = client.keys->outages;
  std::vector<FailedCase> excused;
  std::vector<FailedCase> wrong;
  try {
    for (const FailedCase& each : *cases) {
      if (!outages) {
        list(client.section, each, {});
      } else if (const Pattern* const outage = outage_in(each.message, *outages)) {
        // A long pattern has many alternatives.
        const std::string shown = outage->text().size() <= pattern_shown_max
                                      ? outage->text()
                                      : outage->groups_in(each.message).at(0);
        list(client.section, each,
             fmt::format("matches `{}`", sim::cut_line(shown, pattern_shown_max)));
      } else {
        wrong.push_back(each);
        continue;
      }
      excused.push_back(each);
    }
  } catch (const std::runtime_error& error) {
    simulation_.reject(fmt::format("{}: `outages`: {}", client.section, error.what()));
  }
  if (!outages && !cases->empty()) {
    simulation_.remark([&world = simulation_.world(), &client] {
      return world.failure() ? ""
                             : fmt::format(
                                   "the messages of {} were not judged, so a wrong answer during a "
                                   "fault passes; declare its `outages`",
                                   client.section);
    });
  }
  if (!file.is_absent && file.parsed) passes_.add_cases(client, *file.parsed, excused);
  if (wrong.empty()) return false;
  std::erase_if(wrong, [&](const FailedCase& each) { return is_known(client, each); });
  if (!wrong.empty() && !simulation_.world().failure()) fail(client, wrong);
  return true;
}

std::string TestCases::invariant_of(const RunProcesses::Client& client,
                                    const FailedCase& failed) const {
  return failed.name.empty() ? simulation_.world().process_name(client.run) + " succeeds"
                             : failed.name;
}

bool TestCases::is_known(const RunProcesses::Client& client, const FailedCase& failed) {
  const std::string invariant = invariant_of(client, failed);
  simulation_.facts().subjects[invariant] = client.run;
  return simulation_.facts().is_known(invariant, detail_of_case(failed));
}

void TestCases::fail(const RunProcesses::Client& client, std::span<const FailedCase> failed) {
  const FailedCase& first = failed.front();
  if (!first.name.empty()) simulation_.group_by_name(first.name);
  simulation_.violated(invariant_of(client, first), detail_of_case(first));
  passes_.note_failure(client, first);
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
  explain(client, distinct);
}

void TestCases::explain(const RunProcesses::Client& client, std::span<const FailedCase> failed) {
  constexpr std::size_t others_shown = 5;
  const std::string& who = simulation_.world().process_name(client.run);
  const std::string& name = failed.front().name;
  const auto add = [this](std::string line) {
    simulation_.hint([text = std::move(line)] { return text; });
  };
  const auto& exchanges = facts_.requests.of(client.run)->last_exchanges;
  if (!exchanges.empty())
    add(fmt::format("last requests of {}{}:", who,
                    name.empty() ? "" : ", which may be of later cases"));
  for (const auto& [id, text] : exchanges) add("  " + text);
  if (name.empty() && !client.keys->results.empty())
    add(fmt::format("the message is the last line of {}, which has written no failed case to `{}`",
                    who, client.keys->results));
  if (client.keys->results.empty())
    add(
        fmt::format("the message is the last line of {}; if that only counts the failures, name "
                    "its JUnit file in `results`",
                    who));
  const std::span<const FailedCase> others = failed.subspan(1);
  for (const FailedCase& each : others.first(std::min(others.size(), others_shown)))
    add(fmt::format("`{}` failed in the same pass: {}", each.name, short_message(each)));
  if (others.size() > others_shown)
    add(fmt::format("{} more cases failed in the same pass", others.size() - others_shown));
  add("the message is none of the `outages`; before you add a pattern, make sure that the test "
      "checks the status of each request");
  if (!name.empty())
    add(fmt::format("if the test is at fault, add {} to `known`; seeds then go on after it",
                    as_toml_pattern(exact_pattern(name))));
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
  std::string example =
      fmt::format("{}: {}", failed.name.empty() ? command : failed.name, short_message(failed));
  if (!reason.empty()) example += fmt::format(" ({})", reason);
  lines.insert(place, {std::move(words), 1, simulation_.world().seed(), std::move(example)});
}

}  // namespace piccolo::programs
