#include "piccolo/sim/fault_plan.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "faults/fault_limits.hpp"
#include "faults/fault_strength.hpp"
#include "faults/fault_targets.hpp"
#include "faults/rules.hpp"
#include "faults/seed_choices.hpp"
#include "faults/stable_sort.hpp"
#include "faults/subjects.hpp"
#include "faults/themes.hpp"
#include "faults/tuning.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {

using tuning::random_faults;

// The time span in which faults of a kind can begin; both ends are included.
struct Window {
  Duration first;
  Duration last;
  Duration length() const noexcept { return last - first + Duration(1); }
};

std::optional<Window> window_of(const KindProfile& profile, const FaultScene& scene) {
  const Duration duration = scene.duration;
  Window window{std::max(profile.from, scene.earliest),
                std::min(profile.until - Duration(1), duration - shortest_fault)};
  if (window.last < window.first) return std::nullopt;
  window.last = std::clamp(duration - profile.shortest, window.first, window.last);
  return window;
}

// What all faults of one kind share.
struct KindChoice {
  FaultKind kind;
  const KindProfile* profile;
  Window window;
  Strength strength;
  FaultAim aim;
  FaultTargets targets;
  std::vector<bool> is_wanted;  // by form; empty: all are
  std::optional<std::uint8_t> move_form = {};
};

std::vector<bool> wanted_forms(FaultKind kind, const std::string& text) {
  std::vector<bool> is_wanted;
  if (text.empty()) return is_wanted;
  for (const std::string& line : fault_lines(kind)) is_wanted.push_back(line.contains(text));
  return is_wanted;
}

// Nothing if no try gives a wanted form that can hit its target.
std::optional<Fault> draw_fault(const FaultScene& scene, const KindChoice& choice, Draws draws) {
  constexpr int tries = 64;
  std::optional<Fault> drawn;
  for (int tried = 0; tried < tries; ++tried) {
    Fault& fault = drawn.emplace();
    fault.kind = choice.kind;
    fault.files = choice.aim.files;
    fault.at = draws.between(choice.window.first, choice.window.last);
    fault.lasting = draw_lasting(choice.strength, scene.duration - fault.at, draws);
    if (rules_of(choice.kind).lasts_long) {
      const Duration most = std::min((scene.duration - fault.at) / random_faults.long_fault_divisor,
                                     longest_usual_fault);
      fault.lasting = std::max(fault.lasting, draws.between(most / 2, most));
    }
    if (choice.move_form) fault.form = *choice.move_form;
    if (choice.kind == FaultKind::recreate ||
        choice.move_form) {  // as in an upgrade, the node has time to stop
      fault.lasting = draws.between(random_faults.stop_min, random_faults.stop_max);
      if (fault.lasting > scene.duration - fault.at) continue;
    }
    if (const KindProfile& profile = *choice.profile; profile.longest.count() > 0)
      fault.lasting =
          std::min(draws.between(profile.shortest, profile.longest), scene.duration - fault.at);
    rules_of(choice.kind).draw(fault, scene, draws);
    if (!has_value(fault, "{for}")) fault.lasting = Duration(0);
    if (!choice.targets.aim(fault, draws)) continue;
    const FaultRules& rules = rules_of(choice.kind);
    if (rules.spares_some_hosts && !rules.complain(fault, scene).empty()) continue;
    if (choice.is_wanted.empty() || choice.is_wanted[fault.form]) return drawn;
  }
  drawn.reset();
  return drawn;
}

bool can_begin_at_steps(FaultKind kind) noexcept {
  return kind == FaultKind::crash || kind == FaultKind::power_loss || kind == FaultKind::pause;
}

// Some of these faults begin at a step of the program, or soon after it: between a write and its
// sync, for example, which random times rarely hit.
std::optional<Moment> draw_moment(const FaultScene& scene, Draws draws) {
  if (happens(random_faults.skips_step, draws)) return std::nullopt;
  Moment moment;
  moment.after = draw_delay(scene, draws);
  return moment;
}

Moment draw_moment_at(const std::string& probe, const Fault& fault, const FaultScene& scene,
                      Draws draws) {
  Moment moment{.name = probe, .is_probe = true, .after = draw_delay(scene, draws)};
  if (fault.subjects.empty() || happens(random_faults.waits_for_anyone, draws))
    moment.of = anyone_word;
  return moment;
}

// Stops all nodes, one after the other, as a deployment does.
void add_rolling_restart(const FaultScene& scene, const KindProfile& profile, Draws draws,
                         std::vector<Fault>& faults) {
  const auto window = window_of(profile, scene);
  if (!window || scene.processes.size() < 2 || !happens(random_faults.restarts_all, draws)) return;
  Duration at = draws.between(window->first, window->first + window->length() / 2);
  const std::uint64_t first = draws.below(scene.processes.size());
  for (std::size_t step = 0; step < scene.processes.size(); ++step) {
    Fault fault;
    fault.kind = FaultKind::stop;
    fault.at = at;
    fault.lasting = draw_magnitude(random_faults.down_min, random_faults.down_max, draws);
    fault.subjects = {static_cast<std::uint32_t>((first + step) % scene.processes.size())};
    if (fault.lasting > scene.duration - at) return;
    at += fault.lasting + draws.between(Duration(0), random_faults.gap_max);
    const auto collides = [&](const Fault& other) { return contradict(other, fault, scene); };
    if (std::ranges::none_of(faults, collides)) faults.push_back(std::move(fault));
  }
}

// A caller that keeps addresses only fails when all replicas have moved.
void add_rolling_move(const FaultScene& scene, Duration from, std::uint8_t form, Draws draws,
                      std::vector<Fault>& faults) {
  const std::size_t hosts = scene.node_hosts();
  if (hosts < 2 || !happens(random_faults.moves_all, draws)) return;
  Duration at = draws.between(from, from + (scene.duration - from) / 2);
  const std::uint64_t first = draws.below(hosts);
  for (std::size_t step = 0; step < hosts; ++step) {
    Fault fault;
    fault.kind = FaultKind::new_address;
    fault.form = form;
    fault.at = at;
    fault.lasting = draws.between(random_faults.stop_min, random_faults.stop_max);
    fault.subjects = {static_cast<std::uint32_t>((first + step) % hosts)};
    if (fault.lasting > scene.duration - at) return;
    if (!rules_of(fault.kind).complain(fault, scene).empty()) continue;
    at += fault.lasting + draws.between(Duration(0), random_faults.gap_max);
    faults.push_back(std::move(fault));
  }
}

// Omits faults that contradict an earlier one. They still use their random numbers, so the others
// do not depend on them.
void draw_kind(const FaultScene& scene, const RandomKind& chosen, const FaultProfile& profile,
               const Random& random, std::vector<Fault>& faults) {
  const FaultKind kind = chosen.kind;
  const KindProfile& of_kind = profile.of(kind);
  PICCOLO_ASSERT(complaint_about(of_kind).empty(), "fault plan: invalid profile");
  const auto first = std::ssize(faults);
  const auto window = window_of(of_kind, scene);
  if (!window) return;
  const std::uint64_t count = count_in(window->length(), chosen.strength);
  const Random subject = random.child("kind", static_cast<std::uint64_t>(kind));
  const FaultAim aim = aim_of(kind, profile);
  const KindChoice choice{kind,
                          &of_kind,
                          *window,
                          chosen.strength,
                          aim,
                          FaultTargets(kind, aim.targets, scene),
                          wanted_forms(kind, of_kind.form),
                          chosen.move_form};
  if (choice.targets.empty()) return;
  if (kind == FaultKind::stop && of_kind == KindProfile() && aim == FaultAim())
    add_rolling_restart(scene, of_kind, subject.stream("rolling restart"), faults);
  if (chosen.move_form && of_kind == KindProfile() && aim == FaultAim())
    add_rolling_move(scene, window->first, *chosen.move_form, subject.stream("rolling move"),
                     faults);
  for (std::uint64_t number = 0; number < count; ++number) {
    std::optional<Fault> drawn = draw_fault(scene, choice, subject.stream("fault", number));
    if (!drawn) continue;
    Fault& fault = *drawn;
    const bool fits = std::none_of(faults.begin() + first, faults.end(), [&](const Fault& other) {
      return contradict(other, fault, scene);
    });
    if (!fits) continue;
    if (!aim.probe.empty()) {
      fault.moment = draw_moment_at(aim.probe, fault, scene, subject.stream("moment", number));
    } else if (profile.at_steps && can_begin_at_steps(kind)) {
      fault.moment = draw_moment(scene, subject.stream("moment", number));
    }
    faults.push_back(std::move(fault));
  }
}

// Upgrades all nodes or some of them, one after the other, in a random order.
std::vector<Fault> draw_upgrades(const FaultScene& scene, const KindProfile& profile, Draws draws) {
  std::vector<Fault> faults;
  const auto window = window_of(profile, scene);
  std::vector<ProcessId> left = scene.upgradable;
  if (!window || left.empty()) return faults;
  const std::uint64_t count =
      happens(random_faults.upgrades_all, draws) ? left.size() : draws.between(1, left.size());
  const Duration slot = window->length() / static_cast<std::int64_t>(count);
  for (Duration from = window->first;
       slot.count() >= random_faults.upgrade_divisor && faults.size() < count; from += slot) {
    Fault& fault = faults.emplace_back();
    fault.kind = FaultKind::upgrade;
    const Duration wanted = profile.longest.count() > 0
                                ? draws.between(profile.shortest, profile.longest)
                                : draws.between(random_faults.stop_min, random_faults.stop_max);
    fault.lasting = std::min(wanted, slot / random_faults.upgrade_divisor);
    fault.at = from + draws.between(Duration(0), slot - fault.lasting);
    const auto node = left.begin() + static_cast<std::ptrdiff_t>(draws.below(left.size()));
    fault.subjects = {*node};
    left.erase(node);
    if (!profile.aim.probe.empty())
      fault.moment = draw_moment_at(profile.aim.probe, fault, scene, Draws(draws.next()));
  }
  return faults;
}

// A journal usually commits names long before the contents of files are written back. Random
// losses seldom leave that state.
void vary_power_losses(std::vector<Fault>& faults, bool tears_pages, bool may_keep_names) {
  for (Fault& fault : faults) {
    if (fault.kind != FaultKind::power_loss) continue;
    const std::uint64_t key = mix(static_cast<std::uint64_t>(fault.at.count()), site_hash("tear"));
    if (may_keep_names && happens(random_faults.keeps_names, Draws(key)))
      fault.form = PowerLossForm::undoing_contents;
    if (tears_pages && key % random_faults.tears_one_in == 0)
      fault.form = PowerLossForm::tearing_any;
  }
}

}  // namespace

FaultPlan draw_fault_plan(const FaultScene& scene, const FaultSet& kinds, std::uint64_t seed,
                          const FaultProfile& profile) {
  return draw_fault_plan(scene, SeedChoices(seed, kinds, profile, false, {}), profile);
}

FaultPlan draw_fault_plan(const FaultScene& scene, const SeedChoices& choices,
                          const FaultProfile& profile) {
  std::vector<Fault> faults;
  if (scene.duration < 2 * shortest_fault || scene.processes.empty()) return faults;
  const Random& random = choices.random;
  constexpr std::size_t usual_faults_max = 128;
  faults.reserve(usual_faults_max);  // a fault is expensive to move
  for (const RandomKind& each : choices.random_kinds) {
    if (each.is_possible_in(scene)) draw_kind(scene, each, profile, random, faults);
  }
  add_incidents(choices, scene, profile, faults);
  if (choices.pacing) {
    for (Fault& fault :
         choices.pacing->faults(scene, choices.enabled, profile, random.stream("paced faults")))
      faults.push_back(std::move(fault));
  }
  if (choices.theme->tears_pages)
    vary_power_losses(faults, choices.tears_pages,
                      scene.runs_programs && profile.of(FaultKind::power_loss).form.empty());
  if (!choices.enabled.empty()) {
    for (Fault& fault :
         draw_upgrades(scene, profile.of(FaultKind::upgrade), random.stream("upgrades")))
      faults.push_back(std::move(fault));
  }
  std::erase_if(faults,
                [&](const Fault& each) { return !choices.enabled.admits(each.kind, each.form); });
  FaultPlan plan = stably_sorted(std::move(faults), &Fault::at);
  limit_hosts(plan, scene);
  limit_counts(plan, profile, {});
  return plan;
}

std::expected<FaultPlan, std::string> parse_fault_plan(std::span<const ListedFault> lines,
                                                       const FaultScene& scene) {
  FaultPlan plan;
  for (const ListedFault& listed : lines) {
    auto fault = parse_fault(listed.line, scene);
    if (!fault) return std::unexpected(listed.place + ": " + fault.error());
    for (std::size_t before = 0; before < plan.size(); ++before) {
      const std::string why = contradiction(plan[before], *fault, scene);
      if (why.empty()) continue;
      return std::unexpected(listed.place + ": " + why + ", by " + lines[before].place +
                             "; let one end before the other begins");
    }
    plan.push_back(std::move(*fault));
  }
  return stably_sorted(std::move(plan), &Fault::at);
}

}  // namespace piccolo
