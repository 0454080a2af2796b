// One random script runs in several ways, and has the same outcome in each.

#include <csignal>
#include <future>

#include "openssl_stream.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "property.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::scripts {

using conformance::Backend;

// The script is a function of its seed.
void check_scripts(int count, const std::function<std::string(Draws)>& differences_of) {
#ifdef _LIBCPP_VERSION
  return piccolo::test::skip("the packages of rapidcheck need libstdc++");
#endif
  piccolo::test::seed_properties();
  rc::detail::TestParams settings = rc::detail::configuration().testParams;
  settings.maxSuccess = settings.maxSuccess * count / rc::detail::TestParams().maxSuccess;
  settings.disableShrinking = true;
  std::string differences;  // kept here, because a real run need not fail again
  const auto result = rc::detail::checkTestable(
      [&] {
        const std::string found = differences_of(
            Draws(*rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint64_t>())));
        differences += found;
        return found.empty();
      },
      rc::detail::TestMetadata(), settings);
  std::ostringstream text;
  rc::detail::printResultMessage(result, text);
  INFO(text.str() << '\n' << differences);
  CHECK(result.is<rc::detail::SuccessResult>());
}

std::size_t draw_size(Draws& draws) { return draws.between(1UZ, 1UZ << draws.between(10U, 19U)); }

// What one side does. The client writes first, and the server reads first.
struct Side {
  Side(Draws& draws, unsigned writes_min) : half_closes(draws.chance(1, 2)), seed(draws.next()) {
    for (auto left = draws.between(writes_min, 2U); left > 0; --left)
      draws.fill(writes.emplace_back(draw_size(draws)));
    for (const auto& each : writes) all.insert(all.end(), each.begin(), each.end());
  }

  std::vector<std::vector<std::byte>> writes;
  std::vector<std::byte> all;
  bool half_closes;
  std::uint64_t seed;  // of its pauses and cancellations
};

std::string summary_of(std::span<const std::byte> bytes, std::string_view end = "ok") {
  return fmt::format("{} bytes {:x} {};", bytes.size(), checksum(bytes), end);
}

// Pauses before some operations, and cancels others as soon as they wait.
template <class Operation>
Task<Result<std::size_t>> disturb(Env& env, Draws& draws, Operation operation) {
  if (draws.chance(1, 4)) co_await env.clock.sleep_for(1ms);
  for (;;) {
    const Duration timeout = draws.chance(1, 2) ? 0h : 1h;
    const auto done = co_await with_timeout(env.clock, timeout, operation);
    if (done || done.error() != std::errc::timed_out) co_return done;
  }
}

Task<void> write_side(Env& env, Stream& stream, const Side& side, std::string& log) {
  Draws draws(side.seed);
  for (std::span<const std::byte> rest : side.writes) {
    while (!rest.empty()) {
      const auto taken = co_await disturb(env, draws, stream.write_some(rest));
      if (!taken) log += "write " + outcome(taken) + ";";
      rest = rest.subspan(taken.value_or(rest.size()));
    }
  }
  if (side.half_closes) static_cast<void>(stream.shutdown_send());
}

// Without `to_end`, the peer's FIN or close_notify stays unread. With `chatters`, it also sends
// bytes that the peer never reads, like heartbeats.
Task<void> read_side(Env& env, Stream& stream, const Side& side, bool to_end, bool chatters,
                     std::string& log) {
  Draws draws(side.seed + 1);
  std::vector<std::byte> bytes(side.all.size() + (to_end ? 1 : 0));
  std::size_t size = 0;
  Result<std::size_t> got = 1;
  while (size < bytes.size() && got.value_or(0) > 0) {
    if (chatters && draws.chance(1, 4)) co_await stream.write_text(".");
    const auto space = std::span(bytes).subspan(size, std::min(bytes.size() - size, 16'384UZ));
    got = co_await disturb(env, draws, stream.read_some(space));
    size += got.value_or(0);
  }
  log += summary_of(std::span(bytes).first(size), outcome(got));
}

struct Dialog {
  Dialog(Draws draws, tls::Identity of_both)
      : client(draws, 1),
        server(draws, 0),
        reads_end(client.half_closes && draws.chance(1, 2)),
        stops(draws.chance(1, 2)),
        options{.max_version =
                    draws.chance(1, 4) ? tls::Tls::Version::v1_2 : tls::Tls::Version::v1_3},
        identity(std::move(of_both)) {}

  // A client without a reply never reads.
  Task<void> as_client(Env& env, Stream stream) {
    co_await write_side(env, stream, client, client_log);
    co_await read_side(env, stream, server, !server.all.empty(), !client.half_closes, client_log);
  }
  Task<void> as_server(Env& env, Scope* serving, Stream stream) {
    co_await read_side(env, stream, client, reads_end, false, server_log);
    if (serving != nullptr && stops) serving->cancel();
    co_await write_side(env, stream, server, server_log);
    if (serving != nullptr) serving->cancel();
  }

  // Each destroys its `Tls` as early as it may.
  Task<void> our_client(Env& env, Result<Stream> stream, bool is_secure) {
    tls::Tls tls(env, identity, tls::Clients::anyone, options);
    if (is_secure) stream = co_await tls.connect(std::move(stream.value()), "a");
    co_await as_client(env, std::move(stream.value()));
    const Result<void> flushed = co_await tls.flush();
    if (!flushed) client_log += "flush " + outcome(flushed);
  }
  Task<void> our_server(Env& env, Listener listener, bool is_secure) {
    tls::Tls tls(env, identity, tls::Clients::anyone, options);
    Scope serving(env.executor);
    serving.spawn(
        serve_connections(env, std::move(listener),
                          std::bind_front(&Dialog::as_server, this, std::ref(env), &serving),
                          serving_with(1min, is_secure ? tls.acceptor() : nullptr)));
    co_await serving.join();
  }

  Task<void> with_ourselves(Env& env, bool is_secure) {
    Listener listener = any_port(env);
    Result<Stream> stream = co_await env.network.connect(listener.local_endpoint());
    Scope scope(env.executor);
    scope.spawn(our_server(env, std::move(listener), is_secure));
    scope.spawn(our_client(env, std::move(stream), is_secure));
    co_await scope.join();
    note(is_secure ? "TLS" : "TCP");
  }

  void run_openssl(std::uint16_t port, bool is_server) {
    OpensslStream backend(port, identity, is_server);
    RealOptions quiet;
    quiet.handle_signals = false;
    RealWorld world(quiet);
    world.start(0, [&](Env& env) {
      return is_server ? as_server(env, nullptr, Stream(backend)) : as_client(env, Stream(backend));
    });
    world.run();
  }
  Task<void> with_openssl(Env& env, bool is_its_server) {
    Listener listener = any_port(env);
    auto peer = std::async(std::launch::async, &Dialog::run_openssl, this,
                           listener.local_endpoint().port, is_its_server);
    if (is_its_server) {
      Result<Stream> stream = co_await listener.accept();
      co_await our_client(env, std::move(stream), true);
    } else {
      co_await our_server(env, std::move(listener), true);
    }
    peer.get();
    note(is_its_server ? "OpenSSL's server" : "OpenSSL's client");
  }

  void note(const std::string& way) {
    ++runs;
    if (server_log != summary_of(client.all) || client_log != summary_of(server.all))
      differences += fmt::format("run {}, {}: {} {}\n", runs, way, server_log, client_log);
    server_log = client_log = "";
  }

  const Side client;
  const Side server;
  const bool reads_end;
  const bool stops;  // the server, before its reply
  const tls::Tls::Options options;
  const tls::Identity identity;
  std::string client_log;
  std::string server_log;
  std::string differences;
  int runs = 0;
};

TEST_CASE("a script of a stream has one outcome: simulated and real, with TCP, TLS and OpenSSL") {
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // for OpenSSL's writes
  const tls::Identity identity = Authority().member("a");
  check_scripts(15, [&identity](Draws draws) {
    Dialog dialog(draws, identity);
    for (const bool choice : {false, true}) {
      for (const Backend backend : {Backend::sim, Backend::real})
        conformance::run(backend, [&](Env& env) { return dialog.with_ourselves(env, choice); });
      conformance::run(Backend::real, [&](Env& env) { return dialog.with_openssl(env, choice); });
    }
    return dialog.differences;
  });
}

struct Step {
  static constexpr std::string_view name = "Step";
  using Reply = std::string;
  std::size_t number = 0;
  std::size_t reply_bytes = 0;
  Duration pause{};
  std::string ballast;
  auto fields() { return std::tie(number, reply_bytes, pause, ballast); }
};

// Calls at the limits of a server that restarts. Some are canceled.
struct Calls {
  Task<std::string> handle(const Step& step) {
    if (!executed.insert(step.number).second) differences += "executed twice;";
    if (executed.size() == stops_after) stopped.set();
    co_await with_grace(env.clock, 1h, env.clock.sleep_for(step.pause));
    co_return std::string(step.reply_bytes, static_cast<char>(step.number));
  }
  Task<void> call(rpc::Peer& peer, const Step& step, Duration timeout) {
    Result<std::string> reply = failure(make_error_code(rpc::Error::shutting_down));
    while (outcome(reply) == "shutting_down" || outcome(reply) == "overloaded")
      reply = co_await peer.call(step, timeout);
    const bool has_given_up =
        timeout < 1s && (outcome(reply) == "timed_out" || outcome(reply) == "not_connected");
    if (!has_given_up && reply != std::string(step.reply_bytes, static_cast<char>(step.number)))
      differences += fmt::format("call {}: {};", step.number, outcome(reply));
  }
  Task<void> serve(Listener listener, rpc::Wrap wrap, rpc::Options options) {
    rpc::Server server(env, std::move(wrap), options);
    server.on<Step>(std::bind_front(&Calls::handle, this));
    co_await server.run(std::move(listener), 1min);
    if (server.open_requests() + server.memory_bytes() > 0) differences += "the server lost count;";
  }
  Task<void> serve_twice(Listener listener, rpc::Wrap wrap, rpc::Options options) {
    const Endpoint local = listener.local_endpoint();
    Scope first(env.executor);
    first.spawn(serve(std::move(listener), wrap, options));
    Result<void> waited = co_await stopped.wait();
    first.cancel();
    Result<Listener> next = env.network.listen(local);
    for (; waited && !next; next = env.network.listen(local))
      waited = co_await env.clock.sleep_for(1ms);
    if (next) co_await serve(std::move(*next), wrap, options);
    co_await first.join();
  }

  Env& env;
  std::string& differences;
  std::size_t stops_after = 0;
  std::set<std::size_t> executed = {};
  Flag stopped = {};
};

Task<void> make_calls(Env& env, Draws draws, const tls::Identity* identity,
                      std::string& differences) {
  constexpr std::size_t count = 16;
  Calls script{env, differences, draws.between(1UZ, count)};
  std::optional<tls::Tls> tls;
  if (identity != nullptr) tls.emplace(env, *identity, tls::Clients::anyone);
  const rpc::Options options{.message_bytes_max = 530'000,
                             .retry = 1ms,
                             .requests_per_connection_max = draws.between(1UZ, count),
                             .memory_bytes_max = 2'120'000};
  Listener listener = any_port(env);
  rpc::Peer peer(env, HostPort("127.0.0.1", listener.local_endpoint().port),
                 tls ? tls->connector("a") : nullptr, options);
  std::array<Step, count> steps;
  Scope rest(env.executor);
  Scope calls(env.executor);
  rest.spawn(script.serve_twice(std::move(listener), tls ? tls->acceptor() : nullptr, options));
  rest.spawn(peer.run());
  for (std::size_t number = 0; number < count; ++number) {
    steps.at(number) = {number, draw_size(draws), draws.between(0ms, 3ms),
                        std::string(draw_size(draws), 'x')};
    const Duration timeout = draws.chance(1, 3) ? Duration(draws.between(0ms, 10ms)) : 1h;
    calls.spawn(script.call(peer, steps.at(number), timeout));
  }
  co_await calls.join();
  co_await cancel_and_join(rest);
}

TEST_CASE("a script of calls loses none: simulated and real, with TCP and TLS") {
  const tls::Identity identity = Authority().member("a");
  check_scripts(8, [&identity](Draws draws) {
    std::string differences;
    for (const bool is_secure : {false, true}) {
      for (const Backend backend : {Backend::sim, Backend::real})
        conformance::run(backend, [&](Env& env) {
          return make_calls(env, draws, is_secure ? &identity : nullptr, differences);
        });
    }
    return differences;
  });
}

}  // namespace piccolo::service_test::scripts
