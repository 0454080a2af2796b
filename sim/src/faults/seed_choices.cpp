#include "faults/seed_choices.hpp"

#include <algorithm>

#include "faults/rules.hpp"
#include "faults/suite_seeds.hpp"
#include "faults/tuning.hpp"
#include "piccolo/sim/detail/network_shape.hpp"

namespace piccolo {
namespace {

ReadyOrder draw_order(Draws draws) {
  const auto& numbers = tuning::seeds;
  const ReadyOrder::Policy policy = tuning::one_of(numbers.orders, draws);
  if (policy != ReadyOrder::Policy::pct) return {policy, 0};
  const std::uint64_t depth = draws.between(numbers.pct_depth_min, numbers.pct_depth_max);
  return ReadyOrder::pct(static_cast<std::uint8_t>(depth));
}

bool stands_for_moves(FaultKind kind, const FaultSet& kinds) noexcept {
  return kind == FaultKind::new_address && kinds.names(FaultSet::Family::moves);
}

// A refused connection makes many clients look the name up again. Silence does not.
std::optional<std::uint8_t> draw_move_form(FaultKind kind, const SeedChoices& choices) {
  if (!stands_for_moves(kind, choices.enabled)) return std::nullopt;
  const bool is_abrupt =
      !choices.enabled.leaves_out(FaultSet::Family::kills) &&
      choices.enabled.has(FaultKind::crash) &&
      happens(tuning::seeds.moves_abruptly, choices.random.stream("abrupt moves"));
  return is_abrupt ? MoveForm::abrupt_by_name : MoveForm::orderly;
}

bool comes_at_random_times(FaultKind kind, const SeedChoices& choices, const KindProfile& profile) {
  const Theme& theme = *choices.theme;
  if (!choices.enabled.has(kind) || is_always_enabled(kind)) return false;
  if (kind == FaultKind::torn_write && choices.tears_pages) return false;
  if (theme.follows_suite()) return profile.rate.has_value();
  if (choices.enabled.names(kind) || profile != KindProfile()) return true;
  if (stands_for_moves(kind, choices.enabled)) {
    return !theme.needs.empty() && theme.phase == Theme::Phase::usual &&
           (std::ranges::count(theme.background, kind) > 0 ||
            happens(tuning::seeds.moves_servers, choices.random.stream("moves")));
  }
  // Those that `all` does not include were added by name.
  if (rules_of(kind).usual == Usual::by_name) return !theme.needs.empty();
  return std::ranges::count(theme.background, kind) > 0 &&
         choices.random.stream("kind", static_cast<std::uint64_t>(kind))
             .chance(1, theme.background_one_in);
}

// Whether the seed recreates hosts although the user has not named that kind.
bool adds_recreations(const SeedChoices& choices) {
  constexpr FaultKind kind = FaultKind::recreate;
  return !choices.enabled.has(kind) && choices.enabled.implies_for_programs(kind) &&
         choices.theme->phase == Theme::Phase::usual &&
         std::ranges::count(choices.theme->needs, FaultKind::crash) > 0 &&
         happens(tuning::seeds.recreates_hosts,
                 choices.random.stream("kind", static_cast<std::uint64_t>(kind)));
}

bool can_spare_callers(const Theme& theme) noexcept {
  return theme.incidents != &Incidents::restarts && theme.incidents != &Incidents::deployments;
}

std::vector<RandomKind> draw_random_kinds(const SeedChoices& choices, const FaultProfile& profile) {
  std::vector<RandomKind> kinds;
  const auto add = [&](FaultKind kind) {
    const Draws draws = choices.random.stream("count", static_cast<std::uint64_t>(kind));
    auto strength = draw_strength(profile.of(kind), choices.theme->varies_strength, draws);
    if (!strength) return;
    if (choices.enabled.by_name() && !profile.of(kind).rate)
      strength->weight = rules_of(kind).weight;
    if (choices.theme->phase == Theme::Phase::brief && profile.of(kind) == KindProfile()) {
      strength->rate = tuning::first_round.rate;
      strength->shortest = tuning::first_round.shortest_magnitude;
    }
    kinds.push_back({kind, *strength, draw_move_form(kind, choices)});
  };
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (comes_at_random_times(kind, choices, profile.of(kind))) add(kind);
  }
  if (adds_recreations(choices)) add(FaultKind::recreate);
  if (!choices.enabled.empty() && choices.enabled.admits(FaultKind::action, 0))
    add(FaultKind::action);
  return kinds;
}

}  // namespace

bool RandomKind::is_possible_in(const FaultScene& scene) const noexcept {
  return scene.hosts.size() >= rules_of(kind).hosts_min &&
         (kind != FaultKind::action || !scene.actions.empty()) &&
         (kind != FaultKind::recreate || !scene.recreatable.empty());
}

SeedChoices::SeedChoices(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile,
                         bool has_disks, const SystemTraits& traits)
    : link(sim::draw_link(Random(seed).child("network"))),
      order(draw_order(Random(seed).stream("ready order"))),
      preemption(detail::PreemptionDepths::of_seed(seed)),
      enabled(kinds),
      theme(&theme_of(seed, kinds, profile, traits)),
      side_themes(side_themes_of(*theme, kinds, profile, traits)),
      faults_wait(
          theme->phase != Theme::Phase::usual ||
          !happens(tuning::seeds.faults_from_start, Random(seed).stream("faults from the start"))),
      allows_damage(happens(tuning::seeds.allows_damage, Random(seed).stream("lasting damage"))),
      heals_subset(happens(tuning::seeds.heals_subset, Random(seed).stream("heal"))),
      spares_callers(can_spare_callers(*theme) &&
                     happens(tuning::seeds.spares_callers, Random(seed).stream("spared callers"))),
      outage(seed, traits),
      random(Random(seed).child("fault plan")),
      of_incidents(random.stream("incidents")),
      tempo(Magnitude::draw(of_incidents)) {
  if (theme->tears_pages && kinds.has(FaultKind::power_loss)) {
    if (has_disks && kinds.tears()) enabled.add(FaultKind::torn_write);
    tears_pages =
        enabled.has(FaultKind::torn_write) && profile.of(FaultKind::torn_write) == KindProfile();
  }
  if (theme->phase == Theme::Phase::of_passes) pacing.emplace(seed, traits);
  if (theme->phase == Theme::Phase::of_sweep) sweep = SuiteSeed::of(seed).number;
  if (theme->follows_suite()) link = Pacing::link();
  random_kinds = draw_random_kinds(*this, profile);
}

}  // namespace piccolo
