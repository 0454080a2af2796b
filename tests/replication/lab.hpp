#pragma once

// A simulated group that a test drives step by step. The test itself is no coroutine: each function
// lets virtual time pass until its work is done. Member N has the host N and the process N.

#include <any>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/failure_handler.hpp"
#include "piccolo/net_sim/world.hpp"
#include "tally.hpp"

namespace piccolo::tally {

using namespace std::chrono_literals;
using replication::Error;

// The format with which a member acts as one of 0.6.0.
inline constexpr std::uint32_t old_format = 1;

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces `apply`
// With the same name as `Tally`, but its `apply` gives another result.
struct Skewed : Tally {
  std::int64_t apply(const Add& add) { return counts[add.key] += add.amount + 1; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

struct Stamp {
  std::uint64_t index = 0;
  WallTime time;
  Duration elapsed{0};
  auto fields() { return std::tie(index, time, elapsed); }
};

struct Now {
  static constexpr std::string_view name = "Now";
  using Reply = Stamp;
  auto fields() { return std::tie(); }
};

struct Blob {
  static constexpr std::string_view name = "Blob";
  using Reply = std::string;
  std::size_t bytes = 0;
  auto fields() { return std::tie(bytes); }
};

// Each key becomes one slice of a snapshot.
struct Fill {
  static constexpr std::string_view name = "Fill";
  using Reply = void;
  std::size_t keys = 0;
  std::size_t key_bytes = 0;
  auto fields() { return std::tie(keys, key_bytes); }
};

// A tally that also shows its context, and has large replies and states.
struct Bench : Tally2 {
  using Commands = std::tuple<Add, Now, Blob, Fill>;

  using Tally2::apply;
  static Stamp apply(const Now& /*command*/, const replication::Context& context) {
    return {context.index, context.time, context.elapsed};
  }
  static std::string apply(const Blob& blob) { return std::string(blob.bytes, 'b'); }
  void apply(const Fill& fill) {
    for (std::size_t key = 0; key < fill.keys; ++key)
      counts[std::to_string(key) + std::string(fill.key_bytes, 'k')] = 0;
  }
};

inline std::string words(Error error) { return error_name(error); }

// The value of a result, or the name of its error.
template <class T>
std::string words(const Result<T>& result) {
  if (!result) return error_name(result.error());
  if constexpr (std::is_void_v<T>) {
    return "done";
  } else {
    return replication::detail::text_of(rpc::Codec<T>::encode(*result), nullptr);
  }
}

class MemberLog final : public Logger {
 public:
  MemberLog() : Logger(LogLevel::info) {}

  std::size_t count(std::string_view part) const {
    std::size_t found = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
    return found;
  }
  Env in(Env& env) {
    return {env.executor, env.network, env.storage,  env.clock,  env.random,
            *this,        env.probes,  env.failures, env.workers};
  }

  std::string text;

 private:
  void write(LogLevel /*level*/, std::string_view line) override { text.append(line).append("\n"); }
};

class Lab {
 public:
  struct Node {
    std::function<Task<Result<void>>(Env&, Node&)> run;
    replication::MemberOptions options;
    std::any leader_task;  // nothing, or a `LeaderTask` of the state machine that is started
    FailureHandler* failures = nullptr;  // without one, an exception in a task fails the test
    std::function<replication::Status()> status;
    std::function<const void*()> state;
    std::function<void(MetricsWriter&)> write_metrics;
    MemberLog log;
    Result<void> outcome;
  };

  explicit Lab(std::size_t count) : nodes(count) {
    world.set_workers(4,
                      5ms);  // slower ones would make the members compare their states less often
    std::vector<HostPort> members;
    for (std::size_t node = 0; node < count; ++node) {
      members.emplace_back("n" + std::to_string(node + 1), 7001);
      client_addresses.emplace_back(members.back().host, 7000);
    }
    for (std::size_t node = 0; node < count; ++node) {
      nodes[node].options = {.address = members[node], .client_port = 7000, .members = members};
      world.add_process(world.add_host(members[node].host), members[node].host,
                        [this, node](Env& env) { return serve(env, nodes[node]); });
    }
    client_ = world.add_process(world.add_host("client"), "client",
                                [this](Env& env) { return script_(env); });
  }
  ~Lab() { world.end_programs(); }
  Lab(const Lab&) = delete;
  Lab& operator=(const Lab&) = delete;

  template <class M>
  void start(ProcessId node, std::uint32_t format = replication::detail::newest_format) {
    launch<M>(node, format);
    pass(3s);
  }
  template <class M>
  void start_all(std::uint32_t format = replication::detail::newest_format) {
    for (ProcessId node = 0; node < nodes.size(); ++node) launch<M>(node, format);
    pass(3s);
  }
  void stop(ProcessId node) {
    if (!world.running(node)) return;
    world.stop(node);
    pass(1s);
    REQUIRE(!world.running(node));
  }
  // Stops the member, and gives it an empty disk.
  void wipe(ProcessId node) {
    stop(node);
    nodes[node].run = [](Env&, Node&) -> Task<Result<void>> { co_return Result<void>(); };
    world.inject(NewDisk{node}).heal_at(world.now() + 10ms);
    pass(100ms);
  }
  void pass(Duration time) {
    if (!world.run_until(world.now() + time)) FAIL(world.failure()->detail);
  }

  replication::Status status(ProcessId node) const {
    if (!world.running(node)) FAIL("the member has ended:\n" << nodes[node].log.text);
    return nodes[node].status();
  }
  // The member must have been started with `M` and the newest format.
  template <class M>
  const M& state(ProcessId node) const {
    REQUIRE(world.running(node));
    const void* const found = nodes[node].state();
    REQUIRE(found != nullptr);
    return *static_cast<const M*>(found);
  }
  // Waits until a member leads, and returns the first one that does.
  ProcessId leader() {
    for (int step = 0; step < 1000; ++step) {
      for (ProcessId node = 0; node < nodes.size(); ++node) {
        if (world.running(node) && status(node).role == "leader") return node;
      }
      pass(10ms);
    }
    FAIL("no member leads");
    return 0;
  }
  std::string metrics(ProcessId node) const {
    REQUIRE(world.running(node));
    MetricsWriter writer;
    nodes[node].write_metrics(writer);
    return writer.text();
  }

  // Each call has a new client. It returns the reply, or the name of the error.
  std::string send(const std::string& name, const std::string& body, std::uint32_t since = 1,
                   std::string_view application = "Tally") {
    Result<std::string> reply;
    script_ = [&](Env& env) { return ask(env, application, name, since, body, reply); };
    world.start(client_);
    while (world.running(client_)) pass(10ms);
    return reply ? replication::detail::text_of(*reply, nullptr) : error_name(reply.error());
  }
  template <class R>
  std::string send(const R& request) {
    return send(std::string(R::name), rpc::Codec<R>::encode(request),
                replication::detail::since_of<R>());
  }

  std::vector<Node> nodes;
  std::vector<HostPort> client_addresses;
  World world{1, WorldOptions()};

 private:
  template <class M>
  void launch(ProcessId node, std::uint32_t format) {
    stop(node);
    nodes[node].run = format == old_format ? &run_old_member<M> : &run_member<M>;
    world.start(node);
  }
  template <class Member>
  static void watch(Node& node, const Member& member) {
    node.status = [&member] { return member.status(); };
    node.write_metrics = [&member](MetricsWriter& writer) { member.write_metrics(writer); };
  }
  template <class M>
  static Task<Result<void>> run_member(Env& env, Node& node) {
    using LeaderTask = replication::LeaderTask<M>;
    const LeaderTask task =
        node.leader_task.has_value() ? std::any_cast<LeaderTask>(node.leader_task) : LeaderTask();
    replication::Member<M> member(env, node.options, task);
    watch(node, member);
    node.state = [&member] { return member.state(); };
    CHECK(member.state() == nullptr);
    co_return co_await member.run();
  }
  template <class M>
  static Task<Result<void>> run_old_member(Env& env, Node& node) {
    replication::detail::MachineType type = replication::detail::MachineOf<M>::type();
    type.format = old_format;
    replication::detail::AnyMember member(env, std::move(type), node.options, nullptr);
    watch(node, member);
    co_return co_await member.run();
  }
  static Task<void> serve(Env& env, Node& node) {
    Env logged = node.log.in(env);
    if (node.failures != nullptr) logged.failures = node.failures;
    Task<Result<void>> running = node.run(logged, node);
    node.outcome = co_await std::move(running);
  }
  Task<void> ask(Env& env, std::string_view application, const std::string& name,
                 std::uint32_t since, const std::string& body, Result<std::string>& reply) {
    replication::ClientBase client(env, application, client_addresses);
    Scope scope(env.executor);
    scope.spawn(client.run());
    const bool is_query = name == "Get" || name == "Sum";
    Task<Result<std::string>> exchange = is_query ? client.read_encoded(name, since, body, 5s)
                                                  : client.propose_encoded(name, since, body, 5s);
    reply = co_await std::move(exchange);
    scope.cancel();
    co_await scope.join();
  }

  ProcessId client_ = 0;
  Program script_;
};

// A client on a host of its own, which runs until this is destroyed. Its calls can overlap.
template <class M = Bench>
class Caller {
 public:
  struct Job {
    std::function<Task<void>()> run;
    Scope* scope = nullptr;  // while it runs
    bool is_canceled = false;
    bool is_done = false;
  };
  template <class T>
  struct Call : Job {
    Result<T> result;
  };

  explicit Caller(Lab& lab, replication::ClientOptions options = {})
      : host(lab.world.add_host("c" + std::to_string(lab.world.host_count()))),
        lab_(lab),
        options_(std::move(options)),
        process_(lab.world.add_process(host, lab.world.host_name(host),
                                       [this](Env& env) { return run(env); })) {
    lab.world.start(process_);
    lab.pass(200ms);
  }
  ~Caller() { lab_.world.terminate(process_); }
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;

  // The task is one of `client()`, which has not been started.
  template <class T>
  Call<T>& begin(Task<Result<T>> task) {
    const auto call = std::make_shared<Call<T>>();
    call->run = [&result = call->result, own = std::make_shared<Task<Result<T>>>(std::move(task))] {
      return keep(std::move(*own), result);
    };
    jobs_.push_back(call);
    return *call;
  }
  template <class T>
  Result<T> wait(const Call<T>& call) {
    while (!call.is_done) lab_.pass(poll);
    return call.result;
  }
  template <class T>
  Result<T> wait(Task<Result<T>> task) {
    return wait(begin(std::move(task)));
  }

  replication::Client<M>& client() { return *client_; }
  template <class Command>
  auto propose(const Command& command, Duration timeout = 10s) {
    return wait(client_->propose(command, timeout));
  }
  template <class Command>
  auto submit(const replication::Proposal<Command>& proposal, Duration timeout) {
    return wait(client_->submit(proposal, timeout));
  }
  template <class Command>
  auto settle(const replication::Proposal<Command>& proposal, Duration timeout = 20s) {
    return wait(client_->settle(proposal, timeout));
  }
  Result<void> let_lead(ProcessId node) {
    return wait(client_->transfer_leadership(lab_.nodes[node].options.address));
  }
  Result<std::string> backup() {
    std::string file;
    const auto write = [&file](std::string_view part) { file += part; };
    const Result<void> done = wait(client_->backup(write, 30s));
    if (!done) return failure(done.error());
    return file;
  }

  const HostId host;
  MemberLog log;

 private:
  static constexpr Duration poll = 5ms;

  template <class T>
  static Task<void> keep(Task<Result<T>> task, Result<T>& result) {
    result = co_await std::move(task);
  }
  static Task<void> run_job(Env& env, Job& job) {
    Scope scope(env.executor);
    job.scope = &scope;
    scope.spawn(job.run());
    co_await scope.join();
    job.scope = nullptr;
    job.is_done = true;
  }
  Task<void> run(Env& env) {
    Env logged = log.in(env);
    replication::Client<M> client(logged, lab_.client_addresses, options_);
    client_ = &client;
    Scope scope(env.executor);
    scope.spawn(client.run());
    std::size_t begun = 0;
    for (Result<void> slept; slept;) {
      while (begun < jobs_.size()) scope.spawn(run_job(env, *jobs_[begun++]));
      for (const auto& job : jobs_) {
        if (job->is_canceled && job->scope != nullptr) job->scope->cancel();
      }
      slept = co_await env.clock.sleep_for(poll);
    }
    scope.cancel();
    co_await scope.join();
  }

  Lab& lab_;
  const replication::ClientOptions options_;
  const ProcessId process_;
  replication::Client<M>* client_ = nullptr;
  std::vector<std::shared_ptr<Job>> jobs_;
};

}  // namespace piccolo::tally
