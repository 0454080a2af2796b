#include "piccolo/consensus/detail/sizes.hpp"

#include <cstdint>

namespace piccolo::consensus {

void Sizes::shrink_in_simulations(const Probes& probes) {
  constexpr std::uint32_t often = 750'000;
  if (probes.buggify("one entry in a message", often)) consensus.message_bytes = 1;
  if (probes.buggify("few entries in flight", often)) consensus.in_flight_bytes = 500;
  if (probes.buggify("few uncommitted entries", often)) consensus.uncommitted_bytes = 1000;
  if (probes.buggify("one entry freed in a step", often)) consensus.dropped_in_step = 1;
  if (probes.buggify("short queues of links", often)) links.queue_bytes = 2000;
  if (probes.buggify("few forwarded requests", often)) links.forwards = 2;
  if (probes.buggify("small batches", often)) batch_bytes = 60;
  if (probes.buggify("one entry applied in a step", often)) apply_bytes = 1;
  if (probes.buggify("no entries kept before a snapshot", often)) kept_bytes = 0;
  if (probes.buggify("small slices", often)) slice_bytes = 100;
}

}  // namespace piccolo::consensus
