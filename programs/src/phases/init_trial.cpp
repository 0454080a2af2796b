#include "init_trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "first_disk.hpp"
#include "launch/lone_host.hpp"
#include "launch/watchdog.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view seed_variable = "PICCOLO_SEED";

// Nothing if it fails, or does what a copy of its files and output cannot repeat.
std::optional<FinishedProgram> run_init(LoneHost& host, const InitCommand& init, Duration timeout) {
  const Watchdog watchdog(
      std::max<Duration>(timeout, std::chrono::minutes(1)), sim::exit_usage,
      fmt::format("piccolo-run: {}: `{}` is stuck computing; fix it, or raise `setup_timeout`\n",
                  one_line(init.command.place), printable(init.command.text)));
  FinishedProgram finished = host.run(posix::executable(init.executable), timeout);
  const piccolo::detail::Inspection& seen = host.inspection();
  if (!finished.succeeded() || finished.used_network || finished.is_output_cut ||
      finished.has_reports || !finished.host_limit.empty() || seen.has_seen_text ||
      seen.has_files_in_shm || !seen.ipc_objects.empty()) {
    return std::nullopt;
  }
  return finished;
}

std::optional<FirstDisk> run_inits(LoneHost& host, const std::vector<InitCommand>& commands,
                                   Duration timeout) {
  FirstDisk cached;
  for (const InitCommand& each : commands) {
    std::optional<FinishedProgram> finished = run_init(host, each, timeout);
    if (!finished) return std::nullopt;
    cached.programs.push_back(std::move(*finished));
  }
  cached.files = host.durable_files();
  return cached;
}

bool have_same_effect(const std::optional<FirstDisk>& one, const std::optional<FirstDisk>& other) {
  return one && other && hash_image(one->files) == hash_image(other->files) &&
         std::ranges::equal(one->programs, other->programs, {}, &FinishedProgram::output,
                            &FinishedProgram::output);
}

// Reading a variable is no system call, so trial runs look for signs of it. The first lacks the
// variable: its name only gets into a process that wants to look it up, even if its value rarely
// matters. The second has it, which shows whether the whole environment is copied.
//
// Files can depend on addresses, as OpenSSL's random numbers do. So the first run has a placeholder
// of the same size, and the values are too long for the kernel to pad them (late_variables.hpp).
Trial run_if_independent_of_seed(const World& world, HostId host,
                                 const std::vector<InitCommand>& commands, Duration timeout) {
  std::vector<std::string> hosts;
  hosts.reserve(world.host_count());
  for (HostId each = 0; each < world.host_count(); ++each) hosts.push_back(world.host_name(each));
  Trial result;
  const auto run_with = [&](std::string_view variable, int value) {
    LoneHost alone(site_hash(hosts[host]), world.wall_start(), hosts, host, {});
    for (HostId each = 0; each < hosts.size(); ++each) {
      if (world.has_fixed_address(each)) alone.world().fix_address(each, world.host_address(each));
    }
    alone.stop_at_network();  // it may wait for another host until its timeout
    if (variable != seed_variable) {
      alone.inspection().watches_calls = true;
      // A name that is built at run time may be overwritten soon, but its first part stays.
      alone.inspection().text = "PICCOLO_";
      alone.inspection().endings = {"SEED", "$", "{", "%", "'", "\""};
    }
    std::vector<InitCommand> trial = commands;
    for (InitCommand& each : trial)
      each.executable.environment.push_back(fmt::format("{}={:065}", variable, value));
    std::optional<FirstDisk> disk = run_inits(alone, trial, timeout);
    result.has_failed_world |= alone.world().failure().has_value();
    return disk;
  };
  const std::optional<FirstDisk> without = run_with("PICCOLO_DEES", 0);
  if (!without) return result;
  std::optional<FirstDisk> with = run_with(seed_variable, 1);
  // The name alone can move addresses, if a shell orders its variables by their hashes.
  if (have_same_effect(with, without) || have_same_effect(with, run_with(seed_variable, 7654320)))
    result.disk = std::move(with);
  return result;
}

// It takes as long, so that no file is from the future.
Task<void> repeat_init(Env& env, const FinishedProgram* program, std::string directory) {
  program_events::started(env);
  for (const std::string& path : program->loaded) program_events::loaded(env, path);
  for (const std::string& call : program->refused) program_events::refused(env, call);
  for (const std::string& call : program->probed) program_events::probed(env, call);
  const Result<void> slept = co_await env.clock.sleep_for(program->took);
  if (!slept) co_return;
  for (std::string_view rest = program->output; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    env.log.info("{}", line);
    program_events::printed(env, line, directory);
    program_events::wrote(env, {line});
    rest.remove_prefix(line.size() + 1);
  }
  program_events::exited(env, 0);
}

}  // namespace

std::vector<Program> restore_init(World& world, HostId host, std::vector<InitCommand> commands,
                                  Duration timeout) {
  std::vector<posix::Executable*> executables;
  for (InitCommand& each : commands) {
    // A simple command has the value in its arguments, where no trial can see its origin. The
    // name in a comment is the deprecated way to write `cache_init = false`.
    if (each.command.text.contains(seed_variable)) return {};
    executables.push_back(&each.executable);
  }
  const FirstDisk* const cached = restore_first_disk(
      world, host, executables, {"init", std::to_string(timeout.count())},
      [&] { return run_if_independent_of_seed(world, host, commands, timeout); });
  if (cached == nullptr) return {};
  std::vector<Program> programs;
  for (std::size_t at = 0; at < commands.size(); ++at) {
    const std::string directory =
        os::current_tree()->resolve(commands[at].executable.directory).value_or("/");
    programs.emplace_back([program = &cached->programs[at], directory](Env& env) {
      return repeat_init(env, program, directory);
    });
  }
  return programs;
}

}  // namespace piccolo::programs
