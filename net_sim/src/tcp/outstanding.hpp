#pragma once

// The data that one end has sent and the peer has not acknowledged yet: which parts the peer has
// already received, which are presumed lost, and which to send again.
//
// Data is presumed lost if it is missing before the last range that the peer acknowledged
// selectively. This needs three such acknowledgements (RFC 6675), or a gap that stays open for a
// quarter of a round trip (RFC 8985, 6.2). After a time-out, all data is presumed lost.

#include <cstdint>
#include <span>

#include "piccolo/core/time.hpp"
#include "tcp/range_set.hpp"
#include "tcp/segment_log.hpp"

namespace piccolo {

class Outstanding {
 public:
  // All bytes before this offset have arrived.
  std::uint64_t acknowledged() const noexcept { return acknowledged_; }
  // The offset of the first byte that was not sent yet.
  std::uint64_t next() const noexcept { return next_; }
  bool none() const noexcept { return acknowledged_ == next_; }
  std::uint64_t segments() const noexcept { return sent_.size(); }
  // When the first segment was sent. There must be one.
  TimePoint first_sent() const noexcept { return sent_.first_sent(); }

  void sent(std::uint64_t length, TimePoint now) {
    next_ += length;
    sent_.append(next_, now);
  }
  // The peer has all bytes before the offset. Returns the number of newly acknowledged segments.
  std::uint64_t acknowledge(std::uint64_t before) noexcept;
  // The last segment is sent again. Returns the offset where it begins.
  std::uint64_t resend_last(TimePoint now) noexcept;

  // ---- gaps in the peer's data ----
  bool has_gap() const noexcept { return !selective_.empty(); }
  enum class Sign : std::uint8_t {
    none,   // no gap
    first,  // a new gap, which may close by itself
    loss,   // a gap that needs a retransmission
    known,  // no change
  };
  // Adds the ranges after `acknowledged` that the peer acknowledges selectively.
  Sign note_selective(std::span<const Range> ranges) noexcept;

  // ---- recovery from a loss ----
  // A recovery begins when data is presumed lost. It ends when all data that was sent before that
  // has arrived.
  bool recovering() const noexcept { return acknowledged_ < recovery_point_; }
  // The same, but remains true until `go_on_recovering` has noticed the end.
  bool was_recovering() const noexcept { return recovery_point_ > 0; }
  void presume_all_lost(TimePoint now) noexcept { presume_lost(next_, now); }
  // Returns false if there is no gap, or if a recovery is already in progress.
  bool presume_gap_lost(TimePoint now) noexcept;
  // The number of segments that the peer has received so far.
  std::uint64_t delivered() const noexcept;
  // Called after each acknowledgement. Returns true if the first missing segment was lost again.
  [[gnu::noinline]] bool go_on_recovering(std::uint64_t newly_delivered, bool advanced,
                                          Duration round_trip, TimePoint now) noexcept;
  // The first missing range that was already sent again. It is now sent once more. May be empty.
  [[gnu::noinline]] Range take_head(std::uint64_t end_of_data, TimePoint now) noexcept;
  // The next lost range that was not sent again yet. May be empty.
  Range next_lost(std::uint64_t end_of_data) const noexcept;
  void resent(std::uint64_t up_to) noexcept;
  bool all_resent() const noexcept;

  // Whether another segment may be sent with a congestion window of `window` segments.
  bool allows_segment(std::uint64_t window) const noexcept;
  // Called for each segment that is sent.
  void spend_allowance() noexcept {
    if (allowance_ != UINT64_MAX && allowance_ > 0) [[unlikely]]
      --allowance_;
  }

 private:
  void presume_lost(std::uint64_t up_to, TimePoint now) noexcept;
  [[gnu::noinline]] std::uint64_t selected_within(const Range& window) const noexcept;
  std::uint64_t in_flight() const noexcept;

  std::uint64_t acknowledged_ = 0;
  std::uint64_t next_ = 0;
  SegmentLog sent_;     // between `acknowledged_` and `next_`
  RangeSet selective_;  // acknowledged selectively, after `acknowledged_`
  std::uint64_t acknowledged_segments_ = 0;
  std::uint64_t recovery_point_ = 0;
  std::uint64_t allowance_ = UINT64_MAX;  // segments that may be sent before the next delivery
  std::uint64_t lost_before_ = 0;         // missing data before this offset is presumed lost
  std::uint64_t resent_before_ = 0;       // lost data before this offset was sent again
  TimePoint head_resent_;                 // when the first gap was sent again, or became the first
  std::uint32_t signs_of_loss_ = 0;       // consecutive acknowledgements that show a gap
};

}  // namespace piccolo
