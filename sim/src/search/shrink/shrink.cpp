#include "piccolo/sim/detail/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "faults/stable_sort.hpp"
#include "results/simulator_limits.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/repro_invariant.hpp"
#include "run/run_preemptions.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/preemption_cases.hpp"
#include "search/shrink/simpler_faults.hpp"
#include "search/shrink/simpler_worlds.hpp"
#include "search/shrink/trials.hpp"

namespace piccolo::sim {
namespace {

class Shrinker {
 public:
  Shrinker(const WorldDescription& world, FailingCase start, std::uint64_t seed,
           const RunResult& original, const ShrinkOptions& options, Trials& trials)
      : origin_{world, seed},
        options_(options),
        trials_(trials),
        now_(std::move(start)),
        violation_(*original.violation),
        run_(original),
        was_preempted_(original.totals.faults[FaultKind::preempt].injected > 0),
        has_costly_runs_(extension_of(world).policy().has_costly_runs),
        before_(now_.size()) {
    before_.events = original.totals.events;
    trials_.report_to([this] { report(); });
  }

  ShrinkResult shrink() {
    if (has_costly_runs_) {
      shrink_with_few_runs();
    } else {
      shrink_thoroughly();
    }
    name_events();
    return result();
  }

 private:
  // Limited, because two steps could undo each other's changes.
  static constexpr int rounds_max = 10;

  void shrink_thoroughly() {
    drop_what_came_later();
    drop_random_preemptions();
    plainer_world();
    // From now on, candidates must fail with about as many other seeds as the current case.
    guards_min_ = trials_.guards_broken(now_.whole());
    bool changed = true;
    for (int round = 0; changed && round < rounds_max && !trials_.over(); ++round) {
      changed = fewer_faults();
      changed = fewer_preemptions() || changed;
      changed = smaller_parameters() || changed;
      changed = shorter_run() || changed;
      changed = plainer_world() || changed;
      changed = simpler_faults() || changed;
    }
  }

  // A run of a cluster takes seconds, so there is time for some dozens. The steps that make runs
  // cheaper and remove most come first, and only the later ones run with other seeds.
  void shrink_with_few_runs() {
    try_lone_outages();
    halve_duration();
    drop_random_preemptions();
    keep_likely_kinds();
    drop_chunks();
    if (!drop_random_preemptions() && is_preempted_at_random()) halve_duration();
    fewer_preemptions();
    guards_min_ = trials_.guards_broken(now_.whole());
    bool changed = true;
    for (int round = 0; changed && round < rounds_max && !trials_.over(); ++round) {
      changed = drop_chunks();
      changed = fewer_preemptions() || changed;
      changed = shorter_run() || changed;
      changed = plainer_world() || changed;
      changed = simpler_faults() || changed;
    }
  }

  bool take(FailingCases candidates) { return take_index(std::move(candidates)).has_value(); }

  // Continues with the first candidate that fails, if any.
  std::optional<std::size_t> take_index(FailingCases candidates) {
    std::vector<Scenario> scenarios;
    scenarios.reserve(candidates.size());
    for (const FailingCase& each : candidates) scenarios.push_back(each.whole());
    const auto hit = trials_.first(scenarios, guards_min_);
    if (!hit) return std::nullopt;
    now_ = std::move(candidates[hit->index]);
    run_ = hit->run;
    violation_ = run_.violation.value_or(violation_);
    trials_.report();
    return hit->index;
  }

  void drop_what_came_later() {
    step_ = "later faults";
    FailingCase early = now_;
    std::erase_if(early.plan, [this](const Fault& fault) { return fault.at > violation_.at; });
    if (early.plan.size() < now_.plan.size()) take({early});
  }

  // ---- fewer faults: ddmin ----

  FailingCase with_faults(std::size_t from, std::size_t to, bool inside) const {
    FailingCase part = now_;
    part.plan.clear();
    for (std::size_t index = 0; index < now_.plan.size(); ++index) {
      if ((index >= from && index < to) == inside) part.plan.push_back(now_.plan[index]);
    }
    return part;
  }

  // The plan split into `count` parts: each part alone, then everything except each part.
  FailingCases parts_of(std::size_t count) const {
    FailingCases cases;
    for (const bool inside : {true, false}) {
      for (std::size_t part = 0; part < count; ++part) {
        const std::size_t size = now_.plan.size();
        cases.push_back(with_faults(size * part / count, size * (part + 1) / count, inside));
      }
    }
    return cases;
  }

  bool fewer_faults() {
    step_ = "faults";
    const std::size_t had = now_.plan.size();
    if (had == 0 || take({with_faults(0, had, false)})) return had > 0;
    for (std::size_t parts = 2; now_.plan.size() > 1 && !trials_.over();) {
      const std::size_t size = now_.plan.size();
      if (take(parts_of(parts))) {
        const bool complement = now_.plan.size() > size / parts + 1;
        parts = complement ? std::max<std::size_t>(parts - 1, 2) : 2;
        parts = std::min(parts, std::max<std::size_t>(now_.plan.size(), 2));
      } else if (parts < size) {
        parts = std::min(2 * parts, size);
      } else {
        break;
      }
    }
    return now_.plan.size() < had;
  }

  // The most common failure of a server needs nothing else, and these runs are the shortest.
  void try_lone_outages() {
    step_ = "faults";
    if (now_.plan.size() > 1) take(lone_outages(origin_, now_, !run_.lost_files.empty()));
  }

  // Most failures of servers need only these kinds. One run then saves the dozen that would drop
  // the others chunk by chunk, and a wrong guess costs little, because it has few faults.
  void keep_likely_kinds() {
    step_ = "faults";
    constexpr std::size_t few = 8;
    if (now_.plan.size() <= few) return;
    using enum FaultKind;
    const std::vector<std::vector<FaultKind>> guesses{
        {crash, power_loss},
        {partition, pause},
        {crash, power_loss, torn_write, disk_error, full_disk, damage, read_error},
        {crash, power_loss, partition, pause}};
    FailingCases cases;
    for (const std::vector<FaultKind>& kinds : guesses) {
      FailingCase part = now_;
      std::erase_if(part.plan, [&kinds](const Fault& fault) {
        return std::ranges::find(kinds, fault.kind) == kinds.end();
      });
      if (!part.plan.empty() && 2 * part.plan.size() <= now_.plan.size())
        cases.push_back(std::move(part));
    }
    take(std::move(cases));
  }

  // Tries each chunk once, the latest first, and then chunks of half the size. Unlike ddmin, it
  // does not begin again after a success.
  bool drop_chunks() {
    step_ = "faults";
    const std::size_t had = now_.plan.size();
    for (std::size_t chunk = had; chunk > 0 && !trials_.over();) {
      for (std::size_t end = now_.plan.size(); end > 0;) {
        FailingCases cases;
        for (std::size_t to = end; to > 0; to -= std::min(chunk, to))
          cases.push_back(with_faults(to - std::min(chunk, to), to, false));
        const auto taken = take_index(std::move(cases));
        end -= taken ? std::min(end, (*taken + 1) * chunk) : end;
      }
      chunk = chunk == 1 ? 0 : (std::min(chunk, now_.plan.size()) + 1) / 2;
    }
    return now_.plan.size() < had;
  }

  // ---- preemptions, which only a run can tell ----

  bool is_preempted_at_random() const {
    return was_preempted_ && has_random_preemptions(now_.scenario);
  }

  bool drop_random_preemptions() {
    step_ = "preemptions";
    return is_preempted_at_random() && take({with_listed_preemptions(now_, {})});
  }

  // Lists those of the current run. From then on, they shrink like other faults.
  bool fewer_preemptions() {
    if (!is_preempted_at_random() || trials_.over()) return false;
    if (drop_random_preemptions()) return true;
    const std::vector<std::string> lines = trials_.explain(now_.whole()).preemptions;
    const auto guards_min = std::exchange(guards_min_, std::nullopt);
    const bool is_listed = !lines.empty() && take({with_listed_preemptions(now_, lines)});
    if (is_listed) {
      before_.faults += lines.size();
      while (take(with_fewer_points(now_))) continue;
      drop_chunks();
    }
    guards_min_ =
        guards_min && is_listed ? std::optional(trials_.guards_broken(now_.whole())) : guards_min;
    return is_listed;
  }

  // ---- everything else ----

  bool smaller_parameters() {
    step_ = "parameters";
    bool changed = false;
    for (std::size_t index = 0; index < now_.scenario.parameters.all().size(); ++index) {
      changed = take(smaller_parameter(origin_, now_, index)) || changed;
    }
    return changed;
  }

  // Up to its new end, each of these runs is the same as the current one.
  void halve_duration() {
    step_ = "duration";
    take(ending_after(now_, violation_.at));
    while (now_.scene.duration <= violation_.at &&
           take(ending_after(now_, now_.scene.duration / 2 - Duration(1))))
      continue;
  }

  bool shorter_run() {
    step_ = "duration";
    bool changed = false;
    while (take(shorter(now_, violation_.at))) changed = true;
    while (take(earlier(now_))) changed = true;
    return changed;
  }

  bool plainer_world() {
    step_ = "world";
    bool changed = false;
    while (take(plainer(origin_, now_))) changed = true;
    return changed;
  }

  bool simpler_faults() {
    step_ = "each fault";
    bool changed = false;
    for (std::size_t index = 0; index < now_.plan.size(); ++index) {
      changed =
          take(instead_of(index, at_named_probes(now_.plan[index], run_.fault_probes))) || changed;
      while (take(instead_of(index, simpler_than(now_.plan[index], now_.scene)))) {
        changed = true;
      }
      if (take(instead_of(index, single_refusals(now_.plan[index], now_.scene)))) {
        changed = true;
      }
      while (now_.scenario.storage &&
             take(instead_of(index, smaller_losses(now_.plan[index], run_.lost_files)))) {
        changed = true;
      }
    }
    return changed;
  }

  // A time only fits this version of the program. Of the cases that differ in how they name the
  // moment of a fault, takes the one that fails with the most seeds; in a tie, an event.
  void name_events() {
    constexpr std::size_t faults_max = 4;
    step_ = "events";
    const auto is_timed = [](const Fault& each) {
      return !each.moment || each.moment->name.empty();
    };
    const auto is_late = [&](const Fault& each) {
      return each.at.count() > 0 && each.kind != FaultKind::preempt && is_timed(each);
    };
    if (trials_.over() || hangs() || now_.plan.size() > faults_max ||
        std::ranges::none_of(now_.plan, is_late))
      return;
    const std::vector<std::string> moments = trials_.explain(now_.whole()).fault_moments;
    for (std::size_t index = 0; index < now_.plan.size(); ++index) {
      std::optional<FailingCase> best;
      unsigned most = 0;
      for (FailingCase& each :
           instead_of(index, at_events(now_.plan[index], now_.scene, moments))) {
        if (!trials_.first({each.whole()})) continue;
        const unsigned failing = seeds_failing(each);
        if (best && failing <= most) continue;
        best = std::move(each);
        most = failing;
        if (most == others_tried()) break;
      }
      if (best && (most == others_tried() || most >= seeds_failing(now_))) {
        guards_min_.reset();
        take({*best});
      }
    }
  }

  unsigned others_tried() const { return has_costly_runs_ ? 4 : 20; }
  unsigned seeds_failing(const FailingCase& candidate) {
    return trials_.try_others(candidate.whole(), others_tried()).broken;
  }
  bool hangs() const { return violation_.invariant == "hang" && violation_.liveness; }

  FailingCases instead_of(std::size_t index, const std::vector<Fault>& others) const {
    FailingCases cases;
    cases.reserve(others.size());
    for (const Fault& other : others) {
      cases.push_back(now_);
      cases.back().plan[index] = other;
    }
    return cases;
  }

  // ---- progress and result ----

  ShrinkSize size_now() const {
    ShrinkSize size = now_.size();
    size.events = run_.totals.events;
    return size;
  }

  void report() const {
    if (!options_.progress) return;
    options_.progress(
        {step_, trials_.runs(), before_, size_now(), trials_.elapsed(), options_.time_budget});
  }

  ShrinkResult result() {
    now_.plan = stably_sorted(std::move(now_.plan), &Fault::at);
    limit_random_preemptions(now_.scenario, was_preempted_);
    step_ = "done, trying other seeds";
    const Trials::Others others = trials_.try_others(now_.whole(), others_tried());
    ShrinkResult result{now_.whole(), violation_, before_, size_now()};
    result.program_files = run_.program_files;
    if (!hangs() && trials_.end() != ShrinkEnd::interrupted) {  // neither can wait for another run
      RunResult last = trials_.explain(result.scenario);
      if (last.violation && !is_unfinished(last)) result.violation = std::move(*last.violation);
      result.program_files = std::move(last.program_files);
    }
    result.runs = trials_.runs();
    result.end = trials_.end();
    result.others = others.tried;
    result.others_broken = others.broken;
    result.wall_time = trials_.elapsed();
    result.scenario.repro = Repro{origin_.seed, violation_.invariant, false, violation_.cause};
    return result;
  }

  const Origin origin_;
  const ShrinkOptions& options_;
  Trials& trials_;
  FailingCase now_;
  Violation violation_;
  RunResult run_;  // of `now_`
  const bool was_preempted_;
  const bool has_costly_runs_;
  ShrinkSize before_;
  std::optional<unsigned> guards_min_;
  std::string_view step_;
};

// A system can be correct within the limits of its campaign, and fail beyond them.
void keep_limits(const Scenario& campaign, Repro& repro) {
  if (campaign.repro) {
    repro.faults_max = campaign.repro->faults_max;
    repro.lasts_max = campaign.repro->lasts_max;
    return;
  }
  const FaultProfile& profile = campaign.profile;
  repro.faults_max = profile.count_max.value_or(0);
  for (const ListedFault& each : campaign.listed.value_or(std::vector<ListedFault>())) {
    if (fault_kind_of(each.line) != FaultKind::preempt) ++repro.faults_max;
  }
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const KindProfile& of_kind = profile.of(kind);
    if (kind == FaultKind::preempt || !campaign.faults.has(kind)) continue;
    if (const std::uint32_t most = of_kind.count_max.value_or(0); most > 0)
      repro.faults_max = repro.faults_max == 0 ? most : std::min(repro.faults_max, most);
    repro.lasts_max = std::max(repro.lasts_max, of_kind.longest);
  }
}

}  // namespace

std::expected<ShrinkResult, std::string> shrink(const WorldDescription& world,
                                                const Scenario& scenario, std::uint64_t seed,
                                                const ShrinkOptions& options) {
  const TrapScope traps;
  Scenario wanted = scenario;
  const auto from = std::exchange(wanted.repro, std::nullopt);
  FailingCase start = case_of(world, wanted, seed, options.fork);
  Trials trials(world, wanted, seed, options);
  trials.report_to([&options, &trials, size = start.size()] {
    if (options.progress)
      options.progress({"first run", 0, size, size, trials.elapsed(), options.time_budget});
  });
  const RunResult original = trials.run_original(start.whole());
  if (!original.violation && original.totals.runs_with_known > 0) {
    return std::unexpected(fmt::format(
        "seed {} has only known failures; to shrink one, remove its pattern from `known`", seed));
  }
  if (!original.violation) {
    return std::unexpected(
        fmt::format("seed {} passes; use a seed that fails{}", seed,
                    from ? ", or a nearby run, which `replay --as-test` finds" : ""));
  }
  if (original.is_wrong_setup || is_unfinished(original)) {
    const std::string& detail = original.violation->detail;
    return std::unexpected(detail.substr(0, detail.find('\n')));
  }
  if (from && from->invariant != invariant_in(*from, *original.violation)) {
    return std::unexpected(
        fmt::format("the run no longer fails `{}`, but `{}`; change the name in the file",
                    from->invariant, original.violation->invariant));
  }
  ShrinkResult result = Shrinker(world, std::move(start), seed, original, options, trials).shrink();
  if (result.scenario.repro) keep_limits(scenario, *result.scenario.repro);
  return result;
}

}  // namespace piccolo::sim
