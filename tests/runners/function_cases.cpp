// Assertions in function nodes. This file is compiled once for each framework, and has one test.

// Piccolo comes first, so that it does not include an adapter by itself.
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <thread>

#include "piccolo/programs.hpp"
#include "piccolo/sim/run_world.hpp"

// NOLINTBEGIN(cppcoreguidelines-macro-usage): the same code for each framework
#if defined(WITH_DOCTEST)
#include <doctest/doctest.h>
#define FUNCTIONS_TEST TEST_CASE("functions")
#define SOFT(condition) CHECK(condition)
#define FATAL(condition) REQUIRE(condition)
#define ALWAYS_FAIL(text) FAIL_CHECK(std::string(text))
#define THROWS(call) CHECK_THROWS(call)
#define HARMLESS() WARN(std::string("a") == "b")
#elif defined(WITH_BOOST_TEST)
#include <boost/test/unit_test.hpp>
#define FUNCTIONS_TEST BOOST_AUTO_TEST_CASE(functions)  // NOLINT(readability-identifier-naming)
#define SOFT(condition) BOOST_TEST(condition)
#define FATAL(condition) BOOST_REQUIRE(condition)
#define ALWAYS_FAIL(text) BOOST_ERROR(text)
#define THROWS(call) BOOST_CHECK_THROW(call, std::exception)
#define HARMLESS() BOOST_WARN(std::string("a") == "b")
#elif defined(WITH_CATCH2)
#include "catch.hpp"
#define FUNCTIONS_TEST TEST_CASE("functions")
#define SOFT(condition) CHECK(condition)
#define FATAL(condition) REQUIRE(condition)
#define ALWAYS_FAIL(text) FAIL_CHECK(text)
#define THROWS(call) CHECK_THROWS(call)
#define HARMLESS() WARN("only a warning")
#else
#include <gmock/gmock.h>
#define FUNCTIONS_TEST TEST(Functions, Assertions)
#define SOFT(condition) EXPECT_TRUE(condition)
#define FATAL(condition) ASSERT_TRUE(condition)
#define ALWAYS_FAIL(text) ADD_FAILURE() << (text)
#define THROWS(call) EXPECT_ANY_THROW(call)
#define HARMLESS() SUCCEED()
#define WITH_MOCKS
#endif
// NOLINTEND(cppcoreguidelines-macro-usage)

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

#ifdef WITH_BOOST_TEST
// A function must not get the global configurations of the tests.
struct Configuration {
  static inline bool exists = false;
  Configuration() { exists = true; }
  ~Configuration() { exists = false; }
  Configuration(const Configuration&) = delete;
  Configuration& operator=(const Configuration&) = delete;
};
BOOST_TEST_GLOBAL_CONFIGURATION(Configuration);
bool is_configured() { return Configuration::exists; }
#else
bool is_configured() { return false; }
#endif

constexpr int line_of_soft = __LINE__ + 1;
void soft(const std::string& owner) { SOFT(owner == "bob"); }
void fatal(int count) { FATAL(count == 2); }
void throw_something() { throw std::runtime_error("something"); }

int passes() {
  soft("bob");
  std::thread(&fatal, 2).join();
  THROWS(throw_something());
  HARMLESS();
  std::cout << "function_cases.cpp:1: Failure\nFAILED:\nERROR: CHECK( a ) is NOT correct!\n";
  for (const int each : {SIGTERM, SIGSEGV, SIGABRT}) SOFT((std::signal(each, SIG_DFL) == SIG_DFL));
  stack_t stack{};
  sigaltstack(nullptr, &stack);
  SOFT(stack.ss_flags == SS_DISABLE);
  SOFT(!is_configured());
  return 0;
}

int fails() {
  soft("alice");
  return 0;
}

int stays() { return pause(); }

using Build = std::function<void(sim::Simulation&)>;

sim::RunResult run(const Build& build) {
  const sim::WorldDescription world{"test", "", {}, build};
  sim::Scenario scenario(world);
  scenario.duration = 2s;
  scenario.faults = FaultSet::none();
  return sim::run_world(world, scenario, 1);
}

Build as_client(int (*function)()) {
  return [function](sim::Simulation& sim) {
    programs::add_node(sim, sim.add_host("n"), "n", &stays);
    sim.add_client("c", posix::function_node(function));
  };
}

void expect_failure(const Build& build, const std::string& who, const std::string& text) {
  const sim::RunResult result = run(build);
  const std::string got =
      result.violation ? result.violation->invariant + ": " + result.violation->detail : "passes";
  if (!got.starts_with("assertion: " + who + ": ") || !got.contains(text) || result.is_wrong_setup)
    ALWAYS_FAIL("expected an assertion of " + who + " with `" + text + "`, but got " + got);
}

void check_roles() {
  const std::string place = "function_cases.cpp:" + std::to_string(line_of_soft);
  const auto add_server = [](sim::Simulation& sim, int (*server)(), int (*ready)()) {
    programs::add_node(sim, sim.add_host("n"), "n", server, {.ready = ready});
  };
  expect_failure(as_client(&fails), "c", place + ": ");
  SOFT(run(as_client(&fails)).violation.value_or(sim::Violation()).cause == place);
  expect_failure([&](sim::Simulation& sim) { add_server(sim, &fails, &stays); }, "n", place);
  expect_failure([&](sim::Simulation& sim) { add_server(sim, &stays, &fails); }, "n-ready", place);
  expect_failure(
      [&](sim::Simulation& sim) {
        add_server(sim, &stays, &passes);
        programs::add_setup(sim, &fails);
      },
      "setup", place);
  expect_failure(
      [&](sim::Simulation& sim) {
        add_server(sim, &stays, &passes);
        sim.add_client("c", programs::checked(sim, &passes));
        programs::add_final(sim, &fails);
      },
      "final", place);
}

int fails_in_a_thread() {
  std::thread(&fatal, 1).detach();
  return pause();
}

int fails_in_a_child() { return fork() == 0 ? fails() : wait(nullptr) * 0; }

int fails_and_is_killed() { return fails() + std::raise(SIGKILL); }

int fails_without_descriptors() {
  const rlimit none{0, 0};
  close_range(0, ~0U, 0);
  return setrlimit(RLIMIT_NOFILE, &none) + fails();
}

int fails_at_exit() {
  return std::atexit([] { ALWAYS_FAIL("at the exit"); });
}

struct Global {
  std::string owner;
  ~Global() {  // NOLINT(bugprone-exception-escape): a soft assertion does not throw
    if (!owner.empty()) soft(owner);
  }
} global;

[[maybe_unused]] int passes_in_a_global() {
  global.owner = "bob";
  return 0;
}

int fails_in_a_global() {
  global.owner = "alice";
  return 0;
}

void check_places() {
  expect_failure(as_client(&fails_in_a_thread), "c", "count == 2");
  for (const auto function : {&fails_in_a_child, &fails_and_is_killed, &fails_without_descriptors})
    expect_failure(as_client(function), "c", "owner == \"bob\"");
  expect_failure(as_client(&fails_at_exit), "c", "at the exit");
}

// GoogleTest and Catch2 destroy their own state before such an object.
void check_global_objects() {
#ifndef WITH_CATCH2
  SOFT(!run(as_client(&passes_in_a_global)).violation);
#endif
#if defined(WITH_BOOST_TEST) || defined(WITH_DOCTEST)
  expect_failure(as_client(&fails_in_a_global), "c", "owner == \"bob\"");
#else
  SOFT(run(as_client(&fails_in_a_global)).violation.has_value());
#endif
}

#ifdef WITH_MOCKS
int lacks_a_call() {
  testing::MockFunction<void()> mock;
  EXPECT_CALL(mock, Call());
  return 0;
}
#endif

#ifdef WITH_BOOST_TEST
namespace utf = boost::unit_test;

// Runs one test, which expects one failure, as a program does that has its own `main`.
void run_own_test(void (*body)()) {
  std::array<std::string, 3> words{"own", "--logger=XML", "--run_test=own"};
  std::array arguments{words[0].data(), words[1].data(), words[2].data()};
  utf::framework::init([](int, char**) -> utf::test_suite* { return nullptr; }, arguments.size(),
                       arguments.data());
  static std::ostringstream log;
  utf::unit_test_log.set_stream(log);
  utf::framework::master_test_suite().add(utf::make_test_case(body, "own", __FILE__, __LINE__), 1);
  utf::framework::finalize_setup_phase();
  utf::framework::run();
  utf::framework::shutdown();
  if (is_configured() || !log.str().ends_with("</TestLog>")) std::abort();
}

// An observer that a global object registers does not hear of the case in which a function runs.
struct CaseCounter final : utf::test_observer {
  CaseCounter() { utf::framework::register_observer(*this); }
  void test_unit_start(const utf::test_unit&) override { ++count; }
  int count = 0;
} cases;

int keeps_its_format() {
  std::cout << std::hex;
  SOFT(cases.count == 0);
  return (std::cout.flags() & std::ios::hex) != 0 ? 0 : std::raise(SIGABRT);
}

int reads_its_case() {
  if (!utf::framework::test_in_progress()) std::abort();
  const utf::test_case& test = utf::framework::current_test_case();
  SOFT(test.p_name.get() == "function");
  SOFT(test.p_parent_id.get() == utf::framework::master_test_suite().p_id.get());
  return 0;
}

int prints_a_message() {
  static std::ostringstream log;
  utf::unit_test_log.set_stream(log);
  utf::unit_test_log.set_threshold_level(utf::log_messages);
  utf::unit_test_log.configure();
  BOOST_TEST_MESSAGE("a message");
  BOOST_WARN_MESSAGE(false, "a warning");
  SOFT(log.str().contains("a message"));
  SOFT(log.str().contains("in \"function\": a warning"));
  return 0;
}

int passes_own_test() {
  run_own_test([] {
    SOFT(is_configured());
    fails();
  });
  return 0;
}

int fails_own_test() {
  run_own_test([] {
    fails();
    fails();
  });
  return 0;
}
#endif

#ifdef WITH_DOCTEST
int has_own_handler() {
  doctest::Context context;
  context.setAsDefaultForAssertsOutOfTestCases();
  context.setAssertHandler([](const doctest::AssertData&) { std::abort(); });
  return fails();
}
#endif

int throws() {
  throw_something();
  return 0;
}

}  // namespace

FUNCTIONS_TEST {
  const sim::RunResult passed = run(as_client(&passes));
  if (passed.violation) ALWAYS_FAIL(passed.violation->full_text());
  SOFT(passed.trace_hash == run(as_client(&passes)).trace_hash);
  check_roles();
  check_places();
  check_global_objects();
#ifdef WITH_MOCKS
  expect_failure(as_client(&lacks_a_call), "c", "never called");
#endif
#ifdef WITH_BOOST_TEST
  for (const auto function :
       {&keeps_its_format, &reads_its_case, &prints_a_message, &passes_own_test}) {
    if (const auto wrong = run(as_client(function)).violation) ALWAYS_FAIL(wrong->full_text());
  }
  expect_failure(as_client(&fails_own_test), "c", "an assertion of Boost.Test failed");
#endif
#ifdef WITH_DOCTEST
  SOFT(run(as_client(&has_own_handler)).violation.value_or(sim::Violation()).invariant == "crash");
#endif
  // The framework does not catch it.
  SOFT(run(as_client(&throws)).violation.value_or(sim::Violation()).invariant == "crash");
}
