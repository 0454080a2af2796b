#pragma once

// Cases for two machines and a network that can fail. Each case is written once and becomes two
// tests:
//
//   NETWORK_CASE("connect times out if the server is cut off") {
//     play(backend, Setup(), calls_in_vain, nobody);
//   }
//
// "sim: ..." runs it in the simulator. "netns: ..." runs it on the kernel of this machine, with one
// network namespace per machine, joined by a relay that applies the simulator's own LinkModel to
// the packets. The loopback cannot fail, so there is no "real: ...".
//
// In namespaces, the two programs run on two threads. So they share only the wire, and check with
// CHECK_HERE, because Catch2 is not thread-safe. Do not use `co_await` inside of CHECK_HERE.
//
// The timers of the kernel use real time. So a run in namespaces that fails after the machine has
// stalled is repeated, with a warning. Failures without a stall, and those of the last run, count.

#include <mutex>

#include "catch.hpp"
#include "wire.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {

using netns::address_of;
using netns::Place;
using netns::reached;
using netns::Role;
using netns::Setup;
using netns::Wire;

// The port of all services, unless a case says otherwise.
inline constexpr std::uint16_t service = 7000;
inline Endpoint service_at(Place place) { return Endpoint(address_of(place), service); }

// Runs both programs to their ends, each on its own machine. The simulator runs several schedules.
void play(Backend backend, const Setup& setup, const Role& at_a, const Role& at_b);

// ---- roles, and helpers for them ----

Task<void> nobody(Env& env, Wire* wire);
// `wait_for_call` listens on the service port, announces 1, and accepts one stream. `call`, on the
// other machine, waits for that and connects, from a to b.
Task<Stream> wait_for_call(Env& env, Wire* wire);
Task<Stream> call(Env& env, Wire* wire);

// ---- for CHECK_HERE ----

// Whether the machine has stalled during the current run, and this is not the last one.
bool may_repeat();
void repeat_unless(bool passed, const char* check);

inline std::mutex& check_mutex() {
  static std::mutex mutex;
  return mutex;
}

}  // namespace piccolo::conformance

#define CHECK_HERE(...)                                                                  \
  do {                                                                                   \
    const std::lock_guard check_lock_(piccolo::conformance::check_mutex());              \
    if (piccolo::conformance::may_repeat()) {                                            \
      piccolo::conformance::repeat_unless(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__); \
    } else {                                                                             \
      CHECK(__VA_ARGS__);                                                                \
    }                                                                                    \
  } while (false)

#define PICCOLO_NETWORK_CASE(function, name, sim_tags)                                \
  static void function(piccolo::conformance::Backend backend);                        \
  TEST_CASE("sim: " name, sim_tags) { function(piccolo::conformance::Backend::sim); } \
  TEST_CASE("netns: " name) { function(piccolo::conformance::Backend::netns); }       \
  static void function([[maybe_unused]] piccolo::conformance::Backend backend)
#define PICCOLO_NETWORK_CASE_AT(number, name, sim_tags) \
  PICCOLO_NETWORK_CASE(PICCOLO_CONFORMANCE_NAME(number), name, sim_tags)
#define NETWORK_CASE(name) PICCOLO_NETWORK_CASE_AT(__COUNTER__, name, "")
// For behaviour of the kernel that the simulator lacks. The test fails as soon as the simulator has
// it.
#define NETWORK_CASE_NOT_YET_SIMULATED(name) \
  PICCOLO_NETWORK_CASE_AT(__COUNTER__, name, "[!shouldfail]")
