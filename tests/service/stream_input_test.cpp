// The other side of a stream is older, or does not follow the protocol.

#include "piccolo/net_sim/world.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "stream_pair.hpp"

namespace piccolo::service_test::stream_input {

using namespace std::string_literals;
using rpc::detail::Frame;
using rpc::detail::Kind;

std::string bytes_of(const rpc::detail::Hello& hello, const std::vector<Frame>& frames) {
  std::string bytes;
  rpc::detail::append_hello(bytes, hello);
  for (const Frame& each : frames) rpc::detail::append_frame(bytes, each);
  return bytes;
}

Task<void> play_server(Listener* listener, std::string bytes) {
  Stream stream = co_await conformance::accept_or_throw(listener);
  co_await stream.write_text(bytes);
  for (Result<std::string> got; got;) got = co_await stream.read_message();
}

BOTH_WORLDS("an older or broken server never makes a stream look complete") {
  const rpc::detail::Hello old{1, 3'600'000, 1000, 1};
  const rpc::detail::Hello hello{1, 3'600'000, 1000, 1, rpc::detail::feature_streams};
  const auto then_end = [&](const std::string& data) {
    return bytes_of(hello, {{.kind = Kind::data, .id = 1, .body = data}, {Kind::end, 1}});
  };
  const std::vector<std::pair<std::string, std::string>> cases{
      {bytes_of(old, {}), "0 streams_not_supported"},
      {then_end("\0\0\0\1\x40"s), "1 end_of_stream"},
      {then_end("\0\0\0\1\x40\0"s), "1 bad_message"},
      {then_end("\0\0\0\1\7"s), "0 bad_message"},
      {then_end("\7\0\0\0"s), "0 message_too_long"},
      {then_end(std::string(16'385, '\0')), "0 connection_reset"},
      {bytes_of(hello, {{Kind::reply, 1}}), "0 connection_reset"},
      {bytes_of(hello, {{Kind::goodbye, 0}}), "0 shutting_down"},
      {bytes_of(
           hello,
           {{.kind = Kind::error, .id = 1, .origin = rpc::detail::Origin::piccolo, .code = 1}}),
       "0 handler_failed"}};
  for (const auto& [bytes, expected] : cases) {
    Listener listener = any_port(env);
    rpc::Peer peer(env, HostPort("127.0.0.1", listener.local_endpoint().port));
    rpc::ClientStream stream(peer, Feed());
    Scope scope(env.executor);
    scope.spawn(play_server(&listener, bytes));
    scope.spawn(peer.run());
    const std::string end = co_await read_all(stream, 0);
    CHECK(end == expected);
    co_await cancel_and_join(scope);
  }
  CHECK(!rpc::may_have_been_executed(rpc::StreamError::streams_not_supported));
}

BOTH_WORLDS("a stream without a timeout says that its peer does not run") {
  Watched log(env);
  const rpc::Options options{.silence_timeout = 100ms};
  rpc::Peer peer(log.env, HostPort("127.0.0.1", 1), nullptr, options);
  const rpc::ClientStream stream(peer, Feed());
  co_await log.until_logged("spawn `run()`");
  CHECK(!peer.is_connected());
}

BOTH_WORLDS("a client that exceeds its credit, or sends after its end, loses its connection") {
  const std::string request = rpc::Codec<Feed>::encode({0, 0, Feed::Then::block});
  const std::string much(9000, '\0');
  const Frame data{.kind = Kind::data, .id = 1, .body = much};
  const std::array firsts{data, Frame{Kind::end, 1}};
  for (const Frame& first : firsts) {
    StreamPair pair(env);
    Stream raw = co_await conformance::connect_or_throw(env, pair.local);
    const std::string bytes =
        bytes_of({1, 3'600'000, 1000, 0, 1}, {{Kind::open, 1, 0, "Feed", request}, first, data});
    co_await raw.write_text(bytes);
    co_await pair.log.until_logged("bad_protocol");
    co_await pair.finish();
  }
}

Task<void> count_data_frames(Env& env, Feed feed, std::size_t* frames) {
  StreamPair pair(env);
  Stream raw = co_await conformance::connect_or_throw(env, pair.local);
  const std::string request = rpc::Codec<Feed>::encode(feed);
  const std::string bytes =
      bytes_of({1, 3'600'000, 1000, 0, 1}, {{Kind::open, 1, 0, "Feed", request}});
  co_await raw.write_text(bytes);
  co_await raw.read_message();  // the hello
  for (Kind kind = Kind::heartbeat; kind != Kind::end;) {
    const Result<std::string> frame = co_await raw.read_message();
    kind = rpc::detail::parse_frame(frame.value()).value().kind;
    if (kind == Kind::data) ++*frames;
  }
  raw.close();
  co_await pair.finish();
}

// Batching depends on the order of tasks, so this uses that of a real loop.
TEST_CASE("small messages of a stream share frames") {
  const Feed feed{500, 10};  // within the first credit
  std::size_t frames = 0;
  WorldOptions options;
  options.ready_order = ReadyOrder::fifo;
  World world(1, options);
  world.start(world.add_process(world.add_host("n"), "n",
                                [&](Env& env) { return count_data_frames(env, feed, &frames); }));
  CHECK((world.run_until_idle() && !world.running(0)));
  CHECK(frames > 0);
  CHECK(frames <= feed.count / 10);
}

}  // namespace piccolo::service_test::stream_input
