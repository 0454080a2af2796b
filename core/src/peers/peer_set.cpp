#include "piccolo/core/peer_set.hpp"

#include <algorithm>
#include <stdexcept>

#include "piccolo/core/detail/peer_member.hpp"

namespace piccolo {

namespace {

PeerOptions checked_peer_options(PeerOptions options) {
  TimingConfig& timing = options.timing;
  if (std::min({timing.retry, timing.retry_max, timing.connect_timeout, timing.reply_timeout,
                timing.idle_timeout, timing.lookup_interval}) <= Duration::zero() ||
      timing.retry_jitter_percent > 100)
    throw std::invalid_argument(
        "PeerOptions: each time must be above 0, and `retry_jitter_percent` at most 100");
  timing.retry_max = std::max(timing.retry_max, timing.retry);
  std::set<HostPort> seen;
  std::erase_if(options.discovery.hosts,
                [&seen](const HostPort& each) { return !seen.insert(each).second; });
  return options;
}

std::uint16_t last_port_to_try(const Address& own, std::vector<HostPort> listed,
                               const std::vector<HostPort>& groups) {
  listed.insert(listed.end(), groups.begin(), groups.end());
  if (own.is_loopback() || listed.empty()) return UINT16_MAX;
  return std::ranges::max_element(listed, {}, &HostPort::port)->port;
}

bool is_passing(const std::error_code& error) noexcept {
  return error == std::errc::address_in_use || error == std::errc::too_many_files_open ||
         error == std::errc::too_many_files_open_in_system || error == Errc::resolve_again;
}

class StreamMember final : public detail::PeerMember {
 public:
  StreamMember(PeerSet& set, const HostPort& host, const std::string& name,
               const PeerSet::Session& session)
      : PeerMember(set, host, name), session_(session) {}

 private:
  Task<std::error_code> converse(Stream& stream) override {
    constexpr std::uint32_t probes = 4;
    using std::chrono::seconds;
    const seconds step = std::clamp(std::chrono::ceil<seconds>(timing_.idle_timeout / (probes + 1)),
                                    seconds(1), seconds(INT16_MAX));
    const Result<void> watched = stream.set_keep_alive({true, step, step, probes});
    if (!watched) co_return watched.error();
    join();
    co_await session_(host_, stream);
    co_return std::error_code();
  }

  const PeerSet::Session& session_;
};

Task<void> keep_stream_member(PeerSet* set, const PeerSet::Session& session, const HostPort& host,
                              const std::string& name) {
  StreamMember member(*set, host, name, session);
  co_await member.run();
}

}  // namespace

BasicPeerSet::BasicPeerSet(Env& env, PeerOptions options)
    : env_(env),
      options_(checked_peer_options(std::move(options))),
      list_(env, options_.discovery, options_.timing) {}

Task<Result<Listener>> BasicPeerSet::listen() {
  for (;;) {
    const Result<Endpoint> at = co_await detail::resolve_bind_host(env_, options_.discovery);
    PICCOLO_ASSERT(!list_.has_started(),
                   "await `listen` of a set of peers before its `run`, or it connects to itself");
    Result<Listener> listener =
        at ? detail::bind_first_free(
                 env_, *at, last_port_to_try(at->address, hosts(), options_.discovery.groups))
           : failure(at.error());
    if (listener) {
      self_.listening_on(listener->local_endpoint());
      bound_ = at->address;
    }
    if (listener || !is_passing(listener.error())) co_return std::move(listener);
    if (listener.error() == std::errc::address_in_use)
      env_.log.warn("Waiting for a free port; to use a higher one, list it in `hosts`");
    const auto slept = co_await env_.clock.sleep_for(options_.timing.retry_max);
    if (!slept) co_return failure(slept.error());
  }
}

void BasicPeerSet::set_hosts(const std::vector<HostPort>& wanted) {
  const std::set<HostPort> kept(wanted.begin(), wanted.end());
  for (const HostPort& each : hosts()) {
    if (!kept.contains(each)) remove(each);
  }
  for (const HostPort& each : wanted) add(each);
}

void BasicPeerSet::write_metrics(MetricsWriter& metrics,
                                 const MetricsWriter::Labels& labels) const {
  metrics.number("peers_connected", "Peers that are connected.", connected_.size(), labels);
  metrics.number("peer_joins_total", "Connections to peers that were established.", joins_, labels);
  metrics.number("peer_losses_total", "Connections to peers that have ended.",
                 joins_ - connected_.size(), labels);
  write_peers(metrics, labels);
}

Task<void> PeerSet::run(Session session) {
  if (!session) throw std::invalid_argument("PeerSet::run needs a function for its connections");
  return list_.run(bound_, std::bind_front(&keep_stream_member, this, std::move(session)));
}

}  // namespace piccolo
