#include "piccolo/core/peer_set.hpp"

#include <algorithm>
#include <stdexcept>

#include "piccolo/core/detail/introduction.hpp"
#include "piccolo/core/detail/name_watch.hpp"
#include "piccolo/core/detail/peer_member.hpp"
#include "piccolo/core/detail/stream_layer.hpp"
#include "piccolo/core/race.hpp"

namespace piccolo {

namespace {

PeerOptions checked_peer_options(PeerOptions options) {
  TimingConfig& timing = options.timing;
  if (std::min({timing.retry, timing.retry_max, timing.connect_timeout, timing.reply_timeout,
                timing.idle_timeout, options.lookup_interval}) <= Duration::zero() ||
      timing.retry_jitter_percent > 100)
    throw std::invalid_argument(
        "PeerOptions: each time must be above 0, and `retry_jitter_percent` at most 100");
  if (options.identity.size() > detail::identity_bytes_max)
    throw std::invalid_argument("PeerOptions: `identity` can have at most 200 bytes");
  timing.retry_max = std::max(timing.retry_max, timing.retry);
  std::set<HostPort> seen;
  std::erase_if(options.discovery.hosts,
                [&seen](const HostPort& each) { return !seen.insert(each).second; });
  return options;
}

// The highest port at which others look for a node on this machine.
Task<std::uint16_t> last_port_to_try(Env& env, const PeerOptions& options, Endpoint first,
                                     std::vector<HostPort> hosts) {
  if (!options.climbs_to_free_port) co_return first.port;
  const std::vector<HostPort>& groups = options.groups;
  if (first.address.is_loopback() || (hosts.empty() && groups.empty())) co_return UINT16_MAX;
  std::uint16_t last = first.port;
  for (const HostPort& each : groups) last = std::max(last, each.port);
  for (const HostPort& each : hosts) {
    if (each.port <= last) continue;
    const detail::Answer found = co_await detail::look_up(env, each, options.timing);
    if (!found) continue;
    const std::vector<Address> local = detail::own_addresses(env, *found);
    Self there;
    there.listening_on(Endpoint(first.address, each.port));
    const auto is_here = [&](const Endpoint& target) { return there.is_self(target, local); };
    if (std::ranges::any_of(*found, is_here)) last = each.port;
  }
  co_return last;
}

Task<Result<Listener>> bind_for_peers(Env& env, const PeerOptions& options,
                                      std::vector<HostPort> hosts) {
  const Result<Endpoint> first = co_await detail::resolve_bind_host(env, options.discovery);
  if (!first) co_return failure(first.error());

  // The lookups can be slow, and are only needed if the port is taken.
  if (Result<Listener> listener = env.network.listen(*first)) {
    env.log.info("Server bound on {}", listener->local_endpoint());
    co_return std::move(listener);
  }
  const std::uint16_t last = co_await last_port_to_try(env, options, *first, std::move(hosts));
  co_return detail::bind_first_free(env, *first, last);
}

// The C library also reports some DNS outages as `host_not_found`.
bool is_passing(const std::error_code& error) noexcept {
  return error == std::errc::address_in_use || error == std::errc::too_many_files_open ||
         error == std::errc::too_many_files_open_in_system || error == Errc::resolve_again ||
         error == Errc::host_not_found;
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
    const Duration limit = std::max<Duration>(timing_.idle_timeout, 2 * step);
    const auto end =
        co_await race(env_.executor, session_(host_, stream), is_silent_for(stream, limit));
    if (end.index() == 0 || !std::get<bool>(end)) co_return std::error_code();
    detail::StreamLayer::close_now(stream);
    co_return std::make_error_code(std::errc::timed_out);
  }

  // Keep-alive does not run while data is unacknowledged, and TCP retransmits for a quarter of an
  // hour. TCP_USER_TIMEOUT would limit that, but it also ends the connection to a slow reader. This
  // returns false if it is canceled.
  Task<bool> is_silent_for(const Stream& stream, Duration limit) {
    const Duration pause = limit / 10;
    for (;;) {
      const Result<void> slept = co_await env_.clock.sleep_for(pause);
      if (!slept) co_return false;
      if (stream.is_open() && stream.backend()->progress().unanswered_for >= limit - pause)
        co_return true;
    }
  }

  const PeerSet::Session& session_;
};

Task<void> keep_stream_member(PeerSet* set, const PeerSet::Session& session, const HostPort& host,
                              const std::string& name) {
  StreamMember member(*set, host, name, session);
  co_await member.run();
}

}  // namespace

PeerOptions::PeerOptions(std::uint16_t port, std::vector<HostPort> hosts)
    : discovery{std::move(hosts), "0.0.0.0", port} {}

BasicPeerSet::BasicPeerSet(Env& env, PeerOptions options)
    : env_(env),
      options_(checked_peer_options(std::move(options))),
      list_(env, options_.discovery.hosts, options_.groups, options_.timing,
            options_.lookup_interval, table_.families()),
      owned_tasks_(env.log, "PeerSet") {
  list_.connected = &connected_;
}

BasicPeerSet::~BasicPeerSet() { owned_tasks_.end_all(); }

std::vector<HostPort> BasicPeerSet::hosts() const { return list_.hosts(); }

std::vector<HostPort> BasicPeerSet::connected() const {
  return {connected_.begin(), connected_.end()};
}

std::optional<HostPort> BasicPeerSet::self() const {
  for (const HostPort& each : hosts()) {
    if (detail::is_entry_of(options_.identity, each)) return each;
  }
  for (const HostPort& each : own_entries_) {
    // With an identity, a listed name that leads here is only out of date.
    if (list_.contains(each) && (options_.identity.empty() || !list_.is_listed(each))) return each;
  }
  return std::nullopt;
}

Task<Result<Listener>> BasicPeerSet::listen() { return owned_tasks_.own(bind_until_canceled()); }

Task<Result<Listener>> BasicPeerSet::bind_until_canceled() {
  for (;;) {
    Result<Listener> listener = co_await bind_for_peers(env_, options_, hosts());
    PICCOLO_ASSERT(!list_.has_started(),
                   "await `listen` of a set of peers before its `run`, or it connects to itself");
    if (listener) {
      self_.listening_on(listener->local_endpoint());
      bound_ = listener->local_endpoint().address;
      introduction_ = std::make_shared<detail::Introduction>(env_, list_, options_.identity,
                                                             listener->local_endpoint());
      detail::Introduction::attach(*listener, introduction_);
    }
    if (listener || !is_passing(listener.error())) co_return std::move(listener);
    if (listener.error() == std::errc::address_in_use)
      env_.log.warn("Waiting for a free port{}",
                    options_.climbs_to_free_port
                        ? "; to use a higher one, list it in `hosts`"
                        : "; give each member of a machine its own `bind_port`");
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

PeerSet::PeerSet(Env& env, PeerOptions options) : BasicPeerSet(env, std::move(options)) {}

Task<void> PeerSet::run(Session session) {
  if (!session) throw std::invalid_argument("PeerSet::run needs a function for its connections");
  return owned_tasks_.own(
      list_.run(bound_, std::bind_front(&keep_stream_member, this, std::move(session))));
}

}  // namespace piccolo
