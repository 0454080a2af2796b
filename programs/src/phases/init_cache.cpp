#include "init_cache.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "launch/lone_host.hpp"
#include "launch/watchdog.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::programs {
namespace {

struct CachedInit {
  DiskImage files;
  std::vector<FinishedProgram> programs;
};

// Looks for what an image cannot give, in a command, in the files that it names, and so on.
class UncachedNames {
 public:
  explicit UncachedNames(std::filesystem::path directory) : directory_(std::move(directory)) {}

  bool are_in_script(std::string_view text) {
    constexpr std::string_view separators = " \t\r\n;&|<>()'\"`=";
    if (text.contains("PICCOLO_SEED") || text.contains("/dev/shm")) return true;
    while (!text.empty()) {
      const std::string_view word = text.substr(0, text.find_first_of(separators));
      if (!word.empty() && !word.starts_with("/usr/") && are_in_file(std::string(word)))
        return true;
      text.remove_prefix(std::min(text.size(), word.size() + 1));
    }
    return false;
  }

  // Installed programs know nothing of the seed.
  bool are_in_file(const std::string& name) {
    constexpr std::uintmax_t script_max = 1U << 20U;
    constexpr std::uintmax_t program_max = 256U << 20U;
    const std::filesystem::path path = directory_ / name;
    std::error_code error;
    if (!seen_.insert(name).second || name.starts_with("/proc/")) return false;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (error || size > program_max) return false;
    std::string content(size, '\0');
    std::ifstream(path, std::ios::binary).read(content.data(), static_cast<std::streamsize>(size));
    const bool is_own_script =
        size <= script_max && !content.contains('\0') && !name.starts_with("/usr/");
    return is_own_script ? are_in_script(content) : content.contains("PICCOLO_SEED");
  }

 private:
  std::filesystem::path directory_;
  std::set<std::string> seen_;
};

std::optional<FinishedProgram> run_init(LoneHost& host, const InitCommand& init, Duration timeout) {
  UncachedNames names(init.executable.directory);
  const auto is_in_variable = [&names](const auto& each) { return names.are_in_script(each); };
  const auto is_in_file = [&names](const auto& each) { return names.are_in_file(each); };
  if (names.are_in_script(init.command.text) ||
      std::ranges::any_of(init.executable.environment, is_in_variable)) {
    return std::nullopt;
  }
  const Watchdog watchdog(
      std::max<Duration>(timeout, std::chrono::minutes(1)), sim::exit_usage,
      fmt::format("piccolo-run: {}: `{}` is stuck computing; fix it, or raise `setup_timeout`\n",
                  one_line(init.command.place), printable(init.command.text)));
  FinishedProgram finished = host.run(posix::executable(init.executable), timeout);
  if (!finished.succeeded() || finished.used_network || finished.is_output_cut ||
      std::ranges::any_of(finished.loaded, is_in_file)) {
    return std::nullopt;
  }
  return finished;
}

std::optional<CachedInit> run_inits(const std::vector<std::string>& hosts, HostId host,
                                    WallTime start, const std::vector<InitCommand>& commands,
                                    Duration timeout) {
  LoneHost alone(site_hash(hosts[host]), start, hosts, host, {});
  CachedInit cached;
  for (const InitCommand& each : commands) {
    std::optional<FinishedProgram> finished = run_init(alone, each, timeout);
    if (!finished) return std::nullopt;
    cached.programs.push_back(std::move(*finished));
  }
  cached.files = alone.durable_files();
  return cached;
}

// It takes as long, so that no file is from the future.
Task<void> repeat_init(Env& env, const FinishedProgram* program, std::string directory) {
  program_events::started(env);
  for (const std::string& path : program->loaded) program_events::loaded(env, path);
  for (const std::string& call : program->refused) program_events::refused(env, call);
  const Result<void> slept = co_await env.clock.sleep_for(program->took);
  if (!slept) co_return;
  for (std::string_view rest = program->output; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    env.log.info("{}", line);
    program_events::printed(env, line, directory);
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
  key.push_back(fmt::format("{} {}", host, timeout.count()));
  for (InitCommand& each : commands) {
    std::vector<std::string>& variables = each.executable.environment;
    std::erase(variables, fmt::format("PICCOLO_SEED={}", world.seed()));
    key.insert(key.end(), {each.command.text, each.executable.directory});
    key.insert(key.end(), variables.begin(), variables.end());
  }
  const auto [entry, is_new] = cache.try_emplace(std::move(key));
  if (is_new) entry->second = run_inits(hosts, host, world.wall_start(), commands, timeout);
  const std::optional<CachedInit>& cached = entry->second;
  if (!cached) return {};
  restore_image(world, host, cached->files);
  std::vector<Program> programs;
  for (std::size_t at = 0; at < commands.size(); ++at) {
    const std::string directory =
        std::filesystem::canonical(std::filesystem::path(commands[at].executable.directory) / ".");
    programs.emplace_back([program = &cached->programs[at], directory](Env& env) {
      return repeat_init(env, program, directory);
    });
  }
  return programs;
}

}  // namespace piccolo::programs
