// Echoes with piccolo::rpc (`rpc`), with a loop on `read_message` (`loop`), or without looking at
// the bytes (`raw`). Also the load of the HTTP servers (`http`), and streams from the client to the
// server (`stream`).

#include "piccolo/rpc/rpc.hpp"

#include <map>
#include <stdexcept>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/serve_connections.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/rpc/streams.hpp"
#include "roles.hpp"

namespace piccolo::bench {
namespace {

using namespace std::chrono_literals;

struct Echo {
  static constexpr std::string_view name = "Echo";
  using Reply = std::string;
  std::string text;
  auto fields() { return std::tie(text); }
};

struct Upload {
  static constexpr std::string_view name = "Upload";
  using ClientMessage = std::string;
  using ServerMessage = std::size_t;  // the bytes of all messages
  static auto fields() { return std::tie(); }
};

Task<void> count_bytes(const Upload& /*request*/, rpc::ServerStream<Upload>& stream) {
  std::size_t bytes = 0;
  for (;;) {
    const auto message = co_await stream.receive();
    if (!message) break;
    bytes += message->size();
  }
  co_await stream.send(bytes);
}

Task<void> echo_messages(Stream stream) {
  for (;;) {
    const auto request = co_await stream.read_message();
    if (!request) co_return;
    co_await stream.write_message(*request);
  }
}

Task<void> echo_bytes(Stream stream) {
  std::vector<std::byte> buffer(65'536);
  for (;;) {
    const auto got = co_await stream.read_some(buffer);
    if (got.value_or(0) == 0) co_return;
    co_await write_all(stream, std::span(buffer).first(*got));
  }
}

Task<void> serve(Env& env, const Role& role) {
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  announce(listener.local_endpoint().port);
  rpc::Server server(env);
  server.on<Echo>([](Echo request) { return std::move(request.text); });
  server.on_stream<Upload>(&count_bytes);
  if (role.kind == "rpc") {
    co_await server.run(std::move(listener), 0s);
  } else {
    auto* const echo = role.kind == "raw" ? &echo_bytes : &echo_messages;
    co_await serve_connections(env, std::move(listener), echo);
  }
}

Task<void> call(Env& env, const Role& role) {
  rpc::Peer peer(env, HostPort("127.0.0.1", role.port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  const Echo request{std::string(role.bytes, 'x')};
  for (int trip = 0; trip < trips_per_connection; ++trip) {
    const auto reply = co_await peer.call(request, 10s);
    if (reply != request.text) throw std::runtime_error("a wrong reply");
  }
  scope.cancel();
  co_await scope.join();
}

Task<void> upload(Env& env, const Role& role) {
  rpc::Peer peer(env, HostPort("127.0.0.1", role.port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  rpc::ClientStream stream(peer, Upload());
  const std::string message(role.bytes, 'x');
  const std::size_t count = messages_per_stream(role.bytes);
  for (std::size_t each = 0; each < count; ++each) co_await stream.send(message);
  stream.finish();
  const auto bytes = co_await stream.receive();
  if (bytes != count * role.bytes) throw std::runtime_error("a wrong count");
  scope.cancel();
  co_await scope.join();
}

Task<void> send_messages(Env& env, const Role& role) {
  auto stream = co_await env.network.connect("127.0.0.1", role.port);
  const std::string request(role.bytes, 'x');
  for (int trip = 0; trip < trips_per_connection; ++trip) {
    co_await stream.value().write_message(request);
    const auto reply = co_await stream->read_message();
    if (reply != request) throw std::runtime_error("a wrong reply");
  }
}

Task<void> get_pages(Env& env, const Role& role) {
  auto stream = co_await env.network.connect("127.0.0.1", role.port);
  for (int trip = 0; trip < trips_per_connection; ++trip) {
    co_await stream.value().write_text("GET /healthz HTTP/1.1\r\nHost: bench\r\n\r\n");
    for (Result<std::string> line; line.value() != "ok";) line = co_await stream->read_line();
  }
}

Task<void> load(Env& env, const Role& role) {
  const std::map<std::string, Task<void> (*)(Env&, const Role&)> clients{
      {"rpc", &call}, {"stream", &upload}, {"loop", &send_messages}, {"http", &get_pages}};
  auto* const client = clients.at(role.kind);
  Scope scope(env.executor);
  for (int each = 0; each < connections; ++each) scope.spawn(client(env, role));
  co_await scope.join();
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  const bench::Role role({argv, static_cast<std::size_t>(argc)});
  RealOptions options;
  options.log_level = LogLevel::error;
  RealWorld world(options);
  world.start(0, [&role](Env& env) {
    return role.port == 0 ? bench::serve(env, role) : bench::load(env, role);
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
