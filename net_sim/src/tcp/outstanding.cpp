#include "tcp/outstanding.hpp"

#include <algorithm>

namespace piccolo {
namespace {

constexpr std::uint32_t signs_needed = 3;  // RFC 6675's DupThresh, net.ipv4.tcp_reordering

}  // namespace

std::uint64_t Outstanding::acknowledge(std::uint64_t before) noexcept {
  const std::uint64_t segments = sent_.discard_before(before);
  acknowledged_segments_ += segments;
  acknowledged_ = before;
  return segments;
}

std::uint64_t Outstanding::resend_last(TimePoint now) noexcept {
  const std::uint64_t begin = sent_.last_begin(acknowledged_);
  sent_.resent_last(now);
  return begin;
}

Outstanding::Sign Outstanding::note_selective(std::span<const Range> ranges) noexcept {
  for (const Range& range : ranges) {
    if (range.end > acknowledged_) selective_.insert(range);
  }
  selective_.discard_before(acknowledged_);
  if (ranges.empty() || selective_.empty()) {
    signs_of_loss_ = 0;
    return Sign::none;
  }
  if (recovering()) {
    lost_before_ = std::max(lost_before_, selective_.ranges().back().begin);
    return Sign::known;
  }
  if (++signs_of_loss_ >= signs_needed) return Sign::loss;
  return signs_of_loss_ == 1 ? Sign::first : Sign::known;
}

void Outstanding::presume_lost(std::uint64_t up_to, TimePoint now) noexcept {
  recovery_point_ = next_;
  lost_before_ = up_to;
  resent_before_ = acknowledged_;
  head_resent_ = now;
  signs_of_loss_ = 0;
  allowance_ = UINT64_MAX;
}

bool Outstanding::presume_gap_lost(TimePoint now) noexcept {
  if (selective_.empty() || recovering()) return false;
  presume_lost(selective_.ranges().back().begin, now);
  allowance_ = 1;
  return true;
}

bool Outstanding::go_on_recovering(std::uint64_t newly_delivered, bool advanced,
                                   Duration round_trip, TimePoint now) noexcept {
  if (!recovering()) {
    recovery_point_ = 0;
    allowance_ = UINT64_MAX;
    return false;
  }
  // Sends as many segments as were delivered and one more (the slow start reduction bound of RFC
  // 6937). A burst of retransmissions could cause new losses.
  if (allowance_ != UINT64_MAX) allowance_ = newly_delivered + 1;
  if (advanced) {
    head_resent_ = now;
    return false;
  }
  // Lost again: data that was sent later has arrived (RFC 8985, 6.2).
  return newly_delivered > 0 && now - head_resent_ > round_trip + round_trip / 4;
}

Range Outstanding::take_head(std::uint64_t end_of_data, TimePoint now) noexcept {
  const Range gap = selective_.gap_after(acknowledged_);
  const std::uint64_t end = std::min({gap.end, resent_before_, end_of_data});
  if (gap.begin >= end) return {};
  head_resent_ = now;
  return {gap.begin, end};
}

Range Outstanding::next_lost(std::uint64_t end_of_data) const noexcept {
  if (!recovering()) [[likely]]
    return {};
  const Range gap = selective_.gap_after(std::max(resent_before_, acknowledged_));
  const std::uint64_t end = std::min({gap.end, lost_before_, end_of_data});
  return gap.begin < end ? Range{gap.begin, end} : Range{};
}

void Outstanding::resent(std::uint64_t up_to) noexcept {
  resent_before_ = up_to;
  spend_allowance();
}

bool Outstanding::all_resent() const noexcept {
  return selective_.gap_after(std::max(resent_before_, acknowledged_)).begin >= lost_before_;
}

std::uint64_t Outstanding::delivered() const noexcept {
  return acknowledged_segments_ + selected_within({acknowledged_, next_});
}

// The number of segments in the window that the peer acknowledged selectively.
std::uint64_t Outstanding::selected_within(const Range& window) const noexcept {
  std::uint64_t sum = 0;
  for (const Range& each : selective_.ranges()) {
    sum += sent_.count_within({std::max(each.begin, window.begin), std::min(each.end, window.end)});
  }
  return sum;
}

std::uint64_t Outstanding::in_flight() const noexcept {
  std::uint64_t segments = sent_.size();
  if (selective_.empty() && !recovering()) [[likely]]
    return segments;
  segments -= selected_within({acknowledged_, next_});
  const std::uint64_t from = std::max(resent_before_, acknowledged_);
  if (recovering() && from < lost_before_) {
    const Range lost{from, lost_before_};
    segments -= sent_.count_within(lost) - selected_within(lost);
  }
  return segments;
}

bool Outstanding::allows_segment(std::uint64_t window) const noexcept {
  const std::uint64_t flying = in_flight();
  return flying == 0 || (flying < window && allowance_ > 0);
}

}  // namespace piccolo
