#include "faults/themes.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "faults/fault_strength.hpp"
#include "faults/fault_targets.hpp"
#include "faults/rules.hpp"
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
constexpr Theme steady{"steady", 0, every_kind, nullptr, every_kind};
constexpr Theme swarm{"swarm", 0, every_kind, nullptr, every_kind};

}  // namespace table

// Multiples of the golden ratio spread evenly, also for every Nth seed, as in a shard.
const Theme& theme_at(std::uint64_t seed) {
  std::uint64_t percent = (scale_to((seed - 1) * golden_gamma, 100) + 10) % 100;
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
  if (profile.swarm) return table::swarm;
  if (profile.steady) return table::steady;
  const Theme& theme = theme_at(seed);
  // Incidents would not follow the user's aim.
  if (profile.aim != FaultAim()) {
    const bool uses_all = kinds.by_name() || !profile.aim.probe.empty() || seed % 3 == 0;
    return uses_all ? table::everything : table::some_kinds;
  }
  if (kinds.by_name() && (theme.needs.empty() || theme.name == table::some_kinds.name))
    return table::everything;
  const auto is_enabled = [&kinds](FaultKind kind) { return kinds.has(kind); };
  return theme.needs.empty() || std::ranges::any_of(theme.needs, is_enabled) ? theme
                                                                             : table::everything;
}

bool comes_at_random_times(FaultKind kind, const Theme& theme, const FaultSet& kinds,
                           const FaultProfile& profile, const Random& random) {
  if (kinds.by_name() || profile.of(kind) != KindProfile()) return true;
  // Those that `all` does not include were added by name.
  if (rules_of(kind).usual == Usual::by_name) return !theme.needs.empty();
  return std::ranges::count(theme.background, kind) > 0 &&
         random.stream("kind", static_cast<std::uint64_t>(kind)).chance(1, theme.background_one_in);
}

bool adds_recreations(const Theme& theme, const FaultScene& scene, const FaultSet& kinds,
                      const Random& random) {
  constexpr FaultKind kind = FaultKind::recreate;
  return !scene.recreatable.empty() && !kinds.has(kind) && kinds.implies_for_programs(kind) &&
         std::ranges::count(theme.needs, FaultKind::crash) > 0 &&
         random.stream("kind", static_cast<std::uint64_t>(kind)).chance(1, 2);
}

void add_incidents(const Theme& theme, const FaultScene& scene, const FaultSet& kinds,
                   const FaultProfile& profile, const Random& random, std::vector<Fault>& faults) {
  if (theme.incidents == nullptr || scene.duration - 2 * shortest_fault < scene.earliest) return;
  Incidents incidents(scene, random.stream("incidents"));
  (incidents.*theme.incidents)();
  for (Fault& fault : incidents.take()) {
    const bool is_enabled =
        kinds.has(fault.kind) || (scene.runs_programs && kinds.implies_for_programs(fault.kind));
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
