#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "faults/stable_sort.hpp"
#include "run/failure.hpp"
#include "run/run_preemptions.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/fewer_faults.hpp"
#include "search/shrink/last_run.hpp"
#include "search/shrink/nearby.hpp"
#include "search/shrink/paced_cases.hpp"
#include "search/shrink/preemption_cases.hpp"
#include "search/shrink/shrink_case.hpp"
#include "search/shrink/simpler_faults.hpp"
#include "search/shrink/simpler_worlds.hpp"
#include "search/shrink/trials.hpp"

namespace piccolo::sim {
namespace {

class Shrinker {
 public:
  Shrinker(const WorldDescription& world, FailingCase start, const Repro& limits,
           const RunResult& original, const ShrinkOptions& options, Trials& trials)
      : origin_{world, limits.seed},
        limits_(limits),
        options_(options),
        trials_(trials),
        now_(std::move(start)),
        violation_(*original.violation),
        run_(original),
        was_preempted_(original.totals.faults[FaultKind::preempt].injected > 0),
        policy_(policy_of(world)),
        before_(now_.size()) {
    before_.events = original.totals.events;
    trials_.report_to([this] { report(); });
  }

  // Nothing if the case does not fail as its seed did.
  std::optional<ShrinkResult> shrink() {
    trials_.expect_changes_at(moments_of_change(now_, violation_.at));
    run_passes(Stage::first);
    if (!has_run_case_ && !take({now_}) && !trials_.over()) return std::nullopt;
    polish();
    constexpr int kinds_dropped_max = 3;  // polishing can bring one back, as a simpler fault
    for (int dropped = 0; dropped < kinds_dropped_max && fewer_kinds(); ++dropped) polish();
    guards_min_.reset();  // a path blames all faults, so none may stay only for other seeds
    run_passes(Stage::last);
    return result();
  }

 private:
  enum class Stage : std::uint8_t {
    first,
    polishing,  // until nothing changes, and only with cases that fail as reliably
    last,
  };
  enum class Use : std::uint8_t { always, few_runs, many_runs };  // by `RunPolicy::guesses`
  struct Pass {
    Stage stage;
    std::string_view step;
    bool (Shrinker::*shrink)();  // returns whether the case has changed
    Use use = Use::always;
  };

  // Those that make runs cheaper and remove most come first.
  bool run_passes(Stage stage) {
    using enum Stage;
    static constexpr std::array<Pass, 24> passes{{
        {first, "faults", &Shrinker::try_faults_of_failed_part, Use::few_runs},
        {first, "faults", &Shrinker::try_lone_outages, Use::few_runs},
        {first, "faults", &Shrinker::try_likely_faults, Use::few_runs},
        {first, "duration", &Shrinker::halve_duration, Use::few_runs},
        {first, "later faults", &Shrinker::drop_what_came_later},
        {first, "faults", &Shrinker::keep_likely_kinds, Use::few_runs},
        {first, "faults", &Shrinker::drop_chunks, Use::few_runs},
        {first, "branch points", &Shrinker::drop_branches},
        {first, "preemptions", &Shrinker::drop_random_preemptions},
        {first, "preemptions", &Shrinker::list_preemptions, Use::few_runs},
        {first, "network", &Shrinker::faster_network},
        {first, "world", &Shrinker::plainer_world, Use::many_runs},
        {polishing, "faults", &Shrinker::fewer_faults},
        {polishing, "network", &Shrinker::faster_network},
        {polishing, "branch points", &Shrinker::drop_branches},
        {polishing, "preemptions", &Shrinker::fewer_preemptions},
        {polishing, "parameters", &Shrinker::smaller_parameters},
        {polishing, "duration", &Shrinker::shorter_run},
        {polishing, "world", &Shrinker::plainer_world},
        {polishing, "each fault", &Shrinker::simpler_faults},
        {last, "events", &Shrinker::name_events},
        {last, "network", &Shrinker::faster_network},
        {last, "preemptions", &Shrinker::drop_late_start},
        {last, "faults", &Shrinker::drop_needless_faults},
    }};
    bool changed = false;
    for (const Pass& pass : passes) {
      if (pass.stage != stage ||
          pass.use == (policy_.guesses == 0 ? Use::few_runs : Use::many_runs))
        continue;
      step_ = pass.step;
      changed = (this->*pass.shrink)() || changed;
    }
    return changed;
  }

  void polish() {
    constexpr std::uint64_t runs_for_guards = 24;  // they take most of them
    constexpr int rounds_max = 10;                 // two passes could undo each other's changes
    if (affordable_runs() >= runs_for_guards) guards_min_ = trials_.guards_broken(now_.whole());
    limit_runs();
    for (int round = 0; round < rounds_max && !trials_.over(); ++round) {
      if (!run_passes(Stage::polishing)) break;
    }
    limit_runs();
  }

  // For one step of polishing.
  std::uint64_t affordable_runs() const {
    constexpr std::uint64_t runs_min = 3;
    return std::max(runs_min, policy_.polishing_events / (run_.totals.events + 1));
  }

  void limit_runs() {
    last_run_ = trials_.runs() + std::min<std::uint64_t>(affordable_runs(), UINT32_MAX);
  }

  // All or none, because fewer would say too little. They may take half of a step's runs.
  unsigned other_seeds() const {
    return affordable_runs() / 2 >= policy_.other_seeds ? policy_.other_seeds : 0;
  }

  // A case with fewer faults is always worth its run.
  void drop_unaffordable(FailingCases& candidates) {
    const auto is_smaller = [this](const FailingCase& each) {
      return (each.plan.size() < now_.plan.size() && now_.plan.size() > 1) ||
             each.network.size() < now_.network.size();
    };
    const std::uint64_t left = last_run_ - std::min(last_run_, trials_.runs());
    if (candidates.size() <= left || std::ranges::all_of(candidates, is_smaller)) return;
    candidates.erase(candidates.begin() + static_cast<std::ptrdiff_t>(left), candidates.end());
    has_skipped_polishing_ = true;
  }

  bool take(FailingCases candidates) { return take_index(std::move(candidates)).has_value(); }

  // Continues with the first candidate that fails, if any.
  std::optional<std::size_t> take_index(FailingCases candidates) {
    drop_unaffordable(candidates);
    std::vector<Scenario> scenarios;
    scenarios.reserve(candidates.size());
    for (const FailingCase& each : candidates) scenarios.push_back(each.whole());
    const auto hit = trials_.first(scenarios, guards_min_);
    if (!hit) return std::nullopt;
    // A simpler fault can make another one needless, so polishing goes on while it helps several.
    const bool had_several_faults = now_.plan.size() > 1;
    now_ = std::move(candidates[hit->index]);
    run_ = hit->run;
    if (had_several_faults && last_run_ != UINT64_MAX) limit_runs();
    violation_ = run_.violation.value_or(violation_);
    has_run_case_ = true;
    trials_.expect_changes_at(moments_of_change(now_, violation_.at));
    trials_.report();
    return hit->index;
  }

  bool drop_what_came_later() {
    FailingCase early = now_;
    std::erase_if(early.plan, [this](const Fault& fault) { return fault.at > violation_.at; });
    return early.plan.size() < now_.plan.size() && take({early});
  }

  bool drop_branches() {
    const std::size_t had = now_.scenario.branches.size();
    for (std::size_t index = had; index-- > 0;) {
      FailingCase fewer = now_;
      fewer.scenario.branches.erase(fewer.scenario.branches.begin() +
                                    static_cast<std::ptrdiff_t>(index));
      take({fewer});
    }
    return now_.scenario.branches.size() < had;
  }

  // ---- fewer faults: ddmin ----

  bool fewer_faults() {
    const std::size_t had = now_.plan.size();
    if (had == 0 || take({with_faults(now_, 0, had, false)})) return had > 0;
    for (std::size_t parts = 2; now_.plan.size() > 1 && !trials_.over();) {
      const std::size_t size = now_.plan.size();
      if (take(parts_of(now_, parts))) {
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

  bool drop_needless_faults() { return now_.plan.size() > 1 && fewer_faults(); }

  bool try_faults_of_failed_part() {
    return take(with_faults_of_failed_part(now_, violation_.failure));
  }

  // The most common failure of a server needs nothing else, and these runs are the shortest.
  bool try_lone_outages() {
    const bool is_likely = violation_.failure.cause_at || now_.scene.node_hosts() == 1;
    return now_.plan.size() > 1 && is_likely &&
           take(lone_outages(origin_, now_, !run_.lost_files.empty()));
  }

  // Each fault that began next to the cause, alone, and then all outages. None of these runs has
  // random preemptions, which are slow, so they share their setup.
  bool try_likely_faults() {
    if (now_.plan.size() <= 1) return false;
    FailingCase calm = is_preempted_at_random() ? with_listed_preemptions(now_, {}) : now_;
    for (FailingCase& each : ending_after_cause(calm, violation_.failure)) calm = std::move(each);
    FailingCases cases = suspects_alone(calm, violation_.failure, policy_.guesses);
    if (!cases.empty()) {
      for (FailingCase& each : earliest(cases.front()))
        cases.insert(cases.begin(), std::move(each));
    }
    FailingCases of_kinds = with_likely_kinds(calm);
    if (!of_kinds.empty()) cases.push_back(std::move(of_kinds.front()));
    return take(std::move(cases));
  }

  bool faster_network() {
    bool changed = false;
    while (take(with_faster_network(now_))) changed = true;
    return changed;
  }

  // One fault often only creates the opportunity for another, which may also work elsewhere.
  bool fewer_kinds() {
    step_ = "kinds of faults";
    guards_min_.reset();
    limit_runs();
    const std::uint64_t runs = std::min({affordable_runs(), policy_.nearby_runs_max,
                                         policy_.nearby_events / (run_.totals.events + 1)});
    return !hangs() && !is_preempted_at_random() &&
           take(nearby_with_fewer_kinds(now_, limits_, before_.duration, runs));
  }

  bool keep_likely_kinds() { return take(with_likely_kinds(now_)); }

  // Tries each chunk once, the latest first, and then chunks of half the size. Unlike ddmin, it
  // does not begin again after a success.
  bool drop_chunks() {
    const std::size_t had = now_.plan.size();
    for (std::size_t chunk = (had + 1) / 2; chunk > 0 && !trials_.over();) {
      for (std::size_t end = now_.plan.size(); end > 0;) {
        FailingCases cases;
        chunk = std::min(chunk, (now_.plan.size() + 1) / 2);
        for (std::size_t to = end; to > 0; to -= std::min(chunk, to))
          cases.push_back(with_faults(now_, to - std::min(chunk, to), to, false));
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
    return is_preempted_at_random() && take({with_listed_preemptions(now_, {})});
  }

  bool list_preemptions() {
    if (!drop_random_preemptions() && is_preempted_at_random()) halve_duration();
    return fewer_preemptions();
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

  bool drop_late_start() { return take(with_faults_ahead(now_)); }

  // ---- everything else ----

  bool smaller_parameters() {
    bool changed = false;
    for (std::size_t index = 0; index < now_.scenario.parameters.all().size(); ++index) {
      const auto larger = std::tuple(now_, run_, violation_);
      if (!take(smaller_parameter(origin_, now_, index))) continue;
      // The parameter has taken the place of the faults, so this is the failure of another system.
      if (trials_.first({without_faults(now_).whole()}) && needs_faults(std::get<0>(larger))) {
        std::tie(now_, run_, violation_) = larger;
      } else {
        changed = true;
      }
    }
    return changed;
  }

  bool needs_faults(const FailingCase& of) {
    const Scenario calm = without_faults(of).whole();
    return !trials_.first({calm}) && trials_.guards_broken(calm) == 0;
  }

  // Up to its new end, each of these runs is the same as the current one.
  bool halve_duration() {
    const Duration had = now_.scene.duration;
    take(ending_after(now_, violation_.at));
    while (now_.scene.duration <= violation_.at) {
      FailingCases half = ending_after(now_, now_.scene.duration / 2 - Duration(1));
      // Without any fault, a failure rarely stays.
      if (half.empty() || (half.front().plan.empty() && !now_.plan.empty()) ||
          !take(std::move(half)))
        break;
    }
    return now_.scene.duration < had;
  }

  bool shorter_run() {
    bool changed = false;
    if (take(earliest(now_))) changed = true;
    while (take(earlier(now_))) changed = true;
    while (take(shorter(now_, violation_.at))) changed = true;
    return changed;
  }

  bool plainer_world() {
    bool changed = false;
    while (take(plainer(origin_, now_))) changed = true;
    return changed;
  }

  bool simpler_faults() {
    bool changed = false;
    for (std::size_t index = 0; index < now_.plan.size(); ++index) {
      changed =
          take(instead_of(now_, index, at_named_probes(now_.plan[index], run_.fault_probes))) ||
          changed;
      while (take(instead_of(now_, index, simpler_than(now_.plan[index], now_.scene)))) {
        changed = true;
      }
      if (take(instead_of(now_, index, single_refusals(now_.plan[index], now_.scene)))) {
        changed = true;
      }
      while (now_.scenario.storage &&
             take(instead_of(now_, index, smaller_losses(now_.plan[index], run_.lost_files)))) {
        changed = true;
      }
    }
    return changed;
  }

  // A time only fits this version of the program. Of the cases that differ in how they name the
  // moment of a fault, takes the one that fails with the most seeds; in a tie, an event.
  bool name_events() {
    constexpr std::size_t faults_max = 4;
    const auto is_timed = [](const Fault& each) {
      return !each.moment || each.moment->name.empty();
    };
    const auto is_late = [&](const Fault& each) {
      return each.at.count() > 0 && each.kind != FaultKind::preempt && is_timed(each);
    };
    if (trials_.over() || hangs() || other_seeds() == 0 || now_.plan.size() > faults_max ||
        std::ranges::none_of(now_.plan, is_late))
      return false;
    bool changed = false;
    const std::vector<std::string> moments = run_.fault_moments;
    for (std::size_t index = 0; index < now_.plan.size(); ++index) {
      std::optional<FailingCase> best;
      unsigned most = 0;
      for (FailingCase& each :
           instead_of(now_, index, at_events(now_.plan[index], now_.scene, moments))) {
        if (trials_.runs() >= last_run_ || !trials_.first({each.whole()})) continue;
        const unsigned failing = seeds_failing(each);
        if (best && failing <= most) continue;
        best = std::move(each);
        most = failing;
        if (most == other_seeds()) break;
      }
      if (best && (most == other_seeds() || most >= seeds_failing(now_))) {
        last_run_ = std::max(last_run_, trials_.runs() + 1);  // its result is known
        changed = take({*best}) || changed;
      }
    }
    return changed;
  }

  unsigned seeds_failing(const FailingCase& candidate) {
    return trials_.try_others(candidate.whole(), other_seeds()).broken;
  }
  bool hangs() const { return is_from(violation_, Failure::Origin::worker_hang); }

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
    const Trials::Others others = trials_.try_others(now_.whole(), other_seeds());
    ShrinkResult result{now_.whole(), violation_, before_, size_now()};
    result.program_files = run_.program_files;
    result.sites = run_.totals.sites;
    result.runs = trials_.runs();
    result.end = trials_.end();
    result.has_skipped_polishing = has_skipped_polishing_ && !trials_.over();
    result.others = others.tried;
    result.others_broken = others.broken;
    result.wall_time = trials_.elapsed();
    result.scenario.repro = Repro{origin_.seed, violation_.invariant, false, violation_.cause};
    result.scenario.repro->is_cut_short = result.end != ShrinkEnd::smallest;
    return result;
  }

  const Origin origin_;
  const Repro limits_;  // of nearby runs
  const ShrinkOptions& options_;
  Trials& trials_;
  FailingCase now_;
  Violation violation_;
  RunResult run_;  // of `now_`
  const bool was_preempted_;
  const RunPolicy policy_;
  ShrinkSize before_;
  std::optional<unsigned> guards_min_;
  std::string_view step_;
  bool has_run_case_ = false;            // and not only the seed from which it was spelled out
  std::uint64_t last_run_ = UINT64_MAX;  // of polishing
  bool has_skipped_polishing_ = false;
};

}  // namespace

std::optional<ShrinkResult> shrink_case(const WorldDescription& world, FailingCase start,
                                        const Repro& limits, const RunResult& original,
                                        const ShrinkOptions& options, Trials& trials) {
  return Shrinker(world, std::move(start), limits, original, options, trials).shrink();
}

}  // namespace piccolo::sim
