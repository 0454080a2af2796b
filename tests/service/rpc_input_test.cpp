// The other side does not follow the protocol.

#include "piccolo/rpc/detail/wire.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::input {

using namespace std::string_literals;
using rpc::detail::Frame;
using rpc::detail::Kind;

std::string hello(std::uint32_t requests = 0, std::uint8_t version = 1) {
  std::string bytes;
  rpc::detail::append_hello(bytes, {version, 3'600'000, 1U << 20U, requests});
  return bytes;
}
std::string bytes_of(const Frame& frame) {
  std::string bytes;
  rpc::detail::append_frame(bytes, frame);
  return bytes;
}
std::string fills(std::size_t count, std::size_t size) {
  const std::string body = rpc::Codec<Fill>::encode({size});
  std::string bytes = hello();
  for (std::size_t id = 1; id <= count; ++id)
    bytes += bytes_of({Kind::request, id, 0, "Fill", body});
  return bytes;
}

// Sends the bytes, and never reads.
Task<void> loses_its_connection(Env& env, rpc::Options options, std::string bytes,
                                std::string reason) {
  RpcPair pair(env, options);
  co_await pair.echo();
  Stream raw = co_await conformance::connect_or_throw(env, pair.local);
  const std::string line =
      fmt::format("warn: Closed the connection from [{}]: {}", raw.local_endpoint(), reason);
  co_await raw.write_text(bytes);
  co_await pair.log.until_logged(line);
  CHECK(pair.server.memory_bytes() <= options.memory_bytes_max);
  const Echo request{"works"};
  const auto reply = co_await pair.peer.insist(request, 1h);
  CHECK(reply == "works");
  // On a busy machine, a short timeout can hit anyone.
  if (options.silence_timeout > 1s) CHECK(!pair.log.text.contains("Lost the connection"));
  co_await pair.finish();
}

BOTH_WORLDS("a client that sends garbage loses only its own connection, with a reason") {
  const std::string request = bytes_of({Kind::request, 1, 0, "Block", "\x80"});
  const std::vector<std::pair<std::string, std::string>> cases{
      {"G", "bad_protocol (it is not using piccolo::rpc"},
      {"\0\0\0\x05hello"s, "bad_protocol"},
      {hello(0, 2), "other_version"},
      {hello(1), "bad_protocol"},
      {hello() + "\xff\xff\xff\xff", "message_too_long"},
      {hello() + "\0\0\0\0"s, "bad_protocol"},
      {hello() + "\0\0\0\1\x63"s, "bad_protocol"},
      {hello() + bytes_of({Kind::reply, 1}), "bad_protocol"},
      {hello() + request + request, "bad_protocol"}};
  for (const auto& [bytes, reason] : cases)
    co_await loses_its_connection(env, rpc::Options(), bytes, reason);
}

BOTH_WORLDS("a client that is silent, or never reads, loses only its own connection") {
  rpc::Options options{.silence_timeout = 200ms};
  co_await loses_its_connection(env, options, "", "peer_silent");
  co_await loses_its_connection(env, options, hello() + "\0\1\0\0"s, "peer_silent");
  co_await loses_its_connection(env, options, fills(30, 1'000'000), "peer_not_reading");
  options.memory_bytes_max = std::size_t{4} << 20U;
  co_await loses_its_connection(env, options, fills(30, 1'000'000), "peer_not_reading");
}

Task<void> answer_with(Listener* listener, std::string bytes) {
  Stream stream = co_await conformance::accept_or_throw(listener);
  co_await stream.write_text(hello(1));
  co_await stream.read_message();
  co_await stream.read_message();
  co_await stream.write_text(bytes);
  for (Result<std::string> got; got;) got = co_await stream.read_message();
}

BOTH_WORLDS("a peer survives whatever its server answers") {
  const std::vector<std::array<std::string, 3>> cases{
      {"", "connection_reset", "peer_silent"},
      {"\xff\xff\xff\xff", "connection_reset", "message_too_long"},
      {bytes_of({Kind::request, 1}), "connection_reset", "bad_protocol"},
      {bytes_of({Kind::goodbye, 0}), "shutting_down", "shutting_down"},
      {bytes_of({Kind::reply, 9}) + bytes_of({.kind = Kind::error, .id = 1, .code = 999}),
       "handler_failed", "Connected"},
      {bytes_of(
           {.kind = Kind::error, .id = 1, .origin = rpc::detail::Origin::posix, .code = ENOTCONN}),
       "handler_failed", "Connected"}};
  for (const auto& [bytes, error, reason] : cases) {
    Watched watched(env);
    Listener listener = any_port(env);
    const rpc::Options options{.silence_timeout = bytes.empty() ? 1s : 3600s};
    rpc::Peer peer(watched.env, HostPort("127.0.0.1", listener.local_endpoint().port), nullptr,
                   options);
    Scope scope(env.executor);
    scope.spawn(answer_with(&listener, bytes));
    scope.spawn(peer.run());
    const auto reply = co_await peer.call(Fill(), 1h);
    CHECK(outcome(reply) == error);
    co_await watched.until_logged(reason);
    co_await cancel_and_join(scope);
  }
}

}  // namespace piccolo::service_test::input
