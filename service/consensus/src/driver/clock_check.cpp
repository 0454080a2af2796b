#include "piccolo/consensus/detail/clock_check.hpp"

#include <algorithm>
#include <vector>

namespace piccolo::consensus {

void ClockCheck::add(raft::ServerId server, const ClockReading& reading) {
  const Duration lowest = reading.clock - reading.answered.time_since_epoch();
  const Duration highest = reading.clock - reading.asked.time_since_epoch();
  const auto [found, is_new] = others_.try_emplace(server);
  Other& other = found->second;
  if (is_new || other.instance != reading.instance) other = {reading.instance, lowest, {}, {}};
  // Limited, because the gain on a single slow clock is never taken while the others answer.
  if (highest < other.offset)
    other.gain = std::min(other.gain + other.offset - highest, validity_ / 4);
  other.offset = std::clamp(other.offset, lowest, highest);
  other.answered = reading.answered;
}

Duration ClockCheck::take_gain(std::size_t majority, TimePoint now) {
  std::vector<Duration> gains{Duration(0)};  // on its own clock
  for (const auto& [server, other] : others_) {
    if (now - other.answered <= validity_) gains.push_back(other.gain);
  }
  std::ranges::sort(gains);
  const Duration gain = gains[std::min(majority, gains.size()) - 1];
  for (auto& [server, other] : others_) other.gain -= std::min(other.gain, gain);
  return gain;
}

}  // namespace piccolo::consensus
