#include "tcp/retransmission_timeout.hpp"

#include <algorithm>
#include <utility>

namespace piccolo {

// RFC 6298, section 2, with alpha = 1/8 and beta = 1/4.
void RetransmissionTimeout::measure(Duration round_trip, const TcpOptions& options) noexcept {
  if (smoothed_.count() == 0) [[unlikely]] {
    smoothed_ = round_trip;
    variation_ = round_trip / 2;
  } else {
    const Duration off = round_trip > smoothed_ ? round_trip - smoothed_ : smoothed_ - round_trip;
    variation_ += (off - variation_) / 4;
    smoothed_ += (round_trip - smoothed_) / 8;
  }
  // Linux applies the minimum to the variation, not to the sum: tcp_set_rto, TCP_RTO_MIN.
  const Duration margin = std::max(4 * variation_, options.retransmit_min);
  timeout_ = std::min(smoothed_ + margin, options.retransmit_max);
}

Duration RetransmissionTimeout::next(Duration longest) const noexcept {
  constexpr std::uint32_t doublings_max = 16;  // enough for any useful maximum, without overflow
  const std::uint32_t shift = std::min(doublings_, doublings_max);
  return timeout_.count() > longest.count() >> shift ? longest
                                                     : Duration(timeout_.count() << shift);
}

Duration RetransmissionTimeout::round_up(Duration tick) noexcept {
  const Duration rounded = in_ticks(timeout_, tick);
  return rounded - std::exchange(timeout_, rounded);
}

}  // namespace piccolo
