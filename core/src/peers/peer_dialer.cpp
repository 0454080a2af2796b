#include "piccolo/core/detail/peer_dialer.hpp"

#include <algorithm>

#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo::detail {
namespace {

std::optional<Address::Family> only_family(const std::vector<Endpoint>& addresses) noexcept {
  const bool has_v4 = has_family(addresses, Address::Family::v4);
  if (has_v4 == has_family(addresses, Address::Family::v6)) return std::nullopt;
  return has_v4 ? Address::Family::v4 : Address::Family::v6;
}

}  // namespace

Task<Result<Endpoint>> resolve_bind_host(Env& env, const DiscoveryConfig& config) {
  auto found = co_await env.network.resolve(config.bind_host, config.bind_port);
  if (!found) {
    env.log.error("Cannot resolve bind_host [{}]: {}", config.bind_host, in_words(found.error()));
    co_return failure(found.error());
  }
  co_return found->front();
}

// Listing needs a netlink socket, which a sandbox such as systemd's can forbid. A socket can only
// be bound to an address of this machine, unless `ip_nonlocal_bind` allows all, even a reserved
// one.
std::vector<Address> own_addresses(Env& env, std::span<const Endpoint> targets) {
  if (auto listed = env.network.local_addresses()) return *std::move(listed);
  const auto can_bind = [&env](const Address& address) {
    return env.network.bind_datagram(Endpoint(address, 0)).has_value();
  };
  std::vector<Address> own;
  for (const Endpoint& target : targets) {
    const Address address = target.address.canonical();
    const Address reserved = *Address::parse(address.is_v4() ? "240.255.255.254" : "100::1");
    if (can_bind(address) && !can_bind(reserved)) own.push_back(address);
  }
  return own;
}

Result<Listener> bind_first_free(Env& env, Endpoint at, std::uint16_t last_port) {
  for (;;) {
    env.log.info("Binding {}...", at);
    auto listener = env.network.listen(at);
    if (listener) {
      env.log.info("Server bound on {}", listener->local_endpoint());
      return listener;
    }
    if (listener.error() != std::errc::address_in_use || at.port == 0 || at.port >= last_port) {
      env.log.error("Cannot bind {}: {}", at, in_words(listener.error()));
      return listener;
    }
    env.log.warn("Port [{}] taken, trying higher", at.port);
    ++at.port;
  }
}

Task<Result<void>> PeerDialer::connect_and_use(Endpoint target) {
  env_.log.debug("Connecting to external node [{}]...", target);
  auto stream =
      co_await with_timeout(env_.clock, timing_.connect_timeout, env_.network.connect(target));
  if (!stream) {
    env_.log.debug("Connecting to [{}] failed: {}", target, in_words(stream.error()));
    co_return failure(stream.error());
  }
  // The source of a connection is an address of this machine, even if no list has said so.
  const Address source = stream->local_endpoint().address.canonical();
  has_met_self_ = self_.is_self(target, {&source, 1});
  if (has_met_self_) co_return failure(std::errc::connection_refused);
  co_return co_await use(std::move(*stream));
}

// If one of the addresses is our own, the host is this node, and its other addresses lead here too.
bool PeerDialer::any_is_self(std::span<const Endpoint> targets) {
  std::vector<Address> local;
  if (self_.needs_addresses()) local = own_addresses(env_, targets);
  const auto is_own = [&](const Endpoint& each) { return self_.is_self(each, local); };
  const auto own = std::ranges::find_if(targets, is_own);
  if (own == targets.end()) return false;
  const auto other = std::ranges::find_if(targets, [&](const Endpoint& each) {
    return each.address.family() == own->address.family() && !is_own(each);
  });
  if (other != targets.end() && !was_self_) hides_other_node(*other);
  return true;
}

void PeerDialer::release() noexcept {
  claim_.reset();
  doubt_.reset();
}

// The names of other entries that may stand for these addresses.
std::vector<HostPort> PeerDialer::names_in_doubt(const std::vector<Endpoint>& addresses) const {
  const std::optional<Address::Family> family = only_family(addresses);
  if (!family) return {};
  return table_.families().names_in_doubt(*family, host_.port, env_.clock.now().time_since_epoch());
}

// Only an entry that is held up makes these lookups, so that a list with one family needs none.
Task<std::optional<PeerDialer::Attempt>> PeerDialer::claim_after_asking(
    std::vector<Endpoint> addresses) {
  const Address::Family own = addresses.front().address.canonical().family();
  for (const HostPort& name : names_in_doubt(addresses)) {
    const auto found = co_await look_up_family(env_, name, timing_, own);
    if (!found) co_return Attempt::in_doubt;
    table_.families().settle(own, name, *found);
  }
  if (const auto missing = families_.missing(env_.clock.now())) {
    const auto found = co_await look_up_family(env_, host_, timing_, *missing);
    if (!found) co_return claim(addresses);
    addresses.insert(addresses.end(), found->begin(), found->end());
    if (any_is_self(addresses)) co_return Attempt::is_self;
  }
  co_return claim(addresses, Completeness::certain);
}

std::optional<PeerDialer::Attempt> PeerDialer::claim(const std::vector<Endpoint>& addresses,
                                                     Completeness completeness) {
  release();
  const auto is_taken = [this](const Endpoint& each) { return table_.families().is_taken(each); };
  PeerTable::Claim known = table_.claim(addresses);
  if (!known || std::ranges::any_of(addresses, is_taken)) return Attempt::claimed;
  if (!names_in_doubt(addresses).empty()) return Attempt::in_doubt;
  const std::optional<Address::Family> missing = families_.missing(env_.clock.now());
  if (completeness == Completeness::unknown && missing && !has_family(addresses, *missing)) {
    FamilyClaims::Claim unknown = table_.families().claim_unknown(
        *missing, host_, families_.missing_until().time_since_epoch());
    if (!unknown) return Attempt::in_doubt;
    doubt_.emplace(std::move(unknown));
  }
  claim_.emplace(std::move(known));
  return std::nullopt;
}

bool PeerDialer::renew_claim(const std::vector<Endpoint>& answer, const Endpoint& remote) {
  families_.add(answer, env_.clock.now());
  if (!claim(families_.addresses())) return true;
  claim_.emplace(table_.claim({&remote, 1}));
  std::vector<Endpoint> others = answer;
  std::erase_if(others, [&remote](const Endpoint& each) {
    return each.address.canonical().family() == remote.address.family();
  });
  return static_cast<bool>(table_.claim(others));
}

// Tries the addresses of the host in turn until one answers.
Task<PeerDialer::Attempt> PeerDialer::try_host() {
  has_met_self_ = false;
  if (is_own_entry()) co_return Attempt::is_self;
  const Answer targets = co_await look_up(env_, host_, timing_);
  release();
  if (!targets) {
    env_.log.debug("Resolving [{}] failed: {}", host_, in_words(targets.error()));
    lookup_failed(targets.error());
    co_return Attempt::failed;
  }
  if (!is_address_) families_.add(*targets, env_.clock.now());
  const std::vector<Endpoint>& known = is_address_ ? *targets : families_.addresses();
  if (any_is_self(known)) co_return Attempt::is_self;
  std::optional<Attempt> refusal = claim(known);
  if (refusal == Attempt::in_doubt) {
    refusal = co_await claim_after_asking(known);
  }
  if (refusal) co_return *refusal;
  resolved(*targets);
  std::error_code error;
  for (const Endpoint& target : *targets) {
    const auto connected = co_await connect_and_use(target);
    if (connected) co_return Attempt::connected;
    if (has_met_self_) co_return Attempt::is_self;
    if (!error) error = connected.error();
  }
  connect_failed(error);
  co_return Attempt::failed;
}

Task<void> PeerDialer::run() {
  RetryDelays backoff(timing_.retry, timing_.retry_max, timing_.retry_jitter_percent,
                      env_.random.stream("node.backoff", site_hash(host_.to_string())));
  bool was_claimed = false;
  bool was_in_doubt = false;
  for (;;) {
    Attempt result = Attempt::failed;
    try {
      result = co_await try_host();
      if (result == Attempt::is_self || result == Attempt::claimed)
        left_out(result == Attempt::is_self);
    } catch (...) {
      handle_failure(env_.failures, std::current_exception());
    }
    if (!keeps_claim_) release();
    if (result == Attempt::is_self && !was_self_) {
      env_.log.info("Not connecting to [{}]: that is this node", host_);
    }
    if (result != Attempt::failed) was_self_ = result == Attempt::is_self;
    // Only once, because two entries of one peer take turns.
    if (result == Attempt::claimed && !std::exchange(was_claimed, true)) {
      env_.log.info("Not connecting to [{}]: it is connected under another name", host_);
    }
    if (result == Attempt::in_doubt && !std::exchange(was_in_doubt, true)) {
      env_.log.info(
          "Not connecting to [{}] yet: it may be connected through the other address family",
          host_);
    }
    // A name may lead to another host later, and so may the address of a forwarder.
    if (result == Attempt::is_self && ((is_address_ && !has_met_self_) || is_own_entry()))
      co_return;
    if (result == Attempt::connected) backoff.reset();
    try {
      const auto slept = co_await env_.clock.sleep_for(backoff.next());
      if (!slept) co_return;
      continue;
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): no memory for the timer
    }
    // At least let the other tasks run.
    const auto yielded = co_await yield();
    if (!yielded) co_return;
  }
}

}  // namespace piccolo::detail
