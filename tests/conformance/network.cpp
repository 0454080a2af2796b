#include "network.hpp"

#include <exception>
#include <iostream>
#include <utility>

#include "stall_detector.hpp"
#include "talk.hpp"

namespace piccolo::conformance {
namespace {

constexpr int attempts_max = 6;

// A run in namespaces that may be repeated.
struct Attempt {
  Attempt() { current = this; }
  ~Attempt() { current = nullptr; }

  static inline Attempt* current = nullptr;
  StallDetector stalls;
  bool must_repeat = false;
};

void play_in_namespaces(const Setup& setup, const Role& at_a, const Role& at_b) {
  for (int count = 1; count < attempts_max; ++count) {
    Attempt attempt;
    try {
      netns::run_in_namespaces(setup, at_a, at_b, 1);
    } catch (const std::exception& error) {
      if (!may_repeat()) throw;
      repeat_unless(false, error.what());
    }
    if (!attempt.must_repeat) return;
    // The script `repeated_runs` counts these lines.
    std::cout << "repeated after a stall: run " << count << " of " << attempts_max << std::endl;
  }
  netns::run_in_namespaces(setup, at_a, at_b, 1);
}

}  // namespace

bool may_repeat() { return Attempt::current != nullptr && Attempt::current->stalls.has_stalled(); }

void repeat_unless(bool passed, const char* check) {
  if (passed) {
    SUCCEED(check);
    return;
  }
  WARN("repeating the run, because this check failed after the machine stalled: " << check);
  Attempt::current->must_repeat = true;
}

void play(Backend backend, const Setup& setup, const Role& at_a, const Role& at_b) {
  if (backend == Backend::netns) {
    if (!skip_without_namespaces()) play_in_namespaces(setup, at_a, at_b);
    return;
  }
  constexpr std::uint64_t schedules = 6;
  for (std::uint64_t seed = 0; seed < schedules; ++seed) {
    INFO("seed " << seed);
    netns::run_in_simulator(setup, at_a, at_b, seed);
  }
}

Task<void> nobody(Env&, Wire*) { co_return; }

Task<Stream> wait_for_call(Env& env, Wire* wire) {
  Listener listener = listen_or_throw(env, Endpoint(Address(), service));
  wire->announce(1);
  Stream stream = co_await accept_or_throw(&listener);
  co_return stream;
}

Task<Stream> call(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  Stream stream = co_await connect_or_throw(env, service_at(Place::b));
  co_return stream;
}

}  // namespace piccolo::conformance
