// The streams of a server that has too little memory for all of them.

#include <deque>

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

}  // namespace piccolo::service_test::stream_memory
