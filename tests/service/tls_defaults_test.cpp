// What a `Tls` does without any option: whom it admits, its ciphers, and how its streams end.

#include <thread>

#include "piccolo/core/detail/stream_layer.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"
#include "support.hpp"

namespace piccolo::service_test::tls_defaults {

Task<void> accept_into(tls::Tls& secure, Stream plain, Result<Stream>& stream) {
  stream = co_await secure.accept(std::move(plain));
}

struct Ends {
  Result<Stream> client;
  Result<Stream> server;
};

Task<Ends> shake_hands(Env& env, tls::Tls& connecting, tls::Tls& accepting) {
  conformance::Pair pair = co_await conformance::connected_pair(env);
  Ends ends;
  Scope scope(env.executor);
  scope.spawn(accept_into(accepting, std::move(pair.server), ends.server));
  ends.client = co_await connecting.connect(std::move(pair.client), "a");
  co_await scope.join();
  co_return ends;
}

BOTH_WORLDS("a Tls accepts no connections unless it names its clients") {
  const tls::Identity identity = Authority().member("a");
  tls::Tls unnamed(env, identity);
  tls::Tls skipped(env, identity, {}, {.linger = 1s});
  for (tls::Tls* const each : {&unnamed, &skipped}) {
    CHECK_THROWS_WITH(each->acceptor(), test::contains_text("pass `tls::Clients::members`"));
    CHECK_THROWS_AS(each->accept(Stream()), std::invalid_argument);
  }
  tls::Tls named(env, identity, tls::Clients::members);
  const Ends ends = co_await shake_hands(env, unnamed, named);
  CHECK(outcome(ends.server) == "ok");
}

BOTH_WORLDS("TLS 1.2 only uses other ciphers than ECDHE with AEAD if both sides ask for them") {
  const tls::Identity identity = Authority().member("a");
  const auto with = [&](std::string ciphers) {
    return tls::Tls(env, identity, tls::Clients::anyone,
                    {.max_version = tls::Tls::Version::v1_2, .ciphers = std::move(ciphers)});
  };
  const std::string cbc = "ECDHE-ECDSA-AES128-SHA256";
  const std::vector<std::tuple<std::string, std::string, bool>> cases{{cbc, "", false},
                                                                      {"", cbc, false},
                                                                      {cbc, cbc, true},
                                                                      {"AESGCM", "", true},
                                                                      {"", "CHACHA20", true}};
  for (const auto& [of_client, of_server, is_accepted] : cases) {
    tls::Tls connecting = with(of_client);
    tls::Tls accepting = with(of_server);
    const Ends ends = co_await shake_hands(env, connecting, accepting);
    CAPTURE(of_client, of_server);
    CHECK(ends.server.has_value() == is_accepted);
  }
}

BOTH_WORLDS("a read fails if a TLS stream ends without its closing notice, but a close does not") {
  tls::Tls secure(env, Authority().member("a"), tls::Clients::anyone);
  for (const bool is_cut : {false, true}) {
    Ends ends = co_await shake_hands(env, secure, secure);
    co_await ends.client.value().write_line("request");
    co_await ends.server.value().read_line();
    co_await ends.server->write_text("reply");
    is_cut ? piccolo::detail::StreamLayer::close_now(*ends.server) : ends.server->close();
    const std::string end = is_cut ? "connection_reset" : "end";
    const std::string reply = co_await conformance::read_all(&*ends.client);
    CHECK(reply == "reply|" + end);
    const std::string again = co_await conformance::read(&*ends.client);
    CHECK(again == end);
    ends.client->close();
    const Result<void> flushed = co_await secure.flush();
    CHECK(outcome(flushed) == "ok");
  }
}

// A sender that ends right after its last write, and a receiver in another process.
struct Transfer {
  static constexpr std::size_t bytes = 300'000;

  // The stream outlives its `Tls`.
  Task<void> send(Env& env, Endpoint to) {
    Stream stream = co_await conformance::connect_or_throw(env, to);
    tls::Tls secure(env, identity, tls::Clients::anyone, {.close_timeout = 1h, .linger = 1h});
    Result<Stream> secured = co_await secure.connect(std::move(stream), "a");
    stream = std::move(secured).value();
    co_await stream.write_text(std::string(bytes, 'x'));
    if (waits) co_await env.clock.sleep_for(1h);
    if (kept != nullptr) *kept = std::move(stream);
    has_sent = true;
  }

  Task<void> receive(Env& env, Listener listener) {
    tls::Tls secure(env, identity, tls::Clients::anyone);
    Stream plain = co_await conformance::accept_or_throw(&listener);
    Result<Stream> stream = co_await secure.accept(std::move(plain));
    const std::string text = co_await conformance::read_all(&stream.value());
    received = text.find('|');
    end = text.substr(received + 1);
    if (never_closes) co_await env.clock.sleep_for(1h);
  }

  ProcessId start_in(World& world) {
    const HostId host = world.add_host("a");
    const Endpoint address(world.host_address(host), 7000);
    world.start(world.add_process(host, "a", [this, address](Env& env) {
      return receive(env, conformance::listen_or_throw(env, address));
    }));
    const ProcessId sender = world.add_process(
        world.add_host("b"), "b", [this, address](Env& env) { return send(env, address); });
    REQUIRE(world.run_until(TimePoint(1s)));
    world.start(sender);
    return sender;
  }

  tls::Identity identity = Authority().member("a");
  bool waits = false;         // the sender runs until it is stopped or killed
  bool never_closes = false;  // the receiver keeps its stream open
  Stream* kept = nullptr;     // gets the sender's stream
  bool has_sent = false;
  std::size_t received = 0;
  std::string end;
};

TEST_CASE("sim: a process closes its TLS streams when it exits, but not when it is killed") {
  for (const std::string_view how : {"returns", "is stopped", "is killed"}) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      CAPTURE(how, seed);
      Transfer transfer;
      transfer.waits = how != "returns";
      World world(seed, WorldOptions());
      const ProcessId sender = transfer.start_in(world);
      REQUIRE(world.run_until(TimePoint(2500ms)));
      CHECK(world.running(sender) == transfer.waits);
      if (how == "is stopped") world.stop(sender);
      if (how == "is killed") world.kill(sender);
      REQUIRE(test::run_to_end(world).empty());
      CHECK(transfer.received == Transfer::bytes);
      CHECK(transfer.end == (how == "is killed" ? "connection_reset" : "end"));
    }
  }
}

// The check `no_leak` counts sockets in the same way.
struct SocketsAtExit final : Observer {
  void process_ended(ProcessId process, bool /*killed*/) override {
    count += world->open_sockets(process);
  }

  const World* world = nullptr;
  std::size_t count = 0;
};

TEST_CASE("sim: an exit waits two seconds for a TLS peer that does not close") {
  Transfer transfer;
  transfer.waits = transfer.never_closes = true;
  WorldOptions on_time;
  on_time.lateness = false;
  SocketsAtExit leaked;
  World world(1, on_time);
  leaked.world = &world;
  world.add_observer(leaked);
  const ProcessId sender = transfer.start_in(world);
  REQUIRE(world.run_until(TimePoint(10s)));
  world.stop(sender);
  REQUIRE(world.run_until(TimePoint(11'999ms)));
  CHECK(world.is_draining(sender));
  REQUIRE(world.run_until(TimePoint(12s)));
  CHECK(!world.running(sender));
  CHECK(leaked.count == 0);
  CHECK(transfer.end == "end");
}

// Returns after both worlds have ended.
void transfer_between_worlds(Transfer& transfer, bool closes_after_run) {
  RealOptions options;
  options.handle_signals = false;
  RealWorld receiver(options);
  Listener listener = any_port(receiver.env(0));
  const Endpoint address = listener.local_endpoint();
  receiver.start(0, [&](Env& env) { return transfer.receive(env, std::move(listener)); });
  const std::jthread receiving([&receiver] { receiver.run(); });
  {
    RealWorld sender(options);
    Stream kept;
    if (closes_after_run) transfer.kept = &kept;
    sender.start(0, [&](Env& env) { return transfer.send(env, address); });
    sender.run();
    transfer.kept = nullptr;
  }
  if (transfer.never_closes) receiver.stop();
}

TEST_CASE("real: a world closes its TLS streams before it ends") {
  for (const bool closes_after_run : {false, true}) {
    Transfer transfer;
    transfer_between_worlds(transfer, closes_after_run);
    CHECK(transfer.received == Transfer::bytes);
    CHECK(transfer.end == "end");
  }
}

TEST_CASE("real: a world ends although a TLS peer does not close") {
  Transfer transfer;
  transfer.never_closes = true;
  transfer_between_worlds(transfer, false);
  CHECK(transfer.has_sent);
}

}  // namespace piccolo::service_test::tls_defaults
