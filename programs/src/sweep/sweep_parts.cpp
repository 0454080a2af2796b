#include "sweep_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "case_edges.hpp"
#include "faults/tuning.hpp"
#include "repeated_requests.hpp"

namespace piccolo::programs {
namespace {

class PassDivider {
 public:
  PassDivider(std::span<const SuiteRequest> pass, const SuitePasses::Results& results,
              std::span<const SuiteRequest> other, bool is_by_kind)
      : results_(results) {
    for (const SuiteRequest& each : other) lasting_.insert({each.marks.shape, each.marks.text});
    const bool is_too_long = pass.size() > tuning::sweep.requests_max;
    sweep_.is_by_kind = is_by_kind || is_too_long;
    if (sweep_.is_by_kind) {
      remark(fmt::format("only one request of each kind is hit, because {}",
                         is_too_long ? "a pass has more than 100,000 requests"
                                     : "the order of the requests differs between passes; if the "
                                       "runner shuffles its cases, give it a fixed seed"));
    }
    choose_links(pass);
    std::vector<SuiteRequest> own;
    std::ranges::copy_if(pass, std::back_inserter(own), [this](const SuiteRequest& each) {
      return sweep_.links.contains({each.hosts.caller, each.hosts.server});
    });
    sweep_.handshakes = find_handshakes(own);
    if (!sweep_.is_by_kind) sweep_.polls = find_polls(own, results.cases.size());
    PassReader reader(sweep_);
    for (SuiteRequest& each : own)
      (reader.read(each) == PassReader::Place::ordered ? ordered_ : unordered_).push_back(each);
    if (2 * static_cast<std::size_t>(std::ranges::count(own, true, &SuiteRequest::is_readable)) <
        own.size())
      remark("most requests cannot be read, so they are told apart by their order and their sizes");
  }

  SuiteSweep divide() && {
    for (const SuiteRequest& each : ordered_) add_request(each);
    sweep_.ordered = static_cast<std::uint32_t>(ordered_.size());
    if (!ordered_.empty() && !add_cases()) add_stretches();
    add_unordered();
    remark_on_unanswered();
    bool has_target = false;
    for (std::uint32_t part = 0; part < sweep_.parts.size(); ++part) {
      std::uint32_t targets = 0;
      for (std::uint32_t at = sweep_.parts[part].first; at < sweep_.parts[part].end; ++at) {
        SuiteSweep::Request& request = sweep_.requests[at];
        request.part = part;
        request.number = request.reply == 0 ? 0 : targets++;
      }
      has_target |= targets > 0;
    }
    return has_target ? std::move(sweep_) : SuiteSweep();
  }

 private:
  void remark(std::string text) { sweep_.remarks.push_back(std::move(text)); }

  // The members of a cluster call each other all the time, whatever the suite does.
  void choose_links(std::span<const SuiteRequest> pass) {
    std::set<std::pair<HostId, HostId>> all;
    for (const SuiteRequest& each : pass) all.emplace(each.hosts.caller, each.hosts.server);
    for (const auto& [caller, server] : all) {
      if (!all.contains({server, caller})) sweep_.links.emplace(caller, server);
    }
  }

  RequestMarks lasting_part_of(RequestMarks marks) const {
    if (!lasting_.contains(marks.shape)) marks.shape = 0;
    if (!lasting_.contains(marks.text)) marks.text = 0;
    return marks;
  }

  void add_request(const SuiteRequest& each) {
    sweep_.requests.push_back({lasting_part_of(each.marks), each.hosts.caller, each.hosts.server,
                               each.call, each.reply, each.marks.is_handshake});
  }

  bool add_cases() {
    std::vector<TimeSpan> spans;
    for (const SuitePasses::PlacedCase& each : results_.cases) {
      if (each.span) spans.push_back(*each.span);
    }
    const auto [starts, edges] = find_case_edges(ordered_, spans, results_.error);
    if (starts.empty()) return false;
    if (edges.empty() && starts.size() > 1 && results_.error != Duration(0))
      remark("no request marks the edge of each case, so one may count for a neighbouring case");
    sweep_.has_edges = !edges.empty();
    for (const std::uint32_t edge : edges) sweep_.requests[edge].comes_last = true;
    for (std::uint32_t at = 0; at < starts.front(); ++at) sweep_.requests[at].comes_last = true;
    for (std::size_t at = 0; at < starts.size(); ++at) {
      sweep_.parts.push_back({results_.cases[at].class_name, results_.cases[at].name, true,
                              at == 0 ? 0 : starts[at],
                              at + 1 < starts.size() ? starts[at + 1] : sweep_.ordered});
    }
    return true;
  }

  void add_stretches() {
    constexpr std::uint32_t length = 8;
    remark(fmt::format("the requests are swept without regard to cases, because {}",
                       results_.cases.empty() ? "the suite has no `results`"
                                              : "those run in parallel or have no times"));
    for (std::uint32_t first = 0; first < sweep_.ordered; first += length)
      sweep_.parts.push_back({{}, {}, false, first, std::min(first + length, sweep_.ordered)});
  }

  // The last request of a connection often only says goodbye.
  void remark_on_unanswered() {
    std::set<ConnectionId> later;
    std::size_t count = 0;
    for (const SuiteRequest& each : ordered_ | std::views::reverse) {
      const bool is_goodbye = later.insert(each.connection).second && each.position > 0;
      count += each.reply == 0 && !is_goodbye ? 1U : 0U;
    }
    if (count > 0)
      remark(fmt::format("{} more requests get no reply, so they are not swept", count));
  }

  // Each kind has a part of its own, but all polls share one, so that they get few faults.
  void add_unordered() {
    std::set<std::uint64_t> seen;
    for (const SuiteRequest& each : unordered_) {
      const RequestMarks marks = lasting_part_of(each.marks);
      if (each.reply == 0 || !seen.insert(marks.shape != 0 ? marks.shape : marks.kind).second)
        continue;
      const auto index = static_cast<std::uint32_t>(sweep_.requests.size());
      if (sweep_.is_by_kind || seen.size() == 1) sweep_.parts.push_back({{}, {}, false, index});
      sweep_.parts.back().end = index + 1;
      add_request(each);
    }
    if (!sweep_.is_by_kind && !seen.empty()) {
      remark(fmt::format("{} requests only poll, so they count as {}", unordered_.size(),
                         seen.size() == 1 ? "one" : std::to_string(seen.size())));
    }
  }

  const SuitePasses::Results& results_;
  std::set<std::uint64_t> lasting_;  // the shapes and texts of the other pass
  std::vector<SuiteRequest> ordered_;
  std::vector<SuiteRequest> unordered_;
  SuiteSweep sweep_;
};

}  // namespace

SuiteSweep divide_pass(std::span<const SuiteRequest> pass, const SuitePasses::Results& results,
                       std::span<const SuiteRequest> other, bool is_by_kind) {
  return PassDivider(pass, results, other, is_by_kind).divide();
}

}  // namespace piccolo::programs
