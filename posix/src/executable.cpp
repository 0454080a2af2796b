#include "piccolo/posix/executable.hpp"

#include <filesystem>
#include <memory>
#include <utility>

#include "process/process_tree.hpp"
#include "run_thread.hpp"

namespace piccolo::posix {
namespace {

std::shared_ptr<const StartInfo> start_info(const Executable& what) {
  StartInfo info;
  info.path = what.path;
  info.arguments = what.arguments;
  info.arguments.insert(info.arguments.begin(), what.called_as);
  info.environment = {"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/", "LANG=C.UTF-8"};
  info.environment.insert(info.environment.end(), what.environment.begin(), what.environment.end());
  // What a sanitizer finds ends the run. Programs use the first value, which may be in `what`.
  // To find leaks, a sanitizer would have to stop the process from outside.
  info.environment.emplace_back("ASAN_OPTIONS=abort_on_error=1 detect_leaks=0");
  info.environment.emplace_back("TSAN_OPTIONS=halt_on_error=1 abort_on_error=1");
  info.environment.emplace_back("UBSAN_OPTIONS=halt_on_error=1 abort_on_error=1");
  return std::make_shared<const StartInfo>(std::move(info));
}

Task<int> run_once(Env& env, const Executable* what, std::uint64_t start) {
  ProcessTree processes(env, &run_thread, *what, start);
  co_return co_await processes.run(start_info(*what));
}

Task<void> run_program(Env& env, std::shared_ptr<const Executable> what) {
  for (std::uint64_t start = 0;; ++start) {
    const int code = co_await run_once(env, what.get(), start);
    if (code != 0) env.log.warn("ended with exit code {}", code);
    if (what->ended) what->ended(code);
    if (!what->restarts_after) co_return;
    const Result<void> slept = co_await env.clock.sleep_for(*what->restarts_after);
    if (!slept) co_return;
  }
}

}  // namespace

Program executable(Executable what) {
  if (what.called_as.empty()) what.called_as = what.path;
  what.path = std::filesystem::absolute(what.path);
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
