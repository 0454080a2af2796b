// The C++ names that are new in e511854, in a program that says `using namespace`.
// `service serve` and `service call PORT` are for rpc_test.py, and `service record` decodes old
// bytes. Other arguments go to its world.
#include <iostream>
#include <map>
#include <piccolo/core/changes.hpp>
#include <piccolo/core/offload.hpp>
#include <piccolo/core/serve_connections.hpp>
#include <piccolo/core/with_grace.hpp>
#include <piccolo/net_real/real_world.hpp>
#include <piccolo/rpc/codec.hpp>
#include <piccolo/rpc/error.hpp>
#include <piccolo/rpc/options.hpp>
#include <piccolo/rpc/peer.hpp>
#include <piccolo/rpc/rpc.hpp>
#include <piccolo/rpc/server.hpp>
#include <piccolo/sim.hpp>
#include <piccolo/tls/error.hpp>
#include <piccolo/tls/tls.hpp>
#include <set>

using namespace piccolo;
using namespace piccolo::sim;
using namespace std::chrono_literals;

// A program's own names. No later release may make one of them ambiguous through these headers.
int Peer, Server, Client, Channel, Session, Service, Request, Message, Codec, Retry, Pool, Mutex,
    Semaphore, Workers, Metrics, Identity, Options, Raft, Router, http, grpc;
int own_names() {
  return Peer + Server + Client + Channel + Session + Service + Request + Message + Codec + Retry +
         Pool + Mutex + Semaphore + Workers + Metrics + Identity + Options + Raft + Router + http +
         grpc;
}

template <class Condition>
void must(const Condition& holds, const char* text) {
  if (!holds) throw std::runtime_error(text);
}
#define MUST(...) must(__VA_ARGS__, "error: " #__VA_ARGS__)

struct Put {
  static constexpr std::string_view name = "Put";
  using Reply = int;
  std::string key;
  int number = 40;
  auto fields() { return std::tie(key, number); }
};
struct Wait {
  static constexpr std::string_view name = "Wait";
  using Reply = void;
  int milliseconds = 0;
  auto fields() { return std::tie(milliseconds); }
};
struct Who {  // has an encoding of its own
  static constexpr std::string_view name = "Who";
  using Reply = std::string;
  std::string greeting;
};
template <>
struct piccolo::rpc::Codec<Who> {
  static std::string encode(const Who& who) { return who.greeting; }
  static Result<Who> decode(std::string_view bytes) { return Who{std::string(bytes)}; }
};

// The guide recommends this encoding for records on disk, so these bytes are stored data.
void check_record() {
  enum class Colour { red, green };
  using Record =
      std::tuple<bool, std::monostate, std::int64_t, std::uint64_t, Colour,
                 std::chrono::milliseconds, TimePoint, float, std::string, std::vector<std::byte>,
                 std::optional<int>, std::optional<int>, std::variant<int, std::string>,
                 std::vector<int>, std::set<int>, std::map<std::string, int>, std::array<int, 2>>;
  const Record record{true,
                      {},
                      -500,
                      UINT64_MAX,
                      Colour::green,
                      24ms,
                      TimePoint(1us),
                      1.5F,
                      "k",
                      {std::byte{255}},
                      {},
                      3,
                      "v",
                      {1, 2},
                      {4},
                      {{"m", 5}},
                      {6, 7}};
  using namespace std::string_view_literals;
  const auto bytes =
      "\x91\xf5\xf6\x39\x01\xf3\x1b\xff\xff\xff\xff\xff\xff\xff\xff\x01\x18\x18\x19\x03\xe8\xfb\x3f"
      "\xf8\0\0\0\0\0\0\x41k"
      "\x41\xff\x80\x81\x03\x82\x01\x41v\x82\x01\x02\x81\x04\xa1\x41m\x05\x82\x06\x07"sv;
  MUST(rpc::Codec<Record>::decode(bytes) == record);
  MUST(rpc::Codec<Record>::encode(record) == bytes);
}

Task<void> nap(Env& env, Duration time) { co_await env.clock.sleep_for(time); }

void add_handlers(Env& env, rpc::Server& server) {
  server.on<Put>([](const Put& put) -> Result<int> {
    if (put.key == "denied") return failure(std::errc::permission_denied);
    if (put.key == "damaged") return failure(make_error_code(Errc::damaged_data));
    return put.number + 1;
  });
  server.on<Wait>([&env](Wait wait) { return nap(env, wait.milliseconds * 1ms); });
  server.on<Who>([](const Who& who, const rpc::Caller& caller) {
    return who.greeting + tls::peer_name(*caller.stream);
  });
}

Task<void> greet(tls::Tls& secure, Stream plain) {
  auto stream = co_await secure.accept(std::move(plain));
  if (stream) co_await stream->write_line("hello");
}

Task<void> node(Env& env, tls::Identity identity) {
  tls::Tls secure(env, identity, tls::Clients::certified);
  MUST(secure.replace(identity));
  rpc::Server server(env, secure.acceptor(),
                     {.silence_timeout = 5s,
                      .message_bytes_max = 1000,
                      .retry = 10ms,
                      .retry_max = 1s,
                      .connections_max = 8,
                      .requests_per_connection_max = 8,
                      .requests_max = 16,
                      .memory_bytes_max = 1 << 20});
  add_handlers(env, server);
  MUST(server.connections() + server.open_requests() + server.memory_bytes() == 0);
  Scope scope(env.executor);
  scope.spawn(serve_connections(
      env, Endpoint(Address(), 7001),
      [&secure](Stream plain) { return greet(secure, std::move(plain)); }, 8));
  co_await server.run(Endpoint(Address(), 7000), 100ms);
  co_await scope.join();
  co_await with_grace(env.clock, 100ms, secure.flush());
}

Task<void> count_wake(Changes& changes, int& woken) {
  const Result<void> waited = co_await changes.wait();
  woken += waited.has_value();
}

Task<void> finish_when_canceled(Env& env) {
  co_await nap(env, 1h);
  const Result<void> brief = co_await with_grace(env.clock, 1s, env.clock.sleep_for(10ms));
  const Result<void> endless = co_await with_grace(env.clock, 10ms, nap(env, 1h));
  MUST(brief && !endless && endless.error() == std::errc::timed_out);
}

Task<void> use_parts(Env& env) {
  auto work = [] { return 42; };
  const Result<int> computed = co_await offload(env, work);
  const Result<void> limited = co_await with_timeout(env.clock, 1ms, finish_when_canceled(env));
  const auto first =
      co_await race(env.executor, nap(env, 1h), env.clock.sleep_for(1h), nap(env, 1ms));
  MUST(computed == 42 && !limited && limited.error() == std::errc::timed_out && first.index() == 2);
  Changes changes;
  int woken = 0;
  Scope scope(env.executor);
  for (int each = 0; each < 3; ++each) scope.spawn(count_wake(changes, woken));
  co_await nap(env, 50ms);
  changes.notify_one();
  co_await nap(env, 50ms);
  MUST(woken == 1);
  changes.notify();
  co_await scope.join();
  MUST(woken == 3);
}

Task<void> client(Env& env, tls::Identity identity, bool& is_done) {
  co_await use_parts(env);
  tls::Tls secure(env, identity);
  rpc::Peer peer(env, HostPort("n1", 7000), secure.connector("n1"));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  const Who who{"hello "};
  const Put large{std::string(2000, 'k')};
  const Wait wait{60'000};
  const Result<std::string> named = co_await peer.insist(who, 2s);
  const Result<int> refused = co_await peer.call(large, 2s);
  const Result<void> late = co_await peer.call(wait, 100ms);
  MUST(named == "hello c" && peer.is_connected());
  MUST(!refused && refused.error() == rpc::Error::request_too_long &&
       !rpc::may_have_been_executed(refused.error()));
  MUST(!late && late.error() == std::errc::timed_out && rpc::may_have_been_executed(late.error()));
  auto plain = co_await env.network.connect("n1", 7001);
  auto stream = co_await secure.connect(std::move(plain.value()), "alias");
  const auto line = co_await stream.value().read_line();
  plain = co_await env.network.connect("n1", 7001);
  stream = co_await secure.connect(std::move(plain.value()), "stranger");
  MUST(line == "hello" && !stream && stream.error() == tls::Error::wrong_name &&
       tls::is_tls_error(stream.error()));
  scope.cancel();
  co_await scope.join();
  is_done = true;
}

void build(Simulation& simulation) {
  const tls::Identity of_node = tls::simulated(simulation, {"n1", "alias", "10.0.0.1"}),
                      of_client = tls::simulated(simulation, "c");
  bool& is_done = simulation.keep<bool>(false);
  simulation.add_node(simulation.add_host("n1"), "n1",
                      [=](Env& env) { return node(env, of_node); });
  simulation.add_client("c", [=, &is_done](Env& env) { return client(env, of_client, is_done); });
  simulation.eventually("done", 10s, [&is_done] { return is_done; });
}

void only_compiled(Simulation& simulation, WorldDescription& world, ProcessId process) {
  const auto text = [] { return std::string(); };
  simulation.add_action(process, process);
  simulation.allow_real_files();
  simulation.allow_real_sockets();
  simulation.allow_real_threads();
  simulation.depends_on_timing(process);
  simulation.ceases_to_depend_on_timing(process);
  simulation.counts_itself("name");
  simulation.known_alias("text", "alias");
  simulation.hint(text);
  simulation.remark(text);
  simulation.observe("name", text);
  world.read_config = [](std::string_view content,
                         std::string_view) -> std::expected<std::string, std::string> {
    return std::string(content);
  };
  [[maybe_unused]] const std::tuple names(
      FaultKind::stop, FaultKind::action, PowerLoss::Extent::contents, &LinkFault::jitter,
      &LinkFault::rare_jitter, &Observer::lookup_unanswered, tls::Clients::anyone,
      tls::Clients::members, &rpc::Caller::address, &tls::Identity::authority,
      &tls::Identity::certificate, &tls::Identity::key);
  (void)tls::read_identity("ca.crt", "n1.crt", "n1.key");
}

Task<void> serve_for_real(Env& env) {
  rpc::Server server(env);
  add_handlers(env, server);
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  std::cout << listener.local_endpoint().port << '\n' << std::flush;
  co_await server.run(std::move(listener), 5s);
}

Task<void> call_for_real(Env& env, std::uint16_t port) {
  rpc::Peer peer(env, HostPort("127.0.0.1", port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  const Put put{"k", 7};
  const Result<int> first = co_await peer.call(put, 20s);
  const Result<int> second = co_await peer.call(put, 20s);
  MUST(first == 8 && !second && second.error() == rpc::Error::overloaded);
  scope.cancel();
  co_await scope.join();
}

int main(int argc, char** argv) try {
  const std::string_view mode = argc > 1 ? argv[1] : "";
  if (mode == "record") {
    check_record();
    return 0;
  }
  if (mode != "serve" && mode != "call") return sim::run(argc, argv, &build);
  hold_signals();
  RealOptions options;
  options.workers = 1;
  options.handle_signals = true;
  RealWorld world(options);
  if (mode == "serve") {
    world.start(0, &serve_for_real);
  } else {
    const auto port = static_cast<std::uint16_t>(std::stoi(argv[2]));
    world.start(0, [port](Env& env) { return call_for_real(env, port); });
  }
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
