// What a9fb6d2e added for services, through the main headers. Each world is one part, and fails
// unless all of its steps hold. `service serve` and `service call PORT` use real sockets, for
// rpc_identities_test.py. The main headers may gain names, so this file has no `using namespace
// piccolo`.
#include <iostream>
#include <piccolo/net_real/real_world.hpp>
#include <piccolo/rpc.hpp>
#include <piccolo/testing.hpp>
#include <piccolo/tls.hpp>

#include "steps.hpp"

namespace rpc = piccolo::rpc;
namespace sim = piccolo::sim;
namespace tls = piccolo::tls;
using namespace std::chrono_literals;
using piccolo::Address, piccolo::Duration, piccolo::Endpoint, piccolo::Env, piccolo::Errc,
    piccolo::HostPort, piccolo::Result, piccolo::Scope, piccolo::Stream, piccolo::Task,
    piccolo::TimePoint;

bool throws_invalid(const std::function<void()>& action) {
  try {
    action();
  } catch (const std::invalid_argument&) {
    return true;
  }
  return false;
}
Task<void> nap(Env& env, Duration time) { co_await env.clock.sleep_for(time); }
Task<void> finish(Scope& scope) {
  scope.cancel();
  co_await scope.join();
}
const Endpoint any_address(Address(), 7000), loopback(Address::v4(127, 0, 0, 1), 7000);

static_assert(std::is_same_v<rpc::Client, rpc::Peer> &&
              std::is_same_v<piccolo::ConditionVariable, piccolo::Changes> &&
              std::is_same_v<piccolo::DirectoryEntry, piccolo::FolderEntry>);

// ---- Mutex, Semaphore, and the standard names ----

Task<void> hold(Env& env, piccolo::Semaphore& semaphore, std::size_t count, char name,
                std::string& order) {
  AWAIT(permit, semaphore.acquire(count));
  if (!permit) co_return;
  order += name;
  co_await nap(env, 10ms);
}
Task<void> wait_for(piccolo::ConditionVariable& changed, bool& is_woken) {
  AWAIT(woken, changed.wait());
  is_woken = woken.has_value();
}

Task<void> locks(Env& env) {
  piccolo::Mutex mutex;
  {
    AWAIT(lock, mutex.lock());
    MUST(lock && mutex.is_locked() && !mutex.try_lock());
    AWAIT(twice, piccolo::with_timeout(env.clock, 1s, mutex.lock()));  // it is not recursive
    MUST(fails(twice, std::errc::timed_out));
    piccolo::Mutex::Lock moved = std::move(*lock);
    MUST(mutex.is_locked());
    moved.release();
    MUST(!mutex.is_locked() && mutex.try_lock());
  }
  MUST(!mutex.is_locked());
  piccolo::Semaphore semaphore(3);
  AWAIT(too_many, semaphore.acquire(4));
  std::optional<piccolo::Semaphore::Permit> two = semaphore.try_acquire(2);
  MUST(fails(too_many, std::errc::invalid_argument) && two && semaphore.available() == 1);
  std::string order;
  Scope scope(env.executor), canceled(env.executor);
  canceled.spawn(hold(env, semaphore, 3, 'x', order));
  for (const char name : {'a', 'b', 'c'}) {
    co_await nap(env, 1ms);
    scope.spawn(hold(env, semaphore, name == 'a' ? 3 : name == 'b' ? 1 : 3, name, order));
  }
  co_await nap(env, 1ms);
  MUST(order.empty() && !semaphore.try_acquire());  // a small request does not overtake a large one
  co_await finish(canceled);
  two.reset();
  co_await scope.join();
  MUST(order == "abc" && semaphore.available() == 3);
  std::optional<piccolo::Semaphore::Permit> survivor = piccolo::Semaphore(1).try_acquire();
  MUST(survivor);

  piccolo::ConditionVariable changed;
  bool is_woken = false;
  Scope waiting(env.executor);
  waiting.spawn(wait_for(changed, is_woken));
  co_await nap(env, 1ms);
  changed.notify();
  co_await waiting.join();
  AWAIT(created, env.storage.create_directory("a"));
  AWAIT(orphan, env.storage.create_directory("b/c"));
  AWAIT(synced, env.storage.sync_directory("."));
  AWAIT(names, env.storage.list("."));
  MUST(is_woken && created && synced && names.value().size() == 1 && names->front().is_directory());
  MUST(!orphan && piccolo::format_error(std::make_error_code(std::errc::connection_refused)) ==
                      "connection_refused");
}

// ---- snapshot files; replication_test.py reads stored ones ----

Task<Result<std::string>> read_rest(piccolo::SnapshotReader& reader) {
  std::string all, buffer(100'000, ' ');
  for (;;) {
    AWAIT(count, reader.read(std::as_writable_bytes(std::span(buffer))));
    if (!count) co_return piccolo::failure(count.error());
    all.append(buffer, 0, *count);
    if (*count < buffer.size()) co_return all;
  }
}
Task<Result<std::string>> read_snapshot(Env& env) {
  piccolo::SnapshotReader reader(env.storage, "state");
  co_return co_await read_rest(reader);
}
Task<void> overwrite(Env& env, std::uint64_t offset, std::string text) {
  AWAIT(file, env.storage.open("state", piccolo::OpenMode::write));
  co_await file.value().write_at(offset, std::as_bytes(std::span(text)));
}

Task<void> snapshots(Env& env) {
  const std::string large(600'000, 'n');
  AWAIT(none, read_snapshot(env));
  MUST(fails(none, std::errc::no_such_file_or_directory));
  piccolo::SnapshotWriter first(env.storage, "state");
  co_await first.write(std::string_view("old"));
  AWAIT(committed, first.commit());
  AWAIT(late, first.write(std::string_view("more")));
  MUST(committed && fails(late, std::errc::bad_file_descriptor));
  piccolo::SnapshotReader early(env.storage, "state");
  AWAIT(size, early.open());
  {
    piccolo::SnapshotWriter abandoned(env.storage, "state");
    co_await abandoned.write(std::string_view(large));
  }
  piccolo::SnapshotWriter second(env.storage, "state");
  co_await second.write(std::as_bytes(std::span(large)));
  AWAIT(before, read_snapshot(env));
  co_await second.commit();
  AWAIT(kept, read_rest(early));
  AWAIT(after, read_snapshot(env));
  MUST(size == 3U && before == "old" && kept == "old" && after == large);
  co_await overwrite(env, 500'000, "?");
  AWAIT(damaged, read_snapshot(env));
  co_await overwrite(env, 13, "899");
  AWAIT(newer, read_snapshot(env));
  MUST(fails(damaged, Errc::damaged_data) && fails(newer, Errc::unknown_version));
}

// ---- what a cancellation does: the decisions between 0.4.0 and 0.5.0 ----

Task<void> work(Env& env, std::shared_ptr<std::string> done, char name,
                std::optional<piccolo::OffloadOptions> options) {
  auto job = [done, name] { *done += name; };
  Task<Result<void>> task =
      options ? piccolo::offload(env, job, *options) : piccolo::offload(env, job);
  co_await std::move(task);
}

Task<void> canceled_work(Env& env) {  // with one worker
  using IfCanceled = piccolo::OffloadOptions::IfCanceled;
  const std::array<std::optional<piccolo::OffloadOptions>, 4> choices{
      std::nullopt, piccolo::OffloadOptions{IfCanceled::run},
      piccolo::OffloadOptions{IfCanceled::run_unless_overloaded},
      piccolo::OffloadOptions{IfCanceled::drop}};
  for (std::size_t choice = 0; choice < choices.size(); ++choice) {
    const auto done = std::make_shared<std::string>();
    Scope scope(env.executor);
    for (const char name : std::string_view("12345678")) {
      scope.spawn(work(env, done, name, choices[choice]));
      co_await nap(env, 1ns);
    }
    co_await finish(scope);
    co_await nap(env, 3s);
    MUST(choice < 3 ? *done == "12345678" : done->size() < 8);
  }
}

Task<void> burst(Env& env) {  // without `set_workers`
  const auto done = std::make_shared<std::string>();
  const TimePoint begin = env.clock.now();
  Scope scope(env.executor);
  for (int job = 0; job < 60; ++job) scope.spawn(work(env, done, 'j', std::nullopt));
  co_await scope.join();
  MUST(done->size() == 60 && env.clock.now() - begin <= 200ms);
}

Task<void> commit_slowly(Env& env, Stream stream, bool& has_committed) {
  co_await stream.read_line();
  AWAIT(slept, env.clock.sleep_for(300ms));
  has_committed = slept.has_value();
}

Task<void> canceled_server(Env& env) {
  for (const bool has_grace : {false, true}) {
    bool has_committed = false;
    piccolo::ServeOptions options;
    if (has_grace) options.grace = 1s;
    const std::function<Task<void>(Stream)> session = [&](Stream stream) {
      return commit_slowly(env, std::move(stream), has_committed);
    };
    Scope scope(env.executor);
    scope.spawn(
        piccolo::serve_connections(env, env.network.listen(any_address).value(), session, options));
    AWAIT(client, env.network.connect(loopback));
    co_await client.value().write_line("go");
    co_await nap(env, 100ms);
    co_await finish(scope);
    MUST(has_committed == has_grace);
  }
}

// ---- RPC ----

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;  // "SERVER<CALLER"
  int unused = 0;
  static constexpr std::array field_names{"unused"};
  auto fields() { return std::tie(unused); }
};
struct Slow {
  static constexpr std::string_view name = "Slow";
  using Reply = int;
  std::string load;
  auto fields() { return std::tie(load); }
};
struct Sparse {
  static constexpr std::string_view name = "Sparse";
  using Reply = std::size_t;
  std::vector<std::optional<std::array<std::uint64_t, 64>>> slots;
  auto fields() { return std::tie(slots); }
};
struct Pour {
  static constexpr std::string_view name = "Pour";
  using ServerMessage = std::string;
  int count = 0;
  auto fields() { return std::tie(count); }
};

Task<Result<int>> slow(Env& env, int& started) {
  ++started;
  co_await nap(env, 3s);
  co_return 1;
}
Task<void> pour(const Pour& request, rpc::ServerStream<Pour>& stream) {
  const std::string message(200'000, 'p');
  for (int each = 0; each < request.count; ++each) co_await stream.send(message);
}
void add_who(rpc::Server& server, const std::string& own) {
  server.on<Who>([own](const Who&, const rpc::Caller& caller) {
    return own + "<" + std::string(caller.identity);
  });
}
Task<void> call_slow(rpc::Client& client, bool retries, int& answered, int& refused) {
  const Slow request{std::string(200'000, 'l')};
  Task<Result<int>> call =
      retries ? client.call_with_retries(request, 4s) : client.call(request, 4s);
  AWAIT(reply, std::move(call));
  answered += reply.has_value();
  refused += fails(reply, rpc::Error::overloaded);
}

Task<void> limits(Env& env) {
  rpc::Options options;
  MUST(options.decoded_bytes_max == std::size_t{1} << 30);
  options.message_bytes_max = 256 << 10, options.memory_bytes_max = 2 << 20,
  options.decoded_bytes_max = 8 << 20;
  rpc::Server server(env, nullptr, options);
  int started = 0, answered = 0, refused = 0;
  server.on<Slow>([&](const Slow&) { return slow(env, started); });
  server.on<Sparse>([](const Sparse& request) { return request.slots.size(); });
  server.on_stream<Pour>(&pour);
  add_who(server, "s");
  rpc::Client client(env, HostPort("127.0.0.1", 7000));
  Scope scope(env.executor);
  scope.spawn(server.run(env.network.listen(any_address).value(), 0s));
  scope.spawn(client.run());
  for (const bool retries : {false, true}) {  // a chosen limit sheds load
    started = answered = refused = 0;
    Scope calls(env.executor);
    for (int each = 0; each < 12; ++each)
      calls.spawn(call_slow(client, retries, answered, refused));
    co_await calls.join();
    MUST(retries ? answered == 12
                 : refused > 0 && answered > 0 && answered + refused == 12 && started == answered);
  }
  Sparse sparse;
  sparse.slots.resize(10'000);  // 5 MB when it is decoded
  AWAIT(fits, client.call(sparse, 5s));
  sparse.slots.resize(30'000);
  AWAIT(too_large, client.call(sparse, 5s));
  MUST(fits == 10'000U && fails(too_large, rpc::Error::bad_request));
  {
    std::deque<rpc::ClientStream<Pour>>
        streams;  // unread ones stay near the limit, hold up no call, and are not refused
    for (int each = 0; each < 30; ++each) streams.emplace_back(client, Pour{3});
    co_await nap(env, 3s);
    AWAIT(beside, client.call(Who(), 1s));
    MUST(beside == "s<" && server.memory_bytes() <= 3 << 20);
    for (rpc::ClientStream<Pour>& stream : streams) {
      for (int each = 0; each <= 3; ++each) {
        AWAIT(message, stream.receive());
        MUST(each < 3 ? message.has_value() : fails(message, Errc::end_of_stream));
      }
    }
  }
  co_await finish(scope);
}

// ---- identities, and what DNS answers mean ----

Task<void> member(Env& env, std::string identity) {
  rpc::Server server(env);
  if (!identity.empty()) server.set_identity(identity);
  add_who(server, identity);
  co_await server.run(any_address, 0s);
}

Task<void> identities(Env& env, piccolo::World& world, piccolo::HostId n2, piccolo::HostId n3) {
  piccolo::InjectedFault stale =
      world.inject(piccolo::NameTrouble{n3, piccolo::NameTrouble::What::moved, 0s, n2});
  piccolo::PeerOptions options(7000, {{"self", 7000}, {"n3", 7000}, {"plain", 7000}});
  options.identity = "self";
  rpc::PeerSet peers(env, options);
  MUST(peers.self() == HostPort("self", 7000));
  Scope scope(env.executor);
  scope.spawn(peers.run());
  const std::shared_ptr<rpc::Peer> third = peers.find({"n3", 7000}),
                                   plain = peers.find({"plain", 7000});
  AWAIT(misled, third->call(Who(), 5s));
  AWAIT(unchecked, plain->call(Who(), 5s));
  MUST(fails(misled, std::errc::not_connected) && unchecked == "<self" &&
       plain->identity().empty());
  stale.heal();
  AWAIT(right, third->call(Who(), 20s));
  MUST(right == "n3<self" && third->identity() == "n3");
  co_await finish(scope);

  options.identity.assign(201, 'x');
  MUST(throws_invalid([&] { rpc::PeerSet(env, options); }));
  const piccolo::Listener taken = env.network.listen(any_address).value();
  for (const bool climbs : {true, false}) {
    piccolo::PeerOptions alone(7000, {});
    alone.climbs_to_free_port = climbs;
    rpc::PeerSet set(env, alone);
    AWAIT(listener, piccolo::with_timeout(env.clock, 10s, set.listen()));
    MUST(climbs ? listener && listener->local_endpoint().port == 7001
                : fails(listener, std::errc::timed_out));
  }
}

Task<void> groups(Env& env, piccolo::World& world, piccolo::HostId n2, piccolo::HostId n3) {
  using What = piccolo::NameTrouble::What;
  piccolo::PeerOptions options(7000, {});
  options.groups = {{"pool", 7000}};
  options.lookup_interval = 2s;
  rpc::PeerSet peers(env, options);
  Scope scope(env.executor);
  scope.spawn(peers.run());
  co_await nap(env, 5s);
  const std::vector<HostPort> both = peers.connected();
  MUST(both.size() == 2);
  for (const What what : {What::unanswered, What::no_ipv4, What::absent}) {
    piccolo::InjectedFault trouble =
        world.inject(piccolo::NameTrouble{.host = n2, .what = what, .is_of_groups = true});
    co_await nap(env, 40s);
    MUST(what == What::absent ? peers.connected().size() == 1 : peers.connected() == both);
    trouble.heal();
    co_await nap(env, 15s);
  }
  world.set_hosts_of_name("pool", {});
  co_await nap(env, 3s);
  MUST(peers.connected() == both);  // not before three intervals
  co_await nap(env, 10s);
  MUST(peers.connected().empty());
  world.set_hosts_of_name("pool", {n3});
  co_await nap(env, 10s);
  MUST(peers.connected().size() == 1 && peers.find(peers.connected().front())->identity() == "n3");
  co_await finish(scope);
}

// ---- metrics, certificates and published state ----

Task<void> operation(Env& env, const std::array<tls::Identity, 3>& certificates,
                     const piccolo::World& world, const piccolo::ProcessId& self) {
  piccolo::MetricsWriter metrics;
  metrics.number("below", "A.", -3);
  metrics.number("part", "B.", 0.25, {{"file", "caf\xe9"}});
  metrics.number("unknown", "C.", std::numeric_limits<double>::quiet_NaN());
  metrics.histogram("wait", "D.", {});
  for (const char* line : {"\nbelow -3\n", "\npart{file=\"caf\\\\xe9\"} 0.25\n", "\nunknown NaN\n"})
    MUST(metrics.text().contains(line));
  MUST(throws_invalid([&] { metrics.number("wait_count", "E.", 1); }));

  tls::Tls secure(env, certificates[0], tls::Clients::members);
  MUST(secure.replace(certificates[1]) &&
       !secure.replace(certificates[2]));  // renewed; for another host

  env.probes.publish("role", "follower", "term", 1);
  env.probes.publish("term", -7, "share", 0.5);
  const sim::PublishedState& state = world.state_of(self);
  MUST(state.text("role") == "follower" && state.number("term") == -7 && !state.number("share") &&
       state.text("other").empty());
  MUST(state.to_string() == "role=follower term=-7 share=0.5");
  co_return;
}

Task<void> once(Env& env, std::function<Task<void>(Env&)> steps, bool& is_done) {
  co_await steps(env);
  is_done = true;
  co_await nap(env, 1h);
}
piccolo::ProcessId add_steps(sim::Simulation& simulation,
                             const std::function<Task<void>(Env&)>& steps) {
  bool& is_done = simulation.keep<bool>(false);
  simulation.eventually("done", 300s, [&is_done] { return is_done; });
  return simulation.add_node(simulation.add_host("self"), "self",
                             [steps, &is_done](Env& env) { return once(env, steps, is_done); });
}
Task<void> stop_slowly(Env& env) {
  env.probes.publish("is_up", true);
  co_await nap(env, 1h);
  co_await piccolo::with_grace(env.clock, 3s, nap(env, 2s));
}

void build(std::string_view part, sim::Simulation& simulation) {
  if (part == "locks") add_steps(simulation, &locks);
  if (part == "snapshots") add_steps(simulation, &snapshots);
  if (part == "canceled-work") simulation.set_workers(1), add_steps(simulation, &canceled_work);
  if (part == "burst") add_steps(simulation, &burst);
  if (part == "canceled-server") add_steps(simulation, &canceled_server);
  if (part == "limits") add_steps(simulation, &limits);
  if (part == "identities" || part == "groups") {
    std::vector<piccolo::HostId> hosts;
    for (const std::string name : {"n2", "n3", "plain"}) {
      hosts.push_back(simulation.add_host(name));
      simulation.add_node(hosts.back(), name,
                          [name](Env& env) { return member(env, name == "plain" ? "" : name); });
    }
    simulation.world().add_name("pool", {hosts[0], hosts[1]});
    add_steps(simulation, std::bind(part == "groups" ? &groups : &identities, std::placeholders::_1,
                                    std::ref(simulation.world()), hosts[0], hosts[1]));
  }
  if (part == "operation") {
    auto& all = simulation.keep<std::array<tls::Identity, 3>>(
        std::array{tls::simulated(simulation, "self"),
                   tls::simulated_certificate(simulation, {.names = {"self", "alias"}}),
                   tls::simulated(simulation, "other")});
    auto& self = simulation.keep<piccolo::ProcessId>();
    self = add_steps(simulation,
                     [&](Env& env) { return operation(env, all, simulation.world(), self); });
  }
  if (part.starts_with("subset")) {  // "subset-hasty" fails `clean_stop`
    for (const std::string name : {"n1", "n2", "n3"})
      simulation.add_node(simulation.add_host(name), name, &stop_slowly);
    simulation.healthy_subset(2);
    simulation.set_stop_timeout(part == "subset" ? 3s : 1s);
    const auto healthy = [&simulation] {
      return simulation.is_healthy(0) + simulation.is_healthy(1) + simulation.is_healthy(2);
    };
    simulation.always("two are healthy", [healthy] { return healthy() >= 2; });
    simulation.always("the state ends with its process", [&world = simulation.world()] {
      return world.running(0) || world.state_of(0).text("is_up").empty();
    });
    simulation.require_in_some_run("all hosts always recovered",
                                   [healthy] { return healthy() == 2; });
  }
}

// ---- on real sockets ----

Task<void> serve_on_sockets(Env& env) {
  piccolo::ReloadSignal reloads(env);
  env.probes.publish("role", "real");
  AWAIT(created, env.storage.create_directory("made"));
  rpc::Server server(env);
  server.set_identity("n2");
  add_who(server, "n2");
  server.on_stream<Pour>(&pour);
  bool is_ready = false;
  Scope scope(env.executor);
  piccolo::Listener listener = env.network.listen(Endpoint(loopback.address, 0)).value();
  // The same port on other addresses of the loopback is almost certainly free.
  const std::uint16_t port = listener.local_endpoint().port;
  scope.spawn(piccolo::serve_metrics(
      env, Endpoint(Address::v4(127, 0, 0, 2), port), [](piccolo::MetricsWriter&) {},
      [&] { return is_ready; }));
  scope.spawn(piccolo::serve_metrics(env, Endpoint(Address::v4(127, 0, 0, 3), port),
                                     [](piccolo::MetricsWriter&) {}));
  scope.spawn(server.run(std::move(listener), 1s));
  std::cout << port << '\n' << std::flush;
  AWAIT(signaled, reloads.wait());
  is_ready = created && signaled;
  std::cout << "ready\n" << std::flush;
  co_await nap(env, 1h);
  co_await finish(scope);
}

Task<void> call_on_sockets(Env& env, std::uint16_t port) {
  piccolo::PeerOptions options(7000, {{"127.0.0.1", port}});
  options.identity = "n1";
  options.timing.retry = options.timing.retry_max = 50ms;
  rpc::PeerSet peers(env, options);
  Scope scope(env.executor);
  scope.spawn(peers.run());
  const std::shared_ptr<rpc::Peer> peer = peers.find({"127.0.0.1", port});
  AWAIT(reply, peer->call(Who(), 60s));
  MUST(reply == "ok" && peer->identity() == "127.0.0.1:" + std::to_string(port));
  rpc::ClientStream stream(*peer, Pour{1}, 60s);
  AWAIT(message, stream.receive());
  MUST(message == "p");
  co_await finish(scope);
}

int main(int argc, char** argv) {
  const std::string_view mode = argc > 1 ? argv[1] : "";
  if (mode != "serve" && mode != "call")
    return sim::run(argc, argv,
                    [](sim::Simulation& simulation) { build(secure_getenv("PART"), simulation); });
  const auto port = static_cast<std::uint16_t>(argc > 2 ? std::stoi(argv[2]) : 0);
  piccolo::hold_signals();
  if (piccolo::RealOptions().slow_task_time != 250ms) return 1;
  piccolo::RealWorld world({.directory = std::string(mode), .slow_task_time = Duration::max()});
  world.start(0, [mode, port](Env& env) {
    return mode == "serve" ? serve_on_sockets(env) : call_on_sockets(env, port);
  });
  world.run();
}
