#include "piccolo/sim/detail/link_time.hpp"

#include <algorithm>

namespace piccolo::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The worst values that `draw_tcp` selects.
constexpr std::uint32_t buffer_bytes_min = 4096;
constexpr std::uint32_t segment_bytes_min = 536;
constexpr Duration wake_delay_max = milliseconds(5);
constexpr Duration ack_delay_max = milliseconds(200);
constexpr std::uint64_t header_bytes = 100;
// Messages share a link with the echoes of the other node's messages, and with retransmissions.
constexpr std::uint64_t link_sharers = 8;

Duration latency(const LatencyModel& model) {
  const bool is_rare = model.shape == LatencyModel::Shape::long_tailed;
  return model.base + (is_rare ? model.spread / 16 : model.spread);
}

Duration sending(const LinkOptions& link, std::uint64_t bytes) {
  if (link.bandwidth_bytes_per_second == 0) return Duration(0);
  constexpr std::uint64_t nanoseconds = 1'000'000'000;
  return Duration(static_cast<std::int64_t>(bytes * nanoseconds / link.bandwidth_bytes_per_second));
}

}  // namespace

Duration round_trip(std::span<const LinkOptions> links) {
  constexpr std::uint64_t short_packet = 64;
  Duration slowest{0};
  for (const LinkOptions& link : links) {
    slowest = std::max(slowest, latency(link.latency) + sending(link, short_packet));
  }
  return 2 * slowest;
}

Duration echo_time(std::span<const LinkOptions> links, std::uint32_t bytes) {
  Duration on_the_wire{0};
  Duration reordering{0};
  bool loses = false;
  for (const LinkOptions& link : links) {
    on_the_wire = std::max(on_the_wire, sending(link, link_sharers * (bytes + header_bytes)));
    if (link.reorder_ppm > 0) reordering = std::max(reordering, link.reorder_by);
    loses = loses || link.loss_ppm > 0;
  }
  // A receiver may wait until half of its buffer is free before it announces the room. Losses
  // shrink the congestion window down to two segments, and reordered segments look like losses.
  const bool congested = loses || reordering.count() > 0;
  const std::uint32_t bytes_per_round = congested ? 2 * segment_bytes_min : buffer_bytes_min / 2;
  const std::int64_t rounds = bytes / bytes_per_round + 1;
  const Duration round = round_trip(links) + 2 * (wake_delay_max + reordering);
  const Duration retransmissions = loses && rounds > 1 ? seconds(1) : seconds(0);
  return rounds * round + ack_delay_max + on_the_wire + retransmissions;
}

}  // namespace piccolo::sim
