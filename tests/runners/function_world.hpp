#pragma once

// A function of the test program as a node. It blocks, and needs a thread and a static object.

#include <chrono>
#include <future>
#include <iostream>
#include <string>
#include <thread>

#include "piccolo/posix/function_node.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"

namespace function_world {

// NOLINTNEXTLINE(cert-err58-cpp): its initialisation is under test
inline const std::string greeting = std::to_string(24) + " hours later: ";

inline int greet(int /*argc*/, char** argv) {
  std::async(std::launch::async, [] { std::this_thread::sleep_for(std::chrono::hours(24)); }).get();
  std::cout << greeting << argv[1] << '\n';
  return 0;
}

// What two such nodes print, and their exit codes.
inline std::string outcome() {
  using namespace piccolo;
  std::string told;
  posix::Executable how;
  how.arguments = {"hello"};
  how.printed = [&told](std::string_view line) { told += line; };
  how.ended = [&told](int code) { told += "(" + std::to_string(code) + ")"; };
  sim::WorldDescription world{"functions", "", {}, [&](sim::Simulation& sim) {
                                sim.add_node(sim.add_host("a"), "a",
                                             posix::function_node(&greet, how));
                                sim.add_client("b", posix::function_node([] { return 7; }, how));
                                sim.eventually("both end", std::chrono::hours(25),
                                               [&told] { return told.ends_with("(0)"); });
                              }};
  world.faults = FaultSet::none();

  const auto run = sim::run_world(world, sim::Scenario(world), 1);
  return run.violation ? run.violation->invariant + ": " + run.violation->detail : told;
}

}  // namespace function_world
