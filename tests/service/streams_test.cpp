// Streams between a peer and a server that both follow the protocol.

#include "stream_pair.hpp"

namespace piccolo::service_test::streams {

using Then = Feed::Then;

Task<void> send_all(rpc::ClientStream<Chat>& stream, std::size_t count, std::size_t bytes) {
  for (std::size_t number = 0; number < count; ++number) {
    const Result<void> sent = co_await stream.send(nth_message(number, bytes));
    REQUIRE(outcome(sent) == "ok");
  }
  stream.finish();
}

Task<void> chat(Env& env, rpc::Peer& peer, std::size_t count, std::size_t bytes) {
  rpc::ClientStream stream(peer, Chat());
  Scope scope(env.executor);
  scope.spawn(send_all(stream, count, bytes));
  const std::string end = co_await read_all(stream, bytes);
  CHECK(end == fmt::format("{} end_of_stream", count));
  co_await scope.join();
  const Result<void> late = co_await stream.send(end);
  CHECK(outcome(late) == "broken_pipe");
}

BOTH_WORLDS("messages of any size arrive in order, on streams that share a connection") {
  StreamPair pair(env);
  Scope scope(env.executor);
  scope.spawn(chat(env, pair.peer, 0, 0));
  scope.spawn(chat(env, pair.peer, 4000, 0));
  scope.spawn(chat(env, pair.peer, 500, 1000));
  scope.spawn(chat(env, pair.peer, 2, (std::size_t{1} << 20U) - 5));
  for (std::size_t bytes = 16'374; bytes < 16'380; ++bytes)
    scope.spawn(chat(env, pair.peer, 3, bytes));
  co_await scope.join();
  co_await pair.finish();
}

BOTH_WORLDS("streams take turns if memory is short") {
  const rpc::Options options{.message_bytes_max = 100'000, .memory_bytes_max = 400'000};
  StreamPair pair(env, options);
  Scope scope(env.executor);
  for (int each = 0; each < 6; ++each) scope.spawn(chat(env, pair.peer, 3, 90'000));
  co_await scope.join();
  co_await pair.finish();
}

BOTH_WORLDS("streams that nobody reads hold up their senders, and no call") {
  const rpc::Options options{.requests_per_connection_max = 1};
  StreamPair pair(env, options);
  std::vector<rpc::ClientStream<Feed>> unread;
  while (unread.size() < 20) unread.emplace_back(pair.peer, Feed{1000, 1000});
  for (int call = 0; call < 30; ++call) {
    const std::string reply = co_await pair.echo();
    CHECK(reply == "works");
  }
  CHECK(pair.sent == unread.size() * 49);  // the first credit, and the sender's buffer
  const std::string end = co_await read_all(unread.back(), 1000);
  CHECK(end == "1000 end_of_stream");
  co_await pair.finish();
}

BOTH_WORLDS("the end of a stream follows its messages, and says whether they were all") {
  StreamPair pair(env);
  const std::vector<std::pair<Feed, std::string>> cases{
      {{40, 1000, Then::succeed}, "40 end_of_stream"},
      {{40, 1000, Then::fail}, "40 permission_denied"},
      {{40, 1000, Then::pass_on_end}, "40 handler_failed"},
      {{40, 1000, Then::raise}, "40 handler_failed"},
      {{1, 2'000'000, Then::succeed}, "0 message_too_long"}};
  for (const auto& [request, expected] : cases) {
    rpc::ClientStream stream(pair.peer, request);
    const std::string end = co_await read_all(stream, request.bytes);
    CHECK(end == expected);
  }
  CHECK(pair.log.exceptions == 1);
  co_await pair.finish();
}

BOTH_WORLDS("a deadline, a destroyed stream and a lost peer each cancel the handler") {
  StreamPair pair(env);
  co_await pair.echo();
  const Feed request{0, 0, Then::block};
  std::optional<rpc::ClientStream<Feed>> stream;
  stream.emplace(pair.peer, request, 50ms);
  std::string end = co_await read_all(*stream, 0);
  CHECK(end == "0 timed_out");
  co_await pair.echo();
  co_await pair.until_blocked(0);

  stream.emplace(pair.peer, request);
  co_await pair.until_blocked(1);
  stream.reset();
  co_await pair.until_blocked(0);

  stream.emplace(pair.peer, request);
  co_await pair.until_blocked(1);
  co_await cancel_and_join(pair.peers);
  co_await pair.until_blocked(0);
  end = co_await read_all(*stream, 0);
  CHECK(end == "0 connection_reset");

  stream.emplace(pair.peer, request);
  end = co_await read_all(*stream, 0);
  CHECK(end == "0 not_connected");
  co_await pair.finish();
}

BOTH_WORLDS("a drain delivers what was sent, and waits for streams that use the grace") {
  StreamPair pair(env);
  rpc::ClientStream upload(pair.peer, Chat{true});
  co_await pair.echo();
  rpc::ClientStream endless(pair.peer, Feed{40, 1000, Then::block});
  co_await pair.until_blocked(1);
  const auto early = co_await with_timeout(env.clock, 1ms, upload.receive());
  CHECK(outcome(early) == "timed_out");
  pair.servers.cancel();
  co_await pair.until_blocked(0);
  std::string end = co_await read_all(endless, 1000);
  CHECK(end == "40 drained");
  co_await send_all(upload, 3, 10);
  end = co_await read_all(upload, 10);
  CHECK(end == "3 end_of_stream");
  co_await pair.servers.join();
  CHECK(!pair.log.text.contains("Canceling"));
  CHECK(rpc::may_have_been_executed(rpc::StreamError::drained));
  co_await pair.finish();
}

BOTH_WORLDS("a stream that nobody reads is cut off after the grace") {
  StreamPair pair(env, rpc::Options(), 20ms);
  rpc::ClientStream stream(pair.peer, Feed{40, 1000, Then::block});
  co_await pair.until_blocked(1);
  co_await cancel_and_join(pair.servers);
  const std::string end = co_await read_all(stream, 1000);
  CHECK(end.ends_with(" connection_reset"));
  co_await pair.finish();
}

struct NumberChat : Chat {
  using ClientMessage = int;
};
struct EchoStream : Chat {
  static constexpr std::string_view name = "Echo";
};
struct Unknown : Chat {
  static constexpr std::string_view name = "Unknown";
};

template <class Request>
Task<void> is_refused(rpc::Peer& peer, std::string error) {
  rpc::ClientStream stream(peer, Request());
  const typename Request::ClientMessage message{};
  co_await stream.send(message);
  const std::string end = co_await read_all(stream, 0);
  CHECK(end == "0 " + error);
}

BOTH_WORLDS("a stream with other types, or beyond a limit, fails alone") {
  const std::array limits{rpc::Options{.streams_per_connection_max = 1},
                          rpc::Options{.streams_max = 1}};
  for (const rpc::Options& options : limits) {
    StreamPair pair(env, options);
    co_await is_refused<NumberChat>(pair.peer, "bad_message");
    co_await is_refused<EchoStream>(pair.peer, "bad_request");
    co_await is_refused<Unknown>(pair.peer, "unknown_request");
    const rpc::ClientStream open(pair.peer, Chat());
    co_await is_refused<Chat>(pair.peer, "overloaded");
    CHECK(!pair.log.text.contains("Lost the connection"));
    co_await pair.finish();
  }
}

}  // namespace piccolo::service_test::streams
