// Each function that takes a callable keeps it until the callable's tasks have been destroyed.

#include <future>

#include "captures.hpp"
#include "piccolo/core/offload_options.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/serve_connections.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/accept.hpp"
#include "rpc_pair.hpp"
#include "run_to_end.hpp"

namespace piccolo::service_test::callables {

Task<void> hold(Env& env, std::shared_ptr<const void> /*use*/, Duration time = 1h) {
  co_await env.clock.sleep_for(time);
}

Task<Result<Stream>> hold_stream(Env& env, std::shared_ptr<const void> use, Stream /*stream*/) {
  co_await hold(env, std::move(use));
  co_return failure(std::errc::operation_canceled);
}

auto program(Captures& all, Duration time) {
  return [capture = Capture(all), time](Env& env) { return hold(env, capture.use(), time); };
}

auto handler(Env& env, Captures& all) {
  return [&env, capture = Capture(all)](const auto&) { return hold(env, capture.use()); };
}

rpc::Wrap wrap(Env& env, Captures& all) {
  return [&env, capture = Capture(all)](Stream stream) {
    return hold_stream(env, capture.use(), std::move(stream));
  };
}

// Cancels the server during a connection, or destroys it as a kill does.
Task<void> interrupt(Env& env, Task<void> server, Endpoint local, Captures& all, bool cancels) {
  Scope scope(env.executor);
  scope.spawn(std::move(server));
  const Stream client = co_await conformance::connect_or_throw(env, local);
  co_await all.is_in_use.wait();
  if (cancels) co_await cancel_and_join(scope);
}

TEST_CASE("real: a program outlives its task, on each loop") {
  Captures ending;
  Captures canceled;
  RealOptions options;
  options.threads = 2;
  options.handle_signals = false;
  RealWorld world(options);
  world.start(0, program(ending, 1ms));
  world.start(1, program(canceled, 1h));
  world.run();
  CHECK((ending.uses == 1 && ending.alive.empty()));
  CHECK((canceled.uses == 1 && canceled.alive.empty()));
}

TEST_CASE("sim: a program outlives its task, also if it is killed") {
  Captures all;
  World world(1, WorldOptions());
  const ProcessId process = world.add_process(world.add_host("a"), "a", program(all, 1s));
  world.start(process);
  world.run_until(TimePoint(500ms));
  world.kill(process);
  world.start(process);
  CHECK(test::run_to_end(world).empty());
  CHECK(all.uses == 2);
}

BOTH_WORLDS("the function of an accept loop outlives its tasks") {
  for (const bool cancels : {false, true}) {
    for (const bool is_of_node : {false, true}) {
      Captures all;
      ConnectionTable table;
      Listener listener = any_port(env);
      const Endpoint local = listener.local_endpoint();
      Task<void> server =
          is_of_node ? accept_forever(env, std::move(listener), 1, table, handler(env, all))
                     : serve_connections(env, std::move(listener), handler(env, all));
      co_await interrupt(env, std::move(server), local, all, cancels);
      CHECK((all.uses == 1 && all.alive.empty()));
    }
  }
}

BOTH_WORLDS("the handler of an RPC outlives its tasks") {
  Captures all;
  rpc::Server server(env);
  server.on<Block>(handler(env, all));
  Listener listener = any_port(env);
  rpc::Peer peer(env, HostPort("127.0.0.1", listener.local_endpoint().port));
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener), 1ms));
  scope.spawn(peer.run());
  const Block request;
  co_await race(env.executor, peer.call(request, 1h), all.is_in_use.wait());
  co_await cancel_and_join(scope);
  CHECK(all.uses == 1);
}

BOTH_WORLDS("the wraps of an RPC server and peer outlive their tasks") {
  Captures of_server;
  Captures of_peer;
  rpc::Server server(env, wrap(env, of_server));
  Listener listener = any_port(env);
  rpc::Peer peer(env, HostPort("127.0.0.1", listener.local_endpoint().port), wrap(env, of_peer));
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener), 1ms));
  scope.spawn(peer.run());
  co_await of_server.is_in_use.wait();
  co_await of_peer.is_in_use.wait();
  co_await cancel_and_join(scope);
  CHECK(of_server.uses == 1);
  CHECK(of_peer.uses == 1);
}

BOTH_WORLDS("offloaded work outlives a wait that was canceled, and is destroyed on its loop") {
  Flag is_destroyed;
  std::promise<void> release;
  bool has_run = false;
  std::shared_ptr<bool> capture(&has_run, [&is_destroyed](bool*) { is_destroyed.set(); });
  auto work = [capture = std::move(capture), released = release.get_future()] {
    released.wait();
    *capture = true;
  };
  const OffloadOptions must_run{.if_canceled = OffloadOptions::IfCanceled::run};
  co_await with_timeout(env.clock, 0s, offload(env, std::move(work), must_run));
  CHECK_FALSE(is_destroyed.is_set);
  release.set_value();
  co_await is_destroyed.wait();
  CHECK(has_run);
}

}  // namespace piccolo::service_test::callables
