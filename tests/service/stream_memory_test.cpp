// The streams of a server that has too little memory for all of them.

#include <array>
#include <deque>
#include <optional>
#include <vector>

#include "stream_pair.hpp"

namespace piccolo::service_test::stream_memory {

constexpr std::size_t block_bytes = 100'000;
constexpr rpc::Options small_server{.message_bytes_max = block_bytes + 100,
                                    .memory_bytes_max = 16 * block_bytes};

// A feed whose handler waits before its first message, so that nobody knows yet what it will need.
struct SlowFeed : Feed {
  static constexpr std::string_view name = "SlowFeed";
};

Task<void> slow_feed(Env& env, const SlowFeed& request, rpc::ServerStream<SlowFeed>& stream) {
  Result<void> done = co_await env.clock.sleep_for(0s);
  for (std::size_t number = 0; done && number < request.count; ++number)
    done = co_await stream.send(nth_message(number, request.bytes));
}

template <class Request>
Task<void> unread_streams_wait(Env& env) {
  StreamPair pair(env, small_server);
  pair.server.on_stream<SlowFeed>(std::bind_front(&slow_feed, std::ref(env)));
  Request request;
  request.count = 4;
  request.bytes = block_bytes;
  std::deque<rpc::ClientStream<Request>> unread;
  while (unread.size() < 40) unread.emplace_back(pair.peer, request);
  for (int call = 0; call < 30; ++call) {
    const std::string reply = co_await pair.echo();
    CHECK(reply == "works");
    CHECK(pair.server.memory_bytes() <= small_server.memory_bytes_max);
  }
  CHECK(pair.server.memory_bytes() >= 2 * block_bytes);

  rpc::Peer other(env, HostPort("127.0.0.1", pair.local.port));
  pair.peers.spawn(other.run());
  rpc::ClientStream of_other(other, request);
  std::string end = co_await read_all(of_other, block_bytes);
  CHECK(end == "4 end_of_stream");

  // The last one first, although the earlier ones hold the memory.
  for (; !unread.empty(); unread.pop_back()) {
    end = co_await read_all(unread.back(), block_bytes);
    CHECK(end == "4 end_of_stream");
  }
  co_await pair.finish();
}

BOTH_WORLDS("unread streams stay within the limit, and hold up neither calls nor other clients") {
  co_await unread_streams_wait<Feed>(env);
  co_await unread_streams_wait<SlowFeed>(env);
}

BOTH_WORLDS("a stream that waits for memory ends at its deadline, and in a drain") {
  StreamPair pair(env, small_server, 1ms);
  std::deque<rpc::ClientStream<Feed>> read_once;
  Result<std::string> first = "";
  while (first) {
    const Duration timeout = pair.server.memory_bytes() > 10 * block_bytes ? 20ms : 1h;
    read_once.emplace_back(pair.peer, Feed{9, block_bytes}, timeout);
    first = co_await read_once.back().receive();
  }
  CHECK(outcome(first) == "timed_out");
  CHECK(pair.server.memory_bytes() <= small_server.memory_bytes_max);
  rpc::ClientStream last(pair.peer, Feed{9, block_bytes});
  co_await pair.echo();
  pair.servers.cancel();
  first = co_await last.receive();
  CHECK(outcome(first) == "shutting_down");
  co_await pair.finish();
}

struct CountBlocked {
  static constexpr std::string_view name = "CountBlocked";
  using Reply = int;
  static auto fields() { return std::tie(); }
};

// A watch is a feed that sends nothing. It must have started before a later call is handled.
Task<void> open_watches(Env& env) {
  for (const std::size_t message_bytes_max : {1UZ << 20U, 64UZ << 20U}) {
    StreamPair pair(env, {.message_bytes_max = message_bytes_max});
    pair.server.on<CountBlocked>([&pair](const CountBlocked&) { return pair.blocked; });
    std::vector<std::vector<Feed>> histories{
        {}, {{1, 900'000}}, {{5, 900'000}, {3, 10}}, {{5, 900'000}, {1, 10}, {1, 10}}};
    for (const std::vector<Feed>& history : histories) {
      for (const Feed& earlier : history) {
        rpc::ClientStream stream(pair.peer, earlier);
        co_await read_all(stream, earlier.bytes);
      }
      co_await pair.echo();
      std::deque<rpc::ClientStream<Feed>> watches;
      while (watches.size() < 300) watches.emplace_back(pair.peer, Feed{0, 0, Feed::Then::block});
      const CountBlocked request;
      const Result<int> started = co_await pair.peer.call(request, 1h);
      CHECK(started.value() >= 300 - 16);  // the tasks of one turn run in any order
      watches.clear();
      co_await pair.echo();
      co_await pair.until_blocked(0);
    }
    co_await pair.finish();
  }
}

TEST_CASE("sim: a guess that the latest messages do not confirm delays no stream") {
  conformance::run(conformance::Backend::sim, open_watches);
}

Task<void> late_feed(Env& env, const SlowFeed& request, rpc::ServerStream<SlowFeed>& stream) {
  co_await env.clock.sleep_for(50ms);
  co_await slow_feed(env, request, stream);
}

Task<void> open_late_feeds(Env& env) {
  StreamPair pair(env, small_server);
  pair.server.on_stream<SlowFeed>(std::bind_front(&late_feed, std::ref(env)));
  const SlowFeed request{{4, block_bytes}};
  std::deque<rpc::ClientStream<SlowFeed>> streams;
  co_await read_all(streams.emplace_back(pair.peer, request), block_bytes);
  while (streams.size() < 40) streams.emplace_back(pair.peer, request);
  co_await env.clock.sleep_for(5s);
  CHECK(pair.server.memory_bytes() >= 2 * block_bytes);
  CHECK(pair.server.memory_bytes() <= small_server.memory_bytes_max);
  streams.clear();
  co_await pair.finish();
}

// A download with a short last block and a trailer.
Task<void> late_download(Env& env, const SlowFeed& request, rpc::ServerStream<SlowFeed>& stream) {
  co_await late_feed(env, request, stream);
  for (int each = 0; each < 2; ++each) co_await stream.send(std::string("end"));
}

Task<void> open_late_downloads(Env& env) {
  StreamPair pair(env, small_server);
  pair.server.on_stream<SlowFeed>(std::bind_front(&late_download, std::ref(env)));
  const SlowFeed request{{4, block_bytes}};
  std::deque<rpc::ClientStream<SlowFeed>> streams;
  streams.emplace_back(pair.peer, request);
  for (int each = 0; each < 6; ++each) {
    const auto message = co_await streams.front().receive();
    CHECK(message.has_value());
  }
  while (streams.size() < 40) streams.emplace_back(pair.peer, request);
  co_await env.clock.sleep_for(5s);
  CHECK(pair.server.memory_bytes() <= small_server.memory_bytes_max);
  streams.clear();
  co_await pair.finish();
}

TEST_CASE("sim: the small end of a download does not refute the guess") {
  conformance::run(conformance::Backend::sim, open_late_downloads);
}

TEST_CASE("sim: a confirmed guess limits unread streams whose handlers begin late") {
  conformance::run(conformance::Backend::sim, open_late_feeds);
}

// 300 bytes on the wire, and 300 KB when it is decoded.
using Batch = std::vector<std::optional<std::array<std::int64_t, 125>>>;
constexpr std::size_t batch_rows = 300;

struct Upload {
  static constexpr std::string_view name = "Upload";
  using ClientMessage = Batch;
  static auto fields() { return std::tie(); }
};

Task<void> hold_batches(RpcPair& pair, const Upload& /*request*/,
                        rpc::ServerStream<Upload>& stream) {
  for (;;) {
    const Result<Batch> batch = co_await stream.receive();
    if (!batch) co_return;
    co_await pair.block();
  }
}

Task<void> upload_batches(Env& env) {
  StreamPair pair(env, small_server);
  pair.server.on_stream<Upload>(std::bind_front(&hold_batches, std::ref(pair)));
  std::deque<rpc::ClientStream<Upload>> uploads;
  while (uploads.size() < 20) uploads.emplace_back(pair.peer, Upload());
  rpc::ClientStream chat(pair.peer, Chat());
  co_await pair.echo();
  const Batch batch(batch_rows);
  for (auto& each : uploads) {
    co_await each.send(batch);
    each.finish();
  }
  co_await env.clock.sleep_for(5s);
  CHECK(pair.blocked == 3);
  CHECK(pair.server.memory_bytes() >= 3 * batch_rows * sizeof(Batch::value_type));
  CHECK(pair.server.memory_bytes() <= small_server.memory_bytes_max);

  // A new stream, a small message and another client do not have to wait.
  {
    const rpc::ClientStream watch(pair.peer, Feed{0, 0, Feed::Then::block});
    co_await env.clock.sleep_for(100ms);
    CHECK(pair.blocked == 4);
  }
  co_await chat.send("small");
  const Result<std::string> echoed = co_await with_timeout(env.clock, 1s, chat.receive());
  CHECK(echoed == "small");
  rpc::Peer other(env, HostPort("127.0.0.1", pair.local.port));
  pair.peers.spawn(other.run());
  co_await uploads.emplace_back(other, Upload()).send(batch);
  uploads.back().finish();
  co_await env.clock.sleep_for(1s);
  CHECK(pair.blocked == 4);

  // The handlers might be waiting for each other.
  co_await env.clock.sleep_for(10s);
  CHECK(pair.blocked == 5);
  CHECK(pair.log.text.contains("delivering it anyway"));

  const TimePoint released = env.clock.now();
  pair.release.set();
  for (auto& each : uploads) {
    const auto end = co_await each.receive();
    CHECK(outcome(end) == "end_of_stream");
  }
  CHECK(env.clock.now() - released < 5s);
  uploads.clear();  // one of them must not outlive `other`
  co_await pair.finish();
}

TEST_CASE("sim: the messages that handlers have received count with their decoded size") {
  conformance::run(conformance::Backend::sim, upload_batches);
}

}  // namespace piccolo::service_test::stream_memory
