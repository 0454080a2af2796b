#pragma once

// Threaded or blocking code in a C++ world, and all of <piccolo/testing.hpp>. Link
// piccolo::programs. A function of the test program can stand wherever an executable can:
//
//   programs::add_node(sim, sim.add_host("db"), "db", &serve, {.checks = true, .ready = &ping});
//   sim.add_client("writer", programs::checked(sim, {&write, {"db"}}));
//   programs::add_setup(sim, &create_tables);
//   programs::add_final(sim, &read_all);
//
// This is a main header, so it may gain names in later releases.

#include <chrono>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "piccolo/posix/detail/function_executable.hpp"
#include "piccolo/posix/function_node.hpp"
#include "piccolo/programs/checks.hpp"
#include "piccolo/testing.hpp"

namespace piccolo::programs {

// An executable or a function that runs as a process on the simulated kernel.
// A function returns the exit code, and may take `argc` and `argv`. Each start of it is a new
// process, which shares no memory with the world. Throws as `posix::function_node`.
class Command {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  Command(posix::Executable described) : executable(std::move(described)) {}
  template <class Function>
    requires std::is_invocable_v<Function> || std::is_invocable_v<Function, int, char**>
  Command([[maybe_unused]] Function function, std::vector<std::string> arguments = {}) {
    if constexpr (std::is_convertible_v<Function, int (*)()> ||
                  std::is_convertible_v<Function, int (*)(int, char**)>) {
      executable = posix::detail::function_executable(function, {});
      executable.arguments = std::move(arguments);
    } else {
      static_assert(sizeof(Function) == 0,
                    "a function that runs as a process must return `int`, and cannot capture "
                    "anything: pass its data as arguments, and take `argc` and `argv`");
    }
  }
  // NOLINTEND(google-explicit-constructor)

  posix::Executable executable;  // set further options here, such as `environment`
};

// The options of `add_node`. The first four mean the same as the keys of `[node.NAME]` in
// piccolo.toml.
struct NodeOptions {
  bool checks = false;  // whether the `@` lines that the node prints count
  // A regular expression. The run fails `never_prints` if a line of the node matches it.
  std::string never_prints = {};
  // A regular expression. The node that has last printed a matching line has the role `leader`.
  std::string leader = {};
  // Runs on the node's host, again and again until it exits with 0. The clients and the faults
  // wait for that. After the faults it must succeed again, or the run fails `NAME becomes ready`. A
  // world that uses it cannot also call `Simulation::set_up`.
  std::optional<Command> ready = {};
  // The run fails `NAME keeps running` if the node exits and no fault explains that, or if it does
  // not stay up after the faults. Without this option, both only cause a warning.
  bool must_keep_running = false;
};

// Adds a server. If it exits, it starts again after a second, unless `restarts_after` says
// otherwise. Nothing is required of a node that the world itself leaves down after the faults. A
// pattern that is not valid makes the world refuse to run.
ProcessId add_node(sim::Simulation& simulation, HostId host, std::string name, Command command,
                   const NodeOptions& options = {});

// Runs a command once, on a host named `setup`, when all nodes have started and are ready. The
// clients and the faults wait for it. The run is rejected if it fails, or if the nodes and this
// command need more than `within` in all. Call it at most once, and not with `Simulation::set_up`.
void add_setup(sim::Simulation& simulation, Command command,
               Duration within = std::chrono::minutes(2));

// The functions of programs/checks.hpp, for functions too.
inline Program checked(sim::Simulation& simulation, Command command) {
  return checked(simulation, std::move(command.executable));
}
inline ProcessId add_final(sim::Simulation& simulation, Command command,
                           Duration within = std::chrono::minutes(1)) {
  return add_final(simulation, std::move(command.executable), within);
}

}  // namespace piccolo::programs
