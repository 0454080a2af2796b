#include <algorithm>
#include <exception>
#include <new>
#include <utility>
#include <vector>

#include "piccolo/core/detail/peer_dialer.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/parts.hpp"

namespace piccolo {
namespace {

// A peer with the same configuration closes a connection after its idle timeout. Its clock may be
// faster than ours.
bool is_idle_close(const PeerEnd& end, Duration lasted, const TimingConfig& timing) {
  return end == Errc::end_of_stream && lasted >= timing.idle_timeout - timing.idle_timeout / 8;
}

// Starts a task that uses the stream, and waits until that task reports its end.
Task<Result<void>> run_peer(Env& env, Stream stream, NodeState& node) {
  const Endpoint peer = stream.remote_endpoint();
  const TimePoint start = env.clock.now();
  Mailbox<PeerEnd> mailbox(1);
  Scope scope(env.executor);
  scope.spawn(node.parts.talk(env, std::move(stream), node, mailbox));
  const auto end = co_await mailbox.receive();
  if (end && *end) env.log.debug("Remote connection failed, sleep and try to reconnect...");
  if (end) {
    const bool was_idle = is_idle_close(*end, env.clock.now() - start, node.config.timing);
    node.peer_log.ended(env.log, peer, *end, was_idle);
  }
  co_await scope.join();
  co_return Result<void>();
}

class EchoDialer final : public detail::PeerDialer {
 public:
  EchoDialer(Env& env, HostPort host, NodeState& node)
      : PeerDialer(env, std::move(host), node.config.timing, node.config.lookup_interval, node.self,
                   node.peers),
        node_(node) {}

 private:
  Task<Result<void>> use(Stream stream) override {
    return run_peer(env_, std::move(stream), node_);
  }
  void lookup_failed(const std::error_code& error) override {
    node_.peer_log.lookup_failed(env_.log, host_, error);
  }
  void resolved(std::span<const Endpoint> addresses) override {
    node_.peer_log.resolved(env_.log, host_, addresses);
  }
  void connect_failed(const std::error_code& error) override {
    node_.peer_log.connect_failed(env_.log, host_, error);
  }

  NodeState& node_;
};

}  // namespace

Task<void> discover_peer(Env& env, HostPort host, NodeState& node) {
  EchoDialer dialer(env, host, node);
  co_await dialer.run();
  node.peer_log.forget(host);
}

}  // namespace piccolo
