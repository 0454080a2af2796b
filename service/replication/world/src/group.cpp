#include "group.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "lent.hpp"
#include "piccolo/sim/detail/link_time.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/tls/simulated_certificate.hpp"
#include "state/state.hpp"
#include "watched.hpp"

namespace piccolo::replication::detail {
namespace {

using std::chrono::milliseconds;

template <class T, std::size_t Size>
T one_of(const std::array<T, Size>& values, Draws& draws) {
  return values[draws.below(Size)];
}

// Short timeouts and small logs, so that much happens in a short run.
MemberOptions draw_options(const sim::Simulation& sim) {
  Draws draws = sim.random().stream("member options");
  MemberOptions options;
  options.client_port = 7000;
  const Duration wanted =
      one_of<Duration, 3>({milliseconds(100), milliseconds(200), milliseconds(500)}, draws);
  options.leader_timeout = std::max(wanted, 6 * sim::round_trip(sim.links()));
  options.heartbeat = options.leader_timeout / one_of(std::array{3, 4, 5}, draws);
  options.log_bytes = one_of<std::uint64_t, 5>({500, 1'000, 2'000, 8'000, 100'000}, draws);
  options.compare_interval = options.leader_timeout * one_of(std::array{1, 2, 8}, draws);
  if (draws.chance(1, 4))
    options.session_timeout = options.leader_timeout * one_of(std::array{3, 6}, draws);
  if (draws.chance(1, 8)) options.sessions_max = 2;
  return options;
}

}  // namespace

Group::Group(sim::Simulation& sim, sim::ConsensusChecks& checks, Referee& referee, bool has_old)
    : MemberMachines(sim, checks), simulation_(sim), checks_(checks), referee_(referee) {
  constexpr std::uint16_t member_port = 7001;
  const auto nodes = static_cast<std::size_t>(sim.parameters().count("nodes"));
  const bool uses_tls = sim.parameters().count("tls") > 0;
  uses_names_ = sim::enabled_faults(sim.scenario()).has(FaultKind::new_address) ||
                sim.random().stream("names").chance(1, 5);
  MemberOptions options = draw_options(sim);
  for (std::size_t node = 0; node < nodes; ++node) {
    const HostId host = sim.add_host(fmt::format("n{}", node + 1));
    options.members.emplace_back(
        uses_names_ ? sim.world().host_name(host) : sim.world().host_address(host).to_string(),
        member_port);
  }
  Draws upgrades = sim.random().stream("upgrades");
  for (std::size_t node = 0; node < nodes; ++node) {
    options.address = options.members[node];
    if (uses_tls)
      options.read_identity = [own = tls::simulated(sim, options.address.host)] { return own; };
    members_.push_back({options, TimePoint::min()});
    add_member(options.address.to_string());
    if (has_old) plan_upgrade(node, upgrades);
  }
  client_options_.attempt_timeout = 2 * options.leader_timeout;
  if (uses_tls)
    client_options_.identity =
        tls::simulated_certificate(sim, {.names = {"client"}, .is_client = true});
  if (sim.is_logging()) {
    sim.note(fmt::format(
        "heartbeats every {}, leader timeout {}, log of {} bytes, at most {} sessions of {}",
        format_duration(options.heartbeat), format_duration(options.leader_timeout),
        options.log_bytes, options.sessions_max, format_duration(options.session_timeout)));
  }
}

void Group::plan_upgrade(std::size_t node, Draws& draws) {
  const Duration faults = simulation_.duration();
  const TimePoint at(draws.between(faults / 8, faults / 4 * 3) + Duration(1));
  members_[node].upgraded_at = at;
  simulation_.world().at(at, [this, node] {
    if (members_[node].is_old) restart(node, milliseconds(10));
  });
}

Task<Result<void>> Group::run(Env& env, std::size_t node, store::StoreObserver* observer) {
  Seat& seat = members_[node];
  seat.is_old = simulation_.world().now() < seat.upgraded_at;
  AnyMember member(env, watched_type(referee_, seat.is_old, node), seat.options, observer);
  const Lent<const AnyMember> lent(seat.running, member);
  co_return co_await member.run();
}

std::optional<Status> Group::status(std::size_t node) const {
  const AnyMember* const member = members_[node].running;
  return member == nullptr ? std::nullopt : std::optional(member->status());
}

std::string Group::complaint_about(const sim::LoggedEntry& committed) {
  if (committed.entry.kind != raft::Entry::Kind::command) return {};
  const std::uint32_t version = version_in(*committed.entry.data);
  if (version <= committed_version_) return {};
  committed_version_ = version;
  for (std::size_t node = 0; node < count(); ++node) {
    const bool is_too_old = members_[node].is_old && referee_.subject(true).type.version < version;
    if (is_too_old && committed.members().find(checks_.member(node).id()) != nullptr)
      return fmt::format("entry {} has version {}, which the member n{} does not know",
                         committed.at.index, version, node + 1);
  }
  return {};
}

std::vector<HostPort> Group::client_addresses() const {
  std::vector<HostPort> addresses;
  addresses.reserve(members_.size());
  for (const Seat& seat : members_)
    addresses.emplace_back(seat.options.address.host, seat.options.client_port);
  return addresses;
}

}  // namespace piccolo::replication::detail
