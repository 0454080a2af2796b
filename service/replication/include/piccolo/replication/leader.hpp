#pragma once

// Work that only the leader does, such as sending notifications:
//
//   Task<void> notify(Env& env, replication::Leader<Registry>& leader) {
//     for (;;) {
//       const Result<void> waited = co_await leader.wait_until(&has_news);
//       if (!waited) co_return;  // this member no longer leads
//       ...
//     }
//   }
//
//   int main(int argc, char** argv) {
//     return replication::run_main<Registry>(argc, argv, &notify);
//   }

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/replication/detail/machine_of.hpp"
#include "piccolo/replication/detail/replies.hpp"

namespace piccolo::replication {

namespace detail {

// `Leader` without the type of its state machine.
class Leadership {
 public:
  virtual const AnyMachine& machine() const noexcept = 0;
  virtual Context context() const noexcept = 0;
  virtual std::uint64_t fence() const noexcept = 0;
  virtual Task<Result<void>> wait_until(std::function<bool()> condition) = 0;
  virtual Task<Result<std::string>> propose(std::string name, std::uint32_t since,
                                            std::string body) = 0;

 protected:
  ~Leadership() = default;
};

}  // namespace detail

// Lets a leader task read the state, wait for changes, and propose commands.
//
// The member owns it, and it is valid until the task has ended. The task's children may share it.
// A member can be deposed without knowing it yet, so two leader tasks can overlap. Whatever a task
// has not recorded with a command is lost with it, and the next one may repeat it.
template <StateMachine M>
class Leader {
 public:
  explicit Leader(detail::Leadership& leadership) noexcept : leadership_(leadership) {}
  Leader(const Leader&) = delete;
  Leader& operator=(const Leader&) = delete;

  // The state can change at each `co_await`, so copy what you need across one. Another thread may
  // be reading it for a snapshot, so change no `mutable` member.
  const M& state() const noexcept {
    return static_cast<const detail::MachineOf<M>&>(leadership_.machine().unwrapped()).state();
  }
  // That of the last applied entry.
  Context context() const noexcept { return leadership_.context(); }
  // A number that is higher than that of every earlier leader, even before a restore. Send it
  // along, so that a receiver can refuse a task that has been replaced. It can only repeat after a
  // restore with `--allow-repeated-numbers`, or of a backup of format 1 with `--keep-numbering`.
  std::uint64_t fence() const noexcept { return leadership_.fence(); }

  // Waits until `condition(state())` is true, which may be at once. It can miss a state that does
  // not last. Fails only with `operation_canceled`.
  template <class Condition>
  [[nodiscard]] Task<Result<void>> wait_until(Condition condition) {
    static_assert(std::is_invocable_r_v<bool, const Condition&, const M&>,
                  "`wait_until` takes a function from the `const M&` to a bool");
    return leadership_.wait_until(
        [this, holds = std::move(condition)] { return std::invoke(holds, state()); });
  }

  // Executes the command at most once, and only if it gets into the log while this member leads. If
  // it is canceled, the command may still be executed. Its other errors are those of `Client`.
  template <class Command>
  [[nodiscard]] Task<Result<typename Command::Reply>> propose(const Command& command) {
    static_assert(detail::is_listed<Command, typename M::Commands>,
                  "`propose` takes one of the state machine's `Commands`");
    return detail::decoded<typename Command::Reply>(
        leadership_.propose(std::string(Command::name), detail::since_of<Command>(),
                            rpc::Codec<Command>::encode(command)));
  }

 private:
  detail::Leadership& leadership_;
};

// A member starts this task when it leads and has applied its log, and cancels it when it no longer
// leads. If it returns, it only runs again on the next leader. After an exception, the log has an
// error, and it starts again after `leader_timeout`.
template <StateMachine M>
using LeaderTask = std::function<Task<void>(Env&, Leader<M>&)>;

namespace detail {

template <class M>
Task<void> lead(const LeaderTask<M>* task, Env& env, Leadership& leadership) {
  Leader<M> leader(leadership);
  Task<void> running = (*task)(env, leader);
  co_await std::move(running);
}

// `task` may be null.
template <class M>
MachineType type_with(LeaderTask<M> task) {
  MachineType type = MachineOf<M>::type();
  if (!task) return type;
  type.leader_task = [kept = std::move(task)](Env& env, Leadership& leadership) {
    return detail::lead<M>(&kept, env, leadership);
  };
  return type;
}

}  // namespace detail

}  // namespace piccolo::replication
