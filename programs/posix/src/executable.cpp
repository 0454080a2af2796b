#include "piccolo/posix/executable.hpp"

#include <algorithm>
#include <exception>
#include <filesystem>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include "calls/find_program.hpp"
#include "calls/ipc/ipc_namespace.hpp"
#include "debug/debugger.hpp"
#include "fs/mounts.hpp"
#include "function_start.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/posix/container.hpp"
#include "proc/system_mounts.hpp"
#include "process/line_buffering.hpp"
#include "process/log_in.hpp"
#include "process/process_tree.hpp"
#include "run_thread.hpp"

namespace piccolo::posix {
namespace {

// Each name occurs once, because programs disagree on which of two values counts.
std::vector<std::string> environment_of(const Executable& what, std::vector<std::string> all) {
  // What a sanitizer finds ends the run. To find leaks, it would have to stop the process from
  // outside.
  all.insert(all.end(), {"ASAN_OPTIONS=abort_on_error=1 detect_leaks=0",
                         "TSAN_OPTIONS=halt_on_error=1 abort_on_error=1",
                         "UBSAN_OPTIONS=halt_on_error=1 abort_on_error=1"});
  for (const std::string& variable : what.environment) {
    const std::string name = variable.substr(0, variable.find('=')) + '=';
    std::erase_if(all, [&name](const std::string& each) { return each.starts_with(name); });
    all.push_back(variable);
  }
  if (what.line_buffered) add_unbuffered_variables(all);
  return all;
}

// Gives the process its user, and returns the default variables.
std::vector<std::string> begin_session(const Caller& caller, const Executable& what) {
  if (what.container == nullptr)
    return {"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/", "LANG=C.UTF-8"};
  const std::string home = log_in(caller, what.user);
  return {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          "HOSTNAME=" + caller.context.mounts().hostname(), "HOME=" + home};
}

std::shared_ptr<const StartInfo> start_info(Process& process, const Executable& what) {
  const Caller caller{process.env, process.file_system, process, process.id};
  // As on Linux, a script gets its name as it was written, which is the same in each directory.
  const std::filesystem::path written = std::filesystem::path(what.directory) / what.called_as;
  const bool is_written_path =
      what.called_as.contains('/') && written.lexically_normal() == what.path;
  std::vector<std::string> defaults = begin_session(caller, what);
  if (what.steering && what.steering->random_seed) {
    const std::string seed = std::to_string(*what.steering->random_seed);
    defaults.insert(defaults.end(), {"SEED=" + seed, "SPEC_OPTS=--seed " + seed});
  }
  StartInfo info{is_written_path ? what.called_as : what.path, what.arguments,
                 environment_of(what, std::move(defaults))};
  info.arguments.insert(info.arguments.begin(), what.called_as);
  // If the file cannot be run, the loader says why.
  if (OrErrno<ExecutableFile> file = find_program(caller, info))
    process.executable = std::move(*file);
  if (info.path == what.called_as && is_written_path) info.path = what.path;
  return std::make_shared<const StartInfo>(std::move(info));
}

void set_host_limits(Env& env, const Executable::Limits& wanted) noexcept {
  detail::HostLimits& limits = detail::host_limits(env);
  limits.memory = wanted.memory.value_or(limits.memory);
  limits.disk_size = wanted.disk_size.value_or(limits.disk_size);
  limits.processes = wanted.processes.value_or(limits.processes);
}

Task<int> run_tree(Env& env, const Executable* what, std::uint64_t start) {
  ProcessTree processes(env, &run_thread, *what, start, FsContext(env, *what, &system_mounts));
  if (what->role != Executable::Role::guest) IpcNamespace::renew(env);
  const DebuggedTree debugged(processes);
  co_return co_await processes.run(start_info(processes.processes().front(), *what));
}

// An exception may only be the consequence of a limit of the real machine.
Task<int> run_once(Env& env, const Executable* what, std::uint64_t start) {
  const MachineUse machine;
  set_host_limits(env, what->limits);
  std::exception_ptr error;
  try {
    co_return co_await run_tree(env, what, start);
  } catch (const std::bad_alloc&) {
    note_lack_of_memory();
  } catch (const std::exception&) {
    error = std::current_exception();
  }
  report_reached_limit();
  std::rethrow_exception(error);
}

Task<void> run_program(Env& env, std::shared_ptr<const Executable> what) {
  for (std::uint64_t start = 0;; ++start) {
    program_events::started(env);
    const int code = co_await run_once(env, what.get(), start);
    if (code != 0) env.log.warn("ended with exit code {}", code);
    program_events::exited(env, code);
    if (what->ended) what->ended(code);
    if (!what->restarts_after) co_return;
    const auto delay = what->next_start ? what->next_start(code) : what->restarts_after;
    if (!delay) co_return;
    const Result<void> slept = co_await env.clock.sleep_for(*delay);
    if (!slept) co_return;
  }
}

}  // namespace

Program executable(Executable what) {
  namespace fs = std::filesystem;
  refuse_sanitized_function(what);
  if (what.called_as.empty()) what.called_as = what.path;
  if (what.stop_signal < 1 || what.stop_signal > last_signal)
    throw std::invalid_argument("`stop_signal` is not the number of a signal");
  std::optional<std::string> directory;
  if (what.container != nullptr) {
    tree_of(*what.container);  // throws now
    directory = fs::path("/") / what.directory;
  } else {
    what.role = Executable::Role::guest;
    directory = os::current_tree()->resolve(what.directory);
  }
  if (!directory) {
    throw fs::filesystem_error("no working directory", what.directory,
                               std::make_error_code(std::errc::no_such_file_or_directory));
  }
  what.directory = std::move(*directory);
  while (what.path.starts_with("./")) what.path.erase(0, what.path.find_first_not_of('/', 1));
  what.path = fs::path(what.directory) / what.path;
  auto shared = std::make_shared<const Executable>(std::move(what));
  return [shared](Env& env) { return run_program(env, shared); };
}

Program executable(std::string path, std::vector<std::string> arguments) {
  Executable what;
  what.path = std::move(path);
  what.arguments = std::move(arguments);
  return executable(std::move(what));
}

}  // namespace piccolo::posix
