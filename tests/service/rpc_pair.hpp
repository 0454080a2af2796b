#pragma once

// A server with a few requests, and a peer that calls it.

#include <stdexcept>
#include <string>
#include <tuple>

#include "piccolo/rpc/rpc.hpp"
#include "support.hpp"

namespace piccolo::service_test {

struct Echo {
  static constexpr std::string_view name = "Echo";
  using Reply = std::string;
  std::string text;
  auto fields() { return std::tie(text); }
};
struct Block {  // until `release`
  static constexpr std::string_view name = "Block";
  using Reply = void;
  std::string ballast;
  auto fields() { return std::tie(ballast); }
};
struct Fill {
  static constexpr std::string_view name = "Fill";
  using Reply = std::string;
  std::size_t bytes = 0;
  auto fields() { return std::tie(bytes); }
};

struct RpcPair {
  explicit RpcPair(Env& env, const rpc::Options& options = {}, Duration grace = 1h)
      : log(env),
        server(log.env, nullptr, options),
        listener(any_port(env)),
        local(listener.local_endpoint()),
        peer(log.env, HostPort("127.0.0.1", local.port)),
        servers(env.executor),
        peers(env.executor) {
    server.on<Echo>([](const Echo& request) { return request.text; });
    server.on<Fill>([](Fill request) { return std::string(request.bytes, 'x'); });
    server.on<Block>([this](const Block&) { return block(); });
    servers.spawn(server.run(std::move(listener), grace));
    peers.spawn(peer.run());
  }

  Task<Result<void>> block() {
    ++blocked;
    changed.notify();
    const Result<void> released = co_await release.wait();
    --blocked;
    changed.notify();
    co_return released;
  }
  Task<void> until_blocked(int count) {
    while (blocked != count) {
      const auto waited = co_await changed.wait();
      if (!waited) throw std::runtime_error("blocked: " + std::to_string(blocked));
    }
  }
  Task<void> call_block(std::string* results, Duration timeout = 1h, std::size_t bytes = 0) {
    const Block request{std::string(bytes, 'x')};
    const auto reply = co_await peer.call(request, timeout);
    *results += outcome(reply) + " ";
  }
  Task<std::string> echo(std::string text = "works") {
    const Echo request{std::move(text)};
    const auto reply = co_await peer.call(request, 1h);
    co_return reply ? *reply : outcome(reply);
  }
  Task<void> finish() {
    release.set();
    co_await cancel_and_join(peers);
    co_await cancel_and_join(servers);
    CHECK(server.connections() + server.open_requests() + server.memory_bytes() == 0);
  }

  Watched log;
  Flag release;
  int blocked = 0;
  Changes changed;
  rpc::Server server;
  Listener listener;
  const Endpoint local;
  rpc::Peer peer;
  Scope servers;
  Scope peers;
};

}  // namespace piccolo::service_test
