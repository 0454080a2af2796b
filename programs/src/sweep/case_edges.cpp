#include "case_edges.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>

#include "faults/stable_sort.hpp"
#include "faults/suite_pass.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::paced_latency;

// A new connection and a new key are likely at the beginning of a case.
std::uint64_t freshness_of(const SuiteRequest& request) noexcept {
  return (request.position == 0 ? 1U : 0U) + (request.marks.has_new_text ? 2U : 0U);
}

// What the first requests of cases can have in common.
std::uint64_t opening_of(const SuiteRequest& request) noexcept {
  return request.marks.shape + freshness_of(request);
}

Duration cost_of_start(const SuiteRequest& request, std::uint64_t opening) noexcept {
  if (opening_of(request) == opening) return Duration(0);
  return freshness_of(request) != 0 ? round_trip : 2 * round_trip;
}

// Finds the first request of each case by the times of the cases. Their rounding errors add up, but
// only slowly. So the starts should all be about equally far from their estimates as the previous
// one is, and should fall on requests with the same opening.
class TimedStarts {
 public:
  struct Fit {
    std::vector<std::uint32_t> starts;
    Duration cost{0};
  };

  TimedStarts(std::span<const SuiteRequest> pass, std::span<const TimeSpan> spans, Duration error)
      : pass_(pass),
        spans_(spans),
        reach_(static_cast<std::uint32_t>(
            std::min<std::int64_t>((error + round_trip - Duration(1)) / round_trip, reach_max))) {}

  Fit fit(std::uint64_t opening) const {
    std::vector<std::vector<Choice>> by_case{{Choice()}};
    for (const TimeSpan span : spans_)
      by_case.push_back(choices(by_case.back(), span.from, opening));
    const Choice* choice = &*std::ranges::min_element(by_case.back(), {}, &Choice::cost);
    Fit made{std::vector<std::uint32_t>(spans_.size()), choice->cost};
    for (std::size_t at = spans_.size(); at-- > 0; choice = &by_case[at][choice->previous])
      made.starts[at] = choice->request;
    return made;
  }

 private:
  static constexpr std::int64_t reach_max = 12;
  struct Choice {
    std::uint32_t request = 0;
    Duration drift{0};  // from the estimate
    Duration cost{0};
    std::size_t previous = 0;
  };

  // The middle of the wait of a request is further from the neighbouring cases than its start is.
  std::uint32_t request_at(TimePoint time) const {
    const auto found = std::ranges::lower_bound(pass_, time - paced_latency, {}, &SuiteRequest::at);
    return static_cast<std::uint32_t>(found - pass_.begin());
  }

  std::vector<Choice> choices(const std::vector<Choice>& before, TimePoint estimate,
                              std::uint64_t opening) const {
    constexpr int drift_divisor = 4;
    const Choice& best = *std::ranges::min_element(before, {}, &Choice::cost);
    const std::uint32_t middle = std::max(request_at(estimate + best.drift), best.request);
    std::vector<Choice> made;
    for (std::uint32_t request = middle - std::min(middle, reach_);
         request <= std::min<std::size_t>(middle + reach_, pass_.size()); ++request) {
      const bool is_end = request == pass_.size();
      const TimePoint latest = is_end ? TimePoint::max() : pass_[request].at;
      const TimePoint earliest =
          request == 0 ? TimePoint() : std::min(pass_[request - 1].at + round_trip, latest);
      std::optional<Choice> cheapest;
      for (std::size_t at = 0; at < before.size() && before[at].request <= request; ++at) {
        const Duration drift = std::clamp(estimate + before[at].drift, earliest, latest) - estimate;
        const Duration cost = before[at].cost + std::chrono::abs(drift - before[at].drift) +
                              std::chrono::abs(drift) / drift_divisor +
                              (is_end ? Duration(0) : cost_of_start(pass_[request], opening));
        if (!cheapest || cost < cheapest->cost) cheapest = {request, drift, cost, at};
      }
      if (cheapest) made.push_back(*cheapest);
    }
    return made;
  }

  std::span<const SuiteRequest> pass_;
  std::span<const TimeSpan> spans_;
  std::uint32_t reach_;  // in requests
};

// It has edges if most of the cases that make requests begin alike.
CaseEdges edges_by_time(std::span<const SuiteRequest> pass, std::span<const TimeSpan> spans,
                        Duration error) {
  constexpr std::size_t openings_max = 12;
  std::map<std::uint64_t, std::int64_t> counts;
  std::set<std::uint64_t> fresh;
  for (const SuiteRequest& each : pass) {
    ++counts[opening_of(each)];
    if (freshness_of(each) != 0) fresh.insert(opening_of(each));
  }
  const auto likely = stably_sorted(
      std::vector<std::pair<std::uint64_t, std::int64_t>>(counts.begin(), counts.end()),
      [&spans](const auto& each) {
        return 2 * std::max<std::int64_t>(std::ssize(spans) - each.second, 0) +
               std::max<std::int64_t>(each.second - std::ssize(spans), 0) / 2;
      });
  const TimedStarts timed(pass, spans, error);
  TimedStarts::Fit best = timed.fit(0);
  std::uint64_t opening = 0;
  for (const auto& [tried, count] : likely | std::views::take(openings_max)) {
    TimedStarts::Fit fit = timed.fit(tried);
    if (!fresh.contains(tried)) fit.cost += std::ssize(spans) * round_trip / 2;
    if (fit.cost >= best.cost) continue;
    best = std::move(fit);
    opening = tried;
  }
  CaseEdges made{std::move(best.starts), {}};
  std::set<std::uint32_t> distinct(made.starts.begin(), made.starts.end());
  distinct.erase(static_cast<std::uint32_t>(pass.size()));
  std::ranges::copy_if(distinct, std::back_inserter(made.edges),
                       [&](std::uint32_t each) { return opening_of(pass[each]) == opening; });
  if (4 * made.edges.size() < 3 * distinct.size() || made.edges.size() < 2) made.edges.clear();
  return made;
}

// Each case has the same number of these requests, after the first `surplus` of them.
CaseEdges edges_at(const std::vector<std::uint32_t>& places, std::size_t cases, std::size_t surplus,
                   bool ends_case) {
  const std::size_t per_case = places.size() / cases;
  CaseEdges made;
  for (std::size_t each = 0; each < cases; ++each) {
    const std::size_t first = surplus + each * per_case;
    made.edges.push_back(places[ends_case ? first + per_case - 1 : first]);
    if (ends_case) {
      made.starts.push_back(first == 0 ? 0 : places[first - 1] + 1);
    } else {
      made.starts.push_back(places[first]);
    }
  }
  return made;
}

// The sum for all cases but the first. Nothing if one of them is further from its estimate than
// `most`.
std::optional<std::uint64_t> distance_between(const std::vector<std::uint32_t>& starts,
                                              const std::vector<std::uint32_t>& estimate,
                                              std::uint64_t most) {
  std::uint64_t sum = 0;
  for (std::size_t at = 1; at < starts.size(); ++at) {
    const std::uint32_t distance =
        std::max(starts[at], estimate[at]) - std::min(starts[at], estimate[at]);
    if (distance > most) return std::nullopt;
    sum += distance;
  }
  return sum;
}

// A fixture often has several requests, and the times can be wrong by one. The edge is the one that
// leaves no request before the first case, or after the last one.
std::uint64_t cost_of_leftovers(std::span<const SuiteRequest> pass, const CaseEdges& made,
                                bool ends_case) {
  constexpr std::ptrdiff_t counted_max = 2;
  const auto leftovers =
      ends_case ? pass.subspan(made.edges.back() + 1) : pass.first(made.starts.front());
  const auto count = std::ranges::count_if(
      leftovers, [](const SuiteRequest& each) { return !each.marks.is_handshake; });
  return static_cast<std::uint64_t>(std::min(count, counted_max)) * made.starts.size() * 5 / 4;
}

}  // namespace

// Many requests can come equally often in each case, so the one that agrees best with the times
// wins.
CaseEdges find_case_edges(std::span<const SuiteRequest> pass, std::span<const TimeSpan> spans,
                          std::optional<Duration> error) {
  // Hooks of the whole suite can add such requests. With few cases, any count would fit then.
  const std::size_t surplus_max = std::min<std::size_t>(spans.size() / 8, 2);
  constexpr std::uint64_t new_connection = 0;
  const std::size_t cases = spans.size();
  if (cases <= 1) return {std::vector<std::uint32_t>(cases, 0), {}};
  std::map<std::uint64_t, std::vector<std::uint32_t>> candidates;
  for (std::uint32_t at = 0; at < pass.size(); ++at) {
    candidates[pass[at].marks.shape].push_back(at);
    if (pass[at].position == 0) candidates[new_connection].push_back(at);
  }
  CaseEdges best = error ? edges_by_time(pass, spans, *error) : CaseEdges();
  const std::vector<std::uint32_t> estimate = best.starts;
  const std::uint64_t distance_max =
      std::min<std::uint64_t>(static_cast<std::uint64_t>(error.value_or(Duration(0)) / round_trip),
                              4 * pass.size() / cases) +
      1;
  std::uint64_t least = UINT64_MAX;
  for (const auto& [shape, places] : candidates) {
    if (places.size() < cases || places.size() % cases > surplus_max) continue;
    for (std::size_t surplus = 0; surplus <= places.size() % cases; ++surplus) {
      for (const bool ends_case : {false, true}) {
        if (ends_case && (shape == new_connection || !error)) continue;
        CaseEdges made = edges_at(places, cases, surplus, ends_case);
        const auto distance = error ? distance_between(made.starts, estimate, distance_max) : 0;
        if (!distance) continue;
        const std::uint64_t cost =
            error ? *distance + cost_of_leftovers(pass, made, ends_case) : made.starts.front();
        if (cost >= least) continue;
        least = cost;
        best = std::move(made);
      }
    }
  }
  return best;
}

}  // namespace piccolo::programs
