// Data transfer: receives, acknowledges and sends the segments of an open connection.

#include <algorithm>
#include <utility>

#include "process_instance.hpp"
#include "tcp/tcp_end.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

// The size of the padded option of RFC 2018 for this number of ranges.
constexpr std::uint32_t selective_bytes(std::size_t ranges) noexcept {
  return 4U + 8U * static_cast<std::uint32_t>(ranges);
}

}  // namespace

void TcpEnd::arrive(const Segment& segment) {
  if (state_ == State::dead || (state_ == State::none && !segment.has(Segment::syn))) [[unlikely]] {
    return arrive_without_connection(segment);
  }
  if (!segment.has(Segment::rst)) {
    limit_ = std::max(limit_, segment.limit);
    // RFC 7323, 4.3: the timestamp to echo is that of the segment that advanced the
    // acknowledgement. It is neither that of a segment out of order, nor that of a later one while
    // an acknowledgement is delayed.
    if (segment.sequence <= delayed_ack_.acknowledged()) recent_ = segment.sent;
  }
  if (state_ == State::established || state_ == State::time_wait) {
    arrive_established(segment);
  } else {
    arrive_in_handshake(segment);
  }
}

void TcpEnd::arrive_without_connection(const Segment& segment) {
  if (segment.has(Segment::rst)) return;
  if (lost_power_) world().took_effect(FaultKind::power_loss, {segment.link->to});
  refuse(world().link(segment.link->to, segment.link->from), segment);
  if (host_ != nullptr) hurry_successor();
}

void TcpEnd::arrive_established(const Segment& segment) {
  if (segment.has(Segment::rst)) {
    // tcp_timewait_state_process(): a reset only ends TIME_WAIT.
    if (state_ == State::time_wait) return die({});
    // RFC 5961, 3.2: a reset out of order is answered with an acknowledgement. A peer that really
    // has no connection then repeats the reset.
    if (segment.sequence > incoming_.received() + (fin_received_ ? 1U : 0U)) return emit_ack();
    return reset_by_peer();
  }
  last_heard_ = world().now;
  keep_alive_probes_ = 0;
  if (segment.has(Segment::syn)) return emit_ack();  // the last ACK of the handshake was lost
  take_acknowledgement(segment);
  if (state_ == State::dead) return;
  take_payload(segment);
  if (state_ == State::dead) return;
  finish_if_done();
}

void TcpEnd::take_acknowledgement(const Segment& segment) noexcept {
  const std::uint64_t data = std::min(segment.acknowledged, outgoing_.end());
  const bool was_recovering = outstanding_.was_recovering();
  const std::uint64_t delivered_before = was_recovering ? outstanding_.delivered() : 0;
  const bool fin_news = fin_queued_ && !fin_acknowledged_ && segment.acknowledged > outgoing_.end();
  const bool advanced = data > outstanding_.acknowledged();
  if (advanced || fin_news) {
    take_news(segment.echo, data);
    if (fin_news) [[unlikely]]
      fin_sent_ = fin_acknowledged_ = true;
    if (writing() != nullptr) [[unlikely]]
      serve_writer();
    readiness_changed(fin_news ? Cause::state : Cause::room);
  } else if (waiting_ == Waiting::window) {
    // The peer is alive, and may keep its window closed indefinitely. tcp_ack_probe() resets the
    // number of tries, but keeps the backoff until the window opens.
    tries_ = 0;
    if (outstanding_.next() < limit_) timeout_.reset_backoff();
  }
  if (probed_up_to_ > 0) [[unlikely]]
    settle_tail_probe(segment, advanced || fin_news);
  if (segment.selective_count > 0 || outstanding_.has_gap()) [[unlikely]]
    note_selective(segment);
  if (was_recovering) [[unlikely]] {
    const std::uint64_t newly = outstanding_.delivered() - delivered_before;
    if (outstanding_.go_on_recovering(newly, advanced, timeout_.round_trip(), world().now)) {
      emit_data(outstanding_.take_head(outgoing_.end(), world().now));
    }
  }
  transmit();
}

// Called if the acknowledgement advances.
void TcpEnd::take_news(TimePoint echo, std::uint64_t acknowledged) noexcept {
  const TimePoint now = world().now;
  measure_round_trip(echo);
  const std::uint64_t used = outstanding_.segments();
  const bool recovering = outstanding_.recovering();
  window_.acknowledged(outstanding_.acknowledge(acknowledged), used, recovering, now);
  window_.measured(now - echo, acknowledged, outstanding_.next(), now);
  timeout_.reset_backoff();
  tries_ = 0;
  disarm();
  outgoing_.discard_before(std::min(acknowledged, peer().read_));
}

void TcpEnd::take_payload(const Segment& segment) noexcept {
  const std::uint64_t end = segment.sequence + segment.length;
  const bool refuses_data =
      closed_ || (fin_queued_ && tuning_ != nullptr && tuning_->settings.resets_at_new_data);
  if (refuses_data && segment.length > 0 && end > incoming_.received()) {
    // Nobody will read this data: after a close, or a shutdown of both directions,
    // tcp_rcv_state_process() answers new data with a reset.
    emit_reset();
    die(closed_ ? std::error_code() : std::make_error_code(std::errc::connection_reset));
    return;
  }
  if (!host_->message_cuts.empty() && cuts_message(segment)) [[unlikely]]
    return;
  const bool had_gap = incoming_.has_gap();
  const bool bytes = incoming_.take(segment.sequence, segment.length);
  const bool fin = take_fin(segment);
  if (bytes) {
    delayed_ack_.data_arrived(world().now, segment.length, segment_bytes_, delayed_ack_limits());
  }
  if (fin) delayed_ack_.fin_arrived();
  if ((bytes || fin) && reading() != nullptr) wake_reader();
  if (bytes || fin) readiness_changed(fin ? Cause::state : Cause::input);
  acknowledge(segment, bytes || fin, had_gap);
}

bool TcpEnd::take_fin(const Segment& segment) noexcept {
  if (segment.has(Segment::fin)) fin_at_ = segment.sequence + segment.length;
  if (fin_at_ != incoming_.received() || fin_received_) [[likely]]
    return false;
  fin_received_ = true;
  peer_ended_first_ = !fin_queued_;
  return true;
}

void TcpEnd::acknowledge(const Segment& segment, bool news, bool had_gap) noexcept {
  if (!news) {
    // Duplicates, data out of order and probes: the sender needs to know the current offset.
    const bool twice = segment.length > 0 && segment.sequence < incoming_.received();
    if (twice) delayed_ack_.hurry(delayed_ack_limits());
    const bool asks = segment.has(Segment::fin) || segment.has(Segment::probe);
    if (segment.length > 0 || asks) emit_ack();
  } else if (!delayed_ack_.owed()) {
    // Already acknowledged, because the program read the data and that opened the window.
  } else if (had_gap || (fin_received_ && fin_queued_) || delayed_ack_.due(received_in_order())) {
    // RFC 5681, 4.2: the sender must know about a gap and its end at once. There is also no reason
    // to wait if this end will send no more data.
    emit_ack();
  } else if (!ack_timer_.armed()) {
    const TimePoint at = saturating_add(world().now, delayed_ack_.patience(timeout_.round_trip()));
    world().schedule_mixed(ack_timer_, at, draws_, ~received_in_order());
  }
}

// tcp_cleanup_rbuf(): called after the program has read.
void TcpEnd::acknowledge_read() noexcept {
  if (state_ != State::established) return;
  if (window_reopened() || delayed_ack_.due_after_read(received_in_order(), readable() == 0)) {
    emit_ack();
  }
}

void TcpEnd::acknowledge_late() noexcept {
  if (!delayed_ack_.owed()) return;
  delayed_ack_.waited_in_vain(delayed_ack_limits());
  emit_ack();
}

void TcpEnd::forget_acknowledgement() noexcept {
  delayed_ack_.forget();
  EventQueue::call_off(ack_timer_);
}

// A receiver whose window was almost closed informs the sender when there is room again: at least
// half the buffer or one segment (RFC 9293, 3.8.6.2.2).
bool TcpEnd::window_reopened() const noexcept {
  if (fin_received_) return false;
  const std::uint64_t buffer = tcp().receive_buffer;
  const std::uint64_t left =
      advertised_ > incoming_.received() ? advertised_ - incoming_.received() : 0;
  const std::uint64_t would_be = buffer - std::min(buffer, readable());
  const std::uint64_t worth = std::min(buffer / 2, segment_bytes_);
  return left < segment_bytes_ && would_be >= left + worth;
}

DelayedAck::Limits TcpEnd::delayed_ack_limits() const noexcept {
  return {tcp().ack_delay, tcp().receive_buffer, timeout_.first()};
}

void TcpEnd::transmit() noexcept {
  const Duration idle = world().now - last_sent_;
  if (outstanding_.none() && idle > timeout_.first()) [[unlikely]]
    window_.idle(idle, timeout_.first());
  while (resend_lost()) {
  }
  const bool may_go_on = !outstanding_.recovering() || outstanding_.all_resent();
  arm_for_outstanding(may_go_on && transmit_new());
}

// Returns false if there is no new data or no room for it.
bool TcpEnd::transmit_new() noexcept {
  const std::uint64_t before = outstanding_.next();
  while (outstanding_.next() < outgoing_.end() && outstanding_.next() < limit_ &&
         outstanding_.allows_segment(window_.segments())) {
    if (tuning_ != nullptr && holds_short_segment()) [[unlikely]]
      break;
    outstanding_.spend_allowance();
    send_new_segment();
  }
  if (fin_queued_ && !fin_sent_ && outstanding_.next() == outgoing_.end()) [[unlikely]] {
    emit(Segment::fin | Segment::ack, outstanding_.next(), 0);
    fin_sent_ = true;
    return true;
  }
  return outstanding_.next() > before;
}

void TcpEnd::send_new_segment() noexcept {
  const std::uint64_t begin = outstanding_.next();
  const std::uint64_t length = std::min({segment_room(), outgoing_.end() - begin, limit_ - begin});
  emit(Segment::ack, begin, static_cast<std::uint32_t>(length));
  outstanding_.sent(length, world().now);
}

// tcp_current_mss(): the option for selective acknowledgements reduces the room for data.
std::uint64_t TcpEnd::segment_room() const noexcept {
  if (!incoming_.has_gap()) [[likely]]
    return segment_bytes_;
  const std::uint32_t headers = local_.address.is_v4() ? header_bytes_v4 : header_bytes_v6;
  constexpr std::uint32_t selective_most =
      selective_bytes(std::tuple_size_v<decltype(Segment::selective)>);
  return std::min<std::uint64_t>(segment_bytes_, link_->known_mtu() - headers - selective_most);
}

void TcpEnd::emit(std::uint8_t flags, std::uint64_t sequence, std::uint32_t length) noexcept {
  if (link_ == nullptr) return;  // there is no such host, so every segment is lost
  Segment& segment = world().new_segment(connection_);
  segment.to = peer().role_;
  segment.will_read(&peer());
  segment.flags = flags;
  segment.tag = static_cast<std::uint16_t>(flags | (static_cast<unsigned>(segment.to) << 8U));
  segment.sequence = sequence;
  segment.length = length;
  const std::uint32_t syn_options = (flags & Segment::syn) != 0 ? 8 : 0;
  segment.wire_bytes =
      length + syn_options + (local_.address.is_v4() ? header_bytes_v4 : header_bytes_v6);
  segment.acknowledged = received_in_order();
  segment.limit = host_ != nullptr ? read_ + tcp().receive_buffer : 0;
  segment.sent = last_sent_ = world().now;
  segment.echo = recent_;
  segment.selective_count = 0;
  if (incoming_.has_gap()) [[unlikely]] {
    segment.selective_count = incoming_.report(segment.selective);
    segment.wire_bytes += selective_bytes(segment.selective_count);
  }
  advertised_ = segment.limit;
  delayed_ack_.sent(segment.acknowledged);
  EventQueue::call_off(ack_timer_);
  if (length > 0) delayed_ack_.data_sent(world().now);
  segment.flow = &last_arrival_;
  segment.coordinate = mix64(draws_ + golden_gamma * ++emitted_);
  link_->send(segment);
}

void TcpEnd::emit_data(const Range& data) noexcept {
  if (data.begin >= data.end) return;
  ++retransmitted_;
  const std::uint64_t length = std::min(data.end - data.begin, segment_room());
  emit(Segment::ack, data.begin, static_cast<std::uint32_t>(length));
}

// Timestamps identify the try that was answered, so the round trip of a retransmission can also be
// measured (RFC 7323, 4.1).
void TcpEnd::measure_round_trip(TimePoint sent) noexcept {
  timeout_.measure(world().now - sent, tcp());
}

}  // namespace piccolo
