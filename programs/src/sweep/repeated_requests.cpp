#include "repeated_requests.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "faults/suite_pass.hpp"

namespace piccolo::programs {
namespace {

constexpr Duration round_trip = 2 * piccolo::detail::paced_latency;

// Whether the second request was sent as soon as the first one had its reply.
bool is_sent_after(const SuiteRequest& first, const SuiteRequest& second) {
  return first.replied_at && second.at - *first.replied_at < round_trip * 3 / 4 &&
         second.at >= first.at;
}

// A poll comes at regular times, whatever other connections do. A loop of a test is regular too,
// but it takes turns with them.
bool is_polling(std::span<const SuiteRequest> pass, const std::vector<std::size_t>& places) {
  constexpr std::size_t regular_percent = 70;
  std::vector<Duration> intervals;
  for (std::size_t at = 1; at < places.size(); ++at)
    intervals.push_back(pass[places[at]].at - pass[places[at - 1]].at);
  std::vector<Duration> sorted = intervals;
  std::ranges::sort(sorted);
  const Duration period = sorted[sorted.size() / 2];
  std::size_t regular = 0;
  std::size_t shared = 0;       // the intervals in which another connection is used
  std::size_t independent = 0;  // of these
  for (std::size_t at = 0; at < intervals.size(); ++at) {
    const bool is_regular = std::chrono::abs(intervals[at] - period) <= period / 4;
    regular += is_regular ? 1U : 0U;
    const SuiteRequest& from = pass[places[at]];
    const SuiteRequest& to = pass[places[at + 1]];
    bool is_shared = false;
    bool takes_turns = false;
    for (const SuiteRequest& each : pass.subspan(places[at] + 1, places[at + 1] - places[at] - 1)) {
      if (each.connection == from.connection || each.connection == to.connection) continue;
      is_shared = true;
      takes_turns |= is_sent_after(from, each) || is_sent_after(each, to);
    }
    shared += is_shared ? 1U : 0U;
    // With a short period, any request is near a poll.
    independent += is_shared && is_regular && (!takes_turns || period < 8 * round_trip) ? 1U : 0U;
  }
  return period > round_trip * 5 / 4 && 100 * regular >= regular_percent * intervals.size() &&
         independent > 0 && 2 * independent >= shared;
}

}  // namespace

// With a single connection, only a request that never comes again can be told from a fixture.
std::set<std::uint64_t> find_handshakes(std::span<const SuiteRequest> pass) {
  constexpr std::uint32_t length_max = 4;
  constexpr std::size_t connections_percent = 90;
  struct Count {
    HostPair hosts;
    std::set<ConnectionId> connections = {};
    bool comes_later = false;
  };
  std::map<HostPair, std::size_t> connections;
  std::map<std::uint64_t, Count> by_shape;
  for (const SuiteRequest& each : pass) {
    connections[each.hosts] += each.position == 0 ? 1U : 0U;
    Count& count = by_shape.try_emplace(each.marks.shape, Count{each.hosts}).first->second;
    count.connections.insert(each.connection);
    count.comes_later |= each.position >= length_max;
  }
  std::set<std::uint64_t> shapes;
  for (const auto& [shape, count] : by_shape) {
    if (!count.comes_later &&
        100 * count.connections.size() >= connections_percent * connections[count.hosts])
      shapes.insert(shape);
  }
  return shapes;
}

// A slow poller does no harm, and neither does a request that each case makes equally often.
std::set<std::uint64_t> find_polls(std::span<const SuiteRequest> pass, std::size_t cases) {
  constexpr std::size_t polls_min = 10;
  constexpr std::size_t per_case_min = 2;
  constexpr std::size_t per_case_max = 20;  // of a request that counts as one of each case
  std::map<std::uint64_t, std::vector<std::size_t>> by_shape;
  for (std::size_t at = 0; at < pass.size(); ++at) by_shape[pass[at].marks.shape].push_back(at);
  std::set<std::uint64_t> shapes;
  for (const auto& [shape, places] : by_shape) {
    const std::size_t count = places.size();
    const bool is_of_cases = cases > 1 && count % cases == 0 && count / cases <= per_case_max;
    if (count >= std::max(polls_min, per_case_min * cases) && !is_of_cases &&
        is_polling(pass, places))
      shapes.insert(shape);
  }
  return shapes;
}

}  // namespace piccolo::programs
