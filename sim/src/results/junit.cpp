#include "piccolo/sim/detail/junit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "faults/readable_faults.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/report.hpp"
#include "results/whole_file.hpp"

namespace piccolo::sim {
namespace {

// XML 1.0 cannot represent most control characters, U+FFFE and U+FFFF. The text is valid UTF-8.
std::string escaped(std::string_view text) {
  std::string safe;
  for (const char c : text) {
    switch (c) {
      case '&':
        safe += "&amp;";
        break;
      case '<':
        safe += "&lt;";
        break;
      case '>':
        safe += "&gt;";
        break;
      case '"':
        safe += "&quot;";
        break;
      case '\n':
        safe += "&#10;";
        break;
      default:
        safe += static_cast<unsigned char>(c) < 0x20 ? '?' : c;
    }
    if (safe.ends_with("\xef\xbf\xbe") || safe.ends_with("\xef\xbf\xbf"))
      safe.back() = '\xbd';  // U+FFFD
  }
  return safe;
}

std::string attribute(std::string_view name, std::string_view value) {
  return fmt::format(" {}=\"{}\"", name, escaped(printable_lines(value)));
}

std::string seconds(Duration time) {
  return fmt::format("{}.{:03}", time.count() / 1'000'000'000, time.count() / 1'000'000 % 1000);
}

std::string element_of(const JunitCase& test, const std::string& suite, Duration time) {
  const std::string start =
      fmt::format("  <testcase{}{} time=\"{}\"", attribute("classname", suite),
                  attribute("name", test.name), seconds(time));
  if (test.outcome == JunitCase::Outcome::passed) return start + "/>\n";
  const std::string message = attribute("message", test.message);
  if (test.outcome == JunitCase::Outcome::skipped)
    return fmt::format("{}>\n    <skipped{}/>\n  </testcase>\n", start, message);
  return fmt::format("{}>\n    <failure{}{}>{}</failure>\n  </testcase>\n", start,
                     attribute("type", test.type), message, escaped(printable_lines(test.text)));
}

std::string failure_text_of(const CampaignHead& head, const FailureGroup& group) {
  const RunResult& run = group.examples.front();
  return fmt::format(
      "{}\nfailing seeds: {}; seed {} failed at {} s of virtual time:\n{}\nreplay: {}\nshortest "
      "run: {}\n\n",
      group.signature, group.seeds, run.seed, format_seconds(run.violation->at),
      readable_report(run.violation->full_text()), replay_command(head, run.seed),
      replay_command(head, group.quickest.seed));
}

JunitCase campaign_case(const Report& report) {
  const Shard& shard = report.head.shard;
  JunitCase test{shard.count == 1
                     ? "campaign"
                     : fmt::format("campaign, shard {} of {}", shard.index + 1, shard.count)};
  const auto fail = [&test](const std::string& type, const std::string& message) {
    if (test.outcome == JunitCase::Outcome::failed) return;
    test.outcome = JunitCase::Outcome::failed;
    test.type = type;
    test.message = message;
  };
  for (const FailureGroup& group : report.result.groups) {
    fail(group.examples.front().violation->invariant, group.signature);
    test.text += failure_text_of(report.head, group);
  }
  for (const Shortfall& each : shortfalls(report)) {
    if (!each.fails) continue;
    fail("not tested", each.text);
    test.text += each.text + "\n";
  }
  if (exit_code_of(report) != exit_passed) fail("not tested", "the campaign was interrupted");
  if (test.outcome == JunitCase::Outcome::passed && report.result.totals.runs == 0)
    return {test.name, JunitCase::Outcome::skipped, "no seed was run"};
  return test;
}

void add_known_cases(const Report& report, std::vector<JunitCase>& to) {
  const RunTotals& totals = report.result.totals;
  std::vector<std::string> patterns = report.head.known;
  for (const KnownCount& each : totals.known) {
    if (std::ranges::count(patterns, each.pattern) == 0) patterns.push_back(each.pattern);
  }
  for (const std::string& pattern : patterns) {
    JunitCase& test = to.emplace_back(JunitCase{"known " + pattern});
    const auto known = std::ranges::find(totals.known, pattern, &KnownCount::pattern);
    if (known == totals.known.end() || known->runs == 0) continue;
    test.outcome = JunitCase::Outcome::skipped;
    test.message = known_text(report.head, *known, totals.runs);
  }
}

}  // namespace

std::string junit_xml(const JunitSuite& suite) {
  std::string cases;
  for (const JunitCase& each : suite.cases)
    cases += element_of(each, suite.name, cases.empty() ? suite.time : Duration(0));
  const auto count = [&suite](JunitCase::Outcome outcome) {
    return std::ranges::count(suite.cases, outcome, &JunitCase::outcome);
  };
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuite{} tests=\"{}\" failures=\"{}\" skipped=\"{}\" errors=\"0\" time=\"{}\">\n"
      "{}  <system-out>{}</system-out>\n</testsuite>\n",
      attribute("name", "piccolo." + suite.name), suite.cases.size(),
      count(JunitCase::Outcome::failed), count(JunitCase::Outcome::skipped), seconds(suite.time),
      cases, escaped(printable_lines(suite.output)));
}

void invalidate_junit(const std::string& path) {
  std::error_code ignored;
  if (path == "-" || !std::filesystem::is_regular_file(path, ignored)) return;
  std::string start(100, '\0');
  std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
  if (!start.starts_with("<?xml") || !start.contains("\n<testsuite name=\"piccolo.")) return;
  const JunitCase test{"result", JunitCase::Outcome::failed,
                       "the command ended without a result; see its output", "not tested"};
  write_junit(path, {"command", {test}});
}

void check_junit_path(const std::string& path) {
  check_writable("--junit", path);
  invalidate_junit(path);
}

void write_junit(const std::string& path, const JunitSuite& suite) {
  write_whole_file("--junit", path, junit_xml(suite));
}

std::string junit_report(const Report& report) {
  const CampaignHead& head = report.head;
  JunitSuite suite{
      head.subject.empty() ? head.world : fmt::format("{} ({})", head.world, head.subject),
      {campaign_case(report)},
      report.result.wall_time,
      text_report(report)};
  add_known_cases(report, suite.cases);
  return junit_xml(suite);
}

}  // namespace piccolo::sim
