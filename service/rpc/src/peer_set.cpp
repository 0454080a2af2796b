#include "piccolo/rpc/peer_set.hpp"

#include <fmt/format.h>

#include <optional>
#include <ranges>
#include <string>
#include <vector>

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
            const PeerSet::Each& each, const PeerOptions& options)
      : PeerMember(set, host, name),
        peer_(peer),
        each_(each),
        options_(options),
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
    Peer::Impl& peer = detail::Access::of(peer_);
    peer.set_identities(options_.identity, std::bind_front(&RpcMember::check_server, this));
    const std::error_code why =
        co_await peer.use(std::move(stream), options_.wrap != nullptr, tasks_, opened_);
    has_met_self_ = why == detail::own_identity;
    if (why == detail::wrong_member) keeps_claim_ = false;  // the addresses are another member's
    co_return why;
  }
  std::error_code check_server(const detail::Hello& server) {
    const std::string& own = options_.identity;
    if (!own.empty() && !server.identity.empty()) {
      found_member_ = server.identity;
      if (is_listed() && !piccolo::detail::is_entry_of(server.identity, host_))
        return detail::wrong_member;
      return server.identity == own ? detail::own_identity : std::error_code();
    }
    if (!is_listed()) return {};
    const auto entries =
        std::ranges::to<std::vector<std::string>>(std::views::split(server.entries, ' '));
    const std::optional<HostPort> other = server.identity.empty()
                                              ? other_member(entries, server.instance)
                                              : other_member({&server.identity, 1}, std::nullopt);
    if (!other) return {};
    found_member_ = other->to_string();
    return detail::wrong_member;
  }
  std::string cause_text(const std::error_code& error) const override {
    if (error == detail::wrong_member)
      return fmt::format(
          "the member there is {:?}, so either the name is out of date, or that member's "
          "`identity` must be set to its entry in `hosts`",
          found_member_);
    return PeerMember::cause_text(error).append(detail::explanation_of(error));
  }
  bool is_planned(const std::error_code& error) const noexcept override {
    return is_canceled(error) || error == Error::shutting_down;
  }

  // Calls need not wait for a connection that nobody attempts. While `each` runs, the peer counts
  // as lost instead, because its loop may rely on that wait.
  void left_out(bool is_self) override {
    PeerMember::left_out(is_self);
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
  const PeerOptions& options_;
  const std::function<void()> opened_ = [this] { opened(); };
  std::string found_member_;  // for the log, if the server is the wrong member
  bool runs_each_ = false;
  bool has_joined_again_ = false;
  Scope tasks_;
};

}  // namespace

PeerSet::PeerSet(Env& env, PeerOptions options, const Options& limits)
    : BasicPeerSet(env, std::move(options)), limits_(detail::checked(limits)) {}

// The program may still hold some of the peers.
PeerSet::~PeerSet() {
  owned_tasks_.end_all();
  for (const auto& [address, peer] : peers_) detail::Access::of(*peer).end_forever();
}

Task<void> PeerSet::run(Each each) {
  return owned_tasks_.own(
      list_.run(bound_, std::bind_front(&PeerSet::keep, this, std::move(each))));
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
  RpcMember member(*this, address, name, *peer, each, options_);
  co_await member.keep();
  if (list_.contains(address)) co_return;
  detail::Access::of(*peer).end_forever();
  peers_.erase(address);
}

void PeerSet::write_peers(MetricsWriter& metrics, const MetricsWriter::Labels& labels) const {
  for (const auto& [address, peer] : peers_) {
    if (list_.contains(address) && !left_out_.contains(address))
      rpc::write_metrics(metrics, *peer, labels);
  }
}

}  // namespace piccolo::rpc
