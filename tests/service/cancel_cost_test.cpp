// Canceling a call must not cost more because many other calls are open. The test counts machine
// instructions, by single-stepping a forked process between the marks that it sets.

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdint>
#include <optional>

#include "piccolo/os/child_process.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::cancel_cost {

void mark() { static_cast<void>(std::raise(SIGUSR1)); }

// Destroying a scope cancels its calls at once, without a turn for the connection's writer.
Task<void> cancel_among(Env& env, int others) {
  const rpc::Options options{.requests_per_connection_max = 100'000, .requests_max = 100'000};
  RpcPair pair(env, options);
  std::string results;
  std::optional<Scope> oldest(std::in_place, env.executor);
  std::optional<Scope> many(std::in_place, env.executor);
  std::optional<Scope> newest(std::in_place, env.executor);
  oldest->spawn(pair.call_block(&results));
  co_await pair.until_blocked(1);
  for (int each = 0; each < others; ++each) many->spawn(pair.call_block(&results));
  newest->spawn(pair.call_block(&results));
  co_await pair.until_blocked(others + 2);
  co_await env.clock.sleep_for(1s);  // the simulated network becomes idle

  mark();
  oldest.reset();  // the server has to find it behind all newer requests
  co_await pair.until_blocked(others + 1);
  mark();
  many.reset();
  mark();
  newest.reset();  // the client has to look for it among all the unsent cancellations
  mark();
}

// Waits until the traced process stops, and returns the signal. It is never reaped here.
int next_stop(const os::ChildProcess& child) {
  siginfo_t info{};
  const int failed =
      ::waitid(P_PID, static_cast<id_t>(child.id()), &info, WEXITED | WSTOPPED | WNOWAIT);
  if (failed != 0 || info.si_code != CLD_TRAPPED) FAIL("the process has ended, or is not traced");
  return info.si_status;
}

// The instructions from the next mark to the one after it. Steps are slow, so it stops counting at
// `limit`.
std::uint64_t count_between_marks(const os::ChildProcess& child, std::uint64_t limit) {
  REQUIRE(next_stop(child) == SIGUSR1);
  std::uint64_t steps = 0;
  do {
    ++steps;
    ::ptrace(steps < limit ? PTRACE_SINGLESTEP : PTRACE_CONT, child.id(), nullptr, nullptr);
  } while (next_stop(child) != SIGUSR1);
  return steps;
}

struct Cost {
  std::uint64_t whole_path = 0;
  std::uint64_t client = 0;
};

Cost cost_among(int others, const Cost& limit) {
  const os::ChildProcess child([others] {
    ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
    conformance::run(conformance::Backend::sim,
                     [others](Env& env) { return cancel_among(env, others); });
  });
  const std::uint64_t whole_path = count_between_marks(child, limit.whole_path);
  ::ptrace(PTRACE_CONT, child.id(), nullptr, nullptr);
  return {whole_path, count_between_marks(child, limit.client)};
}

TEST_CASE("a cancellation costs about as much among 20,000 calls as among 20") {
  const Cost few = cost_among(20, {UINT64_MAX, UINT64_MAX});
  const Cost limit{2 * few.whole_path, 3 * few.client};
  const Cost many = cost_among(20'000, limit);
  CHECK(many.whole_path < limit.whole_path);
  CHECK(many.client < limit.client);
}

}  // namespace piccolo::service_test::cancel_cost
