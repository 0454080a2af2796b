#include "replica/sizes.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace piccolo::store {
namespace {

// A unit takes half a nanosecond or less. Short timeouts must still leave room for usual requests.
std::uint64_t work_in(Duration time) noexcept {
  constexpr Duration shortest = std::chrono::milliseconds(20);
  return 2 * static_cast<std::uint64_t>(std::max(time, shortest).count());
}

}  // namespace

Sizes::Sizes(const Probes& probes, const StoreConfig& config)
    : waiting_bytes(config.request_bytes),
      transaction_work(work_in(config.leader_timeout / 10)),
      entry_work(transaction_work / 4) {
  if (config.request_bytes < RequestLimits().bytes) {
    consensus.uncommitted_bytes = config.request_bytes;
    consensus.in_flight_bytes = std::min(consensus.in_flight_bytes, config.request_bytes);
    links.queue_bytes = config.request_bytes / 2;
    links.forward_bytes = 2 * config.request_bytes;
    batch_bytes = std::min(batch_bytes, config.request_bytes / 4);
  } else {
    waiting_bytes = consensus.uncommitted_bytes;
  }

  shrink_in_simulations(probes);
  constexpr std::uint32_t often = 750'000;
  if (probes.buggify("one write executed in an entry")) entry_work = 1;
  if (probes.buggify("short replies", often)) replies_bytes = replies_bytes_min;
  if (probes.buggify("few tables", often)) tables = 2;
  if (probes.buggify("scripts pause often", often)) first_script_slice_steps = 1;
  if (probes.buggify("requests pause often", often)) {
    work_between_pauses = 2000;
    long_request_bytes = 300;
  }
  if (probes.buggify("scripts pause for long")) script_pause = config.heartbeat / 4;
}

}  // namespace piccolo::store
