#pragma once

// The whole program of a replicated service:
//
//   int main(int argc, char** argv) { return piccolo::replication::run_main<Bank>(argc, argv); }
//
// It has the commands `serve`, `status`, `call`, `member`, `backup` and `restore`. See `--help` and
// docs/reference/replication-operations.md.

#include <utility>

#include "piccolo/replication/detail/machine_of.hpp"
#include "piccolo/replication/leader.hpp"

namespace piccolo::replication {

namespace detail {
int run_any_main(int argc, char** argv, const MachineType& type);
}

// Turns a state machine into a program that runs a member and administers its group.
// Call it once, from `main`, before any thread is started. It returns the exit code: 0 for success,
// 1 for a failure, 2 for a wrong command line, and 3 if a command may or may not have been
// executed.
template <StateMachine M>
int run_main(int argc, char** argv) {
  return detail::run_any_main(argc, argv, detail::MachineOf<M>::type());
}

// The same with a task for the leader. `leader_task` is anything that converts to `LeaderTask<M>`.
template <StateMachine M, class Function>
int run_main(int argc, char** argv, Function leader_task) {
  static_assert(std::is_convertible_v<Function, LeaderTask<M>>,
                "a leader task is a function `Task<void> (Env&, replication::Leader<M>&)`");
  LeaderTask<M> task;
  // The condition keeps a second error from following that of the assertion.
  if constexpr (std::is_convertible_v<Function, LeaderTask<M>>) task = std::move(leader_task);
  return detail::run_any_main(argc, argv, detail::type_with<M>(std::move(task)));
}

}  // namespace piccolo::replication
