// Each client has one `ClientBase`, which several tasks share. They send the requests of the user's
// workload, until each has had a few of them succeed after the faults.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "actors.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "watched.hpp"

namespace piccolo::replication::detail {
namespace {

constexpr int successes_after_faults = 3;

struct ClientPlan {
  const Stage* stage = nullptr;
  bool is_old = false;
  std::size_t tasks = 1;
  Duration longest_pause{};
  bool sends_stragglers = false;
  std::size_t served_tasks = 0;
  std::size_t watches = 0;  // that are waiting
};

// Submits a command, which it sometimes cancels, and submits it again or settles it if the outcome
// is unknown.
Task<Result<std::string>> submit_and_settle(Env& env, ClientBase* client, const Stage* stage,
                                            const Referee::Call* call, Duration timeout,
                                            Draws* draws) {
  const auto proposal = new_proposal(std::string(call->type->name), call->type->since,
                                     with_tag(call->tag, call->body));
  const Duration canceled_after =
      draws->chance(1, 4) && !stage->is_calm()
          ? draws->between(Duration(1), stage->group.request_time() / 100)
          : 2 * timeout;
  Task<Result<std::string>> submitting = client->submit_encoded(proposal, timeout);
  Result<std::string> reply =
      co_await with_timeout(env.clock, canceled_after, std::move(submitting));
  if (!reply && reply.error() == Error::outcome_unknown && draws->chance(1, 2)) {
    const Duration again = draws->between(Duration(1), stage->group.request_time());
    reply = co_await client->submit_encoded(proposal, again);
  }
  for (int tries = 0; tries < 2 && !reply && may_have_been_executed(reply.error()); ++tries) {
    if (is_canceled(reply.error())) break;
    reply = co_await client->settle_encoded(proposal, stage->group.request_time());
  }
  co_return reply;
}

// Most watches wait until they are answered, or until the run ends. Others time out or are
// canceled.
Task<void> send_watch(Env& env, ClientBase* client, ClientPlan* plan,
                      std::shared_ptr<const Referee::Call> call) {
  constexpr std::size_t lasting_max = 4;
  const Stage& stage = *plan->stage;
  Draws draws = env.random.stream("watches", call->tag);
  const Duration soon = draws.between(Duration(1), stage.group.request_time());
  const Duration never = std::chrono::hours(24);
  const bool lasts = ++plan->watches <= lasting_max && draws.chance(2, 3);
  const bool is_canceled_soon = !lasts && draws.chance(1, 2);
  Task<Result<std::string>> watching = client->watch_encoded(
      std::string(call->type->name), call->type->since, with_tag(call->tag, call->body),
      lasts || is_canceled_soon ? never : soon);
  const Duration limit = is_canceled_soon ? soon : 2 * never;
  Result<std::string> reply = co_await with_timeout(env.clock, limit, std::move(watching));
  if (!reply && reply.error() == std::errc::timed_out)
    reply = failure(std::errc::operation_canceled);
  --plan->watches;
  stage.referee.finished(*call, reply);
}

Task<void> send_requests(Env& env, ClientBase* client, ClientPlan* plan, Scope* watches,
                         std::size_t task) {
  const Stage& stage = *plan->stage;
  Draws draws = env.random.stream("workload", task);
  Draws timing = env.random.stream("pauses", task);
  for (int successes = 0; successes < successes_after_faults;) {
    const Result<void> slept =
        co_await env.clock.sleep_for(timing.between(Duration(0), plan->longest_pause));
    if (!slept) co_return;
    const bool is_after_faults = stage.is_calm();
    const std::optional<Referee::Call> call = stage.referee.draw(plan->is_old, draws);
    if (!call) co_return;
    if (call->type->is_watch) {
      watches->spawn(send_watch(env, client, plan, std::make_shared<const Referee::Call>(*call)));
      // So that the run also ends if the workload has nothing else.
      if (is_after_faults && timing.chance(1, 8)) ++successes;
      continue;
    }
    // Some callers give up while their command is on its way.
    const Duration longest = stage.group.request_time() * (is_after_faults ? 4 : 1);
    const Duration timeout = !is_after_faults && timing.chance(1, 16)
                                 ? timing.between(Duration(1), longest / 50)
                                 : longest;
    const RequestType& type = *call->type;
    const std::uint64_t began = stage.checks.ledger().moment();
    const auto send = type.is_query ? &ClientBase::read_encoded : &ClientBase::propose_encoded;
    Task<Result<std::string>> exchange =
        !type.is_query && timing.chance(1, 3)
            ? submit_and_settle(env, client, &stage, &*call, timeout, &timing)
            : (client->*send)(std::string(type.name), type.since, with_tag(call->tag, call->body),
                              timeout);
    const Result<std::string> reply = co_await std::move(exchange);
    stage.referee.finished(*call, reply);
    // Such a read is only wrong if the leader has just been deposed, which is too rare to wait for.
    if (reply && type.is_query && !stage.group.is_restored() &&
        stage.checks.ledger().confirmed_read < began)
      stage.sim.violated(
          "reads",
          fmt::format("`{}` was answered, but no majority has confirmed a leader since it began",
                      type.name));
    // A member that stays down can keep the group from raising its version.
    if (is_after_faults && (reply || reply.error() == Error::not_upgraded)) ++successes;
    if (timing.chance(1, 40)) co_await client->close_session(timeout);
  }
  ++plan->served_tasks;
}

Task<void> run_client(Env& env, ClientPlan* plan) {
  const Stage& stage = *plan->stage;
  std::vector<HostPort> addresses = stage.group.client_addresses();
  const auto first =
      static_cast<std::ptrdiff_t>(env.random.stream("order").below(addresses.size()));
  std::ranges::rotate(addresses, addresses.begin() + first);
  ClientOptions options = stage.group.client_options();
  // An impatient client repeats many commands, and a patient one stays with a deposed leader.
  options.attempt_timeout =
      options.attempt_timeout * (1 << env.random.stream("patience").below(6)) / 8;
  ClientBase client(env, stage.referee.subject(false).type.name, addresses, options);
  Scope scope(env.executor);
  scope.spawn(client.run());
  if (plan->sends_stragglers) scope.spawn(send_stragglers(env, &stage));
  for (std::size_t task = 0; task < plan->tasks; ++task)
    scope.spawn(send_requests(env, &client, plan, &scope, task));
  co_await scope.join();
}

}  // namespace

sim::Condition add_clients(const Stage& stage) {
  using std::chrono::milliseconds;
  constexpr std::array<Duration, 3> pauses{milliseconds(20), milliseconds(60), milliseconds(200)};
  auto& plans = stage.sim.keep<std::vector<ClientPlan>>(
      static_cast<std::size_t>(stage.sim.parameters().count("clients")));
  Draws draws = stage.sim.random().stream("clients");
  for (std::size_t number = 0; number < plans.size(); ++number) {
    ClientPlan& plan = plans[number];
    plan = {&stage, stage.has_old && number % 2 == 0, draws.between(1, 3)};
    plan.sends_stragglers = number == 0 && draws.chance(1, 2);
    plan.longest_pause = pauses[draws.below(pauses.size())] * static_cast<int>(plan.tasks);
    stage.sim.add_client(fmt::format("c{}", number + 1),
                         [&plan](Env& env) { return run_client(env, &plan); });
  }
  return [&plans] {
    return std::ranges::all_of(
        plans, [](const ClientPlan& plan) { return plan.served_tasks == plan.tasks; });
  };
}

}  // namespace piccolo::replication::detail
