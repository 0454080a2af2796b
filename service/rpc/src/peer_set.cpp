#include "piccolo/rpc/peer_set.hpp"

#include "access.hpp"
#include "errors.hpp"
#include "peer_impl.hpp"
#include "piccolo/core/detail/peer_member.hpp"
#include "piccolo/rpc/metrics.hpp"

namespace piccolo::rpc {

namespace {

class RpcMember final : public piccolo::detail::PeerMember {
 public:
  RpcMember(PeerSet& set, const HostPort& host, const std::string& name, Peer& peer,
            const PeerSet::Each& each, bool is_wrapped)
      : PeerMember(set, host, name),
        peer_(peer),
        each_(each),
        is_wrapped_(is_wrapped),
        tasks_(env_.executor, env_.failures) {}

  Task<void> keep() {
    detail::Access::of(peer_).begin();
    co_await run();
    tasks_.cancel();
    detail::Access::of(peer_).end();
    co_await tasks_.join();
  }

 private:
  Task<std::error_code> converse(Stream& stream) override {
    return detail::Access::of(peer_).use(std::move(stream), is_wrapped_, tasks_, opened_);
  }
  std::string cause_text(const std::error_code& error) const override {
    return PeerMember::cause_text(error).append(detail::explanation_of(error));
  }
  bool is_planned(const std::error_code& error) const noexcept override {
    return is_canceled(error) || error == Error::shutting_down;
  }

  // Calls need not wait for a connection that nobody attempts. While `each` runs, the peer counts
  // as lost instead, because its loop may rely on that wait.
  void left_out() override {
    PeerMember::left_out();
    if (!runs_each_) detail::Access::of(peer_).end();
  }
  void resolved(std::span<const Endpoint> addresses) override {
    PeerMember::resolved(addresses);
    if (Peer::Impl& peer = detail::Access::of(peer_); peer.has_ended()) peer.begin();
  }

  void opened() {
    join();
    if (each_ && !std::exchange(runs_each_, true)) tasks_.spawn(run_each());
    has_joined_again_ = true;
  }

  // It may still have been ending when the peer joined again.
  Task<void> run_each() {
    const Fiber* const fiber = co_await this_fiber();
    while (std::exchange(has_joined_again_, false) && !fiber->cancel_requested()) {
      try {
        co_await each_(host_, peer_);
      } catch (...) {
        handle_failure(env_.failures, std::current_exception());
      }
    }
    runs_each_ = false;
  }

  Peer& peer_;
  const PeerSet::Each& each_;
  const std::function<void()> opened_ = [this] { opened(); };
  const bool is_wrapped_;
  bool runs_each_ = false;
  bool has_joined_again_ = false;
  Scope tasks_;
};

}  // namespace

PeerSet::PeerSet(Env& env, PeerOptions options, const Options& limits)
    : BasicPeerSet(env, std::move(options)), limits_(detail::checked(limits)) {}

Task<void> PeerSet::run(Each each) {
  return list_.run(bound_, std::bind_front(&PeerSet::keep, this, std::move(each)));
}

const std::shared_ptr<Peer>& PeerSet::peer_at(const HostPort& address) {
  if (const auto known = peers_.find(address); known != peers_.end()) return known->second;
  return peers_.emplace(address, std::make_shared<Peer>(env_, address, nullptr, limits_))
      .first->second;
}

std::shared_ptr<Peer> PeerSet::find(const HostPort& address) {
  return list_.contains(address) ? peer_at(address) : nullptr;
}

Task<void> PeerSet::keep(const Each& each, const HostPort& address, const std::string& name) {
  const std::shared_ptr<Peer> peer = peer_at(address);
  RpcMember member(*this, address, name, *peer, each, options_.wrap != nullptr);
  co_await member.keep();
  if (list_.contains(address)) co_return;
  detail::Access::of(*peer).mark_removed();
  peers_.erase(address);
}

void PeerSet::write_peers(MetricsWriter& metrics, const MetricsWriter::Labels& labels) const {
  for (const auto& [address, peer] : peers_) {
    if (list_.contains(address) && !left_out_.contains(address))
      rpc::write_metrics(metrics, *peer, labels);
  }
}

}  // namespace piccolo::rpc
