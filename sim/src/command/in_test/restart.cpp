#include "command/in_test/restart.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "command/in_test/request.hpp"
#include "command/seed_flags.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"

// NOLINTBEGIN(concurrency-mt-unsafe): before `main`, there is one thread
namespace piccolo::sim {
namespace {

std::array<struct sigaction, FirstCrashHandlers::signals.size()> first_handlers;

[[noreturn]] void refuse_request(std::string_view why) {
  static_cast<void>(std::fflush(nullptr));
  fmt::print(stderr, "{}: {}: {}\n", program_invocation_short_name, check_option, one_line(why));
  std::_Exit(exit_usage);
}

// A restart keeps the id of the process, so no other process takes these variables for its own.
std::string word_variable(std::size_t index) {
  return fmt::format("PICCOLO_CHECK_{}_{}", getpid(), index);
}

void restart_if_requested() {
  std::vector<std::string> words = arguments_of_main();
  const auto option = std::ranges::find(words, check_option);
  if (option == words.end()) return;
  for (auto word = option; word != words.end(); ++word)
    setenv(word_variable(static_cast<std::size_t>(word - option)).c_str(), word->c_str(), 1);
  // The framework must not leave the test to another shard.
  for (const char* const name : {"GTEST_TOTAL_SHARDS", "GTEST_SHARD_INDEX", "TEST_TOTAL_SHARDS",
                                 "TEST_SHARD_INDEX", "TESTBRIDGE_TEST_ONLY"})
    unsetenv(name);
  std::vector<char*> kept;
  for (auto word = words.begin(); word != option; ++word) kept.push_back(word->data());
  kept.push_back(nullptr);
  std::error_code ignored;
  execv(std::filesystem::read_symlink("/proc/self/exe", ignored).c_str(), kept.data());
  refuse_request("cannot restart the program: " + std::generic_category().message(errno));
}

void refuse_unless_reached() {
  if (check_request()->process != getpid()) return;
  refuse_request(
      fmt::format("the selected tests did not reach call {} of `check`; copy the command from the "
                  "report of the failing test",
                  check_request()->number));
}

void accept_request() {
  CheckRequest request;
  for (std::size_t index = 0; const char* word = std::getenv(word_variable(index).c_str());
       ++index) {
    request.words.emplace_back(word);
    unsetenv(word_variable(index).c_str());
  }
  if (request.words.empty()) return;
  if (request.words.size() > 1) request.number = number_in(request.words[1], 10).value_or(0);
  if (request.number == 0) {
    refuse_request(
        "the number of the call of `check` in its test must follow, as in `--piccolo-check 1 "
        "replay 7`");
  }
  request.process = getpid();
  request.output = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  dup2(STDERR_FILENO, STDOUT_FILENO);
  check_request() = std::move(request);
  static_cast<void>(std::atexit(&refuse_unless_reached));
}

// Before the program's own constructors, which would otherwise run twice.
[[gnu::constructor(101)]] void before_main() {
  for (std::size_t at = 0; at < first_handlers.size(); ++at)
    sigaction(FirstCrashHandlers::signals[at], nullptr, &first_handlers[at]);
  restart_if_requested();
  accept_request();
}

}  // namespace

FirstCrashHandlers::FirstCrashHandlers() {
  for (std::size_t at = 0; at < signals.size(); ++at)
    sigaction(signals[at], &first_handlers[at], &before_[at]);
}

FirstCrashHandlers::~FirstCrashHandlers() {
  for (std::size_t at = 0; at < signals.size(); ++at) sigaction(signals[at], &before_[at], nullptr);
}

}  // namespace piccolo::sim
// NOLINTEND(concurrency-mt-unsafe)
