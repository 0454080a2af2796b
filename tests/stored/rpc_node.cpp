// The node that the scripts rpc_*test.py talk to, over real sockets. Each script plays a client or
// a server of a release, and checks the bytes that it exchanges with this node.
//
//   rpc_node PART serve       prints its port, and serves until it is stopped
//   rpc_node PART call PORT   makes its calls, and fails unless it gets the expected replies
//   rpc_node record           checks the encoding of a record
//
// PART is `calls`, `streams` or `identities`.

#include <iostream>
#include <map>
#include <piccolo/piccolo.hpp>
#include <piccolo/real.hpp>
#include <piccolo/rpc.hpp>
#include <piccolo/tls.hpp>
#include <set>
#include <source_location>

using namespace piccolo;
using namespace std::chrono_literals;

void require(bool holds, std::source_location place = std::source_location::current()) {
  if (!holds)
    throw std::runtime_error("the check in line " + std::to_string(place.line()) + " failed");
}

template <class T, class Code>
bool fails(const Result<T>& result, Code code) {
  return !result && result.error() == code;
}

Task<void> nap(Env& env, Duration time) { co_await env.clock.sleep_for(time); }

Task<void> finish(Scope& scope) {
  scope.cancel();
  co_await scope.join();
}

namespace calls {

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

}  // namespace calls

template <>
struct piccolo::rpc::Codec<calls::Who> {
  static std::string encode(const calls::Who& who) { return who.greeting; }
  static Result<calls::Who> decode(std::string_view bytes) {
    return calls::Who{std::string(bytes)};
  }
};

namespace calls {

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
  require(rpc::Codec<Record>::decode(bytes) == record);
  require(rpc::Codec<Record>::encode(record) == bytes);
}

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

Task<void> serve(Env& env) {
  rpc::Server server(env);
  add_handlers(env, server);
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  std::cout << listener.local_endpoint().port << '\n' << std::flush;
  co_await server.run(std::move(listener), 5s);
}

Task<void> call(Env& env, std::uint16_t port) {
  rpc::Client peer(env, HostPort("127.0.0.1", port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  const Put put{"k", 7};
  const Result<int> first = co_await peer.call(put, 20s);
  const Result<int> second = co_await peer.call(put, 20s);
  require(first == 8 && !second && second.error() == rpc::Error::overloaded);
  co_await finish(scope);
}

}  // namespace calls

namespace streams {

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;
  int unused = 0;
  auto fields() { return std::tie(unused); }
};
struct Count {  // a negative number: no end
  static constexpr std::string_view name = "Count";
  using ServerMessage = int;
  int up_to = 0;
  auto fields() { return std::tie(up_to); }
};
struct Sum {  // answers after the client's end
  static constexpr std::string_view name = "Sum";
  using ClientMessage = int;
  using ServerMessage = int;
  int first = 0;
  auto fields() { return std::tie(first); }
};
struct Fill {
  static constexpr std::string_view name = "Fill";
  using ServerMessage = std::string;
  std::size_t bytes = 0;
  auto fields() { return std::tie(bytes); }
};

Task<void> count(Env& env, const Count& request, rpc::ServerStream<Count>& stream) {
  for (int number = 1; number <= std::abs(request.up_to); ++number) {
    const auto sent = co_await stream.send(number);
    if (!sent) co_return;
  }
  if (request.up_to < 0) co_await nap(env, 1h);
}
Task<Result<void>> sum(const Sum& request, rpc::ServerStream<Sum>& stream) {
  stream.use_grace();
  for (int total = request.first;;) {
    const auto number = co_await stream.receive();
    if (fails(number, Errc::end_of_stream)) co_return co_await stream.send(total);
    if (!number) co_return failure(number.error());
    if (*number < 0) co_return failure(std::errc::permission_denied);
    total += *number;
  }
}
Task<void> fill(const Fill& request, rpc::ServerStream<Fill>& stream) {
  const std::string text(request.bytes, 'x');
  co_await stream.send(text);
}
void add_handlers(Env& env, rpc::Server& server) {
  server.on<Who>(
      [](const Who&, const rpc::Caller& caller) { return tls::peer_name(*caller.stream); });
  server.on_stream<Count>([&env](const Count& request, rpc::ServerStream<Count>& stream) {
    return count(env, request, stream);
  });
  server.on_stream<Sum>(&sum);
  server.on_stream<Fill>(&fill);
}

Task<void> serve(Env& env) {
  ReloadSignal reloads(env);
  rpc::Server server(env);
  add_handlers(env, server);
  std::uint64_t reloaded = 0;
  DurationHistogram times;
  times.add(2ms, 3);
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  // The same port on another address of the loopback is almost certainly free.
  const Endpoint of_metrics(Address::v4(127, 0, 0, 2), listener.local_endpoint().port);
  Scope scope(env.executor);
  scope.spawn(serve_metrics(env, of_metrics, [&](MetricsWriter& metrics) {
    metrics.number("reloads_total", "Reloads.", reloaded, {{"why", "a \"signal\""}});
    metrics.flag("is_up", "Always.", true);
    metrics.histogram("job_seconds", "Jobs.", times);
    rpc::write_metrics(metrics, server);
  }));
  scope.spawn(server.run(std::move(listener), 10s));
  std::cout << of_metrics.port << '\n' << std::flush;
  for (;; ++reloaded) {
    const auto signaled = co_await reloads.wait();
    if (!signaled) break;
    std::cout << "reloaded\n" << std::flush;
  }
  co_await finish(scope);
}

// `is_old`: the server has no streams.
Task<void> call(Env& env, std::uint16_t port, bool is_old) {
  rpc::Client peer(env, HostPort("127.0.0.1", port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  rpc::ClientStream stream(peer, Sum{5}, 60s);
  co_await stream.send(7);
  stream.finish();
  const auto first = co_await stream.receive();
  const auto second = co_await stream.receive();
  const auto end = co_await stream.receive();
  require(is_old ? fails(end, rpc::StreamError::streams_not_supported) &&
                       !rpc::may_have_been_executed(end.error())
                 : first == 12 && second == 1000 && fails(end, rpc::StreamError::drained));
  co_await finish(scope);
}

}  // namespace streams

namespace identities {

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;  // "SERVER<CALLER"
  int unused = 0;
  static constexpr std::array field_names{"unused"};
  auto fields() { return std::tie(unused); }
};
struct Pour {
  static constexpr std::string_view name = "Pour";
  using ServerMessage = std::string;
  int count = 0;
  auto fields() { return std::tie(count); }
};

Task<void> pour(const Pour& request, rpc::ServerStream<Pour>& stream) {
  const std::string message(200'000, 'p');
  for (int each = 0; each < request.count; ++each) co_await stream.send(message);
}
void add_who(rpc::Server& server, const std::string& own) {
  server.on<Who>([own](const Who&, const rpc::Caller& caller) {
    return own + "<" + std::string(caller.identity);
  });
}
Task<void> serve(Env& env) {
  ReloadSignal reloads(env);
  rpc::Server server(env);
  server.set_identity("n2");
  add_who(server, "n2");
  server.on_stream<Pour>(&pour);
  bool is_ready = false;
  Scope scope(env.executor);
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  // The same port on other addresses of the loopback is almost certainly free.
  const std::uint16_t port = listener.local_endpoint().port;
  scope.spawn(serve_metrics(
      env, Endpoint(Address::v4(127, 0, 0, 2), port), [](MetricsWriter&) {},
      [&] { return is_ready; }));
  scope.spawn(serve_metrics(env, Endpoint(Address::v4(127, 0, 0, 3), port), [](MetricsWriter&) {}));
  scope.spawn(server.run(std::move(listener), 1s));
  std::cout << port << '\n' << std::flush;
  const auto signaled = co_await reloads.wait();
  is_ready = signaled.has_value();
  std::cout << "ready\n" << std::flush;
  co_await nap(env, 1h);
  co_await finish(scope);
}

Task<void> call(Env& env, std::uint16_t port) {
  PeerOptions options(7000, {{"127.0.0.1", port}});
  options.identity = "n1";
  options.timing.retry = options.timing.retry_max = 50ms;
  rpc::PeerSet peers(env, options);
  Scope scope(env.executor);
  scope.spawn(peers.run());
  const std::shared_ptr<rpc::Peer> peer = peers.find({"127.0.0.1", port});
  const auto reply = co_await peer->call(Who(), 60s);
  require(reply == "ok" && peer->identity() == "127.0.0.1:" + std::to_string(port));
  rpc::ClientStream stream(*peer, Pour{1}, 60s);
  const auto message = co_await stream.receive();
  require(message == "p");
  co_await finish(scope);
}

}  // namespace identities

Task<void> serve(Env& env, std::string_view part) {
  if (part == "calls") return calls::serve(env);
  return part == "streams" ? streams::serve(env) : identities::serve(env);
}

Task<void> call(Env& env, std::string_view part, std::uint16_t port, bool is_old) {
  if (part == "calls") return calls::call(env, port);
  return part == "streams" ? streams::call(env, port, is_old) : identities::call(env, port);
}

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.at(0) == "record") {
    calls::check_record();
    return 0;
  }
  const std::string& mode = words.at(1);
  const auto port = static_cast<std::uint16_t>(mode == "serve" ? 0 : std::stoi(words.at(2)));
  hold_signals();
  RealWorld world{RealOptions()};
  world.start(0, [&](Env& env) {
    return mode == "serve" ? serve(env, words[0]) : call(env, words[0], port, mode == "call-old");
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
