#include "shape.hpp"

#include <fmt/format.h>

#include <array>

#include "piccolo/sim/detail/link_time.hpp"

namespace piccolo::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// In each array below, the first value is the default, and the most frequent one.

// Short time-outs expire while a slow network is still working. Long ones never expire during a
// run.
TimingConfig draw_timing(std::span<const LinkOptions> links, const Random& random) {
  constexpr std::array<Duration, 6> hold{seconds(5), seconds(5), seconds(5),
                                         seconds(5), seconds(1), seconds(40)};
  constexpr std::array<Duration, 3> retry{seconds(2), seconds(2), milliseconds(500)};
  constexpr std::array<std::uint32_t, 4> jitter{10, 10, 0, 50};
  constexpr std::array<Duration, 3> timeout{seconds(5), seconds(5), seconds(2)};
  constexpr std::array<Duration, 4> idle{seconds(30), seconds(30), seconds(8), seconds(3)};
  TimingConfig timing;
  timing.hold = pick(hold, random.stream("hold"));
  timing.retry = pick(retry, random.stream("retry"));
  const std::int64_t growth = random.stream("back-off").chance(1, 2) ? 4 : 1;
  timing.retry_max = timing.retry * growth;
  timing.retry_jitter_percent = pick(jitter, random.stream("jitter"));
  if (4 * round_trip(links) > timeout.back()) return timing;
  timing.connect_timeout = pick(timeout, random.stream("connect time-out"));
  timing.reply_timeout = pick(timeout, random.stream("reply time-out"));
  timing.idle_timeout = pick(idle, random.stream("idle time-out"));
  return timing;
}

// About one seed in ten has large messages, because they are expensive.
void draw_messages(NodeConfig& node, std::span<const LinkOptions> links, const Random& random) {
  constexpr std::array<std::uint32_t, 5> message_bytes{4, 4, 4, 64, 1500};
  constexpr std::array<std::uint32_t, 4> messages{1, 1, 3, 10};
  constexpr std::array<std::uint32_t, 4> buffer_bytes{4096, 4096, 1000, 100};
  constexpr std::array<std::uint32_t, 4> large_bytes{20'000, 20'000, 20'000, 200'000};
  LimitsConfig& limits = node.limits;
  const auto fits = [&](std::uint32_t bytes) {
    return echo_time(links, bytes) < node.timing.reply_timeout;
  };
  const std::uint32_t large = pick(large_bytes, random.stream("large message"));
  if (random.stream("volume").chance(1, 10) && fits(large)) {
    // One message and the default buffer, because a seed should only cost milliseconds.
    limits.message_bytes = large;
    return;
  }
  const std::uint32_t bytes = pick(message_bytes, random.stream("message bytes"));
  if (fits(bytes)) limits.message_bytes = bytes;
  limits.messages = pick(messages, random.stream("messages"));
  limits.buffer_bytes = pick(buffer_bytes, random.stream("echo buffer"));
}

NodeConfig draw_node(std::uint32_t nodes, std::span<const LinkOptions> links,
                     const Random& random) {
  NodeConfig node;
  node.timing = draw_timing(links, random);
  draw_messages(node, links, random);
  // One connection for each peer and one spare: the limit is reached as soon as the machine of a
  // peer is gone.
  if (random.stream("connections").chance(1, 4)) node.limits.connections_max = nodes;
  return node;
}

void draw_layout(ClusterShape& shape, std::uint32_t nodes, bool spread, const Random& random) {
  // One seed in four puts about two nodes on each host. With a single host, there would be no
  // links.
  const bool packed = !spread && nodes > 2 && random.stream("layout").chance(1, 4);
  shape.hosts = packed ? (nodes + 1) / 2 : nodes;
  for (std::uint32_t node = 0; node < nodes; ++node) shape.host_of.push_back(node % shape.hosts);
  shape.bind = static_cast<ClusterShape::Bind>(random.stream("bind").below(5));
  shape.listing = static_cast<ClusterShape::Listing>(random.stream("listing").below(3));
}

}  // namespace

ClusterShape draw_shape(std::uint32_t nodes, bool spread, std::span<const LinkOptions> links,
                        const Random& random) {
  ClusterShape shape;
  shape.node = draw_node(nodes, links, random);
  draw_layout(shape, nodes, spread, random);
  return shape;
}

std::string describe(const NodeConfig& node) {
  const LimitsConfig& limits = node.limits;
  const TimingConfig& timing = node.timing;
  return fmt::format(
      "{} messages of {} bytes, echo buffer {}, {} connections at most, hold {}, retry {}..{} "
      "minus up to {}%, timeouts: connect {}, reply {}, idle {}",
      limits.messages, limits.message_bytes, limits.buffer_bytes, limits.connections_max,
      format_duration(timing.hold), format_duration(timing.retry),
      format_duration(timing.retry_max), timing.retry_jitter_percent,
      format_duration(timing.connect_timeout), format_duration(timing.reply_timeout),
      format_duration(timing.idle_timeout));
}

std::string describe(const ClusterShape& shape) {
  constexpr std::array binds{"their IPv4 address", "their IPv6 address", "their name", "0.0.0.0",
                             "::"};
  constexpr std::array listings{"address", "name", "address and name"};
  return fmt::format("{} nodes on {} hosts, bound to {}, listed by {}; {}", shape.host_of.size(),
                     shape.hosts, binds[static_cast<std::size_t>(shape.bind)],
                     listings[static_cast<std::size_t>(shape.listing)], describe(shape.node));
}

}  // namespace piccolo::sim
