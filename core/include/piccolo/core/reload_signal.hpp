#pragma once

// SIGHUP as an event.
//
//   ReloadSignal reloads(env);
//   for (;;) {
//     const Result<void> signaled = co_await reloads.wait();
//     if (!signaled) co_return;
//     ...
//   }
//
// SIGHUP stops a program until it creates its first `ReloadSignal`, and never afterwards. So create
// one before the program first waits. Each gets every signal, on all loops, also under nohup(1).
// `RealWorld::reload`, `World::reload` and `Simulation::add_reloads` send the same event.

#include <cstdint>

#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Lets a task wait for SIGHUP, so that a node can reload its configuration instead of stopping.
// It must outlive its waits.
class ReloadSignal {
 public:
  explicit ReloadSignal(Env& env);

  // Returns at once if a signal has arrived since the last wait, or since the constructor. Several
  // of those count as one. Fails only with `operation_canceled`.
  Task<Result<void>> wait();

 private:
  detail::Reloads* reloads_ = nullptr;
  std::uint64_t seen_ = 0;
};

}  // namespace piccolo
