#include "init_cache.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "launch/lone_host.hpp"
#include "launch/watchdog.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::programs {
namespace {

struct CachedInit {
  DiskImage files;
  std::vector<FinishedProgram> programs;
};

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

std::optional<CachedInit> run_inits(LoneHost& host, const std::vector<InitCommand>& commands,
                                    Duration timeout) {
  CachedInit cached;
  for (const InitCommand& each : commands) {
    std::optional<FinishedProgram> finished = run_init(host, each, timeout);
    if (!finished) return std::nullopt;
    cached.programs.push_back(std::move(*finished));
  }
  cached.files = host.durable_files();
  return cached;
}

bool have_same_effect(const std::optional<CachedInit>& one,
                      const std::optional<CachedInit>& other) {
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
std::optional<CachedInit> run_if_independent_of_seed(const std::vector<std::string>& hosts,
                                                     HostId host, const World& world,
                                                     const std::vector<InitCommand>& commands,
                                                     Duration timeout) {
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
    return run_inits(alone, trial, timeout);
  };
  const std::optional<CachedInit> without = run_with("PICCOLO_DEES", 0);
  if (!without) return std::nullopt;
  std::optional<CachedInit> with = run_with(seed_variable, 1);
  // The name alone can move addresses, if a shell orders its variables by their hashes.
  if (have_same_effect(with, without) || have_same_effect(with, run_with(seed_variable, 7654320)))
    return with;
  return std::nullopt;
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
  static std::map<std::vector<std::string>, std::optional<CachedInit>> cache;
  std::vector<std::string> hosts;
  hosts.reserve(world.host_count());
  for (HostId each = 0; each < world.host_count(); ++each) hosts.push_back(world.host_name(each));
  std::vector<std::string> key = hosts;
  for (HostId each = 0; each < world.host_count(); ++each)
    key.push_back(world.host_address(each).to_string());
  key.push_back(fmt::format("{} {} {} {}", os::current_tree()->id(), host, timeout.count(),
                            world.wall_start().time_since_epoch().count()));
  for (InitCommand& each : commands) {
    std::vector<std::string>& variables = each.executable.environment;
    // Only the first: a second one is the user's.
    const auto seed =
        std::ranges::find(variables, fmt::format("{}={}", seed_variable, world.seed()));
    if (seed != variables.end()) variables.erase(seed);
    key.insert(key.end(), {each.command.text, each.executable.directory});
    key.insert(key.end(), variables.begin(), variables.end());
  }
  const auto [entry, is_new] = cache.try_emplace(std::move(key));
  if (is_new) entry->second = run_if_independent_of_seed(hosts, host, world, commands, timeout);
  const std::optional<CachedInit>& cached = entry->second;
  if (!cached) return {};
  restore_image(world, host, cached->files);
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
