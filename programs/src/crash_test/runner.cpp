#include "runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include "checks/assertion_line.hpp"
#include "checks/checks.hpp"
#include "checks/fail_line.hpp"
#include "launch/find_executable.hpp"
#include "launch/watchdog.hpp"
#include "piccolo/net_sim/host_disk.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "piccolo/sim/detail/failure.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "report.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs::crash_test {
namespace {

constexpr std::string_view output_file = "piccolo-output";  // in the root directory
constexpr std::chrono::seconds time_to_boot{10};

// The programs must not draw the same names for their temporary files.
LoneHost boot(std::uint64_t seed, std::string_view program, WallTime now, const DiskImage& files) {
  return {mix(seed, site_hash(program)), now, std::array{std::string("host")}, 0, files};
}

// Python's caches would be steps of the command.
CommandContext context_of_commands(bool may_appear) {
  return {{}, {"PATH=" + sim::search_path(), "PYTHONDONTWRITEBYTECODE=1"}, may_appear};
}

// Only the exit code counts, and what is printed must not wait in a buffer.
Program program_of(std::expected<posix::Executable, std::string> found, std::string_view place) {
  if (!found) throw sim::UsageError(fmt::format("{}: {}", place, found.error()));
  Checks::prepare(*found);
  found->line_buffered = true;
  found->ends_daemons = true;
  found->children_may_crash = true;
  return posix::executable(std::move(*found));
}

void write_output_file(Env& env, std::string_view output) {
  use_files_of_host(env);
  HostDisk disk(env);
  const DiskNodePtr file = disk.create(env, disk.root(), output_file, false, {});
  disk.add_old_content(*file, std::as_bytes(std::span(output)));
}

// A script that also serves `piccolo run` may exit with 0 after such a line.
void fail_by_line(FinishedProgram& check) {
  if (!check.succeeded() || !check.output.contains("@fail")) return;
  for (const auto line : std::views::split(check.output, '\n')) {
    if (!parse_fail_line(std::string_view(line.begin(), line.end()))) continue;
    check.code.reset();
    check.failure = "it printed `@fail`";
  }
}

// Empty if there is none.
std::string failure_reported_by(const ProgramLine& line) {
  if (!line.is_assertion) return parse_fail_line(line.text) ? "it printed `@fail`" : "";
  const auto assertion = parse_assertion_line(line.text);
  if (!assertion)
    return line.end == ProgramLine::End::newline ? "a malformed assertion: " + assertion.error()
                                                 : "";
  if (!*assertion || !(*assertion)->has_failed()) return {};
  return fmt::format("the assertion `{}`", (*assertion)->message);
}

}  // namespace

Runner::Runner(const Options& options) : options_(options), boot_time_(WorldOptions().wall_start) {
  CommandContext context = context_of_commands(true);
  context.variables.push_back(fmt::format("PICCOLO_OUTPUT=/{}", output_file));
  check_ = program_of(find_executable(options.check, context), "--check");
}

FinishedProgram Runner::run(LoneHost& host, Program program) {
  std::string failure;
  FinishedProgram finished =
      host.run(std::move(program), virtual_time_max, [&failure](const ProgramLine& line) {
        if (failure.empty()) failure = failure_reported_by(line);
      });
  if (finished.has_reached_limit)
    throw sim::UsageError(piccolo::detail::headline_of(finished.failure));
  refused_.merge(finished.refused);
  if (!finished.succeeded()) refused_.merge(finished.probed);
  if (finished.succeeded() && !failure.empty()) {
    finished.code.reset();
    finished.failure = std::move(failure);
  }
  return finished;
}

FinishedProgram Runner::run_to_end(LoneHost& host, Program program, std::string_view what,
                                   bool must_succeed) {
  const Watchdog watchdog(
      options_.timeout, sim::exit_usage,
      fmt::format("{}: {} did not end within {} of CPU time; fix it, or raise `--timeout`\n",
                  options_.called, what, format_duration(options_.timeout)));
  FinishedProgram finished = run(host, std::move(program));
  options_.add_secrets();
  if (must_succeed && !finished.succeeded()) {
    throw sim::UsageError(fmt::format("{} {}; fix it{}", what, describe_end_in_line(finished),
                                      describe_refusals(refused_)));
  }
  boot_time_ += finished.took + time_to_boot;
  return finished;
}

DiskImage Runner::set_up() {
  const std::string text = options_.setup.empty() ? ":" : options_.setup;
  LoneHost host = boot(options_.seed, "setup", boot_time_, {});
  run_to_end(host, program_of(find_executable(text, context_of_commands(false)), "--setup"),
             "the setup", true);
  return host.durable_files();
}

Recording Runner::record() {
  const DiskImage before = set_up();
  const bool may_be_made = std::ranges::any_of(changed_files(before), [this](const auto& file) {
    return std::filesystem::path(options_.command.front()).filename() ==
           std::filesystem::path(file.path).filename();
  });
  Program command = program_of(
      find_executable_of_words(options_.command, context_of_commands(may_be_made)), "the command");
  LoneHost host = boot(options_.seed, "command", boot_time_, before);
  Recorder recorder(host, options_.state ? options_.state->step : 0, options_.error);
  FinishedProgram finished = run_to_end(host, std::move(command), "the command", !options_.error);
  if (finished.is_output_cut) {
    throw sim::UsageError(fmt::format("the command printed more than {} MiB; redirect its output",
                                      FinishedProgram::output_max >> 20U));
  }
  const std::string end = describe_end(finished);
  Recording recording = recorder.finish(before, std::move(finished.output));
  recording.end = end;
  return recording;
}

FinishedProgram Runner::check(const DiskImage& files, std::string_view output, int code_of_hang,
                              std::string_view message_of_hang, bool watches_calls) {
  const Watchdog watchdog(options_.timeout, code_of_hang, sim::without_secrets(message_of_hang));
  LoneHost host = boot(options_.seed, "check", boot_time_, files);
  host.inspection().watches_calls = watches_calls;
  const auto program = [this, output](Env& env) {
    write_output_file(env, output);
    return check_(env);
  };
  FinishedProgram finished = run(host, program);
  fail_by_line(finished);
  return finished;
}

DiskImage Runner::change(const DiskImage& files, std::string_view command,
                         std::span<const std::string> paths) {
  std::vector<std::string> arguments{"-c", std::string(command), "sh"};
  arguments.insert(arguments.end(), paths.begin(), paths.end());
  LoneHost host = boot(options_.seed, "change", boot_time_, files);
  run(host, posix::executable("/bin/sh", std::move(arguments)));
  return host.durable_files();
}

}  // namespace piccolo::programs::crash_test
