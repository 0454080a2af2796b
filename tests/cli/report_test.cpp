// Reports of violations, which Piccolo's own node does not have.

#include "results/report.hpp"

#include <nlohmann/json.hpp>

#include "catch.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/stored_flags.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {
namespace {

using test::contains_text;

RunResult broken(std::uint64_t seed, std::string invariant, bool liveness) {
  RunResult run;
  run.seed = seed;
  run.trace_hash = 0xabc;
  run.totals.runs = 1;
  run.totals.events = 1000 - seed;
  run.violation =
      Violation{std::move(invariant), "n1 did it", std::chrono::milliseconds(1500), liveness};
  read_origin("", *run.violation);
  return run;
}

CampaignHead head_of_test() {
  CampaignHead head;
  head.program = "bin/piccolo";
  head.world = "piccolo";
  head.flags = "--nodes 3 --duration 30s --faults hup";
  head.faults.add(FaultKind::hup);
  head.seeds = SeedRange{1, 100};
  return head;
}

Report report_of(const std::vector<RunResult>& violations) {
  Report report;
  report.head = head_of_test();
  report.result.planned = 100;
  report.result.totals.runs = 100 - violations.size();
  for (const RunResult& run : violations) report.result.add(run);
  return report;
}

}  // namespace

TEST_CASE("the exit code is 0 if all seeds passed") {
  CHECK(exit_code_of(report_of({})) == exit_passed);
}

TEST_CASE("the exit code is 1 if an invariant failed") {
  CHECK(exit_code_of(report_of({broken(4, "echo", false)})) == exit_failed);
  const auto both = report_of({broken(4, "reconnect", true), broken(5, "echo", false)});
  CHECK(exit_code_of(both) == exit_failed);
}

TEST_CASE("the exit code is 3 if only liveness conditions failed") {
  const auto two = report_of({broken(4, "reconnect", true), broken(5, "clean_stop", true)});
  CHECK(exit_code_of(two) == exit_liveness);
}

TEST_CASE("the exit code is 4 if a run was not deterministic and no invariant failed") {
  CHECK(exit_code_of(report_of({broken(4, "deterministic", false)})) == exit_not_deterministic);
  const auto with_liveness =
      report_of({broken(4, "deterministic", false), broken(5, "reconnect", true)});
  CHECK(exit_code_of(with_liveness) == exit_not_deterministic);
  const auto worse = report_of({broken(4, "deterministic", false), broken(5, "echo", false)});
  CHECK(exit_code_of(worse) == exit_failed);
}

TEST_CASE("the exit code is 130 if an interrupted campaign found no failure") {
  Report report = report_of({});
  report.result.end = CampaignEnd::interrupted;
  CHECK(exit_code_of(report) == exit_interrupted);
  Report broke = report_of({broken(4, "echo", false)});
  broke.result.end = CampaignEnd::interrupted;
  CHECK(exit_code_of(broke) == exit_failed);
}

TEST_CASE("with --strict, the exit code is 6 if a fault had no effect") {
  Report report = report_of({});
  CHECK(exit_code_of(report) == exit_passed);
  report.head.strict = true;
  CHECK(exit_code_of(report) == exit_not_tested);
  CHECK(without_effect(report.head, report.result.totals) == std::vector{FaultKind::hup});
  report.result.totals.faults[FaultKind::hup].observed = 1;
  CHECK(exit_code_of(report) == exit_passed);
  CHECK(without_effect(report.head, report.result.totals).empty());
  Report broke = report_of({broken(4, "echo", false)});
  broke.head.strict = true;
  CHECK(exit_code_of(broke) == exit_failed);
}

TEST_CASE("a campaign fails if a kind of fault requested by name had no effect") {
  Report report = report_of({});
  report.head.demanded = report.head.faults;
  CHECK(exit_code_of(report) == exit_not_tested);
  CHECK_THAT(text_report(report),
             contains_text("FAILED: hup had no effect: 0 injected; it needs "));
  report.result.end = CampaignEnd::time_budget;
  CHECK(exit_code_of(report) == exit_not_tested);
  report.result.totals.faults[FaultKind::hup].observed = 1;
  CHECK(exit_code_of(report) == exit_passed);
}

TEST_CASE("a fault without effect is only a warning unless the campaign is complete") {
  Report shard = report_of({});
  shard.head.demanded = shard.head.faults;
  Report interrupted = shard;
  shard.head.shard = Shard{0, 2};
  CHECK(exit_code_of(shard) == exit_passed);
  CHECK_THAT(text_report(shard), contains_text("warning: hup had no effect"));
  interrupted.result.end = CampaignEnd::interrupted;
  CHECK(exit_code_of(interrupted) == exit_interrupted);
  RunResult run;
  run.totals.runs = 1;
  CampaignHead head = head_of_test();
  CHECK_THAT(text_of_run(head, run), !contains_text("warning:"));
  head.demanded = head.faults;
  CHECK(exit_code_of_run(head, run) == exit_passed);
  CHECK_THAT(text_of_run(head, run), contains_text("warning: hup had no effect"));
}

TEST_CASE("beside a failure, a fault without effect is only a warning") {
  Report report = report_of({broken(4, "echo", false)});
  report.head.demanded = report.head.faults;
  CHECK_THAT(text_report(report), contains_text("warning: hup had no effect"));
}

TEST_CASE("a campaign fails if no seed finished") {
  Report report = report_of({});
  report.result.totals.runs = 0;
  report.result.end = CampaignEnd::time_budget;
  CHECK(exit_code_of(report) == exit_not_tested);
  CHECK_THAT(text_report(report), contains_text("FAILED: no seed finished within the time budget"));
  CHECK_THAT(text_report(report), !contains_text("passed"));
  CHECK_THAT(junit_report(report), contains_text("tests=\"1\" failures=\"1\""));
}

TEST_CASE("warnings are printed, those about idle programs only if all runs have them") {
  Report report = report_of({});
  report.result.totals.faults[FaultKind::hup].observed = 1;
  report.result.totals.warnings = {{"n1 left a scope", 3, false}, {"n1 ended", 99, true}};
  CHECK_THAT(text_report(report), contains_text("warning: n1 left a scope (in 3 runs)\n"));
  CHECK_THAT(text_report(report), !contains_text("n1 ended"));
  report.result.totals.warnings[1].runs = 100;
  CHECK_THAT(text_report(report), contains_text("warning: n1 ended\n"));
  CHECK(exit_code_of(report) == exit_passed);
}

TEST_CASE("a summary has the checks, the verdict and the next command, and the rest if verbose") {
  Report report = report_of({});
  RunTotals more;
  more.faults[FaultKind::hup].observed = 1;
  more.checks = {{"writes", 600, 40}};
  more.warnings = {{.text = "c1 was refused", .runs = 1, .is_expected = true}};
  report.result.totals.add(more);
  report.result.totals.add(more);
  report.result.wall_time = std::chrono::milliseconds(1999);
  CHECK(text_report(report) ==
        "check `writes`: evaluated 1,200 times, 80 during the faults\n"
        "all 100 seeds passed (2.0 s, 50 seeds/s)\n"
        "next: bin/piccolo sim --seeds 101..1100 --nodes 3 --duration 30s --faults hup\n");
  CHECK_THAT(json_report(report), contains_text("c1 was refused"));
  Report cut_short = report;  // by a time budget
  cut_short.head.seeds.last = 100'000;
  CHECK_THAT(text_report(cut_short), contains_text("--seeds 101..1100"));
  report.head.verbose = true;
  CHECK_THAT(text_report(report), contains_text("  expected: c1 was refused"));
}

TEST_CASE("an unmet advisory requirement warns, and with --strict changes the verdict") {
  Report report = report_of({});
  report.result.totals.faults[FaultKind::hup].observed = 1;
  report.result.totals.requirements = {{"nothing was read", 100, 0, 1, true}};
  CHECK_THAT(text_report(report), contains_text("warning: nothing was read\nall 100 seeds"));
  CHECK(exit_code_of(report) == exit_passed);
  report.head.strict = true;
  CHECK_THAT(text_report(report), contains_text("FAILED: nothing was read\nNOT TESTED: "));
  CHECK(exit_code_of(report) == exit_not_tested);
  RunResult run;
  run.totals = report.result.totals;
  CHECK(exit_code_of_run(report.head, run) == exit_not_tested);
}

TEST_CASE("warnings that name a seed are grouped without numbers, and the lowest seeds stay") {
  Report report = report_of({});
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    RunTotals one;
    one.warnings = {{.text = std::string(seed % 80, 'x') + "panic " + std::to_string(seed),
                     .runs = 1,
                     .seed = seed}};
    report.result.totals.add(one);
  }
  CHECK_THAT(text_report(report),
             contains_text("panic 8 (in 2 of 100 seeds, first in seed 8)\nwarning: and 56 more;"));
}

TEST_CASE("a report says what runs did during their faults") {
  Report report = report_of({});
  report.head.verbose = true;
  report.result.totals.sometimes = {{"retry", 9}};
  CHECK_FALSE(text_report(report).contains("during the faults"));
  report.result.totals.depth = {100, 90, 5000, 1200, {{"retry", 1, 2, 7}}};
  const std::string text = text_report(report);
  CHECK_THAT(text,
             contains_text("during the faults: in 90 of 100 runs, 1,200 of 5,000 operations"));
  CHECK_THAT(text, contains_text("seen in 9 runs; 2 during the faults, 1 before, 7 after"));
}

TEST_CASE("an unmet sometimes condition is a warning, and a failure with --strict") {
  Report report = report_of({});
  report.result.totals.faults[FaultKind::hup].observed = 1;
  report.head.verbose = true;
  report.result.totals.sometimes = {{"failover", 0}, {"retry", 3}};
  CHECK_THAT(text_report(report), contains_text("warning: `failover` was never seen in any run"));
  CHECK_THAT(text_report(report), contains_text("sometimes `retry`: seen in 3 runs"));
  CHECK(exit_code_of(report) == exit_passed);
  report.head.strict = true;
  CHECK_THAT(text_report(report), contains_text("FAILED: `failover` was never seen in any run"));
  CHECK(exit_code_of(report) == exit_not_tested);
}

TEST_CASE("a violation is reported with its seed, invariant, time and replay command") {
  const std::string text = text_report(report_of({broken(42, "echo", false)}));
  CHECK_THAT(text, contains_text("seed 42 failed `echo` at 1.500000 s: n1 did it\n"));
  CHECK_THAT(text, contains_text("bin/piccolo replay 42 --nodes 3 --duration 30s --faults hup\n"));
  CHECK_THAT(text, contains_text("1 of 100 seeds FAILED"));
}

TEST_CASE("further lines of a violation are indented") {
  RunResult run = broken(42, "echo", false);
  run.violation->detail = "n1 did it\nline 2\n\nline 4";
  CHECK_THAT(text_report(report_of({run})),
             contains_text("n1 did it\n  | line 2\n  | \n  | line 4\n  replay:"));
}

TEST_CASE("similar failures are one group with a count and its shortest run") {
  std::vector<RunResult> violations;
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    violations.push_back(broken(seed, "echo", false));
    violations.back().violation->detail = "n" + std::to_string(seed) + " did it";
  }
  const std::string text = text_report(report_of(violations));
  CHECK_THAT(text, contains_text("seed 1 failed"));
  CHECK_THAT(text, !contains_text("seed 2 failed"));
  CHECK_THAT(text,
             contains_text(
                 "also fails in 24 more seeds: 2 3 4 …; the shortest run is seed 25 (975 events)"));
  CHECK_THAT(text, contains_text("25 of 100 seeds FAILED"));
}

TEST_CASE("one failure of each check is shown in full, and each further one by its first line") {
  std::vector<RunResult> violations;
  for (const char* const detail : {"lost\nevidence a", "twice\nevidence b", "late\nevidence c"}) {
    violations.push_back(
        broken(violations.size() + 1, violations.size() < 2 ? "echo" : "order", false));
    violations.back().violation->detail = detail;
    violations.back().theme = "clocks";
  }
  Report report = report_of(violations);
  const std::string text = text_report(report);
  CHECK_THAT(text, contains_text("evidence a"));
  CHECK_THAT(text, contains_text("evidence c"));
  CHECK_THAT(text, !contains_text("evidence b"));
  CHECK_THAT(text,
             contains_text("the details:\nseed 2 failed `echo` at 1.500000 s: twice\n  replay:"));
  CHECK_THAT(text, !contains_text("theme"));
  report.head.verbose = true;
  CHECK_THAT(text_report(report), contains_text("evidence b\n  theme: clocks"));
}

TEST_CASE("people read `--faults kill`, and JSON keeps `--faults crash`") {
  const std::string stored = R"(--node 'a'\'' --faults crash' --faults hup,crash --heal core)";
  const std::string shown = R"(--node 'a'\'' --faults crash' --faults hup,kill --heal subset)";
  CHECK(with_current_names(stored) == shown);
  CHECK(with_stored_names(shown) == stored);
  CHECK(with_stored_names("--faults kills,kill") == "--faults kills,crash");
  CHECK(with_stored_names("--faults kills --targets kill") == "--faults kills --targets kill");
}

TEST_CASE("an incomplete campaign is reported as such") {
  Report report = report_of({});
  report.result.totals.runs = 60;
  report.result.end = CampaignEnd::time_budget;
  CHECK_THAT(text_report(report), contains_text("time budget exhausted after 60 of 100 seeds"));
  report.result.end = CampaignEnd::interrupted;
  CHECK_THAT(text_report(report), contains_text("interrupted after 60 of 100 seeds"));
  report.result.end = CampaignEnd::failures_max;
  CHECK_THAT(text_report(report), contains_text("stopped after 60 of 100 seeds"));
}

TEST_CASE("a fault without effect is reported") {
  Report report = report_of({});
  report.result.totals.faults[FaultKind::hup].injected = 7;
  CHECK_THAT(text_report(report), contains_text("no effect"));
  report.result.totals.faults[FaultKind::hup].observed = 1;
  CHECK_THAT(text_report(report), !contains_text("no effect"));
}

TEST_CASE("a violation in JSON has the keys that scripts use") {
  const auto parsed = nlohmann::json::parse(json_report(report_of({broken(42, "echo", false)})));
  CHECK(parsed.at("seeds") == 100);
  CHECK(parsed.at("failed") == 1);
  REQUIRE(parsed.at("failures").size() == 1);
  CHECK(parsed.at("failures").at(0).at("signature") == "echo: n# did it");
  const auto& violation = parsed.at("failures").at(0).at("examples").at(0);
  CHECK(violation.at("seed") == 42);
  CHECK(violation.at("invariant") == "echo");
  CHECK(violation.at("virtual_time_ns") == 1'500'000'000);
  CHECK(violation.at("replay") == "bin/piccolo replay 42 --nodes 3 --duration 30s --faults hup");
  CHECK(parsed.at("faults").at("hup").at("injected") == 0);
  CHECK(parsed.at("faults").at("hup").at("observed") == 0);
  for (const char* const key : {"events", "virtual_ns", "wall_ns"}) {
    CHECK(parsed.at(key).is_number_integer());
  }
}

TEST_CASE("the report of a failed run ends with its trace hash") {
  const std::string text = text_of_run(head_of_test(), broken(42, "echo", false));
  CHECK_THAT(text, contains_text("seed 42 FAILED"));
  CHECK(text.ends_with("trace hash: 0000000000000abc\n"));
}

TEST_CASE("JUnit has all groups in its failing case, and escapes invalid characters") {
  RunResult odd = broken(7, "<order> & \"such\"", false);
  odd.violation->detail =
      "a\x01"
      "b\xff\nc";
  const std::string text = junit_report(report_of({broken(3, "echo", false), odd}));
  CHECK_THAT(text, contains_text("tests=\"1\" failures=\"1\" skipped=\"0\""));
  CHECK_THAT(text, contains_text("name=\"campaign\""));
  CHECK_THAT(text, contains_text("message=\"echo: n# did it\""));
  CHECK_THAT(text, contains_text("&lt;order&gt; &amp; &quot;such&quot;"));
  CHECK_THAT(text, contains_text("a\\x01b\\xff&#10;c"));
  const bool printable = std::ranges::all_of(text, [](char c) {
    return c == '\n' || (c >= ' ' && static_cast<unsigned char>(c) != 0xff);
  });
  CHECK(printable);
}

TEST_CASE("JUnit has one passing case if all seeds passed") {
  Report report = report_of({});
  report.result.totals.faults[FaultKind::hup].observed = 1;
  const std::string text = junit_report(report);
  CHECK_THAT(text, contains_text("tests=\"1\" failures=\"0\" skipped=\"0\""));
  CHECK_THAT(text, contains_text("name=\"campaign\""));
}

}  // namespace piccolo::sim
