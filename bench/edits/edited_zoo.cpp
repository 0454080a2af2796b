// The edit that $ZOO_EDIT names runs at each start of a program of the zoo. None fixes a bug.

#include <chrono>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/env.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::bench {

using sim::Simulation;

// Member functions take their object first.
ProcessId real_add_node(Simulation& simulation, HostId host, std::string name,
                        Program program) asm("__real_" ADD_NODE);
ProcessId real_add_client(Simulation& simulation, std::string name,
                          Program program) asm("__real_" ADD_CLIENT);
ProcessId add_edited_node(Simulation& simulation, HostId host, std::string name,
                          Program program) asm("__wrap_" ADD_NODE);
ProcessId add_edited_client(Simulation& simulation, std::string name,
                            Program program) asm("__wrap_" ADD_CLIENT);

namespace {

using namespace std::chrono_literals;

std::string_view chosen_edit() {
  const char* const value =
      std::getenv("ZOO_EDIT");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value != nullptr ? value : "";
}

Task<void> write_pid_file(Env& env) {
  Result<File> file = co_await env.storage.open("pid", OpenMode::create);
  if (!file) co_return;
  const Result<void> written = co_await file->write_at(0, std::as_bytes(std::span("1000")));
  if (!written) env.log.warn("cannot write the pid file");
}

Task<void> run_edited(Env& env, Program program, bool is_node) {
  const std::string_view edit = chosen_edit();
  Duration delay{0};
  if (edit == "late-nodes" && is_node) delay = 3ms;
  if (edit == "late-clients" && !is_node) delay = 17ms;
  if (edit == "slow-start") delay = is_node ? 120ms : 150ms;
  if (delay > 0s) {
    const Result<void> slept = co_await env.clock.sleep_for(delay);
    if (!slept) co_return;
  }
  if (edit == "pid-file" && is_node) co_await write_pid_file(env);
  if (edit == "log-line") {
    env.log.info("starting");
    co_await yield();
  }
  co_await program(env);
}

Program edited(Program program, bool is_node) {
  if (chosen_edit().empty()) return program;
  return [own = std::move(program), is_node](Env& env) { return run_edited(env, own, is_node); };
}

}  // namespace

ProcessId add_edited_node(Simulation& simulation, HostId host, std::string name, Program program) {
  return real_add_node(simulation, host, std::move(name), edited(std::move(program), true));
}

ProcessId add_edited_client(Simulation& simulation, std::string name, Program program) {
  return real_add_client(simulation, std::move(name), edited(std::move(program), false));
}

}  // namespace piccolo::bench
