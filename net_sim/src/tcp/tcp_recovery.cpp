// The timers of a connection, and retransmissions: after a time-out (RFC 6298), after a gap in the
// peer's data (RFC 6675, RFC 8985), and as a tail loss probe (RFC 8985, 7).
//
// The probe is one more segment, sent when there was no acknowledgement for two round trips. It
// makes earlier losses visible as a gap, so that their repair takes a round trip instead of a
// time-out. The time-out then starts again with the probe.

#include <algorithm>
#include <utility>

#include "tcp/tcp_end.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

constexpr Duration least_tail_wait = std::chrono::milliseconds(2);  // TCP_TIMEOUT_MIN_US

}  // namespace

void TcpEnd::arm(Waiting what, Duration after) noexcept {
  waiting_ = what;
  timer_at_ = saturating_add(world().now, after);
  world().schedule_mixed(timer_, timer_at_, draws_, emitted_);
}

void TcpEnd::disarm() noexcept {
  EventQueue::call_off(timer_);
  waiting_ = Waiting::nothing;
}

void TcpEnd::timer_fired() noexcept {
  switch (std::exchange(waiting_, Waiting::nothing)) {
    case Waiting::nothing:
      break;
    case Waiting::handshake:
      retry_handshake();
      break;
    case Waiting::retransmit:
      retransmit();
      break;
    case Waiting::probe:
      tail_probe_due();
      break;
    case Waiting::reordering:
      recover_from_gap();
      transmit();
      break;
    case Waiting::window:
      probe_window();
      break;
    case Waiting::keep_alive:
      keep_alive();
      break;
    case Waiting::fin_timeout:
    case Waiting::expiry:
      die({});
      break;
  }
  world().note_reapable(connection_);
}

// `sent_more`: new data was just sent.
void TcpEnd::arm_for_outstanding(bool sent_more) noexcept {
  const bool in_flight =
      outstanding_.acknowledged() < outstanding_.next() || (fin_sent_ && !fin_acknowledged_);
  if (in_flight) {
    const bool anew = !waits_for_acknowledgement();
    const bool later = sent_more && (waiting_ == Waiting::probe || probed_up_to_ > 0);
    if ((anew || later) && may_probe_tail()) {
      schedule_tail_probe(anew);
    } else if (anew) {
      arm(Waiting::retransmit, patience());
    }
  } else if (outstanding_.next() < outgoing_.end()) {
    if (waiting_ != Waiting::window) arm(Waiting::window, patience());
  } else {
    if (waits_for_acknowledgement() || waiting_ == Waiting::window) disarm();
    if (keep_alive_.enabled && waiting_ == Waiting::nothing) {
      arm(Waiting::keep_alive, keep_alive_.idle);
    }
  }
}

Duration TcpEnd::patience() const noexcept { return timeout_.next(tcp().retransmit_max); }

std::uint32_t TcpEnd::retries_max() const noexcept {
  // tcp_orphan_retries(): a closed socket gives up earlier, because no program waits for it.
  constexpr std::uint32_t orphan_retries = 8;
  const std::uint32_t most = tcp().retransmits_max;
  return closed_ ? std::min(most, orphan_retries) : most;
}

// retransmits_timed_out() and tcp_model_timeout(): the time since the first retransmission is
// limited to the sum of the smallest time-out and its `retries_max` doublings.
// TCP_USER_TIMEOUT replaces this limit.
bool TcpEnd::retried_enough() const noexcept {
  if (const auto limit = user_timeout()) return world().now - first_retry_ >= *limit;
  const std::int64_t shortest = tcp().retransmit_min.count();
  const std::int64_t longest = tcp().retransmit_max.count();
  std::int64_t patience = shortest;
  std::int64_t step = shortest;
  for (std::uint32_t tries = 0; tries < retries_max(); ++tries) {
    step = step > longest / 2 ? longest : 2 * step;
    if (patience > INT64_MAX - step) break;
    patience += step;
  }
  return world().now - first_retry_ >= Duration(patience);
}

// The kernel counts in ticks, so the time-out is rounded up when the timer fires. This costs
// another event per time-out. Rounding when the timer is set would cost a division per segment.
bool TcpEnd::too_early_by_a_tick(Waiting what) noexcept {
  const Duration missing = timeout_.round_up(tcp().timer_tick);
  if (missing.count() == 0) return false;
  arm(what, missing);
  return true;
}

// tcp_write_err() reports an ICMP error that came after the last acknowledgement (sk_err_soft).
void TcpEnd::time_out() noexcept {
  const bool was_refused = unreachable_at_ > last_heard_;
  die(std::make_error_code(was_refused ? std::errc::connection_refused : std::errc::timed_out));
}

void TcpEnd::retransmit() noexcept {
  if (too_early_by_a_tick(Waiting::retransmit)) return;
  if (tries_++ == 0) {
    first_retry_ = world().now;
  } else if (retried_enough()) {
    return time_out();
  }
  timeout_.back_off();
  fin_sent_ = false;
  if (outstanding_.none()) {
    emit(Segment::fin | Segment::ack, outstanding_.next(), 0);
    fin_sent_ = true;
  } else {
    window_.timed_out(outstanding_.recovering());
    outstanding_.presume_all_lost(world().now);
    probed_up_to_ = 0;
    resend_lost();
  }
  arm(Waiting::retransmit, until_next_retry());
}

void TcpEnd::probe_window() noexcept {
  if (too_early_by_a_tick(Waiting::window)) return;
  if (tuning_ != nullptr && outstanding_.next() < limit_) return push();  // it was held back
  // The answers to the probes do not stop TCP_USER_TIMEOUT: only an open window does.
  if (timeout_.doublings() == 0) first_retry_ = world().now;
  if (user_timeout() && retried_enough()) return time_out();
  // tcp_probe_timer(): a closed socket gives up if the window stays closed.
  const bool tired = closed_ && patience() >= tcp().retransmit_max;
  if (++tries_ > retries_max() || tired) return time_out();
  timeout_.back_off();
  emit(Segment::ack | Segment::probe, outstanding_.next(), 0);
  arm(Waiting::window, until_next_retry());
}

// tcp_keepalive_timer(): probes a peer that has been silent for too long.
void TcpEnd::keep_alive() noexcept {
  const Duration silence = world().now - last_heard_;
  if (silence < keep_alive_.idle) return arm(Waiting::keep_alive, keep_alive_.idle - silence);
  const auto limit = user_timeout();
  if (limit ? keep_alive_probes_ > 0 && silence >= *limit
            : keep_alive_probes_ >= keep_alive_.probes) {
    return time_out();
  }
  ++keep_alive_probes_;
  emit(Segment::ack | Segment::probe, outstanding_.next(), 0);
  arm(Waiting::keep_alive, keep_alive_.interval);
}

// Sends the next segment of lost data again. Returns false if there is none or no room for it.
bool TcpEnd::resend_lost() noexcept {
  Range lost = outstanding_.next_lost(outgoing_.end());
  if (lost.begin >= lost.end || !outstanding_.allows_segment(window_.segments())) return false;
  lost.end = std::min(lost.end, lost.begin + segment_room());
  outstanding_.resent(lost.end);
  emit_data(lost);
  return true;
}

void TcpEnd::note_selective(const Segment& segment) noexcept {
  switch (outstanding_.note_selective(segment.selected())) {
    case Outstanding::Sign::none:
      if (waiting_ == Waiting::reordering) disarm();
      break;
    case Outstanding::Sign::first:
      give_gap_time();
      break;
    case Outstanding::Sign::loss:
      recover_from_gap();
      break;
    case Outstanding::Sign::known:
      break;
  }
}

// Missing data should have been acknowledged one round trip after it was sent. If the gap shows
// much later, due to a probe for example, there is no time left to wait (tcp_rack_reo_timeout).
void TcpEnd::give_gap_time() noexcept {
  const Duration since = world().now - outstanding_.first_sent();
  const Duration time =
      std::min(timeout_.round_trip() - since, Duration(0)) + timeout_.round_trip() / 4;
  if (time.count() <= 0) return recover_from_gap();
  arm(Waiting::reordering, time);
}

void TcpEnd::recover_from_gap() noexcept {
  if (waiting_ == Waiting::reordering) disarm();
  if (!outstanding_.presume_gap_lost(world().now)) return;
  window_.loss_found();
  probed_up_to_ = 0;
}

// tcp_schedule_loss_probe(): a probe is only for a tail without signs of loss. There is one probe
// per tail. The time-out of data sent after it is computed in the same way.
bool TcpEnd::may_probe_tail() const noexcept {
  return tcp().tail_loss_probes && timeout_.doublings() == 0 && !outstanding_.recovering() &&
         !outstanding_.has_gap();
}

// For a single segment, the wait includes the time by which its acknowledgement may be delayed. The
// probe is never later than the retransmission time-out. That starts with the first segment in
// flight, or now if the first segment has just changed.
void TcpEnd::schedule_tail_probe(bool anew) noexcept {
  const TimePoint now = world().now;
  const bool fin = fin_sent_ && !fin_acknowledged_;
  const bool alone = outstanding_.segments() + (fin ? 1U : 0U) == 1;
  probe_from_ = now;
  probe_after_ = 2 * timeout_.round_trip() + (alone ? tcp().retransmit_min : least_tail_wait);
  const TimePoint since = anew || outstanding_.segments() == 0 ? now : outstanding_.first_sent();
  const Duration left = saturating_add(since, patience()) - now;
  if (left.count() > 0) probe_after_ = std::min(probe_after_, left);
  // Most writes postpone the probe. The timer stays as it is and is corrected when it fires.
  const TimePoint at = saturating_add(now, probe_after_);
  if (waiting_ == Waiting::probe && timer_at_ <= at) return;
  arm(Waiting::probe, probe_after_);
}

void TcpEnd::tail_probe_due() noexcept {
  const TimePoint due = saturating_add(probe_from_, in_ticks(probe_after_, tcp().timer_tick));
  if (world().now < due) return arm(Waiting::probe, due - world().now);
  timeout_.round_up(tcp().timer_tick);
  if (probed_up_to_ == 0 && may_probe_tail()) {
    send_tail_probe();
    arm(Waiting::retransmit, patience());
  } else {
    const TimePoint since = outstanding_.segments() == 0 ? probe_from_ : outstanding_.first_sent();
    const Duration left = saturating_add(since, patience()) - world().now;
    arm(Waiting::retransmit, std::max(left, tcp().timer_tick));
  }
}

// tcp_send_loss_probe(): sends new data if there is any, even if the congestion window is full.
// Otherwise sends the last segment again.
void TcpEnd::send_tail_probe() noexcept {
  probe_was_new_ = outstanding_.next() < outgoing_.end() && outstanding_.next() < limit_;
  if (probe_was_new_) {
    send_new_segment();
  } else if (fin_sent_) {
    emit(Segment::fin | Segment::ack, outstanding_.next(), 0);
  } else {
    emit_data({outstanding_.resend_last(world().now), outstanding_.next()});
  }
  probed_up_to_ = outstanding_.next() + (fin_sent_ ? 1U : 0U);
}

// tcp_process_tlp_ack(): if the probe repeated a segment that then arrived once, the first copy was
// lost. This loss reduces the window like any other. If both copies arrived, there is an
// acknowledgement for each.
void TcpEnd::settle_tail_probe(const Segment& segment, bool advanced) noexcept {
  if (segment.acknowledged < probed_up_to_) return;
  const bool repaired = !probe_was_new_ && segment.acknowledged > probed_up_to_;
  const bool twice = !advanced && segment.length == 0 && segment.selective_count == 0;
  if (!probe_was_new_ && !repaired && !twice) return;
  probed_up_to_ = 0;
  if (!repaired || outstanding_.recovering()) return;
  window_.loss_repaired();
}

}  // namespace piccolo
