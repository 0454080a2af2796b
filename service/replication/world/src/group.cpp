#include "group.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <utility>

#include "lent.hpp"
#include "member/restore.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/replication/world.hpp"
#include "piccolo/sim/detail/link_time.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/tls/simulated_certificate.hpp"
#include "state/state.hpp"
#include "watched.hpp"

namespace piccolo::replication::detail {
namespace {

using std::chrono::milliseconds;

constexpr std::uint16_t client_port = 7000;
constexpr std::uint16_t member_port = 7001;

template <class T, std::size_t Size>
T one_of(const std::array<T, Size>& values, Draws& draws) {
  return values[draws.below(Size)];
}

// Short timeouts and small logs, so that much happens in a short run.
MemberOptions draw_options(const sim::Simulation& sim) {
  Draws draws = sim.random().stream("member options");
  MemberOptions options;
  options.client_port = client_port;
  const Duration wanted =
      one_of<Duration, 3>({milliseconds(100), milliseconds(200), milliseconds(500)}, draws);
  options.leader_timeout = std::max(wanted, 6 * sim::round_trip(sim.links()));
  options.heartbeat = options.leader_timeout / one_of(std::array{3, 4, 5}, draws);
  options.log_bytes = one_of<std::uint64_t, 5>({500, 1'000, 2'000, 8'000, 100'000}, draws);
  options.compare_interval = options.leader_timeout * one_of(std::array{1, 2, 8}, draws);
  if (draws.chance(1, 4))
    options.session_timeout = options.leader_timeout * one_of(std::array{3, 6}, draws);
  if (draws.chance(1, 8)) options.sessions_max = 2;
  if (draws.chance(1, 12)) options.session_bytes_max = 8;
  return options;
}

bool uses_names(const sim::Simulation& sim) {
  return sim::enabled_faults(sim.scenario()).has(FaultKind::new_address) ||
         sim.random().stream("names").chance(1, 5);
}

// Member N has the host N.
std::vector<HostPort> addresses_of(sim::Simulation& sim, std::uint16_t port) {
  std::vector<HostPort> addresses;
  const bool has_names = uses_names(sim);
  for (HostId host = 0; std::cmp_less(host, sim.parameters().count("nodes")); ++host) {
    addresses.emplace_back(
        has_names ? sim.world().host_name(host) : sim.world().host_address(host).to_string(), port);
  }
  return addresses;
}

void shuffle(std::vector<HostPort>& addresses, Draws& draws) {
  for (std::size_t left = addresses.size(); left > 1; --left)
    std::swap(addresses[left - 1], addresses[draws.below(left)]);
}

}  // namespace

Group::Group(sim::Simulation& sim, sim::ConsensusChecks& checks, Referee& referee,
             TimeChecks& times, bool has_old)
    : MemberMachines(sim, checks),
      simulation_(sim),
      checks_(checks),
      referee_(referee),
      times_(times),
      has_old_(has_old),
      has_old_format_(sim.parameters().count("old-format") > 0),
      uses_names_(uses_names(sim)) {
  const auto nodes = static_cast<std::size_t>(sim.parameters().count("nodes"));
  MemberOptions options = draw_options(sim);
  for (std::size_t node = 0; node < nodes; ++node) sim.add_host(fmt::format("n{}", node + 1));
  const std::vector<HostPort> addresses = addresses_of(sim, member_port);
  options.members = addresses;
  Draws upgrades = sim.random().stream("upgrades");
  Draws orders = sim.random().stream("orders");
  const bool are_orders_different = !has_old_format_ && orders.chance(1, 2);
  for (std::size_t node = 0; node < nodes; ++node) {
    options.address = addresses[node];
    if (are_orders_different) shuffle(options.members, orders);
    if (sim.parameters().count("tls") > 0) {
      options.read_identity = [own = tls::simulated(sim, options.address.host)] { return own; };
      options.administrators = {"client"};  // all clients of the world have this name
    }
    members_.push_back({options});
    add_member(options.address.to_string());
    if (has_old || has_old_format_) plan_upgrade(node, upgrades);
  }
  client_addresses_ = members_of(sim);
  client_options_ = client_options_of(sim);
  const MemberOptions usual;
  if (options.sessions_max == usual.sessions_max &&
      options.session_bytes_max == usual.session_bytes_max)
    referee.expect_sessions_to_last(options.session_timeout);
  if (sim.is_logging()) {
    sim.note(fmt::format(
        "heartbeats every {}, leader timeout {}, log of {} bytes, at most {} sessions of {}",
        format_duration(options.heartbeat), format_duration(options.leader_timeout),
        options.log_bytes, options.sessions_max, format_duration(options.session_timeout)));
  }
}

void Group::plan_upgrade(std::size_t node, Draws& draws) {
  const Duration faults = simulation_.duration();
  Seat& seat = members_[node];
  std::array<TimePoint, 3> times{};
  for (TimePoint& at : times)
    at = TimePoint(draws.between(faults / 8, faults / 4 * 3) + Duration(1));
  if (draws.chance(1, 4)) {
    std::ranges::sort(times);
    seat.released_at = times[2];
    if (draws.chance(1, 2)) seat.back_at = times[1];
  }
  seat.upgraded_at = times[0];
  for (const TimePoint at : {seat.upgraded_at, seat.back_at, seat.released_at}) {
    if (at == TimePoint::min() || at == TimePoint::max()) continue;
    simulation_.world().at(at, [this, node] { restart(node, milliseconds(10)); });
  }
}

MachineType Group::choose_program(std::size_t node) {
  Seat& seat = members_[node];
  const TimePoint now = simulation_.world().now();
  const sim::ConsensusLedger& ledger = checks_.ledger();
  // While a member is out of the group, it holds nothing back.
  const bool can_go_back =
      seat.holds_versions && ledger.asked_to_remove.empty() && ledger.lost.empty();
  seat.is_old =
      now < seat.upgraded_at || (now >= seat.back_at && now < seat.released_at && can_go_back);
  seat.options.hold_versions = !seat.is_old && now < seat.released_at;
  if (!seat.is_old && (!seat.options.hold_versions || committed_version_ == 0))
    seat.holds_versions = false;
  MachineType type = watched_type(referee_, seat.is_old && has_old_, node);
  if (seat.is_old && has_old_format_) type.format = first_format;
  return type;
}

Task<Result<void>> Group::run(Env& env, std::size_t node, store::StoreObserver* observer) {
  if (is_restored() && restore_->node == node && !restore_->backup.empty()) {
    const Result<void> restored = co_await restore_here(env, node);
    if (!restored) co_return restored;
  }
  MachineType type = choose_program(node);
  Seat& seat = members_[node];
  AnyMember member(env, std::move(type), seat.options, is_restored() ? nullptr : observer);
  const Lent<const AnyMember> lent(seat.running, member);
  const Lent<const Clock> clock(times_.clock_of(node), env.clock);
  co_return co_await member.run();
}

std::optional<Status> Group::status(std::size_t node) const {
  const AnyMember* const member = members_[node].running;
  return member == nullptr ? std::nullopt : std::optional(member->status());
}

std::optional<bool> Group::is_divergent(std::size_t node) const {
  const AnyMember* const member = members_[node].running;
  if (member == nullptr || member->machine() == nullptr) return std::nullopt;
  return has_diverged(*member->machine());
}

void Group::check(const sim::LoggedEntry& committed) {
  if (committed.entry.kind != raft::Entry::Kind::command) return;
  const Entry entry = rpc::Codec<Entry>::decode(*committed.entry.data).value();
  std::string complaint = complaint_about_versions(committed, entry.version, entry.format);
  if (!complaint.empty()) return simulation_.violated("versions", std::move(complaint));
  if (entry.format == first_format) return;
  complaint = times_.check_wall_time(entry.time, committed.members().majority());
  if (!complaint.empty()) simulation_.violated("time", std::move(complaint));
}

std::string Group::complaint_about_versions(const sim::LoggedEntry& committed,
                                            std::uint32_t version, std::uint32_t format) {
  if (committed_format_ == 0 && format != newest_format && !has_old_format_)
    return fmt::format("the first command has format {}, although all founders know a newer one",
                       format);
  const bool raises_version =
      has_old_ && version > committed_version_ && version > referee_.subject(true).type.version;
  const bool raises_format = has_old_format_ && format > std::max(committed_format_, first_format);
  committed_version_ = std::max(committed_version_, version);
  committed_format_ = std::max(committed_format_, format);
  for (std::size_t node = 0; node < count() && (raises_version || raises_format); ++node) {
    const Seat& seat = members_[node];
    const bool is_in_the_way = seat.is_old || (seat.holds_versions && seat.options.hold_versions);
    if (!is_in_the_way || committed.members().find(checks_.member(node).id()) == nullptr) continue;
    return fmt::format("entry {} has {} {}, which the member n{} {}", committed.at.index,
                       raises_version ? "version" : "format", raises_version ? version : format,
                       node + 1, seat.is_old ? "does not know" : "holds back");
  }
  return {};
}

// ---- a restore ----

void Group::restore(std::string backup, std::size_t steps, Duration after) {
  restore_ = {std::move(backup), healthy().front()};
  World& world = simulation_.world();
  world.at(world.now() + after, [this, steps] {
    if (is_over()) return;
    simulation_.note(fmt::format(
        "the administrator deletes the files of all members, and restores a backup on n{}",
        restore_->node + 1));
    restore_->has_begun = true;
    referee_.restored(steps);
    for (std::size_t node = 0; node < count(); ++node) wipe(node);
  });
}

Task<Result<void>> write_backup(Storage& storage, const std::string* content) {
  Result<void> done = co_await storage.create_folder("snapshots");
  if (!done) co_return done;
  Result<File> file = co_await storage.open(store::ServerFiles::backup_path, OpenMode::create_new);
  if (!file) co_return failure(file.error());
  co_return co_await file->write_at(0, std::as_bytes(std::span(*content)));
}

Task<Result<void>> Group::restore_here(Env& env, std::size_t node) {
  const Result<void> written = co_await write_backup(env.storage, &restore_->backup);
  if (!written) co_return written;
  const auto type = std::make_shared<const MachineType>(watched_type(referee_, false, node));
  State state(type);
  std::uint64_t last_index = 0;
  const NumberingOptions numbering{.allows_repeats = true};  // faults can set the clocks wrong
  Task<std::string> restoring =
      restore_backup(env, std::string(type->name), address(node), numbering, &state, &last_index);
  const std::string complaint = co_await std::move(restoring);
  const Fiber* const fiber = co_await this_fiber();
  if (fiber->cancel_requested()) co_return failure(std::errc::operation_canceled);
  if (!complaint.empty()) simulation_.violated("backup", "a backup " + complaint);
  restore_->backup.clear();
  co_return Result<void>();
}

}  // namespace piccolo::replication::detail

namespace piccolo::replication {

std::vector<HostPort> members_of(sim::Simulation& sim) {
  return detail::addresses_of(sim, detail::client_port);
}

ClientOptions client_options_of(sim::Simulation& sim) {
  ClientOptions options;
  options.attempt_timeout = 2 * detail::draw_options(sim).leader_timeout;
  if (sim.parameters().count("tls") > 0)
    options.identity = tls::simulated_certificate(sim, {.names = {"client"}, .is_client = true});
  return options;
}

}  // namespace piccolo::replication
