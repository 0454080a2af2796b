#include "faults/themes.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <utility>

#include "faults/fault_strength.hpp"
#include "faults/fault_targets.hpp"
#include "faults/first_round.hpp"
#include "faults/pacing.hpp"
#include "faults/rules.hpp"
#include "faults/seed_choices.hpp"
#include "faults/subjects.hpp"
#include "faults/suite_seeds.hpp"
#include "faults/tuning.hpp"
#include "faults/victims.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {
namespace table {

using enum FaultKind;
using enum Theme::Target;

constexpr auto every_kind = [] {
  std::array<FaultKind, fault_kinds> kinds{};
  for (std::size_t index = 0; index < fault_kinds; ++index)
    kinds[index] = static_cast<FaultKind>(index);
  return kinds;
}();
constexpr std::array outages{crash, power_loss};
constexpr std::array deposing{crash, power_loss, partition, pause};
constexpr std::array lateness{delay, hold, slow_disk, hup};
constexpr std::array disks{disk_error, full_disk, slow_disk};
constexpr std::array streams{hup,       filter,         refuse,       short_io, names,
                             loss,      delay,          dead_address, throttle, reorder,
                             duplicate, no_descriptors, port_taken};
constexpr std::array clocks{clock_step, clock_drift};
constexpr std::array stops{stop};
constexpr std::array absences{crash, stop, partition, pause};  // as in `tuning::long_outages`

// name, percent, needs, incidents, background, background_one_in, target, phase
constexpr Theme some_kinds{"some kinds", 6, every_kind, &Incidents::mixed, every_kind, 4, network};
constexpr Theme everything{"everything", 6, every_kind, &Incidents::mixed, every_kind};
constexpr Theme connections{"connections", 15, streams, &Incidents::broken_connections,
                            streams,       4,  network};
constexpr Theme disk_errors{"disk errors", 11, disks, &Incidents::disk_errors, {}, 1,
                            untrusted_node};
// docs/reference/random-faults.md has the same table. With this order, seeds 1 to 4 have the four
// most frequent themes, because a slow system gets few seeds.
constexpr std::array themes{
    Theme{"failovers", 22, deposing, &Incidents::failovers, lateness, 3, peers},
    Theme{"long outage",
          7,
          absences,
          &Incidents::long_outage,
          {},
          1,
          network,
          Theme::Phase::of_long_outage},
    Theme{"blackouts", 13, outages, &Incidents::blackouts, {}, 1, untrusted_node},
    Theme{"restarts", 7, outages, &Incidents::restarts, lateness, 4, untrusted_node},
    some_kinds,
    Theme{"deployments", 6, stops, &Incidents::deployments, stops},
    Theme{"schedules", 2},
    connections,
    Theme{"clocks", 5, clocks, &Incidents::clocks, clocks},
    everything,
    disk_errors,
};
constexpr Theme steady{.name = "steady",
                       .needs = every_kind,
                       .background = every_kind,
                       .adapts = false,
                       .tears_pages = false};
constexpr Theme swarm{.name = "swarm",
                      .needs = every_kind,
                      .background = every_kind,
                      .tears_pages = false,
                      .varies_strength = true};
constexpr Theme paced{
    .name = "paced", .needs = streams, .phase = Theme::Phase::of_passes, .adapts = false};
constexpr Theme sweep{
    .name = "sweep", .needs = streams, .phase = Theme::Phase::of_sweep, .adapts = false};
constexpr Theme steady_swarm = [](Theme theme) {
  theme.adapts = steady.adapts;
  return theme;
}(swarm);

constexpr std::uint64_t percent_of_seed_1 = 10;
constexpr std::uint64_t aimed_everything_one_in = 3;  // of the seeds, if the user aims all kinds

}  // namespace table

// Multiples of the golden ratio spread evenly, also for every Nth seed, as in a shard.
const Theme& theme_at(std::uint64_t seed, const SystemTraits& traits) {
  std::uint64_t sum = 0;
  for (const Theme& theme : table::themes) sum += theme.can_affect(traits) ? theme.percent : 0;
  const std::uint64_t step = scale_to((seed - 1) * golden_gamma, sum);
  std::uint64_t percent = (table::percent_of_seed_1 + step) % sum;
  for (const Theme& theme : table::themes) {
    if (!theme.can_affect(traits)) continue;
    if (percent < theme.percent) return theme;
    percent -= theme.percent;
  }
  return table::everything;
}

bool is_enabled(const Theme& theme, const FaultSet& kinds) {
  return theme.needs.empty() ||
         std::ranges::any_of(theme.needs, [&kinds](FaultKind each) { return kinds.has(each); });
}

// A world can give the name `busiest` to a host.
bool has_line(const Fault& fault, const FaultScene& scene) {
  return std::ranges::all_of(fault.subjects, [&](std::uint32_t subject) {
    return is_id(subject) || find_aim(subject_name(subject, fault, scene), scene) == subject;
  });
}

// An error of a disk often shows only after a restart.
bool belongs_to(const Theme& theme, FaultKind kind) {
  const auto has = [](auto kinds, FaultKind each) { return std::ranges::count(kinds, each) > 0; };
  return theme.phase != Theme::Phase::brief || has(theme.needs, kind) ||
         (has(table::disks, theme.needs.front()) && has(table::outages, kind));
}

// Without random numbers, so that the other faults stay the same.
void stall_instead_of_some_pauses(std::vector<Fault>& faults) {
  for (Fault& fault : faults) {
    const std::uint64_t key = mix(static_cast<std::uint64_t>(fault.at.count()), site_hash("stall"));
    if (fault.kind != FaultKind::pause || key % tuning::stalls.one_in != 0) continue;
    fault.form = PauseForm::of_thread;
    fault.amount = static_cast<std::int64_t>(1 + mix64(key) % tuning::stalls.calls_max);
    fault.lasting = std::max(fault.lasting, tuning::stalls.shortest);
  }
}

std::vector<Fault> draw_incidents(const SeedChoices& choices, const FaultScene& scene) {
  Incidents incidents(scene, choices.tempo, choices.outage, choices.enabled, choices.of_incidents);
  (incidents.*choices.theme->incidents)();
  std::vector<Fault> faults = incidents.take();
  for (const Theme* const side : choices.side_themes) {
    Incidents more(scene, choices.tempo, choices.outage, choices.enabled,
                   choices.random.stream("side theme", site_hash(side->name)));
    (more.*side->incidents)();
    std::ranges::move(more.take(), std::back_inserter(faults));
  }
  if (choices.spares_callers) {
    for (const Fault& each : std::exchange(faults, {}))
      std::ranges::move(without_callers(each, scene), std::back_inserter(faults));
  }
  for (Fault& each : faults) avoid_trusted(each, scene);
  if (scene.runs_programs && choices.theme->incidents != &Incidents::paused_client)
    stall_instead_of_some_pauses(faults);
  return faults;
}

}  // namespace

bool is_left_to_incidents(FaultKind kind, const FaultProfile& profile) {
  const KindProfile& own = profile.of(kind);
  const bool has_times =
      own.rate || own.from.count() > 0 || own.until != Duration::max() || own.longest.count() > 0;
  return !has_times && own.form.empty() && aim_of(kind, profile) == FaultAim();
}

const Theme& theme_of(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile,
                      const SystemTraits& traits) {
  if (profile.swarm) return profile.steady ? table::steady_swarm : table::swarm;
  if (profile.steady) return table::steady;
  // Incidents would not follow the user's aim.
  if (profile.aim != FaultAim()) {
    const bool uses_all =
        kinds.by_name() || !profile.aim.probe.empty() || seed % table::aimed_everything_one_in == 0;
    return uses_all ? table::everything : table::some_kinds;
  }
  if (Pacing::is_possible(kinds, profile, traits)) {
    const auto [kind, number] = SuiteSeed::of(seed);
    if (kind == SuiteSeed::Kind::sweep && Pacing::can_sweep(kinds, profile, traits))
      return table::sweep;
    if (kind != SuiteSeed::Kind::other) return table::paced;
    seed = number + 1;  // so that the other themes come in their usual order
  }
  if (const Theme* const trial = theme_of_first_round(seed, kinds, traits)) return *trial;
  // Without side themes, a single node needs the many kills of `failovers`.
  SystemTraits assumed = traits;
  assumed.has_several_nodes |= kinds.by_name();
  const Theme& theme = theme_at(seed, assumed);
  if ((kinds.by_name() || kinds.is_list_of_families()) &&
      (theme.needs.empty() || theme.name == table::some_kinds.name))
    return table::everything;
  return is_enabled(theme, kinds) ? theme : table::everything;
}

std::vector<const Theme*> side_themes_of(const Theme& theme, const FaultSet& kinds,
                                         const FaultProfile& profile, const SystemTraits& traits) {
  std::vector<const Theme*> sides;
  if (traits.has_several_nodes || kinds.by_name() || profile.aim != FaultAim() ||
      theme.incidents == nullptr || theme.phase != Theme::Phase::usual)
    return sides;
  for (const Theme* const each : {&table::connections, &table::disk_errors}) {
    if (each->name != theme.name && each->can_affect(traits) && is_enabled(*each, kinds))
      sides.push_back(each);
  }
  return sides;
}

Duration longest_wait_for_work(const Theme& theme, const FaultScene& scene) noexcept {
  const bool is_hurried = scene.runs_programs && theme.phase == Theme::Phase::of_long_outage;
  return std::min(scene.duration / 3,
                  is_hurried ? tuning::long_outages.waits_for_work : Duration::max());
}

void add_incidents(const SeedChoices& choices, const FaultScene& scene, const FaultProfile& profile,
                   std::vector<Fault>& faults) {
  if (choices.theme->incidents == nullptr || scene.duration - 2 * shortest_fault < scene.earliest)
    return;
  for (Fault& fault : draw_incidents(choices, scene)) {
    const bool is_wanted =
        choices.enabled.has(fault.kind) ||
        (gets_unhealed_faults(scene) && choices.enabled.implies_for_programs(fault.kind));
    if (!is_wanted || !is_left_to_incidents(fault.kind, profile)) continue;
    if (fault.at > scene.duration - shortest_fault || !belongs_to(*choices.theme, fault.kind))
      continue;
    fault.lasting = std::min(fault.lasting, scene.duration - fault.at);
    // With a limit, it could take the place of one that is sure to begin.
    const bool is_limited = profile.count_max || profile.of(fault.kind).count_max;
    if (!profile.at_steps || (is_limited && lies_in_wait(fault))) fault.moment.reset();
    const auto collides = [&](const Fault& other) { return contradict(other, fault, scene); };
    if (has_line(fault, scene) && complaint_about(fault, scene).empty() &&
        std::ranges::none_of(faults, collides))
      faults.push_back(std::move(fault));
  }
}

}  // namespace piccolo
