#include "case_evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "fault_blame.hpp"
#include "faults/families.hpp"
#include "output/case_excerpt.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::RunFacts;

struct CaseRequest {
  const Exchange* exchange = nullptr;
  const BegunFault* fault = nullptr;  // that has hit it
  bool is_inside = false;             // of the case's estimated span, and not only near it
};

std::string seconds_text(TimePoint time) { return format_seconds(time.time_since_epoch()); }

std::string request_text(const World& world, const Exchange& exchange) {
  return fmt::format("{} -> {}: {}", world.process_name(exchange.link->caller),
                     world.host_name(exchange.link->hosts.server), exchange.request);
}

std::string waited_text(const Exchange& exchange, TimePoint until) {
  return format_duration(std::chrono::round<std::chrono::milliseconds>(until - exchange.at));
}

std::string outcome_text(const World& world, const CaseRequest& request) {
  const Exchange& exchange = *request.exchange;
  std::string text = exchange.reply.empty() ? "" : " => " + exchange.reply;
  if (exchange.link->connection == 0) return text;
  if (exchange.answered_at) {
    if (request.fault == nullptr) return text;
    return fmt::format("{} (late, after {})", text, waited_text(exchange, *exchange.answered_at));
  }
  if (request.fault == nullptr) return text.empty() ? " (no reply)" : text;
  if (!breaks_connections(*request.fault)) {
    return text + (exchange.link->ended ? fmt::format(" ({} gave up after {})",
                                                      world.process_name(exchange.link->caller),
                                                      waited_text(exchange, *exchange.link->ended))
                                        : " (no reply)");
  }
  const std::string& server = world.host_name(exchange.link->hosts.server);
  return text + (exchange.has_reached_server()
                     ? fmt::format(" ({} read it, but the reply was lost)", server)
                     : fmt::format(" (lost; {} never read it)", server));
}

// A case usually begins with a request and ends with a reply. So if the span can be wrong, the
// middle of a request's wait says better to which case it belongs than its start does.
std::vector<CaseRequest> requests_near(const World& world, const HealthFacts& facts, TimeSpan span,
                                       Duration margin) {
  std::vector<CaseRequest> found;
  for (const Exchange& each : facts.exchanges.all()) {
    const Wait wait = each.wait(world.now());
    const TimePoint at = each.at + std::min((wait.until - wait.from) / 2, margin);
    if (at < span.from - margin || at >= span.until + margin) continue;
    found.push_back({&each, fault_behind(wait, facts.faults), span.from <= at && at < span.until});
  }
  return found;
}

// The positions of those to show. A wrong answer usually follows soon after a fault, and a case
// ends at its failure. But some go on after it, so the first fault matters too. These are the
// first request that each such fault has hit, with its neighbours, and the last ones of the case.
std::set<std::size_t> choose_requests(const std::vector<CaseRequest>& requests, bool has_span) {
  constexpr std::size_t faults_shown = 3;
  constexpr std::size_t hits_shown = 2;  // of one fault
  constexpr std::size_t shown_after_fault = 3;
  constexpr std::size_t last_shown = 4;
  std::vector<std::size_t> hits;
  std::vector<std::size_t> inside;
  std::set<const BegunFault*> seen;
  for (std::size_t at = 0; at < requests.size(); ++at) {
    if (requests[at].fault != nullptr && seen.insert(requests[at].fault).second) hits.push_back(at);
    if (requests[at].is_inside) inside.push_back(at);
  }
  if (hits.size() > faults_shown) hits.erase(hits.begin() + 1, hits.end() - (faults_shown - 1));
  std::set<std::size_t> chosen;
  for (const std::size_t hit : hits) {
    const auto add_neighbour = [&](std::size_t at) {
      if (requests[at].is_inside || inside.empty()) chosen.insert(at);
    };
    add_neighbour(std::max<std::size_t>(hit, 1) - 1);
    // A fault can hit a whole pipeline, and what follows it shows how the client has reacted.
    std::size_t at = hit;
    for (; at < requests.size() && requests[at].fault == requests[hit].fault; ++at) {
      if (at < hit + hits_shown) chosen.insert(at);
    }
    for (const std::size_t end = std::min(at + shown_after_fault, requests.size()); at < end; ++at)
      add_neighbour(at);
  }
  for (std::size_t at = 0; inside.empty() && at < std::min(requests.size(), 2 * last_shown); ++at)
    chosen.insert(at);
  const auto last = std::span(inside).last(has_span ? std::min(inside.size(), last_shown) : 0);
  chosen.insert(last.begin(), last.end());
  return chosen;
}

std::string heading_of_requests(const FailedCase& failed, const SuitePasses::Place& place,
                                std::size_t omitted) {
  std::string heading = "requests of the failed attempt";
  if (!failed.name.empty()) {
    heading = place.span
                  ? fmt::format("requests of `{}`, which ran from about {} s to {} s", failed.name,
                                seconds_text(place.span->from), seconds_text(place.span->until))
                  : "requests of the whole pass that faults have hit";
  }
  return omitted == 0 ? heading : fmt::format("{} ({} not shown)", heading, omitted);
}

// Empty if the span is certain enough.
std::string doubt_about(const FailedCase& failed, const SuitePasses::Place& place) {
  if (failed.name.empty()) return {};
  if (!place.span) {
    return fmt::format(
        "Piccolo cannot tell which requests belong to `{}`, because the results do not say when it "
        "ran; cases that run in parallel have this effect",
        failed.name);
  }
  if (2 * place.error <= place.span->until - place.span->from) return {};
  return fmt::format(
      "Piccolo cannot tell exactly which requests belong to `{}`: the results only give its time "
      "to within {}",
      failed.name, format_duration(std::chrono::ceil<std::chrono::milliseconds>(place.error)));
}

}  // namespace

RunFacts::CaseEvidence evidence_of_case(const World& world, const HealthFacts& facts,
                                        const FailedCase& failed, const SuitePasses::Place& place) {
  constexpr Duration margin_min = std::chrono::milliseconds(10);
  const TimeSpan span =
      place.span.value_or(TimeSpan{place.pass.from, place.pass.until + Duration(1)});
  RunFacts::CaseEvidence evidence{.from = span.from, .until = span.until};
  evidence.has_name = !failed.name.empty();
  evidence.doubt = doubt_about(failed, place);
  if (failed.source != nullptr) {
    evidence.output.heading = fmt::format("output of `{}`", failed.name);
    for (std::string& line : excerpt_of(*failed.source))
      evidence.output.lines.push_back({std::nullopt, std::move(line)});
  }
  const Duration margin = std::min(place.error, std::max(span.until - span.from, margin_min));
  const std::vector<CaseRequest> requests = requests_near(world, facts, span, margin);
  const std::set<std::size_t> chosen =
      choose_requests(requests, place.span.has_value() || failed.name.empty());
  auto omitted =
      static_cast<std::size_t>(std::ranges::count(requests, true, &CaseRequest::is_inside));
  std::set<const BegunFault*> shown;
  for (const std::size_t at : chosen) {
    const CaseRequest& each = requests[at];
    omitted -= each.is_inside ? 1 : 0;
    if (each.fault != nullptr && shown.insert(each.fault).second) {
      evidence.requests.lines.push_back({each.fault->from, "fault: " + each.fault->shown()});
      evidence.blamed |= families_of(each.fault->kind);
    }
    evidence.requests.lines.push_back(
        {each.exchange->at, request_text(world, *each.exchange) + outcome_text(world, each)});
    if (!each.is_inside) evidence.requests.lines.back().text += "; it may belong to another case";
  }
  evidence.requests.heading = heading_of_requests(failed, place, omitted);
  return evidence;
}

std::vector<piccolo::detail::RunMarks::Loss> destroyed_messages(const World& world,
                                                                const HealthFacts& facts) {
  std::map<const BegunFault*, std::pair<const Exchange*, std::size_t>> first_and_count;
  for (const Exchange& each : facts.exchanges.all()) {
    if (each.answered_at || each.link->connection == 0) continue;
    const BegunFault* const fault = fault_behind(each.wait(world.now()), facts.faults);
    if (fault != nullptr && breaks_connections(*fault))
      ++first_and_count.try_emplace(fault, &each, 0).first->second.second;
  }
  std::vector<piccolo::detail::RunMarks::Loss> losses;
  for (const auto& [fault, hit] : first_and_count) {
    const auto& [first, count] = hit;
    losses.push_back({fault->from, fault->line,
                      fmt::format("it destroyed the {} {}{}",
                                  first->has_reached_server() ? "reply to" : "request",
                                  request_text(world, *first),
                                  count > 1 ? fmt::format(", and {} more", count - 1) : "")});
  }
  return losses;
}

}  // namespace piccolo::programs
