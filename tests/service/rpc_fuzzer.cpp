// For libFuzzer. A server and a peer each get a hello and then the input, in a simulated world. On
// both, stream 1 is open.

#include <chrono>
#include <cstdint>
#include <string>

#include "piccolo/core/scope.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "piccolo/rpc/streams.hpp"
#include "sample_message.hpp"

namespace piccolo::service_test {
namespace {

using namespace std::chrono_literals;

struct Talk {
  static constexpr std::string_view name = "T";
  using ClientMessage = std::string;
  using ServerMessage = std::string;
  static auto fields() { return std::tie(); }
};

template <class Side>
Task<void> echo_all(const Talk& /*request*/, Side& stream) {
  for (;;) {
    const Result<std::string> message = co_await stream.receive();
    if (!message) co_return;
    co_await stream.send(*message);
  }
}

Task<void> send_after_hello(Result<Stream> stream, std::uint32_t requests, std::string_view input) {
  std::string bytes;
  rpc::detail::append_hello(bytes, {1, 10'000, 1000, requests, rpc::detail::feature_streams});
  if (requests == 0)
    rpc::detail::append_frame(bytes, {rpc::detail::Kind::open, 1, 0, Talk::name, "\x80"});
  // With its first bit, the input has its own hello.
  if (!input.empty() && (static_cast<unsigned char>(input.front()) & 1U) != 0) bytes.clear();
  if (!input.empty()) bytes += input.substr(1);
  co_await stream->write_text(bytes);
  for (Result<std::string> got; got;) got = co_await stream->read_message();
}

Task<void> feed(Env& env, std::string_view input) {
  const rpc::Options options{
      .message_bytes_max = 5000, .requests_per_connection_max = 3, .memory_bytes_max = 20'000};
  const Address loopback = Address::loopback(Address::Family::v4);
  rpc::Server server(env, nullptr, options);
  server.on<Sample>([](Sample request) { return request; });
  rpc::Peer peer(env, HostPort("127.0.0.1", 2), nullptr, options);
  server.on_stream<Talk>(&echo_all<rpc::ServerStream<Talk>>);
  const Talk talk;
  rpc::ClientStream stream(peer, talk);
  auto listener = env.network.listen(2);
  Scope scope(env.executor);
  scope.spawn(server.run(env.network.listen(1).value(), 1s));
  scope.spawn(peer.run());
  scope.spawn(echo_all(talk, stream));
  auto accepted = co_await listener->accept();
  scope.spawn(send_after_hello(std::move(accepted), 1, input));
  const Sample request;
  co_await peer.call(request, 1s);
  auto connected = co_await env.network.connect(Endpoint(loopback, 1));
  co_await send_after_hello(std::move(connected), 0, input);
  scope.cancel();
  co_await scope.join();
  PICCOLO_ASSERT(server.connections() + server.open_requests() + server.memory_bytes() == 0,
                 "the server has lost count");
}

}  // namespace
}  // namespace piccolo::service_test

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace piccolo;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  static_cast<void>(rpc::Codec<service_test::Sample>::decode(input));
  World world(1, WorldOptions());
  const ProcessId process = world.add_process(world.add_host("host"), "fuzzed", [input](Env& env) {
    return service_test::feed(env, input);
  });
  world.start(process);
  PICCOLO_ASSERT(world.run_until_idle() && !world.running(process),
                 "the program has not ended well");
  return 0;
}
