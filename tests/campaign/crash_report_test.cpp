#include "workers/crash_report.hpp"

#include <csignal>

#include "catch.hpp"

namespace piccolo::campaign_test {
namespace {

constexpr int exited_with_3 = 3 << 8;  // the format of `waitpid`

sim::Violation crash(int status, std::string_view errors) {
  sim::WorkerDeath death;
  death.status = status;
  death.errors = errors;
  return *sim::crashed_run(1, death).violation;
}

std::string first_line(const sim::Violation& violation) {
  return violation.detail.substr(0, violation.detail.find('\n'));
}

}  // namespace

TEST_CASE("the cause of a worker's death is one short text") {
  CHECK(sim::cause_of_death(SIGSEGV) == "SIGSEGV");
  CHECK(sim::cause_of_death(SIGUSR1) == "signal 10");
  CHECK(sim::cause_of_death(exited_with_3) == "exit code 3");
}

TEST_CASE("the line that names the cause comes first") {
  const auto headline = [](std::string_view errors) { return first_line(crash(SIGABRT, errors)); };
  CHECK(headline("") == "SIGABRT");
  CHECK(headline("chatter\nfile.cpp:12: it was wrong\n\n") == "SIGABRT: file.cpp:12: it was wrong");
  CHECK(headline("p: f.cpp:1: int f(): Assertion `x' failed.\nand more") ==
        "SIGABRT: p: f.cpp:1: int f(): Assertion `x' failed.");
  CHECK(headline("terminate called after throwing an instance of 'E'\n  what():  a straw\n") ==
        "SIGABRT: terminate called after throwing an instance of 'E': a straw");
  CHECK(headline("==1==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010\n"
                 "    #0 0x55 in f\nSUMMARY: AddressSanitizer: heap-use-after-free f.cpp:3 in f\n"
                 "==1==ABORTING\n") ==
        "SIGABRT: SUMMARY: AddressSanitizer: heap-use-after-free f.cpp:3 in f");
  CHECK(headline("f.cpp:3:5: runtime error: signed integer overflow\nSUMMARY: none\n") ==
        "SIGABRT: f.cpp:3:5: runtime error: signed integer overflow");
}

TEST_CASE("a signature does not depend on line numbers") {
  const auto group = [](std::string_view errors) { return sim::signature(crash(SIGABRT, errors)); };
  CHECK(group("seed 1\nf.cpp:12: it was wrong\n") == group("seed 200\nf.cpp:13: it was wrong\n"));
  CHECK(group("f.cpp:12: it was wrong\n") != group("f.cpp:12: something else\n"));
}

TEST_CASE("a crash and a hang report the process, the time and the last log lines") {
  sim::WorkerDeath death;
  death.status = SIGSEGV;
  death.errors = "some words\nand more\n";
  death.virtual_time = std::chrono::milliseconds(1500);
  death.events = 12;
  death.place = "process p on host h";
  death.log = "a line\nanother\n";
  const std::string where =
      "\nin process p on host h at 1.5s, after event 11\nlast log lines:\n  a line\n  another"
      "\nstandard error:\n  some words\n  and more";
  const auto crashed = sim::crashed_run(7, death);
  CHECK(crashed.seed == 7);
  CHECK(crashed.totals.events == 12);
  CHECK(crashed.violation->at == std::chrono::milliseconds(1500));
  CHECK(crashed.violation->detail == "SIGSEGV: and more" + where);
  const auto hung = sim::hanging_run(7, death, std::chrono::seconds(60));
  CHECK(hung.violation->detail == "did not end within 60s of real time" + where);
  CHECK(hung.violation->liveness);
}

TEST_CASE("of long output, only the last whole lines are kept") {
  std::string errors;
  for (int line = 0; line < 10'000; ++line) errors += "line " + std::to_string(line) + "\n";
  const auto crashed = crash(SIGABRT, errors);
  CHECK(first_line(crashed) == "SIGABRT: line 9999");
  CHECK(crashed.detail.size() < 6000);
  CHECK(crashed.detail.size() > 4000);
  CHECK(crashed.detail.ends_with("\n  line 9998\n  line 9999"));
}

}  // namespace piccolo::campaign_test
