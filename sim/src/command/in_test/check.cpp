#include "piccolo/sim/check.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <sstream>
#include <system_error>
#include <utility>

#include "command/in_test/request.hpp"
#include "command/in_test/restart.hpp"
#include "command/in_test/test_campaign.hpp"
#include "piccolo/os/child_process.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/whole_file.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {

struct CheckResult::Outcome {
  Outcome(int code, std::string text) : exit_code(code), report(std::move(text)) {}
  ~Outcome();
  Outcome(const Outcome&) = delete;
  Outcome& operator=(const Outcome&) = delete;

  int exit_code;
  std::string report;
  bool was_read = false;
  bool was_report_read = false;
};

namespace {

// What is buffered would otherwise be written again by forks, or not at all.
void flush_streams() {
  std::cout.flush();
  std::clog.flush();
  static_cast<void>(std::fflush(nullptr));
}

[[noreturn]] void exit_at_once(int code) {
  flush_streams();
  std::_Exit(code);
}

// One call of `check`, and the arguments with which the program reaches it again.
struct CheckCall {
  std::string program;
  std::unique_ptr<RunningTest> test;
  std::uint64_t number = 0;
  std::vector<std::string> arguments;
};

// GoogleTest ignores arguments that it does not know, and so can a plain `main`. The program would
// then run its tests instead of the command, and `piccolo_add_test` would pass.
void refuse_stray_command(const std::vector<std::string>& words, const RunningTest* test) {
  constexpr std::array<std::string_view, 5> commands{"sim", "replay", "shrink", "debug", "when"};
  constexpr std::array<std::string_view, 2> of_ctest{"--as-test", "--shard"};
  const auto command = std::ranges::find_first_of(words, commands);
  if (command == words.end() || check_request()) return;
  const bool is_google_test =
      test != nullptr && test->framework == RunningTest::Framework::google_test;
  if (!is_google_test && std::ranges::find_first_of(words, of_ctest) == words.end()) return;
  fmt::print(stderr,
             "{}: `{}` needs the filter of a test and `{} 1` before it; copy them from the report "
             "of the failing test\n",
             program_invocation_short_name, *command, check_option);
  exit_at_once(exit_usage);
}

CheckCall next_call() {
  static std::string last_test;
  static std::uint64_t calls = 0;
  std::vector<std::string> words = arguments_of_main();
  if (!words.empty()) words.erase(words.begin());
  CheckCall call{program_invocation_name, running_test(words), 0, words};
  refuse_stray_command(words, call.test.get());
  const std::string name = call.test ? call.test->name : "";
  if (std::exchange(last_test, name) != name) calls = 0;
  call.number = ++calls;
  if (call.test) call.arguments = call.test->filter;
  call.arguments.emplace_back(check_option);
  call.arguments.push_back(std::to_string(call.number));
  return call;
}

// Ends the program. But without an adapter, only the framework knows whether assertions have failed
// in seeds that passed. Then the tests continue, and the framework chooses the exit code.
void run_requested_command(CheckRequest& request, CheckCall call, const Application& program,
                           const TrapScope& traps) {
  flush_streams();
  dup2(request.output, STDOUT_FILENO);
  request.process = 0;
  if (call.test) request.test_form = TestForm{call.test->framework, call.arguments};
  std::vector<char*> words{call.program.data()};
  for (std::size_t at = 2; at < request.words.size(); ++at)
    words.push_back(request.words[at].data());
  const int code = run(static_cast<int>(words.size()), words.data(), program);
  if (code != exit_passed || traps.traps_all() ||
      (request.words.at(2) != "sim" && request.words.at(2) != "replay"))
    exit_at_once(code);
  flush_streams();
  dup2(STDERR_FILENO, STDOUT_FILENO);
  request.number = 0;
}

// Catch2 breaks long lines of a message, and then they cannot be pasted.
void print_commands(const std::string& report) {
  std::istringstream lines(report);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  replay: ") || line.starts_with("  shrink: "))
      fmt::print(stderr, "{}\n", line);
  }
}

// Each warning with its indented lines.
void print_warnings(const std::string& report) {
  std::istringstream lines(report);
  bool is_in_warning = false;
  for (std::string line; std::getline(lines, line);) {
    is_in_warning = line.starts_with("warning: ") || (is_in_warning && line.starts_with(' '));
    if (is_in_warning) static_cast<void>(std::fputs((line + "\n").c_str(), stderr));
  }
}

bool is_catch2(const RunningTest* test) {
  return test != nullptr && test->framework == RunningTest::Framework::catch2;
}

std::string new_repro_file(std::string_view repro) {
  constexpr std::string_view ending = ".toml";
  std::string path = std::filesystem::temp_directory_path() / "piccolo-repro-";
  path.append(6, 'X').append(ending);
  if (!os::FileDescriptor(mkstemps(path.data(), ending.size())).valid())
    throw std::system_error(errno, std::generic_category(), "cannot create " + path);
  write_whole_file("check_repro", path, repro);
  return path;
}

}  // namespace

// Test frameworks only print the report of a check that fails, so its warnings would be lost.
CheckResult::Outcome::~Outcome() {
  if (exit_code == exit_passed && !was_report_read) print_warnings(report);
  if (exit_code == exit_passed || was_read) return;
  const std::string text = "the result of `check` was not tested, and it has failed:\n" + report;
  if (const auto test = running_test()) {
    test->adapter->fail(text);
  } else {
    static_cast<void>(std::fputs(text.c_str(), stderr));
    exit_at_once(exit_code);
  }
}

CheckResult::CheckResult(int exit_code, std::string report)
    : outcome_(std::make_shared<Outcome>(exit_code, std::move(report))) {}

int CheckResult::exit_code() const noexcept {
  outcome_->was_read = true;
  return outcome_->exit_code;
}

const std::string& CheckResult::report() const noexcept {
  outcome_->was_read = outcome_->was_report_read = true;
  return outcome_->report;
}

std::ostream& operator<<(std::ostream& out, const CheckResult& result) {
  result.outcome_->was_report_read = true;
  return out << result.outcome_->report;
}

CheckResult check(const WorldDescription& world, const CheckSeeds& seeds,
                  const std::vector<std::string>& options) {
  if (!world.build) return {exit_usage, "check: the world has no `build`; set it\n"};
  CheckCall call = next_call();
  Application program;
  program.name = world.name.empty() ? piccolo::detail::executable_name(1, &program_invocation_name)
                                    : world.name;
  program.about = world.about;
  program.worlds = {world};
  program.worlds.front().name = program.name;
  program.first_words = call.arguments;
  flush_streams();
  const FirstCrashHandlers handlers;
  const TrapScope traps(TrapScope::Of::check);
  if (auto& request = check_request(); request && request->number == call.number) {
    run_requested_command(*request, std::move(call), program, traps);
    return {exit_passed, ""};
  }
  const TestCampaign done = run_test_campaign(call.program, program, seeds.text(), options);
  if (done.signal != 0) {  // it is meant for the whole program
    static_cast<void>(std::fputs(done.report.c_str(), stderr));
    static_cast<void>(std::raise(done.signal));
  }
  // A `build` that skips the test leaves an incomplete world.
  if (TrapScope::is_skipped() &&
      (done.exit_code == exit_not_tested || done.exit_code == exit_usage))
    return {exit_passed, done.report};
  if (done.exit_code != exit_passed && is_catch2(call.test.get())) print_commands(done.report);
  return {done.exit_code, done.report};
}

CheckResult check(const std::function<void(Simulation&)>& build, const CheckSeeds& seeds,
                  const std::vector<std::string>& options) {
  WorldDescription world;
  world.build = build;
  return check(world, seeds, options);
}

CheckResult check_repro(const std::vector<std::string>& arguments, std::string_view repro) {
  // Without the option, or below it, the program would start itself again and again.
  if (std::ranges::find(arguments, check_option) == arguments.end())
    return {exit_usage,
            "check_repro: the arguments lack `--piccolo-check`; copy them from a report\n"};
  if (check_request()) return {exit_usage, "check_repro: the filter selects this test itself\n"};
  const std::string file = new_repro_file(repro);
  os::Command command{{program_invocation_name}, std::filesystem::read_symlink("/proc/self/exe")};
  command.arguments.insert(command.arguments.end(), arguments.begin(), arguments.end());
  command.arguments.insert(command.arguments.end(), {"replay", file, "--as-test"});
  std::string line;
  for (const std::string& word : command.arguments) line += " " + shell_word(word);
  const os::CommandResult done = os::run(std::move(command));
  const int exit_code = WIFEXITED(done.status) ? WEXITSTATUS(done.status) : exit_internal;
  if (exit_code == exit_passed) {
    std::filesystem::remove(file);
    return {exit_code, done.output};
  }
  return {exit_code, fmt::format("{}the repro has failed; to replay it:{}\n", done.output, line)};
}

}  // namespace piccolo::sim
