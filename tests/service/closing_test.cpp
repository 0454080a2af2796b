// close_gracefully, and servers that drain.

#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "rpc_pair.hpp"
#include "run_to_end.hpp"

namespace piccolo::service_test::closing {

Task<void> read_and_close(Stream stream, std::size_t& bytes) {
  bytes = co_await conformance::drain(&stream);
}

BOTH_WORLDS("close_gracefully delivers all despite unread input, or reports the loss") {
  for (const std::string_view expected : {"ok", "timed_out", "connection_reset"}) {
    conformance::Pair pair = co_await conformance::connected_pair(env);
    co_await pair.server.write_text("unread");
    const std::size_t written = co_await conformance::fill(env, &pair.client);
    std::size_t read = 0;
    Scope scope(env.executor);
    if (expected == "ok") scope.spawn(read_and_close(std::move(pair.server), read));
    if (expected == "connection_reset") pair.server = Stream();
    const Duration timeout = expected == "timed_out" ? 20ms : 60'000ms;
    const auto closed = co_await close_gracefully(env.clock, std::move(pair.client), timeout);
    co_await scope.join();
    CHECK(outcome(closed) == expected);
    CHECK((read == written) == closed.has_value());
  }
}

Task<void> accept_into(tls::Tls& tls, Stream plain, Result<Stream>& stream) {
  stream = co_await tls.accept(std::move(plain));
}

BOTH_WORLDS("flush reports a loss once") {
  tls::Tls tls(env, Authority().member("a"), tls::Clients::anyone, {.close_timeout = 20ms});
  conformance::Pair pair = co_await conformance::connected_pair(env);
  Result<Stream> never_read;
  Scope scope(env.executor);
  scope.spawn(accept_into(tls, std::move(pair.server), never_read));
  Result<Stream> stream = co_await tls.connect(std::move(pair.client), "a");
  co_await scope.join();
  co_await conformance::fill(env, &*stream);
  stream->close();
  for (const std::string_view expected : {"timed_out", "ok"}) {
    const auto flushed = co_await tls.flush();
    CHECK(outcome(flushed) == expected);
  }
}

Task<void> send_orders(Stream stream) {
  for (int each = 0; each < 20; ++each) co_await stream.write_line("order");
  co_await stream.read_line();
}

Task<void> take_orders(Env& env, Stream stream, int& done) {
  for (Result<void> sent; sent; ++done) {
    const auto order = co_await stream.read_line();
    if (!order) co_return;
    co_await env.clock.sleep_for(1ms);
    sent = co_await stream.write_line("receipt");
  }
}

BOTH_WORLDS("a stream that is closed after the first answer still delivers all its requests") {
  Listener listener = any_port(env);
  Stream peer = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener), &send_orders));
  int done = 0;
  co_await take_orders(env, std::move(peer), done);
  CHECK(done == 20);
  co_await cancel_and_join(scope);
}

Task<void> keep_talking(Env& env, Stream stream) {
  for (Result<void> done; done;) {
    done = co_await stream.write_line("still working");
    if (done) done = co_await env.clock.sleep_for(1ms);
  }
}

Task<void> closes_on_talker(Env& env) {
  conformance::Pair pair = co_await conformance::connected_pair(env);
  co_await pair.client.write_line("order");
  Scope scope(env.executor);
  scope.spawn(keep_talking(env, std::move(pair.server)));
  const auto closed = co_await close_gracefully(env.clock, std::move(pair.client), 1s);
  CHECK(outcome(closed) == "timed_out");
  co_await scope.join();
}

TEST_CASE("sim: a close that has to reset a peer which is still sending is no success") {
  conformance::run(conformance::Backend::sim, &closes_on_talker);
}

struct Service {
  Task<void> session(Stream stream) {
    for (;;) {
      const auto request = co_await stream.read_line();
      if (!request) co_return;
      if (request == "subscribe") {
        Task<Result<void>> notice = until_draining(stream);
        subscribed.set();
        co_await std::move(notice);
        co_await stream.write_line("goodbye");
        co_return;
      }
      if (request == "work") working.set();
      if (request == "work") co_await release.wait();
      const std::string reply = is_draining(stream) ? "last" : "more";
      co_await stream.write_line(reply);
    }
  }

  Flag subscribed;
  Flag working;
  Flag release;
};

Task<Stream> ask(Env& env, Endpoint server, const tls::Tls::Wrap& wrap, std::string request) {
  Result<Stream> stream = co_await env.network.connect(server);
  if (wrap) stream = co_await wrap(std::move(*stream));
  co_await stream.value().write_line(request);
  co_return std::move(*stream);
}

Task<void> expect_rest(Stream stream, std::string expected) {
  const std::string rest = co_await conformance::read_all(&stream);
  CHECK(rest == expected);
}

BOTH_WORLDS("a drain closes idle connections, tells sessions, and lets requests finish") {
  tls::Tls tls(env, Authority().member("a"), tls::Clients::anyone);
  for (const bool is_secure : {false, true}) {
    Service service;
    Listener listener = any_port(env);
    const Endpoint local = listener.local_endpoint();
    const tls::Tls::Wrap wrap = is_secure ? tls.connector("a") : nullptr;
    Scope scope(env.executor);
    scope.spawn(serve_connections(env, std::move(listener),
                                  std::bind_front(&Service::session, &service),
                                  serving_with(1h, is_secure ? tls.acceptor() : nullptr)));
    Stream idle = co_await ask(env, local, wrap, "ping");
    Stream busy = co_await ask(env, local, wrap, "work");
    Stream subscriber = co_await ask(env, local, wrap, "subscribe");
    co_await idle.read_line();
    co_await service.working.wait();
    co_await service.subscribed.wait();
    scope.cancel();
    co_await expect_rest(std::move(idle), "|end");
    co_await expect_rest(std::move(subscriber), "goodbye\n|end");
    const auto late = co_await env.network.connect(local);
    CHECK(outcome(late) == "connection_refused");
    service.release.set();
    co_await expect_rest(std::move(busy), "last\n|end");
    co_await scope.join();
  }
}

Task<void> asks_late(Env& env) {
  Service service;
  Listener listener = any_port(env);
  Stream late = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Stream silent = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener),
                                std::bind_front(&Service::session, &service), serving_with(1h)));
  co_await env.clock.sleep_for(1s);
  scope.cancel();
  const TimePoint began = env.clock.now();
  co_await env.clock.sleep_for(300ms);
  co_await late.write_line("ping");
  co_await expect_rest(std::move(late), "last\n|end");
  CHECK(env.clock.now() - began < 500ms);
  co_await expect_rest(std::move(silent), "|end");
  CHECK(env.clock.now() - began < 600ms);
  co_await scope.join();
}

TEST_CASE("sim: a drain waits half a second for the first request of a connection") {
  conformance::run(conformance::Backend::sim, &asks_late);
}

// Each step of the client takes 300 ms, and the drain begins during the first.
Task<Result<Stream>> slow_handshake(Env& env, tls::Tls& tls, Scope& servers, Stream plain) {
  co_await env.clock.sleep_for(1s);
  servers.cancel();
  co_await env.clock.sleep_for(300ms);
  Result<Stream> secure = co_await tls.connect(std::move(plain), "a");
  co_await env.clock.sleep_for(300ms);
  co_return secure;
}

Task<void> asks_after_handshake(Env& env) {
  tls::Tls tls(env, Authority().member("a"), tls::Clients::anyone);
  Service service;
  Listener listener = any_port(env);
  const Endpoint local = listener.local_endpoint();
  Scope servers(env.executor);
  servers.spawn(serve_connections(env, std::move(listener),
                                  std::bind_front(&Service::session, &service),
                                  serving_with(1h, tls.acceptor())));
  const Stream silent = co_await conformance::connect_or_throw(env, local);
  const tls::Tls::Wrap wrap =
      std::bind_front(&slow_handshake, std::ref(env), std::ref(tls), std::ref(servers));
  Stream late = co_await ask(env, local, wrap, "ping");
  co_await expect_rest(std::move(late), "last\n|end");
  const TimePoint answered = env.clock.now();
  co_await servers.join();
  CHECK(env.clock.now() - answered < 5s);  // the silent client does not get `handshake_timeout`
}

Task<void> calls_after_handshake(Env& env) {
  tls::Tls tls(env, Authority().member("a"), tls::Clients::anyone);
  rpc::Server server(env, tls.acceptor());
  server.on<Echo>([](const Echo& request) { return request.text; });
  Listener listener = any_port(env);
  const HostPort address("127.0.0.1", listener.local_endpoint().port);
  Scope servers(env.executor);
  servers.spawn(server.run(std::move(listener), 1h));
  rpc::Peer peer(env, address,
                 std::bind_front(&slow_handshake, std::ref(env), std::ref(tls), std::ref(servers)));
  Scope peers(env.executor);
  peers.spawn(peer.run());
  const Echo request{"first"};
  const Result<std::string> reply = co_await peer.call(request, 10s);
  CHECK(reply == "first");
  co_await cancel_and_join(peers);
  co_await servers.join();
}

TEST_CASE("sim: a drain lets a handshake end, and answers the first request behind it") {
  conformance::run(conformance::Backend::sim, &asks_after_handshake);
  conformance::run(conformance::Backend::sim, &calls_after_handshake);
}

BOTH_WORLDS("a drain reports the sessions that outlast its grace") {
  Watched watched(env);
  Service service;
  Listener listener = any_port(env);
  const tls::Tls::Wrap plain;
  const Stream busy = co_await ask(env, listener.local_endpoint(), plain, "work");
  Scope scope(env.executor);
  scope.spawn(serve_connections(watched.env, std::move(listener),
                                std::bind_front(&Service::session, &service), serving_with(1ms)));
  co_await service.working.wait();
  co_await cancel_and_join(scope);
  CHECK(watched.text.contains("warn: Cutting off 1 connections"));
}

BOTH_WORLDS("a server that its program cancels ends its sessions at once, unless it has a grace") {
  Watched watched(env);
  Service service;
  Listener listener = any_port(env);
  const tls::Tls::Wrap plain;
  Stream busy = co_await ask(env, listener.local_endpoint(), plain, "work");
  Scope scope(env.executor);
  scope.spawn(serve_connections(watched.env, std::move(listener),
                                std::bind_front(&Service::session, &service)));
  co_await service.working.wait();
  co_await cancel_and_join(scope);
  co_await expect_rest(std::move(busy), "|end");
  CHECK(!watched.text.contains("Cutting off"));
}

Task<void> note_drain(const std::function<void()>& stop, bool& has_drained, Stream stream) {
  Task<Result<void>> notice = until_draining(stream);
  stop();
  const Result<void> noticed = co_await std::move(notice);
  has_drained = noticed.has_value();
}

Task<void> serve_until_stopped(Env& env, std::function<void()> stop, bool& has_drained) {
  Listener listener = any_port(env);
  const Stream client = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Task<void> server =
      serve_connections(env, std::move(listener),
                        std::bind_front(note_drain, std::cref(stop), std::ref(has_drained)));
  co_await std::move(server);
}

TEST_CASE("sim: a server drains when its node stops") {
  bool has_drained = false;
  World world(1, WorldOptions());
  const auto stop = [&world] { world.at(world.now(), [&world] { world.stop(0); }); };
  world.start(world.add_process(world.add_host("a"), "a", [&](Env& env) {
    return serve_until_stopped(env, stop, has_drained);
  }));
  CHECK(test::run_to_end(world).empty());
  CHECK(has_drained);
}

Task<void> note_stopping(Env& env, bool& is_stopping) {
  is_stopping = env.executor.is_stopping();
  co_return;
}

TEST_CASE("real: a server drains when its node stops, and the next run is not stopping") {
  bool has_drained = false;
  RealOptions options;
  options.handle_signals = false;
  RealWorld world(options);
  const auto stop = [&world] { world.stop(); };
  world.start(0, [&](Env& env) { return serve_until_stopped(env, stop, has_drained); });
  world.run();
  CHECK(has_drained);
  bool is_stopping = true;
  world.start(0, [&](Env& env) { return note_stopping(env, is_stopping); });
  world.run();
  CHECK(!is_stopping);
}

Task<void> give_away(Mailbox<Stream>& streams, Stream stream) {
  streams.try_send(std::move(stream));
  co_return;
}

BOTH_WORLDS("a stream that a session has given away outlives its server") {
  Mailbox<Stream> streams(1);
  Listener listener = any_port(env);
  Stream client = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener),
                                std::bind_front(give_away, std::ref(streams)), serving_with(1h)));
  Result<Stream> kept = co_await streams.receive();
  co_await cancel_and_join(scope);
  co_await kept->write_text("later");
  kept->close();
  co_await expect_rest(std::move(client), "later|end");
}

}  // namespace piccolo::service_test::closing
