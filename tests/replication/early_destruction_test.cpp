// A member or a client is destroyed before its tasks have ended.

#include <memory>

#include "lab.hpp"

namespace piccolo::tally::early_destruction {

using Client = replication::Client<Bench>;
using Member = replication::Member<Bench>;

// Otherwise a task could belong to an object that has been moved from.
static_assert(!std::is_move_constructible_v<Client> && !std::is_move_constructible_v<Member>);

template <class T>
Task<void> note_words(Task<Result<T>> task, std::string* noted) {
  const Result<T> result = co_await std::move(task);
  *noted = words(result);
}

void run_script(Lab& lab, const Program& script) {
  const ProcessId process = lab.world.add_process(lab.world.add_host("script"), "script", script);
  lab.world.start(process);
  lab.pass(10s);
  REQUIRE(!lab.world.running(process));
}

// The scope comes first, so a kill destroys the member before its task.
Task<Result<void>> run_until_destroyed(Env& env, Lab::Node& node, Duration time) {
  std::string ended;
  Scope scope(env.executor);
  auto member = std::make_unique<Member>(env, node.options);
  scope.spawn(note_words(member->run(), &ended));
  co_await env.clock.sleep_for(time);
  member.reset();
  co_await scope.join();
  CHECK(ended == "operation_canceled");
  co_return Result<void>();
}

TEST_CASE("a member that is destroyed while it runs keeps what it has acknowledged") {
  for (const bool is_killed : {false, true}) {
    Lab lab(1);
    lab.nodes[0].run = [](Env& env, Lab::Node& node) { return run_until_destroyed(env, node, 5s); };
    lab.world.start(0);
    REQUIRE(lab.send(Add{"a", 7}) == "7");
    if (is_killed) lab.world.kill(0);
    lab.pass(5s);
    REQUIRE(!lab.world.running(0));
    lab.start<Bench>(0);
    CHECK(lab.send(Get{"a"}) == "7");
  }
}

Task<void> destroy_with_requests(Env& env, Lab& lab) {
  const replication::Proposal<Add> payment(Add{"a", 1});
  std::array<std::string, 4> results;
  Scope scope(env.executor);
  auto client = std::make_unique<Client>(env, lab.client_addresses);
  scope.spawn(client->run());
  const Add first{"a", 1};
  const Result<std::int64_t> added = co_await client->propose(first, 5s);
  CHECK(words(added) == "1");
  const InjectedFault stall = lab.world.inject(StalledDisk{0});
  scope.spawn(note_words(client->submit(payment, 1h), &results[0]));
  scope.spawn(note_words(client->propose(first, 1h), &results[1]));
  scope.spawn(note_words(client->add_member(HostPort("n9", 7001)), &results[2]));
  co_await env.clock.sleep_for(100ms);
  scope.spawn(note_words(client->read(Get{"a"}, 1h), &results[3]));  // it has not started
  client.reset();
  co_await scope.join();
  for (const std::string& result : results) CHECK(result == "operation_canceled");
}

TEST_CASE("destroying a client ends its run, and cancels its requests") {
  Lab lab(1);
  lab.start_all<Bench>();
  lab.nodes[0].options.members.emplace_back("n9", 7001);  // so that its addition is not refused
  lab.start<Bench>(0);
  run_script(lab, [&lab](Env& env) { return destroy_with_requests(env, lab); });
}

Task<void> run_and_check_cancellation(Client* client) {
  co_await client->run();
  const Fiber* const fiber = co_await this_fiber();
  CHECK(fiber->cancel_requested());
}

// `run` withdraws its cancellation while it releases a large reply.
Task<void> destroy_while_releasing(Env& env, Lab& lab) {
  Scope scope(env.executor);
  auto client = std::make_unique<Client>(env, lab.client_addresses);
  scope.spawn(run_and_check_cancellation(client.get()));
  const Blob large{10'000};
  const Result<std::string> reply = co_await client->propose(large, 5s);
  CHECK(reply.has_value());
  const InjectedFault stall = lab.world.inject(StalledDisk{0});
  scope.cancel();
  co_await env.clock.sleep_for(100ms);
  CHECK(!scope.empty());
  client.reset();
  co_await scope.join();
}

TEST_CASE("a canceled task stays canceled if its client is destroyed during the last release") {
  Lab lab(1);
  lab.start_all<Bench>();
  run_script(lab, [&lab](Env& env) { return destroy_while_releasing(env, lab); });
}

}  // namespace piccolo::tally::early_destruction
