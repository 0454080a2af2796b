#pragma once

// The environments in which every case runs. A case is a function of the backend, written once:
//
//   CONFORMANCE("a read at the end of the stream returns 0") {
//     run(backend, [](Env& env) { return reads_the_end(env); });
//   }
//
// It becomes three tests: "sim: ...", "real: ..." on the loopback of this machine, and "netns: ..."
// on the loopback of a new network namespace. The programs are coroutines that use only `Env`.
// Cases for two machines and a network that can fail are described in network.hpp.

#include <cstdint>
#include <functional>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::conformance {

enum class Backend : std::uint8_t { sim, real, netns };

using Program = std::function<Task<void>(Env&)>;

// These skip the current test case, and return true, if this machine does not permit network
// namespaces, or has no IPv6 where the backend runs its programs.
bool skip_without_namespaces();
bool skip_without_ipv6(Backend backend);

// Runs the program to its end: on the loopback of this machine, or in several simulated worlds with
// different schedules. Fails the test if the program throws, or if it takes longer than ten seconds
// of real time or ten minutes of virtual time. The program is created anew for each world.
void run(Backend backend, const Program& program);

// Runs two programs at the same time, on one machine. The simulator also runs them on two machines.
// Each call of `make` returns a new pair, which owns the data that the two programs share.
struct TwoPrograms {
  Program server;
  Program client;
};
// `address` is the address of the server for its clients.
void run_two(Backend backend, const std::function<TwoPrograms(const Address& address)>& make);

}  // namespace piccolo::conformance

#define PICCOLO_CONFORMANCE_CASE(function, name)                                \
  static void function(piccolo::conformance::Backend backend);                  \
  TEST_CASE("sim: " name) { function(piccolo::conformance::Backend::sim); }     \
  TEST_CASE("real: " name) { function(piccolo::conformance::Backend::real); }   \
  TEST_CASE("netns: " name) { function(piccolo::conformance::Backend::netns); } \
  static void function([[maybe_unused]] piccolo::conformance::Backend backend)
#define PICCOLO_CONFORMANCE_NAME(number) conformance_case_##number
#define PICCOLO_CONFORMANCE_AT(number, name) \
  PICCOLO_CONFORMANCE_CASE(PICCOLO_CONFORMANCE_NAME(number), name)
#define CONFORMANCE(name) PICCOLO_CONFORMANCE_AT(__COUNTER__, name)
