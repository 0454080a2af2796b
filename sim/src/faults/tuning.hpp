#pragma once

// The numbers by which a seed chooses its faults. themes.cpp has the share of each theme, and
// kinds/ the values within one fault. A change here gives most seeds other faults.

#include <array>
#include <cstdint>
#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/core/ready_order.hpp"
#include "piccolo/sim/fault_profile.hpp"

namespace piccolo::tuning {

using namespace std::chrono_literals;

struct Chance {
  std::uint64_t times, out_of;
};
struct Tempos {  // a random time, in percent of the seed's tempo
  std::int64_t least, most;
};
struct OfRound {  // a random time, from `round / least` to `round / most`
  std::int64_t least, most;
};
struct Times {  // a random time, of which each doubling is equally likely
  Duration shortest, longest;
};
template <class Option, std::size_t options>
using Weights = std::array<std::pair<Option, std::uint64_t>, options>;

inline bool happens(Chance chance, Draws& draws) noexcept {
  return draws.chance(chance.times, chance.out_of);
}
inline bool happens(Chance chance, Draws&& draws) noexcept { return happens(chance, draws); }

template <class Option, std::size_t options>
Option one_of(const Weights<Option, options>& weights, Draws& draws) noexcept {
  std::uint64_t sum = 0;
  for (const auto& each : weights) sum += each.second;
  auto chosen = weights.begin();
  for (std::uint64_t left = draws.below(sum); left >= chosen->second; ++chosen)
    left -= chosen->second;
  return chosen->first;
}

// ---- a seed ----

inline constexpr struct Seeds {
  // No single order finds all bugs soonest (docs/results/benchmarks.md).
  using enum ReadyOrder::Policy;
  Weights<ReadyOrder::Policy, 3> orders{{{fifo, 1}, {random, 1}, {pct, 2}}};
  std::uint64_t pct_depth_min = 2, pct_depth_max = 4;
  Chance faults_from_start{1, 8};  // the start has bugs, too
  Chance recreates_hosts{1, 2};    // if its theme has crashes
  Chance allows_damage{1, 3};      // damage excuses a node that forgets, and so hides bugs
  Chance heals_subset{1, 2};
  Chance moves_servers{1, 2};   // with the family `moves`
  Chance moves_abruptly{1, 2};  // if it may also kill
  Chance spares_callers{1, 2};  // unless its theme is about restarts
} seeds;

inline constexpr struct FirstRound {
  std::uint64_t first_seed = 2, period = 3;
  Duration phase = 6s;
  Duration client_pause = 4s;  // longer than a short lease
  FaultRate rate{30, 1min};
  std::uint64_t shortest_magnitude = 1;  // so that a fault meets some work
} first_round;

// ---- faults at random times ----

inline constexpr struct Strengths {
  FaultRate base_rate{10, 1min};  // about the mean of the swarm seeds that use a kind
  Chance is_in_swarm{2, 5};
  std::uint64_t rate_doublings = 7;  // in a swarm, from 1 to 128 faults a minute
  std::uint64_t length_magnitudes = 4;
  std::int64_t magnitude_factor = 6;
  Chance is_long{1, 100};  // for most of the run: some bugs need that, but it hides others
} strengths;

inline constexpr struct RandomFaults {
  std::int64_t long_fault_divisor = 2;    // a kind that `lasts_long` takes so much of the time left
  Duration stop_min = 1s, stop_max = 3s;  // until a node is upgraded or recreated
  Chance upgrades_all{1, 2};              // otherwise, versions can stay mixed
  std::int64_t upgrade_divisor = 2;       // a node is down for at most so much of its turn
  Chance restarts_all{1, 2};              // once, if a seed stops nodes
  Duration down_min = 10ms, down_max = 2s, gap_max = 2s;  // of each node in that rolling restart
  Chance moves_all{1, 2};                                 // once, if a seed moves servers
  std::uint64_t tears_one_in = 2;  // the other power losses test the loss of whole pages
  Chance keeps_names{1, 2};        // of those others, for existing programs
  Chance skips_step{1, 2};
  Chance waits_for_anyone{1, 2};  // and not for a probe of its own target
} random_faults;

inline constexpr struct Delays {  // from a step to its fault
  Chance is_short{4, 5};          // otherwise, up to `FaultScene::exchange`
  Chance is_above_zero{1, 2};
  std::uint64_t doublings = 14;  // from 1 us to 8 ms
} delays;

// ---- themes ----

// A round is the time that is left when faults can begin, within these limits.
inline constexpr struct Rounds {
  Duration shortest = 160ms, longest = 30s;
  OfRound tempo{32, 6};
  Tempos first_incident{0, 100};
  Duration soon_min = 16us;
  std::int64_t soon_divisor = 16;
} rounds;

inline constexpr struct Failovers {
  OfRound first_begins{64, 16};
  std::int64_t first_ends_divisor = 4;
  Chance first_isolates{1, 2}, first_pauses{1, 2};  // otherwise it kills
  std::int64_t fastest_tempo_divisor = 48;
  Chance is_hasty{1, 2};  // the next leader often falls before its predecessor has returned
  Tempos first_gap{0, 50}, gap{0, 100}, hasty_period{70, 160};
  Chance has_odd_length{1, 8};
  Tempos length{90, 220}, odd_length{20, 500};
  Chance follower_lags{1, 4};  // and may be elected all the same
  Tempos lag{20, 100}, lag_lead{10, 60};
  std::uint64_t strike_levels = 4;  // a seed adds a strike to 0, 1, 2 or 3 failovers in 4
} failovers;

inline constexpr struct Blackouts {
  Tempos period{100, 300};
  Chance slows_disk{3, 4};  // widens the window between a write and its sync
  OfRound disk_delay{512, 32};
  Chance has_laggard{3, 4};  // it misses the last writes, and returns early
  Tempos slow_disk{100, 200}, lag{60, 120}, lead{5, 40};
  Chance at_step{7, 8};
  Chance is_one_outage{1, 4};               // otherwise, the hosts return at different times
  std::uint32_t separate_outages_max = 64;  // more would make the plan too long to read
  Tempos outage{1, 20}, last_outage{120, 250}, recovery{50, 100};
} blackouts;

enum class Break : std::uint8_t { inside_message, between_messages, kill, late_reply };
inline constexpr struct Connections {
  using enum Break;
  std::int64_t tempo_divisor = 2;
  Tempos period{30, 200};
  Weights<Break, 4> breaks{
      {{inside_message, 3}, {between_messages, 5}, {kill, 2}, {late_reply, 2}}};
  Chance cuts_request{1, 3};  // and not the reply
  Chance resets_inside{1, 2}, resets_between{2, 3};
  std::uint64_t picks = 1'000'000;
  Chance kills_caller{2, 3}, holds_reply{1, 2};
  Tempos cutting{100, 400}, outage{1, 50}, lateness{100, 600};
  Chance at_request{7, 8};  // and not at a reconnection
  std::uint64_t nth_max = 12;
  Chance loses_some{1, 2};  // once in a seed, for good
  Tempos move{10, 200};
} connections;

inline constexpr struct Disks {
  using enum FaultKind;
  Tempos period{50, 250}, length{10, 200};
  Weights<FaultKind, 3> kinds{{{disk_error, 3}, {full_disk, 3}, {slow_disk, 2}}};
  Chance fails_syncs{2, 3}, leaves_pages{2, 3};
  OfRound stall{32, 2};
  Chance hits_used_disk{2, 3}, hits_all_disks{1, 4}, hits_used_files{1, 2};
  Chance deposes_leader{1, 4};  // so that it writes what it seldom writes
  Chance skips_restart{1, 3}, restarts_all{1, 2};
  Chance loses_power_meanwhile{1, 2};  // before a later sync hides what was not stored
  Chance waits_for_use{2, 3}, is_large_write{1, 2};
} disks;

inline constexpr struct Deployments {
  Tempos period{100, 300};
  Chance is_of_leader{1, 3}, at_request{1, 2};
} deployments;

inline constexpr struct LongOutages {
  using enum FaultKind;
  // An outage lasts up to twice as long. Clients keep working meanwhile, so long ones are rare.
  Weights<Duration, 4> shortest{{{10s, 9}, {20s, 4}, {40s, 2}, {80s, 1}}};
  Duration waits_for_work = 3s, begins_within = 2s, calm_min = 3s;
  Weights<FaultKind, 5> kinds{{{crash, 4}, {stop, 2}, {partition, 2}, {pause, 1}, {slow_disk, 2}}};
  Chance is_of_leader{1, 2};  // otherwise of any host that is called
} long_outages;

inline constexpr struct Stalls {
  std::uint64_t one_in = 3;  // of the pauses in the incidents of existing programs
  std::uint64_t calls_max = 32;
  Duration shortest = 1s;
} stalls;

enum class Blow : std::uint8_t { cut_off, pause, kill, clock_step };
inline constexpr struct Restarts {
  using enum Blow;
  Tempos period{50, 200}, length{50, 220};
  Weights<Blow, 3> blows{{{pause, 1}, {cut_off, 2}, {kill, 5}}};
  Chance at_probe{5, 6};  // and not at an operation on files
} restarts;

inline constexpr struct Clocks {
  using enum Blow;
  Tempos period{100, 300}, pause_length{50, 400};
  Chance hits_client{1, 2};
  Weights<Blow, 2> of_clients{{{clock_step, 2}, {pause, 2}}};
  Weights<Blow, 3> of_nodes{{{clock_step, 2}, {pause, 2}, {kill, 1}}};
} clocks;

enum class Incident : std::uint8_t { depose, depose_and_strike, strike, disk, power, stream };
inline constexpr struct Mixed {
  using enum Incident;
  std::uint64_t per_round_min = 2, per_round_max = 6;
  Weights<Incident, 6> incidents{
      {{depose, 2}, {depose_and_strike, 1}, {strike, 3}, {disk, 2}, {power, 1}, {stream, 1}}};
  Tempos leader_outage{50, 300};
} mixed;

enum class SmallFault : std::uint8_t {
  lost_reply,
  lost_request,
  half_reply,
  late_reply,
  late_request,
  silence,
  failed_retries
};
inline constexpr struct Paced {
  using enum SmallFault;
  // A seed has as many passes as fit into this time without faults, like one of another theme.
  Duration calm_phase = 16s, rest = 1s;
  std::uint64_t passes_max = 8, faults_max = 1000;
  // The limit of the fault phase is generous, because the passes end it first.
  std::int64_t slowdown_max = 3;
  Duration time_per_fault = 30s, phase_margin = 2min, phase_max = 12h;
  Duration jitter = 100us;
  std::uint64_t sparse_one_in = 4, sparse_faults = 2, requests_per_case_min = 8;
  Chance only_dependencies{2, 3};
  // The requests of a pass with faults, usually and at most, in percent of one without.
  std::uint64_t requests_percent = 75, requests_percent_max = 150;
  // Short gaps hit a retry, and long ones let a long case get to its end.
  Weights<std::uint64_t, 3> gap_percents{{{25, 2}, {100, 5}, {300, 1}}};
  std::uint64_t gap_min = 3;
  Weights<SmallFault, 7> small_faults{{{lost_reply, 7},
                                       {lost_request, 5},
                                       {half_reply, 1},
                                       {late_reply, 3},
                                       {late_request, 2},
                                       {silence, 1},
                                       {failed_retries, 1}}};
  Chance resets{2, 3};  // otherwise, the connection is closed in an orderly way
  Duration waits_for_message = 10s, waits_for_retries = 60s;
  Times late{500ms, 8s}, silence_lasts{8s, 48s};
  Weights<std::uint64_t, 4> failed_tries{{{3, 2}, {4, 3}, {6, 2}, {11, 1}}};
  std::uint64_t passes_between_outages_max = 4;
  Chance restarts{1, 2}, outage_is_stop{1, 2}, only_pass_has_outage{1, 2};
  Duration restart = 1ms;
  Times short_outage{50ms, 900ms}, long_outage{2s, 32s};
} paced;

inline constexpr struct Sweep {
  std::uint64_t extra_one_in = 4;      // of its seeds have the extra faults
  std::uint64_t planned_percent = 75;  // of the passes of a seed
  // The passes of a seed are limited by the system calls of its suites. CPU time would be more
  // exact, but a run must not depend on it. A request also makes its server work.
  std::uint64_t calls_max = 200'000, calls_per_request = 2, passes_min = 2, passes_max = 12;
  std::uint64_t requests_max = 100'000;  // in a pass
  std::uint32_t retries_max = 12;
  Weights<Duration, 3> silences{{{3s, 1}, {12s, 2}, {40s, 1}}};
} sweep;

// ---- what themes share ----

inline constexpr struct Leaders {
  using enum Blow;
  Chance is_busiest{7, 8};  // in a world without roles
  Weights<Blow, 3> blows{{{cut_off, 5}, {pause, 2}, {kill, 3}}};
  Chance dies_at_step{1, 2};
} leaders;

enum class Cut : std::uint8_t { from_all, from_peers, outgoing, one_way, hold };
inline constexpr struct Outages {
  using enum Cut;
  Chance is_crash{1, 4};               // and no power loss
  std::int64_t shortest_divisor = 64;  // of the tempo, so most are shorter than a failover
  Chance strikes_recovery{1, 4};
  Chance at_recovery_step{1, 2};  // and not soon after the start
  std::uint64_t recovery_nth_max = 6;
  Weights<Cut, 5> cuts{{{from_all, 1}, {from_peers, 4}, {outgoing, 1}, {one_way, 1}, {hold, 1}}};
  Chance cuts_incoming{1, 2};
} outages;

enum class Exposed : std::uint8_t { ack, unsynced_ack, unsynced_send, probe, file };
inline constexpr struct Moments {
  using enum Exposed;
  Weights<Exposed, 5> exposed{
      {{ack, 1}, {unsynced_ack, 4}, {unsynced_send, 1}, {probe, 1}, {file, 1}}};
  std::uint64_t nth_max = 8;
  Chance is_at_once{2, 3};
} moments;

}  // namespace piccolo::tuning
