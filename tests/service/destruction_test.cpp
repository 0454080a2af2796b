// Servers, clients, peer sets and TLS are destroyed before their tasks have ended. In most cases
// the objects are on the heap, so that the sanitizers notice every later access.

#include <memory>
#include <stdexcept>

#include "../unit/death.hpp"
#include "piccolo/core/detail/owned_tasks.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "run_to_end.hpp"
#include "stream_pair.hpp"

namespace piccolo::service_test::destruction {

// Otherwise a task could belong to an object that has been moved from.
static_assert(!std::is_move_constructible_v<rpc::Server> &&
              !std::is_move_constructible_v<rpc::Peer> &&
              !std::is_move_constructible_v<rpc::PeerSet> &&
              !std::is_move_constructible_v<PeerSet> && !std::is_move_constructible_v<tls::Tls>);

template <class T>
Task<void> note_outcome(Task<Result<T>> task, std::string* noted) {
  const Result<T> result = co_await std::move(task);
  *noted = outcome(result);
}

// Sets `began`, and waits until it is canceled. `witness` has one more owner while it exists.
Task<void> wait_forever(Flag* began, [[maybe_unused]] std::shared_ptr<int> witness = nullptr) {
  began->set();
  Changes never;
  co_await never.wait();
}

PeerOptions only_peer(std::uint16_t port) { return {0, {HostPort("127.0.0.1", port)}}; }

BOTH_WORLDS("destroying a server ends its run and its handlers, and closes its port") {
  Watched log(env);
  Flag began;
  const auto witness = std::make_shared<int>();
  auto server = std::make_unique<rpc::Server>(log.env);
  server->on<Block>([&](const Block&) { return wait_forever(&began, witness); });
  Listener listener = any_port(env);
  const Endpoint local = listener.local_endpoint();
  rpc::Peer peer(env, HostPort("127.0.0.1", local.port));
  Scope connection(env.executor);
  connection.spawn(peer.run());
  std::string called;
  Scope scope(env.executor);
  scope.spawn(server->run(std::move(listener), 1h));
  scope.spawn(note_outcome(peer.call(Block(), 1h), &called));
  co_await began.wait();
  REQUIRE(witness.use_count() == 2);

  server.reset();
  CHECK(witness.use_count() == 1);
  co_await scope.join();
  CHECK(called == "connection_reset");
  CHECK(log.text.contains("The `rpc::Server` was destroyed while it was running"));
  CHECK(outcome(env.network.listen(local)) == "ok");
  co_await cancel_and_join(connection);
}

BOTH_WORLDS("tasks that start after their object was destroyed end at once") {
  Watched log(env);
  const HostPort nobody("127.0.0.1", 1);
  std::array<std::string, 3> results;
  Scope scope(env.executor);
  scope.spawn(std::make_unique<rpc::Server>(log.env)->run(any_port(env), 1h));
  scope.spawn(std::make_unique<rpc::Server>(log.env)->run(conformance::loopback(0), 1h));
  scope.spawn(std::make_unique<rpc::Peer>(log.env, nobody)->run());
  scope.spawn(std::make_unique<rpc::PeerSet>(log.env, only_peer(1))->run());
  scope.spawn(
      note_outcome(std::make_unique<rpc::Peer>(env, nobody)->call(Echo(), 1h), &results[0]));
  scope.spawn(note_outcome(std::make_unique<PeerSet>(env, only_peer(1))->listen(), &results[1]));
  const tls::Identity identity = Authority().member("a");
  scope.spawn(note_outcome(std::make_unique<tls::Tls>(env, identity)->flush(), &results[2]));
  co_await scope.join();
  for (const std::string& result : results) CHECK(result == "operation_canceled");
  for (const std::string name : {"rpc::Server", "rpc::Client", "PeerSet"})
    CHECK(log.text.contains("The `" + name + "` was destroyed"));
}

BOTH_WORLDS("destroying a client fails its calls and streams, and cancels their handlers") {
  StreamPair pair(env);
  auto peer = std::make_unique<rpc::Peer>(env, HostPort("127.0.0.1", pair.local.port));
  std::array<std::string, 3> results;
  rpc::ClientStream opened(*peer, Chat());
  Scope scope(env.executor);
  scope.spawn(peer->run());
  scope.spawn(note_outcome(peer->call(Block(), 1h), &results[0]));
  scope.spawn(note_outcome(peer->call_with_retries(Block(), 1h), &results[1]));
  co_await pair.until_blocked(2);
  rpc::ClientStream moved(std::move(opened));
  scope.spawn(note_outcome(moved.receive(), &results[2]));

  peer.reset();
  co_await scope.join();
  CHECK(results[0] == "operation_canceled");
  CHECK(results[1] == "operation_canceled");
  CHECK(results[2] == "connection_reset");
  co_await pair.until_blocked(0);
  co_await pair.finish();
}

BOTH_WORLDS("a stream that waits for a connection fails when its client is destroyed") {
  auto peer = std::make_unique<rpc::Peer>(env, HostPort("127.0.0.1", 1));
  rpc::ClientStream stream(*peer, Chat());
  peer.reset();
  const Result<std::string> message = co_await stream.receive();
  CHECK(outcome(message) == "not_connected");
}

BOTH_WORLDS("destroying a peer set ends its tasks, and the calls of a peer that is still held") {
  RpcPair pair(env);
  Flag joined;
  Flag talking;
  const auto witness = std::make_shared<int>();
  auto callers = std::make_unique<rpc::PeerSet>(env, only_peer(pair.local.port));
  auto talkers = std::make_unique<PeerSet>(env, only_peer(pair.local.port));
  const std::shared_ptr<rpc::Peer> peer = callers->find(HostPort("127.0.0.1", pair.local.port));
  std::string called;
  Scope scope(env.executor);
  scope.spawn(
      callers->run([&](const HostPort&, rpc::Peer&) { return wait_forever(&joined, witness); }));
  scope.spawn(
      talkers->run([&](const HostPort&, Stream&) { return wait_forever(&talking, witness); }));
  scope.spawn(note_outcome(peer->call_with_retries(Block(), 1h), &called));
  co_await joined.wait();
  co_await talking.wait();
  co_await pair.until_blocked(1);

  callers.reset();
  talkers.reset();
  CHECK(witness.use_count() == 1);
  co_await scope.join();
  CHECK(called == "connection_reset");
  co_await pair.finish();
}

Task<void> accept_securely(tls::Tls* secure, Stream plain, Stream* accepted) {
  Result<Stream> stream = co_await secure->accept(std::move(plain));
  *accepted = std::move(stream).value();
}

BOTH_WORLDS("destroying a Tls ends its handshakes and its reloads, and its streams go on") {
  const tls::Identity identity = Authority().member("a");
  auto secure = std::make_unique<tls::Tls>(env, identity, tls::Clients::anyone);
  conformance::Pair silent = co_await conformance::connected_pair(env);
  conformance::Pair pair = co_await conformance::connected_pair(env);
  std::string handshake;
  Scope scope(env.executor);
  scope.spawn(secure->replace_on_reload([] { return tls::Identity(); }));
  scope.spawn(note_outcome(secure->accept(std::move(silent.server)), &handshake));
  Stream server;
  Scope accepting(env.executor);
  accepting.spawn(accept_securely(secure.get(), std::move(pair.server), &server));
  Result<Stream> client = co_await secure->connect(std::move(pair.client), "a");
  co_await accepting.join();

  secure.reset();
  co_await scope.join();
  CHECK(handshake == "operation_canceled");
  co_await client.value().write_line("still there");
  client->close();
  const std::string received = co_await conformance::read_all(&server);
  CHECK(received == "still there\n|end");
}

enum class Ending : std::uint8_t { kill, exception, early_return };

Task<void> keep_calling(rpc::Peer& peer, int* replies) {
  rpc::ClientStream stream(peer, Chat());
  const Echo request;
  for (Result<std::string> reply; reply; ++*replies) {
    co_await stream.send("message");
    co_await stream.receive();
    reply = co_await peer.call_with_retries(request, 1s);
  }
}

// It has every kind of object, and they are all destroyed before the scope of their tasks.
Task<void> misordered_node(Env& env, const tls::Identity& identity, Ending ending, Duration time,
                           int* replies) {
  Scope scope(env.executor);
  const auto secure = std::make_unique<tls::Tls>(env, identity, tls::Clients::anyone);
  const auto server = std::make_unique<rpc::Server>(env, secure->acceptor());
  server->on<Echo>([](const Echo& request) { return request.text; });
  server->on_stream<Chat>(&StreamPair::chat);
  const auto peer = std::make_unique<rpc::Peer>(env, HostPort("a", 7000), secure->connector("a"));
  PeerOptions options(0, {HostPort("a", 7000)});
  options.wrap = secure->peer_connector();
  const auto peers = std::make_unique<rpc::PeerSet>(env, options);
  scope.spawn(keep_calling(*peer, replies));
  scope.spawn(server->run(Endpoint(Address(), 7000), 1s));
  scope.spawn(peer->run());
  scope.spawn(peers->run(
      [replies](const HostPort&, rpc::Peer& each) { return keep_calling(each, replies); }));
  if (ending == Ending::kill) time = 1h;
  co_await env.clock.sleep_for(time);
  if (ending == Ending::exception) throw std::domain_error("the node gives up");
}

Task<void> ignore_giving_up(Task<void> node) {
  try {
    co_await std::move(node);
  } catch (const std::domain_error&) {  // NOLINT(bugprone-empty-catch): it is expected
  }
}

TEST_CASE("a scope that is declared first survives a kill, an exception and an early return") {
  const tls::Identity identity = Authority().member("a");
  for (const Ending ending : {Ending::kill, Ending::exception, Ending::early_return}) {
    int replies = 0;
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
      WorldOptions options;
      options.ready_order = ReadyOrder::random;
      World world(seed, options);
      const Duration time = seed * 100us;  // from the first connection to the calls
      const ProcessId node = world.add_process(world.add_host("a"), "node", [&](Env& env) {
        return ignore_giving_up(misordered_node(env, identity, ending, time, &replies));
      });
      world.start(node);
      REQUIRE(world.run_until(world.now() + time));
      if (ending == Ending::kill) world.kill(node);
      REQUIRE(test::run_to_end(world) == "");
      CHECK(world.live_connections() == 0);
    }
    CHECK(replies > 0);
  }
}

std::string abort_of(const conformance::Program& program) {
  return test::abort_message([&] { conformance::run(conformance::Backend::sim, program); });
}

Task<void> destroy_server_in_handler(Env& env) {
  auto server = std::make_unique<rpc::Server>(env);
  server->on<Block>([&](const Block&) { server.reset(); });
  rpc::Peer peer(env, HostPort("127.0.0.1", 7000));
  Scope scope(env.executor);
  scope.spawn(server->run(Endpoint(Address(), 7000), 1s));
  scope.spawn(peer.run());
  const Block request;
  co_await peer.call(request, 1min);
}

Task<void> destroy_owner(std::optional<detail::OwnedTasks>* owner) {
  owner->reset();
  co_return;
}

Task<void> destroy_owner_in_its_task(Env& env) {
  std::optional<detail::OwnedTasks> owner(std::in_place, env.log, "Owner");
  co_await owner->own(destroy_owner(&owner));
}

Task<void> call_destroyed_client(Env& env) {
  std::optional<rpc::Peer> peer(std::in_place, env, HostPort("127.0.0.1", 7000));
  const Echo request;
  rpc::Peer& dangling = *peer;
  peer.reset();
  co_await dangling.call(request, 1s);
}

TEST_CASE("a destruction that cannot be safe aborts with the cure") {
  CHECK(abort_of(&destroy_server_in_handler).contains("cancel the task instead"));
  CHECK(abort_of(&destroy_owner_in_its_task).contains("cancel the object's task instead"));
  CHECK(abort_of(&call_destroyed_client).contains("declare the object before the `Scope`"));
}

Task<Result<int>> count_after_yield(int* count, bool throws) {
  co_await yield();
  ++*count;
  if (throws) throw std::domain_error("thrown");
  co_return *count;
}

Task<void> note_count(Task<Result<int>> task, std::string* noted) {
  try {
    const Result<int> count = co_await std::move(task);
    *noted += count ? std::to_string(*count) : outcome(count);
  } catch (const std::domain_error& error) {
    *noted += error.what();
  }
}

TEST_CASE("an owned task takes no more turns, and keeps an outcome that it already has") {
  for (const bool throws : {false, true}) {
    conformance::run(conformance::Backend::sim, [throws](Env& env) {
      std::array<int, 2> turns{};
      for (const bool is_owned : {false, true}) {
        Executor executor(ReadyOrder::fifo, 1);
        int count = 0;
        std::string noted;
        Scope scope(executor);
        detail::OwnedTasks owner(env.log, "Owner");
        Task<Result<int>> task = count_after_yield(&count, throws);
        scope.spawn(note_count(is_owned ? owner.own(std::move(task)) : std::move(task), &noted));
        for (; executor.run_one(); ++turns.at(is_owned ? 1 : 0)) {
          if (count == 1) owner.end_all();
        }
        CHECK(noted == (throws ? "thrown" : "1"));
      }
      CHECK(turns[0] == turns[1]);
      return conformance::settle(env);
    });
  }
}

}  // namespace piccolo::service_test::destruction
