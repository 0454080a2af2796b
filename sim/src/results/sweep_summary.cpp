#include "results/sweep_summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <stdexcept>

#include "faults/suite_seeds.hpp"
#include "faults/suite_sweep.hpp"
#include "piccolo/config/printable.hpp"
#include "run/case_counts.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;
using Sweep = RunTotals::Sweep;
using piccolo::detail::SweepFault;

struct SweepCounts {
  std::uint64_t requests = 0;
  std::uint64_t lost_requests = 0;
  std::uint64_t lost_replies = 0;
  std::uint64_t cases = 0;
  std::uint64_t covered = 0;
};

SweepCounts counts_of(const Sweep& sweep) {
  SweepCounts counts;
  for (const Sweep::Part& part : sweep.parts) {
    const auto hit_by = [&part](SweepFault fault) {
      return static_cast<std::uint64_t>(std::ranges::count_if(
          part.hits, [fault](char each) { return (each & static_cast<char>(fault)) != 0; }));
    };
    counts.requests += part.hits.size();
    counts.lost_requests += hit_by(SweepFault::lost_request);
    counts.lost_replies += hit_by(SweepFault::lost_reply);
    counts.cases += part.is_case ? 1U : 0U;
    counts.covered += part.is_case && is_complete(part) ? 1U : 0U;
  }
  return counts;
}

// Of all kinds. If seeds miss targets, further rounds are needed, and those repeat some hits.
std::uint64_t seeds_to_finish(const Sweep& sweep) {
  constexpr std::uint64_t count_max = 1'000'000'000;  // a log can have any numbers
  if (is_complete(sweep)) return 0;
  const std::uint64_t per_round = std::clamp<std::uint64_t>(sweep.seeds_per_round, 1, count_max);
  const std::uint64_t rounds =
      sweep.achieved >= sweep.aimed
          ? 1
          : std::min(2 * (sweep.aimed / std::max<std::uint64_t>(sweep.achieved, 1)), count_max);
  const std::uint64_t all = rounds * per_round;
  const std::uint64_t left = all > sweep.seeds ? all - sweep.seeds : per_round;
  return SuiteSeed::kinds * piccolo::detail::SuiteSweep::number_of(left);
}

std::string tell_uncovered(const Sweep& sweep, bool verbose) {
  constexpr std::size_t names_shown = 5;
  std::map<std::string_view, int> namesakes;
  for (const Sweep::Part& each : sweep.parts) ++namesakes[each.name];
  std::vector<std::string> names;
  for (const Sweep::Part& each : sweep.parts) {
    if (!each.is_case || is_complete(each)) continue;
    const bool needs_class = namesakes[each.name] > 1 && !each.class_name.empty();
    names.push_back(fmt::format("`{}{}`", needs_class ? each.class_name + "." : "", each.name));
  }
  if (names.empty()) return {};
  const std::size_t shown = verbose ? names.size() : std::min(names.size(), names_shown);
  return fmt::format("  not covered yet: {}{}\n", fmt::join(std::span(names).first(shown), ", "),
                     shown == names.size() ? ""
                                           : fmt::format(" and {} more; --verbose lists them",
                                                         grouped(names.size() - shown)));
}

std::string tell_sweep(const CampaignHead& head, const Sweep& sweep) {
  const SweepCounts counts = counts_of(sweep);
  const bool is_done = is_complete(sweep);
  const std::string_view unit = sweep.is_by_kind ? "kinds of requests" : "requests";
  std::string text = fmt::format("sweep of `{}`: ", sweep.client);
  text += is_done && !sweep.is_by_kind
              ? fmt::format("complete; each of {} requests was lost, and so was each reply",
                            grouped(counts.requests))
              : fmt::format("of {} {}, {} lost their reply and {} were lost themselves",
                            grouped(counts.requests), unit, grouped(counts.lost_replies),
                            grouped(counts.lost_requests));
  if (counts.cases > 0)
    text +=
        fmt::format("; {} of {} cases are covered", grouped(counts.covered), grouped(counts.cases));
  text += "\n" + tell_uncovered(sweep, head.verbose);
  if (!is_done && !head.finishes_sweep)
    text += fmt::format("  about {} more seeds would finish it\n", grouped(seeds_to_finish(sweep)));
  for (const std::string& remark : sweep.remarks) text += fmt::format("  {}\n", remark);
  return text;
}

std::string why_unfinished(const Report& report, const Sweep& sweep) {
  if (sweep.is_by_kind) return "it can only hit one request of each kind; see above";
  if (report.result.end == CampaignEnd::time_budget) return "raise --time-budget";
  if (report.result.end == CampaignEnd::interrupted) return "the campaign was interrupted";
  if (report.head.has_last_seed) return "raise the end of --seeds";
  return "the seeds that aimed at the remaining requests did not hit them; those may depend on "
         "timing, or a limit on faults may prevent it";
}

}  // namespace

std::string tell_sweeps(const CampaignHead& head, const RunTotals& totals) {
  std::string text;
  for (const Sweep& each : totals.sweeps) text += tell_sweep(head, each);
  return text;
}

// A shard has only a part of the sweep, so `merge` judges it.
void add_sweep_shortfalls(const Report& report, std::vector<Shortfall>& to) {
  const CampaignHead& head = report.head;
  const std::vector<Sweep>& sweeps = report.result.totals.sweeps;
  if (report.result.planned == 0 || report.result.failed > 0 ||
      (head.shard.count > 1 && !head.stands_alone))
    return;
  if (report.result.unfinished.seeds > 0 && (head.finishes_sweep || !sweeps.empty())) {
    to.push_back({"the passes of a seed fit",
                  "if the passes of the suite take too long for one seed, set `passes = 2` in "
                  "piccolo.toml; `duration` would turn the sweep off"});
  }
  if (head.finishes_sweep && sweeps.empty() && report.result.totals.runs > 0) {
    to.push_back({"a suite is swept",
                  "--finish-sweep has nothing to sweep; that needs a client with `must_succeed` "
                  "and `results` or `outages` that calls a node, the fault `hup`, and neither "
                  "`duration` nor listed faults",
                  true});
  }
  for (const Sweep& each : sweeps) {
    if (is_complete(each) && !(each.is_by_kind && head.finishes_sweep)) continue;
    to.push_back(
        {fmt::format("the sweep of {} is complete", each.client),
         fmt::format("the sweep of `{}` is not complete{}", each.client,
                     head.finishes_sweep ? ": " + why_unfinished(report, each)
                                         : ", so one lost message may still fail a case; add "
                                           "--finish-sweep to run the seeds that it needs"),
         head.finishes_sweep});
  }
}

nlohmann::ordered_json json_of_sweeps(const std::vector<Sweep>& sweeps) {
  Json list = Json::array();
  for (const Sweep& each : sweeps) {
    const SweepCounts counts = counts_of(each);
    Json parts = Json::array();
    for (const Sweep::Part& part : each.parts) {
      parts.push_back({{"class", part.class_name},
                       {"name", part.name},
                       {"is_case", part.is_case},
                       {"hits", part.hits}});
    }
    list.push_back({{"client", each.client},
                    {"complete", is_complete(each) && !each.is_by_kind},
                    {"requests", counts.requests},
                    {"lost_requests", counts.lost_requests},
                    {"lost_replies", counts.lost_replies},
                    {"cases", counts.cases},
                    {"covered_cases", counts.covered},
                    {"seeds_to_finish", seeds_to_finish(each)},
                    {"by_kind", each.is_by_kind},
                    {"remarks", each.remarks},
                    {"seeds", each.seeds},
                    {"seeds_per_round", each.seeds_per_round},
                    {"aimed", each.aimed},
                    {"achieved", each.achieved},
                    {"parts", std::move(parts)}});
  }
  return list;
}

std::vector<Sweep> sweeps_in(const nlohmann::ordered_json& list) {
  std::vector<Sweep> sweeps;
  for (const auto& json : list) {
    Sweep& each = sweeps.emplace_back(one_line(json.at("client").get<std::string>()));
    json.at("by_kind").get_to(each.is_by_kind);
    json.at("seeds").get_to(each.seeds);
    json.at("seeds_per_round").get_to(each.seeds_per_round);
    json.at("aimed").get_to(each.aimed);
    json.at("achieved").get_to(each.achieved);
    for (const auto& remark : json.at("remarks"))
      each.remarks.push_back(one_line(remark.get<std::string>()));
    for (const auto& part : json.at("parts")) {
      each.parts.push_back({one_line(part.at("class").get<std::string>()),
                            one_line(part.at("name").get<std::string>()),
                            part.at("hits").get<std::string>(), part.at("is_case").get<bool>()});
      if (each.parts.back().hits.find_first_not_of("0123") != std::string::npos)
        throw std::invalid_argument("`hits` may only have the digits 0 to 3");
    }
  }
  return sweeps;
}

}  // namespace piccolo::sim
