#include "faults/themes.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "faults/fault_strength.hpp"
#include "faults/fault_targets.hpp"
#include "faults/seed_choices.hpp"
#include "faults/subjects.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {
namespace table {

using enum FaultKind;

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

// name, percent, needs, incidents, background, background_one_in
constexpr Theme some_kinds{"some kinds", 8, every_kind, &Incidents::mixed, every_kind, 4};
constexpr Theme everything{"everything", 6, every_kind, &Incidents::mixed, every_kind};
// docs/reference/random-faults.md has the same table. With this order, seeds 1 to 4 have the four
// most frequent themes, because a slow system gets few seeds.
constexpr std::array themes{
    Theme{"failovers", 26, deposing, &Incidents::failovers, lateness, 3},
    Theme{"blackouts", 16, outages, &Incidents::blackouts},
    Theme{"restarts", 8, outages, &Incidents::restarts, lateness, 4},
    some_kinds,
    Theme{"schedules", 4},
    Theme{"connections", 16, streams, &Incidents::broken_connections, streams, 4},
    Theme{"clocks", 5, clocks, &Incidents::clocks, clocks},
    everything,
    Theme{"disk errors", 11, disks, &Incidents::disk_errors},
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
constexpr Theme steady_swarm = [](Theme theme) {
  theme.adapts = steady.adapts;
  return theme;
}(swarm);

constexpr std::uint64_t all_percent = 100;
constexpr std::uint64_t percent_of_seed_1 = 10;
constexpr std::uint64_t aimed_everything_one_in = 3;  // of the seeds, if the user aims all kinds

}  // namespace table

// Multiples of the golden ratio spread evenly, also for every Nth seed, as in a shard.
const Theme& theme_at(std::uint64_t seed) {
  const std::uint64_t step = scale_to((seed - 1) * golden_gamma, table::all_percent);
  std::uint64_t percent = (table::percent_of_seed_1 + step) % table::all_percent;
  for (const Theme& theme : table::themes) {
    if (percent < theme.percent) return theme;
    percent -= theme.percent;
  }
  return table::everything;
}

bool is_left_to_incidents(FaultKind kind, const FaultProfile& profile) {
  const KindProfile& own = profile.of(kind);
  const bool has_times =
      own.rate || own.from.count() > 0 || own.until != Duration::max() || own.longest.count() > 0;
  return !has_times && own.form.empty() && aim_of(kind, profile) == FaultAim();
}

// A world can give the name `busiest` to a host.
bool has_line(const Fault& fault, const FaultScene& scene) {
  return std::ranges::all_of(fault.subjects, [&](std::uint32_t subject) {
    return is_id(subject) || find_aim(subject_name(subject, fault, scene), scene) == subject;
  });
}

}  // namespace

const Theme& theme_of(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile) {
  if (profile.swarm) return profile.steady ? table::steady_swarm : table::swarm;
  if (profile.steady) return table::steady;
  const Theme& theme = theme_at(seed);
  // Incidents would not follow the user's aim.
  if (profile.aim != FaultAim()) {
    const bool uses_all =
        kinds.by_name() || !profile.aim.probe.empty() || seed % table::aimed_everything_one_in == 0;
    return uses_all ? table::everything : table::some_kinds;
  }
  if (kinds.by_name() && (theme.needs.empty() || theme.name == table::some_kinds.name))
    return table::everything;
  const auto is_enabled = [&kinds](FaultKind kind) { return kinds.has(kind); };
  return theme.needs.empty() || std::ranges::any_of(theme.needs, is_enabled) ? theme
                                                                             : table::everything;
}

void add_incidents(const SeedChoices& choices, const FaultScene& scene, const FaultProfile& profile,
                   std::vector<Fault>& faults) {
  const auto add_all = choices.theme->incidents;
  if (add_all == nullptr || scene.duration - 2 * shortest_fault < scene.earliest) return;
  Incidents incidents(scene, choices.tempo, choices.of_incidents);
  (incidents.*add_all)();
  for (Fault& fault : incidents.take()) {
    const bool is_enabled =
        choices.enabled.has(fault.kind) ||
        (gets_unhealed_faults(scene) && choices.enabled.implies_for_programs(fault.kind));
    if (!is_enabled || !is_left_to_incidents(fault.kind, profile)) continue;
    if (fault.at > scene.duration - shortest_fault) continue;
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
