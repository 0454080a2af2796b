// A small request can decode to a huge object. Decoding must stay within `memory_bytes_max`.

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <queue>
#include <vector>

#include "piccolo/rpc/streams.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::decoded_requests {

constexpr rpc::Options small_server{
    .message_bytes_max = 100'000, .memory_bytes_max = 1'000'000, .shed_load = false};

// An empty slot is one byte on the wire, and 1,000 bytes in memory.
using Slot = std::optional<std::array<char, 999>>;
using Shelves = std::vector<std::vector<Slot>>;

// The size of these only shows bit by bit while they are decoded.
Shelves shelves_of(std::size_t kilobytes) {
  Shelves shelves(kilobytes / 10, std::vector<Slot>(10));
  return shelves;
}

template <class Content>
struct Put {
  static constexpr std::string_view name = "Put";
  using Reply = void;
  Content content;
  auto fields() { return std::tie(content); }
};
struct Upload {
  static constexpr std::string_view name = "Upload";
  using ClientMessage = Shelves;
  Shelves content;
  auto fields() { return std::tie(content); }
};
struct Get {
  static constexpr std::string_view name = "Get";
  using Reply = Shelves;
  static auto fields() { return std::tie(); }
};

template <class Content>
Task<std::string> outcome_of_put(Env& env, Content content) {
  RpcPair pair(env, small_server);
  pair.server.on<Put<Content>>([](const Put<Content>&) {});
  const Put<Content> request{std::move(content)};
  const Result<void> reply = co_await pair.peer.call(request, 1h);
  CHECK(reply.has_value() != pair.log.text.contains("decodes to more than `memory_bytes_max`"));
  co_await pair.finish();
  co_return outcome(reply);
}

BOTH_WORLDS("a request may not decode to more than the server's memory") {
  std::string result = co_await outcome_of_put(env, shelves_of(950));
  CHECK(result == "ok");
  result = co_await outcome_of_put(env, shelves_of(1050));
  CHECK(result == "bad_request");
  result = co_await outcome_of_put(env, std::vector<std::deque<int>>(3000));
  CHECK(result == "bad_request");
  result = co_await outcome_of_put(env, std::queue<Slot>(std::deque<Slot>(600)));
  CHECK(result == "bad_request");
  result = co_await outcome_of_put(env, std::vector<std::string>(90'000));
  CHECK(result == "bad_request");
}

BOTH_WORLDS("a reply may decode to `decoded_bytes_max`") {
  for (const std::size_t limit : {1'000'000UZ, 3'000'000UZ}) {
    RpcPair pair(env);
    pair.server.on<Get>([](const Get&) { return shelves_of(2000); });
    const rpc::Options options{.memory_bytes_max = 1'000'000, .decoded_bytes_max = limit};
    rpc::Peer client(env, HostPort("127.0.0.1", pair.local.port), nullptr, options);
    Scope running(env.executor);
    running.spawn(client.run());
    const Get request;
    const Result<Shelves> reply = co_await client.call(request, 1h);
    CHECK(outcome(reply) == (limit == 1'000'000 ? "reply_too_long" : "ok"));
    co_await cancel_and_join(running);
    co_await pair.finish();
  }
}

// Its handlers hold their requests for a second.
struct Holder {
  explicit Holder(Env& env) : pair(env, small_server) {
    pair.server.on<Put<Shelves>>([this](const Put<Shelves>& put) { return hold(put.content); });
    pair.server.on_stream<Upload>(
        [this](const Upload& upload, rpc::ServerStream<Upload>&) { return hold(upload.content); });
  }
  Task<void> hold(const Shelves& content) {
    peak = std::max(peak, pair.server.memory_bytes());
    kilobytes += 10 * content.size();
    co_await pair.log.env.clock.sleep_for(1s);
  }
  Task<void> send(std::size_t size, bool as_stream) {
    Result<void> end;
    if (as_stream) {
      const Upload request{shelves_of(size)};
      rpc::ClientStream stream(pair.peer, request, 1h);
      const auto received = co_await stream.receive();
      if (received.error() != Errc::end_of_stream) end = failure(received.error());
    } else {
      const Put<Shelves> request{shelves_of(size)};
      end = co_await pair.peer.call(request, 1h);
    }
    if (!end) errors += outcome(end);
  }

  RpcPair pair;
  std::size_t peak = 0;
  std::size_t kilobytes = 0;
  std::string errors;
};

Task<void> wait_for_room(Env& env) {
  for (const bool as_stream : {false, true}) {
    Holder server(env);
    Scope calls(env.executor);
    for (const std::size_t size : {400UZ, 900UZ, 5000UZ, 300UZ, 800UZ}) {
      calls.spawn(server.send(size, as_stream));
      co_await env.clock.sleep_for(100ms);
    }
    co_await calls.join();
    INFO(as_stream);
    CHECK(server.errors == "bad_request");
    CHECK(server.kilobytes == 400 + 900 + 300 + 800);
    CHECK(server.peak <= small_server.memory_bytes_max);
    co_await server.pair.finish();
  }
}

TEST_CASE("sim: a request waits until there is room for its decoded form") {
  conformance::run(conformance::Backend::sim, wait_for_room);
}

Task<void> give_up_waiting(Env& env) {
  for (const bool as_stream : {false, true}) {
    Holder server(env);
    Scope calls(env.executor);
    calls.spawn(server.send(400, as_stream));
    co_await env.clock.sleep_for(100ms);
    co_await with_timeout(env.clock, 100ms, server.send(900, as_stream));
    co_await calls.join();
    CHECK(server.kilobytes == 400);
    co_await server.pair.finish();
  }
}

TEST_CASE("sim: a request that waits for room can be canceled") {
  conformance::run(conformance::Backend::sim, give_up_waiting);
}

Task<Result<void>> receive_one(const Upload& /*request*/, rpc::ServerStream<Upload>& stream) {
  const Result<Shelves> message = co_await stream.receive();
  if (!message) co_return failure(message.error());
  co_return Result<void>();
}

BOTH_WORLDS("a client's message in a stream may not decode to more than the server's memory") {
  RpcPair pair(env, small_server);
  pair.server.on_stream<Upload>(&receive_one);
  const Upload request;
  rpc::ClientStream stream(pair.peer, request, 1h);
  const Shelves message = shelves_of(1050);
  co_await stream.send(message);
  const auto end = co_await stream.receive();
  CHECK(outcome(end) == "message_too_long");
  co_await pair.finish();
}

}  // namespace piccolo::service_test::decoded_requests
