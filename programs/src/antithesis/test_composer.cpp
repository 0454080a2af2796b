#include "test_composer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::programs {

using namespace std::chrono_literals;

void TestComposer::observe(HealthFacts& facts) {
  facts_ = &facts;
  world_.add_observer(*this);
}

Program TestComposer::add_runner(ProcessId process, std::vector<Runnable> commands,
                                 std::optional<ProcessId> node) {
  runners_[process] = {std::move(commands), node};
  return [this, process](Env& env) { return run(env, process); };
}

Program TestComposer::await_announcement(Duration limit) {
  return [this, limit](Env& env) { return wait_for_announcement(env, limit); };
}

Task<void> TestComposer::wait_for_announcement(Env& env, Duration limit) {
  constexpr Duration step = 100ms;
  program_events::started(env);
  for (Duration waited{0}; !is_announced_ && waited < limit; waited += step) {
    const Result<void> slept = co_await env.clock.sleep_for(step);
    if (!slept) co_return;
  }
  if (!is_announced_) {
    simulation_.warn(
        fmt::format("no program announced `setup_complete` within {}, so the test commands started "
                    "without it; announce it, or raise `setup_timeout`",
                    format_duration(limit)));
  }
  program_events::exited(env, 0);
}

void TestComposer::program_wrote(ProcessId /*process*/, const ProgramLine& line) {
  is_announced_ |= line.is_assertion && line.text.contains(R"("antithesis_setup")");
}

void TestComposer::begin() {
  has_begun_ = true;
  for (const auto& [process, runner] : runners_) world_.start(process);
}

Program TestComposer::add_finally(ProcessId process, Runnable command) {
  finally_.emplace(process, command.name);
  return [this, finally = std::move(command.program)](Env& env) {
    simulation_.expect_in_some_run(
        "no `finally_` command ran, because a driver never completed; raise `recovery_timeout`",
        [this] { return !was_interrupted_; });
    return was_interrupted_ ? skip_finally(env) : finally(env);
  };
}

Task<void> TestComposer::skip_finally(Env& env) {
  program_events::started(env);
  simulation_.note("a driver did not complete, so no `finally_` command runs");
  program_events::exited(env, 0);
  co_return;
}

Task<void> TestComposer::run(Env& env, ProcessId process) {
  Runner& runner = runners_.at(process);
  const Runnable* next = nullptr;
  const std::size_t count = runner.commands.size();
  for (std::size_t done = 0; runs_each_once_ ? done < count : !simulation_.healed();) {
    if (next == nullptr)
      next =
          &runner.commands[runs_each_once_ ? done : env.random.between(std::size_t{0}, count - 1)];
    if (may_start(process, next->kind)) {
      ++done;
      runner.running = std::exchange(next, nullptr);
      begin_attempt(process, *runner.running);
      env.log.info("running {}", one_line(runner.running->name));
      co_await runner.running->program(env);
      runner.running = nullptr;
      if (exclusive_ == process) exclusive_.reset();
    }
    const Result<void> slept = co_await env.clock.sleep_for(env.random.between(50ms, 1s));
    if (!slept) co_return;
  }
}

void TestComposer::begin_attempt(ProcessId process, const Runnable& command) {
  facts_->attempts.set_command(process, command.name, runners_.at(process).node.has_value());
  const auto [found, is_new] = has_finished_.try_emplace(command.name, false);
  if (!is_new) return;
  simulation_.require_in_some_run(
      fmt::format("the test command `{}` never finished; let it exit, or raise `recovery_timeout`",
                  one_line(command.name)),
      [&has_finished = found->second] { return has_finished; });
}

// A serial driver keeps new ones from starting, or it would never get its turn.
bool TestComposer::may_start(ProcessId process, TestCommand::Kind kind) {
  using enum TestCommand::Kind;
  if (kind == anytime) return true;
  if (kind == singleton) return !std::exchange(has_singleton_run_, true);
  if (kind == parallel || (exclusive_ && exclusive_ != process)) return !exclusive_;
  exclusive_ = process;
  return std::ranges::none_of(runners_, [](const auto& each) {
    return each.second.running != nullptr && each.second.running->kind != anytime;
  });
}

void TestComposer::process_started(ProcessId process) {
  for (auto& [id, runner] : runners_) {
    if (id == process) runner.is_stopping = false;
    if (has_begun_ && runner.node == process && !simulation_.healed())
      world_.at(world_.now(), [this, started = id] { world_.start(started); });
  }
}

void TestComposer::process_asked_to_stop(ProcessId process) {
  if (const auto found = runners_.find(process); found != runners_.end())
    found->second.is_stopping = true;
}

void TestComposer::program_exited(ProcessId process, int code) {
  if (finally_ && finally_->first == process && !was_interrupted_)
    judge(process, finally_->second, code);
  const auto found = runners_.find(process);
  if (found == runners_.end() || found->second.running == nullptr) return;
  const Runner& runner = found->second;
  const Attempts::Error* const error = facts_->attempts.error_of(process);
  if (runner.is_stopping || (error != nullptr && error->is_disturbed)) {
    was_interrupted_ |= runner.running->kind != TestCommand::Kind::anytime;
    return;
  }
  has_finished_.at(runner.running->name) = true;
  judge(process, runner.running->name, code);
}

void TestComposer::judge(ProcessId process, const std::string& name, int code) {
  const std::string invariant = one_line(name) + " succeeds";
  simulation_.evaluated(invariant, 1, simulation_.healed() ? 0 : 1);
  if (code != 0)
    simulation_.violated(invariant,
                         "its exit code was " + facts_->states.of(process).describe_exit());
}

void TestComposer::process_ended(ProcessId process, bool /*killed*/) {
  const auto found = runners_.find(process);
  if (found == runners_.end()) return;
  const Runnable* const running = std::exchange(found->second.running, nullptr);
  was_interrupted_ |= running != nullptr && running->kind != TestCommand::Kind::anytime;
  if (exclusive_ == process) exclusive_.reset();
}

}  // namespace piccolo::programs
