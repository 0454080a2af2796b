#pragma once

// The aimed faults of each theme. They hit the leader or the busiest node, links and files that are
// in use, and the steps at which a program is most exposed.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "faults/fault_strength.hpp"
#include "faults/long_outage.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

namespace tuning {
struct Chance;
struct Tempos;
}  // namespace tuning

// Whether the defaults include connections that die silently, and new addresses. A C++ world has
// to name those.
inline bool gets_unhealed_faults(const FaultScene& scene) noexcept { return scene.runs_programs; }

// About the time of a failover, as the seed guesses it. It is the unit of the times of incidents.
Duration guessed_tempo(const FaultScene& scene, Magnitude tempo) noexcept;

// The theme `failovers` begins with one long outage of the leader, which is over at this time.
// Only its later faults depend on `FaultScene::failover`, so a run can measure that meanwhile.
Duration end_of_first_outage(const FaultScene& scene) noexcept;

inline Duration in_microseconds(Duration time) noexcept {
  return std::chrono::ceil<std::chrono::microseconds>(time);
}

// Ignores the enabled kinds and the user's limits. Faults can also overlap, or come after
// the fault phase.
class Incidents {
 public:
  // `scene` must outlive this.
  Incidents(const FaultScene& scene, Magnitude tempo, LongOutage outage, const FaultSet& enabled,
            Draws draws);

  void failovers();
  void blackouts();
  void broken_connections();
  void disk_errors();
  void restarts();
  void clocks();
  void deployments();
  void long_outage();
  void mixed();
  // Only for the first round.
  void full_disks();
  void dead_connections();
  void long_restart();
  void long_disk_stall();
  void paused_client();

  std::vector<Fault> take() noexcept { return std::move(faults_); }

 private:
  // ---- incidents, which begin at `now_` ----
  void depose_leader(Duration lasting);
  void blackout();
  void lose_all_power(std::optional<Moment> moment, HostId last);
  void break_connection();
  void lose_connections();
  void disk_trouble();
  void fill_disk();
  void stop_node();
  void keep_away(FaultKind kind, bool is_leader);
  void strike_at_rare_step();
  void strike_recovery(const Fault& restart);
  void step_clock();

  // ---- their parts ----
  Fault& add(FaultKind kind, std::vector<std::uint32_t> subjects, Duration lasting);
  Fault& add_outage(std::uint32_t subject);
  HostId add_laggard();
  void wait_for_use(Fault& fault);
  void cut_off(std::uint32_t subject, Duration lasting);
  std::uint32_t leader();
  std::pair<HostId, HostId> link();
  std::uint32_t process_on(HostId host);
  Moment at_step(std::string_view name, std::uint64_t nth_max);
  Moment at_exposed_step();
  bool happens(const tuning::Chance& chance);
  Duration tempos(const tuning::Tempos& range);
  Duration soon();
  // Calls `incident` until the fault phase ends, with a pause in this range after each.
  void repeat(void (Incidents::*incident)(), const tuning::Tempos& period);

  const FaultScene& scene_;
  const LongOutage outage_;
  const FaultSet enabled_;  // only for that one fault
  Draws draws_;  // at most one argument of a call may draw: compilers differ in their order
  const Duration round_;  // the fault phase, or a part of a long one
  Duration tempo_;        // about the time of a failover: measured, or else guessed
  Duration now_;
  std::vector<Fault> faults_;
};

}  // namespace piccolo
