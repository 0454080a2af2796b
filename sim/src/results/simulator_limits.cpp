#include "results/simulator_limits.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <csignal>
#include <new>
#include <system_error>
#include <utility>

#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "piccolo/os/resources.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {
namespace {

std::optional<std::uint64_t> soft_limit(decltype(RLIMIT_AS) resource) noexcept {
  rlimit limit{};
  if (getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  return limit.rlim_cur;
}

std::optional<os::MemoryLimit> memory_ulimit() noexcept {
  const auto data = soft_limit(RLIMIT_DATA);
  const auto addresses = soft_limit(RLIMIT_AS);
  if (data && (!addresses || *data <= *addresses)) return os::MemoryLimit{*data, "`ulimit -d`"};
  if (addresses) return os::MemoryLimit{*addresses, "`ulimit -v`"};
  return std::nullopt;
}

std::string out_of_memory() {
  const os::MemoryLimit limit = memory_ulimit().value_or(os::shared_memory_limit());
  return fmt::format(
      "the simulator is out of memory, which {} limits to {} MiB; raise that limit, or use fewer "
      "hosts or a shorter --duration",
      limit.source, limit.bytes >> 20U);
}

std::optional<std::string> limit_in(const Violation& violation) {
  const std::string line = violation.failure.headline();
  if (is_from(violation, Failure::Origin::iteration_limit))
    return line + ", the simulator's limit; raise --iterations-max, or use a shorter --duration";
  // The crash of a simulated executable has a cause, and the memory limit of its host.
  const bool is_of_this_process = is_from(violation, Failure::Origin::exception) ||
                                  is_from(violation, Failure::Origin::worker_crash);
  const bool is_of_memory =
      line.contains("std::bad_alloc") || line.contains("Cannot allocate memory");
  // Without a ulimit, Linux only refuses absurd sizes, and asking for one is a bug.
  if (is_of_this_process && is_of_memory && memory_ulimit()) return out_of_memory();
  return std::nullopt;
}

Violation violation_at_limit(std::string limit, Duration at) {
  Violation violation = violation_of(Failure::Origin::unfinished,
                                     std::string(piccolo::detail::simulator_limit), limit, at);
  violation.detail = std::move(limit);
  return violation;
}

}  // namespace

bool has_memory_ulimit() noexcept { return memory_ulimit().has_value(); }

bool is_unfinished(const RunResult& run) noexcept {
  return run.violation && is_from(*run.violation, Failure::Origin::unfinished);
}

RunResult unfinished_run(std::uint64_t seed, std::string limit) {
  RunResult run;
  run.seed = seed;
  run.violation = violation_at_limit(std::move(limit), Duration(0));
  return run;
}

RunResult with_limits_recognised(RunResult run) {
  if (auto limit = run.violation ? limit_in(*run.violation) : std::nullopt)
    run.violation = violation_at_limit(std::move(*limit), run.violation->at);
  return run;
}

std::optional<std::string> limit_behind(const std::exception& error) {
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) return out_of_memory();
  const auto* const of_system = dynamic_cast<const std::system_error*>(&error);
  if (of_system == nullptr) return std::nullopt;
  const std::error_code code = of_system->code();
  if (code == std::errc::not_enough_memory) return out_of_memory();
  if (code == std::errc::too_many_files_open || code == std::errc::too_many_files_open_in_system)
    return fmt::format("{}; raise the limit on descriptors (`ulimit -n`)", error.what());
  if (code == std::errc::resource_unavailable_try_again) {
    return fmt::format(
        "{}; raise the limit on processes (`ulimit -u`, or the container's), or use --no-fork",
        error.what());
  }
  if (code == std::errc::file_too_large)
    return fmt::format("{}; raise the limit on file sizes (`ulimit -f`)", error.what());
  return std::nullopt;
}

bool is_oom_kill(int status) noexcept {
  return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL && !soft_limit(RLIMIT_CPU);
}

std::optional<std::string> limit_behind_status(int status) {
  if (is_oom_kill(status)) {
    const os::MemoryLimit limit = os::shared_memory_limit();
    return fmt::format(
        "the simulator was killed (SIGKILL), probably for lack of memory, which {} limits to {} "
        "MiB; raise that limit, or use fewer --jobs or hosts",
        limit.source, limit.bytes >> 20U);
  }
  switch (WIFSIGNALED(status) ? WTERMSIG(status) : 0) {
    case SIGKILL:
      return "the simulator was killed (SIGKILL) at its limit on CPU time (`ulimit -t`) or on "
             "memory; raise it";
    case SIGXCPU:
      return "the simulator has reached its limit on CPU time; raise `ulimit -t`";
    case SIGXFSZ:
      return "the simulator has reached its limit on file sizes; raise `ulimit -f`";
    default:
      return std::nullopt;
  }
}

}  // namespace piccolo::sim
