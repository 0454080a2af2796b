#include "repeated_requests.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace piccolo::programs {
namespace {

// How long after the reply to the first request the second one was sent. It is negative if both
// were open at the same time.
Duration time_between(const SuiteRequest& first, const SuiteRequest& second) {
  return second.at - first.replied_at.value_or(first.at) - round_trip / 2;
}

bool overlap(const SuiteRequest& first, const SuiteRequest& second) {
  return time_between(first, second) < -round_trip / 4;
}

// A new connection first needs a lookup and a handshake.
bool is_sent_after(const SuiteRequest& first, const SuiteRequest& second) {
  return time_between(first, second) < (second.position == 0 ? 3 * round_trip : round_trip / 4);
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
    bool is_concurrent = false;
    for (const SuiteRequest& each : pass.subspan(places[at] + 1, places[at + 1] - places[at] - 1)) {
      if (each.connection == from.connection || each.connection == to.connection) continue;
      is_shared = true;
      takes_turns |= is_sent_after(from, each) || is_sent_after(each, to);
      is_concurrent |= overlap(from, each) || overlap(each, to);
    }
    shared += is_shared ? 1U : 0U;
    independent += is_shared && is_regular && (is_concurrent || !takes_turns) ? 1U : 0U;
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
  // A suite does more than to poll.
  const auto is_poll = [&shapes](const SuiteRequest& each) {
    return shapes.contains(each.marks.shape);
  };
  return std::ranges::all_of(pass, is_poll) ? std::set<std::uint64_t>() : shapes;
}

}  // namespace piccolo::programs
