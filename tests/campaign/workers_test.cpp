#include <dirent.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "catch.hpp"
#include "child.hpp"
#include "mischief.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/simulation.hpp"
#include "summary.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::campaign_test {
namespace {

std::size_t open_descriptors() {
  std::size_t count = 0;
  DIR* const directory = opendir("/proc/self/fd");
  while (readdir(directory) != nullptr) ++count;
  closedir(directory);
  return count;
}

// The failed seeds, in the order in which they were reported.
struct Told {
  std::vector<std::uint64_t> seeds;
  std::vector<std::string> details;
  void listen(sim::CampaignOptions& options) {
    options.failed = [this](const sim::RunResult& run) {
      seeds.push_back(run.seed);
      details.push_back(run.violation->invariant + ": " + run.violation->detail);
    };
  }
};

std::vector<std::uint64_t> multiples(std::uint64_t of, std::uint64_t last) {
  std::vector<std::uint64_t> found;
  for (std::uint64_t seed = of; seed <= last; seed += of) found.push_back(seed);
  return found;
}

// Runs 200 seeds, of which every 50th misbehaves.
Told told_of(Deed deed, unsigned jobs = 2) {
  const NoSignalHandlers plain;
  auto options = options_for(200, jobs);
  Told told;
  told.listen(options);
  const auto result = run(mischief(on_every(50, deed)), options);
  CHECK(told.seeds == multiples(50, 200));
  CHECK(result.failed == 4);
  CHECK(result.totals.runs == 200);
  CHECK(result.end == sim::CampaignEnd::all_seeds);
  CHECK(result.groups.size() == 1);
  return told;
}

constexpr const char* qemu_prints = "qemu prints a last line of its own at a crash";

bool is_under_qemu() {
  return std::getenv("QEMU_LD_PREFIX") != nullptr;  // NOLINT(concurrency-mt-unsafe): nobody sets it
}

void check_all(const Told& told, const std::string& text) {
  for (const auto& detail : told.details) CHECK_THAT(detail, test::contains_text(text));
}

}  // namespace

TEST_CASE("workers find the same failures as the calling process") {
  const auto world = mischief(on_every(7, Deed::break_invariant));
  const auto expected = summary(run(world, options_for(3000, 1, false)));
  for (const unsigned jobs : {1U, 2U, 5U}) {
    CHECK(summary(run(world, options_for(3000, jobs))) == expected);
  }
}

TEST_CASE("workers find the same failures in Piccolo's own world") {
  const auto world = sim::cluster_world();
  const auto expected = summary(run(world, options_for(40, 2, false)));
  CHECK(summary(run(world, options_for(40, 2))) == expected);
}

TEST_CASE("with workers, a campaign ends with the same failure") {
  const auto world = mischief(on_every(7, Deed::break_invariant));
  for (const std::uint64_t most : {1U, 5U}) {
    auto options = options_for(3000, 3, false);
    options.failures_max = most;
    Told by_itself;
    by_itself.listen(options);
    const auto expected = summary(run(world, options));
    options.fork = true;
    Told by_workers;
    by_workers.listen(options);
    CHECK(summary(run(world, options)) == expected);
    CHECK(by_workers.seeds == multiples(7, 7 * most));
    CHECK(by_workers.details == by_itself.details);
  }
}

TEST_CASE("workers run only the seeds of their shard") {
  const auto world = mischief(on_every(7, Deed::break_invariant));
  auto options = options_for(1000, 2, false);
  options.shard = {2, 3};
  const auto expected = summary(run(world, options));
  options.fork = true;
  CHECK(summary(run(world, options)) == expected);
}

TEST_CASE("a failed assertion is a violation of its seed") {
  const auto told = told_of(Deed::fail_assertion);
  check_all(told, "crash: SIGABRT: ");
  check_all(told, "mischief.cpp:");
  check_all(told, ": the node was asked to fail");
}

TEST_CASE("no seed is lost if an assertion fails on every seed") {
  const NoSignalHandlers plain;
  auto options = options_for(60, 3);
  Told told;
  told.listen(options);
  const auto result = run(mischief(on_every(1, Deed::fail_assertion)), options);
  CHECK(told.seeds == multiples(1, 60));
  CHECK(result.groups.size() == 1);
}

TEST_CASE("a null pointer access is a violation of its seed") {
  const auto told = told_of(Deed::dereference_null);
  check_all(told, "crash: SIGSEGV");
  if (is_under_qemu()) return test::skip(qemu_prints);
  if (sanitized) {
    WARN("sanitized: the stack of the crash is not checked");
    return;
  }
  check_all(told, "crash: SIGSEGV in piccolo::campaign_test::dereference_null");
  check_all(told, "\nstack:\n  piccolo::campaign_test::dereference_null");
  for (const auto& detail : told.details) {
    CHECK(detail.find("_ZN") == std::string::npos);
    CHECK(detail.find("0x") == std::string::npos);
  }
}

TEST_CASE("a call of exit is a violation of its seed") {
  check_all(told_of(Deed::call_exit), "crash: exit code 3");
}

TEST_CASE("an exception that leaves a noexcept function is a violation of its seed") {
#ifdef _LIBCPP_VERSION
  check_all(told_of(Deed::terminate),
            "crash: SIGABRT: libc++abi: terminating due to uncaught exception of type "
            "std::runtime_error: the last straw");
#else
  check_all(told_of(Deed::terminate),
            "crash: SIGABRT: terminate called after throwing an instance of 'std::runtime_error': "
            "the last straw");
#endif
}

TEST_CASE("the report of a crash ends with the last output of the program") {
  if (is_under_qemu()) return test::skip(qemu_prints);
  const auto told = told_of(Deed::write_and_crash);
  check_all(told, "crash: SIGABRT: and this is why\n");
  check_all(told, "line 9999 of many\n  and this is why");
  for (const auto& detail : told.details) CHECK(detail.size() < 10'000);
}

TEST_CASE("closing the descriptors of the worker is a violation of that seed and of no other") {
  for (const Deed deed : {Deed::close_descriptors, Deed::reuse_descriptors}) {
    check_all(told_of(deed), "crash: the program closed a file descriptor that it did not open");
  }
}

TEST_CASE("the report of a crash has the time, the process and the last log lines") {
  const NoSignalHandlers plain;
  for (const Deed deed : {Deed::fail_assertion, Deed::dereference_null, Deed::call_exit}) {
    const auto result = run(mischief(on_every(1, deed)), options_for(1, 1));
    REQUIRE(result.groups.size() == 1);
    const auto& crash = result.groups[0].examples.at(0);
    CHECK(crash.trace_hash == 0);
    CHECK(crash.totals.runs == 1);
    CHECK(crash.totals.events > 0);
    CHECK(crash.violation->at > Duration(0));
    CHECK(crash.violation->at == crash.totals.virtual_time);
    const std::string& detail = crash.violation->detail;
    CHECK_THAT(detail, test::contains_text("\nin process n on host h at "));
    CHECK_THAT(detail, test::contains_text("\nlast log lines:\n"));
    CHECK_THAT(detail, test::contains_text("process started"));
  }
}

TEST_CASE("a crash that does not repeat is reported with fewer details") {
  const NoSignalHandlers plain;
  const sim::SharedRecord first;  // in memory shared by the workers
  first->events = 1;
  auto world = mischief(on_every(1, Deed::nothing));
  world.build = [&first, sound = world.build,
                 unsound =
                     mischief(on_every(1, Deed::dereference_null)).build](sim::Simulation& sim) {
    std::exchange(first->events, 0) > 0 ? unsound(sim) : sound(sim);
  };
  const auto result = run(world, options_for(1, 1));
  REQUIRE(result.failed == 1);
  CHECK(result.groups[0].quickest.violation->detail.starts_with("SIGSEGV"));
  CHECK(result.groups[0].quickest.totals.events > 0);
}

TEST_CASE("a crash loses no results of other seeds") {
  const NoSignalHandlers plain;
  const auto sound = mischief(on_every(7, Deed::break_invariant));
  const auto unsound = mischief([](std::uint64_t seed) {
    if (seed % 100 == 0) return Deed::fail_assertion;
    return seed % 7 == 0 ? Deed::break_invariant : Deed::nothing;
  });
  const auto expected = run(sound, options_for(2000, 1, false));
  for (const unsigned jobs : {1U, 3U}) {
    const auto result = run(unsound, options_for(2000, jobs));
    CHECK(result.totals.runs == 2000);
    CHECK(result.failed == 285 - 2 + 20);  // 700 and 1400 are multiples of both
    sim::RunTotals crashed = expected.totals;
    for (std::uint64_t seed = 100; seed <= 2000; seed += 100) {
      const auto one = run(sound, [&] {
        auto options = options_for(seed, 1, false);
        options.seeds.first = seed;
        return options;
      }());
      crashed.fingerprint -= one.totals.fingerprint;
    }
    CHECK(result.totals.fingerprint == crashed.fingerprint);
  }
}

TEST_CASE("a campaign leaves no processes or descriptors behind") {
  const NoSignalHandlers plain;
  const std::size_t before = open_descriptors();
  run(mischief(on_every(3, Deed::fail_assertion)), options_for(30, 4));
  run(mischief(on_every(3, Deed::nothing)), options_for(30, 4));
  CHECK(open_descriptors() == before);
  errno = 0;
  CHECK(waitpid(-1, nullptr, WNOHANG) == -1);
  CHECK(errno == ECHILD);
}

TEST_CASE("exit codes of workers are known even if the caller ignores SIGCHLD") {
  static_cast<void>(std::signal(SIGCHLD, SIG_IGN));
  check_all(told_of(Deed::call_exit), "crash: exit code 3");
  CHECK(std::signal(SIGCHLD, SIG_DFL) == SIG_IGN);
}

TEST_CASE("an exception while building the world ends the campaign") {
  const auto world = mischief(on_every(5, Deed::throw_in_build));
  for (const bool fork : {false, true}) {
    CHECK_THROWS_AS(run(world, options_for(20, 2, fork)), std::invalid_argument);
    CHECK_THROWS_WITH(run(world, options_for(20, 2, fork)), "this world cannot be built");
  }
}

TEST_CASE("a campaign without seeds ends at once") {
  auto options = options_for(3, 2);
  options.shard = {0, 10};
  CHECK(run(mischief(on_every(1, Deed::nothing)), options).totals.runs == 0);
}

TEST_CASE("standard error of runs that pass is passed on") {
  const auto end = in_child([] {
    auto world = mischief(on_every(1, Deed::nothing));
    world.build = [build = world.build](sim::Simulation& sim) {
      static_cast<void>(std::fprintf(stderr, "a word\n"));
      build(sim);
    };
    run(world, options_for(3, 1));
  });
  CHECK(end.errors == "a word\na word\na word\n");
}

TEST_CASE("workers end with their parent process") {
  const auto end = in_child([] {
    auto options = options_for(2, 2);
    options.progress = [](const sim::CampaignProgress&) { static_cast<void>(std::raise(SIGKILL)); };
    // The workers loop endlessly and keep standard error open until they end.
    run(mischief(on_every(1, Deed::loop)), options);
  });
  CHECK(WIFSIGNALED(end.status));
}

}  // namespace piccolo::campaign_test
