// The operations of the program on a stream, and all ways in which a connection ends.

#include "tcp/tcp_end.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

std::string_view state_name(TcpEnd::State state) {
  constexpr std::array<std::string_view, 6> state_names{"none",        "SYN sent",  "SYN received",
                                                        "established", "TIME_WAIT", "dead"};
  return state_names[static_cast<std::size_t>(state)];
}

}  // namespace

TcpEnd::TcpEnd(Connection& connection, Role role, TcpEnd& peer) noexcept
    : world_(connection.world),
      connection_(connection),
      peer_(peer),
      role_(role),
      timer_(*this),
      ack_timer_(*this),
      wake_timer_(*this) {
  reseed();
}

// The key depends only on the seed, the connection and the role.
void TcpEnd::reseed() noexcept {
  draws_ = mix(mix(world().seed, connection_.id), static_cast<std::uint64_t>(role_));
}

TcpEnd::~TcpEnd() {
  world().queue.forget(timer_);
  world().queue.forget(ack_timer_);
  world().queue.forget(wake_timer_);
  detach();
}

bool TcpEnd::finished() const noexcept {
  const bool gone = state_ == State::none || state_ == State::dead;
  return gone && !held_ && listener_ == nullptr && connecting_ == nullptr;
}

const std::string& TcpEnd::owner_name() const noexcept {
  return holder_ != nullptr ? holder_->process.name : host_->name;
}

StreamEnd TcpEnd::describe() const noexcept {
  StreamEnd end;
  end.connection = connection_.id;
  end.role = role_;
  end.process = holder_ != nullptr ? holder_->process.id : 0;
  end.local = local_;
  end.remote = remote_;
  return end;
}

std::string TcpEnd::tell() const {
  std::string text =
      fmt::format("{} {} {} {}", local_.to_string(), role_ == Role::client ? "->" : "<-",
                  remote_.to_string(), state_name(state_));
  if (state_ == State::established) {
    text += fmt::format(", {} bytes to read, {} to be acknowledged", readable(),
                        outgoing_.end() - std::min(outstanding_.acknowledged(), outgoing_.end()));
  }
  if (const std::uint32_t tries = timeout_.doublings(); tries > 0) {
    text += fmt::format(", {} retransmissions", tries);
  }
  if (fin_received_) text += ", the peer closed its side";
  if (closed_) text += ", closed by the program";
  return text;
}

std::uint32_t TcpEnd::segment_bytes_offered() const noexcept {
  return host_ != nullptr ? tcp().segment_bytes_max : 0;
}

bool TcpEnd::copy_sent(std::uint64_t offset, std::span<std::byte> to) const noexcept {
  if (offset < outgoing_.begin() || offset + to.size() > outgoing_.end()) return false;
  outgoing_.copy_out(offset, to);
  return true;
}

Stream TcpEnd::hand_to_program(ProcessInstance& holder) {
  held_ = true;
  holder_ = &holder;
  holder.ends.insert(*this);
  return Stream(*this);
}

void TcpEnd::start_read() {
  if (wake_timer_.armed()) return;
  // Most reads have to wait. During a pause, `serve_reader` counts the effect of the fault.
  if (readable() > 0 || input_has_ended() || holder_->paused) serve_reader();
}

void TcpEnd::start_write() { serve_writer(); }

void TcpEnd::wake_reader() noexcept {
  const auto most = static_cast<std::uint64_t>(tcp().wake_delay_max.count());
  if (most == 0) [[likely]]
    return serve_reader();
  if (wake_timer_.armed()) return;
  const std::uint64_t drawn = mix64(mix(draws_, incoming_.received()));
  const Duration delay(static_cast<std::int64_t>(scale_to(drawn, most + 1)));
  world().schedule(wake_timer_, saturating_add(world().now, delay), world().tie(mix64(drawn)));
}

void TcpEnd::serve_reader() noexcept {
  if (holder_->holds_back()) return;
  if (readable() > 0) return complete_read(read_bytes(reading()->buffer(), false));
  if (input_has_ended()) complete_read(read_end(false));
}

std::optional<Result<std::size_t>> TcpEnd::read_now(std::span<std::byte> buffer,
                                                    bool peek) noexcept {
  if (readable() > 0 && !buffer.empty()) return read_bytes(buffer, peek);
  if (input_has_ended()) return read_end(peek);
  return std::nullopt;
}

std::size_t TcpEnd::read_bytes(std::span<std::byte> buffer, bool peek) noexcept {
  constexpr std::uint64_t site = site_hash("short read");
  const auto bytes =
      buffer.first(shortened(std::min<std::uint64_t>(buffer.size(), readable()), site, read_));
  peer().outgoing_.copy_out(read_, bytes);
  if (peek) return bytes.size();
  read_ += bytes.size();
  peer().outgoing_.discard_before(std::min(peer().outstanding_.acknowledged(), read_));
  report_read(bytes);
  acknowledge_read();
  return bytes.size();
}

Result<std::size_t> TcpEnd::read_end(bool peek) noexcept {
  if (error_ && !fin_received_) {
    const std::error_code code = take_error();
    report_failed(code);
    return failure(code);
  }
  // After the FIN, tcp_recvmsg() always returns 0, also after a reset (SOCK_DONE).
  notice_hang_up();
  if (!peek) report_read({});
  return 0;
}

void TcpEnd::serve_writer() noexcept {
  if (holder_->holds_back()) return;
  if (output_has_ended()) [[unlikely]]
    return complete_write(fail_write());
  if (may_write()) [[likely]]
    complete_write(write_bytes(writing()->data()));
}

std::optional<Result<std::size_t>> TcpEnd::write_now(std::span<const std::byte> data) noexcept {
  if (output_has_ended()) [[unlikely]]
    return fail_write();
  if (may_write()) [[likely]]
    return write_bytes(data);
  return std::nullopt;
}

Result<std::size_t> TcpEnd::fail_write() noexcept {
  std::error_code code = take_error();
  if (!code) code = std::make_error_code(std::errc::broken_pipe);
  report_failed(code);
  return failure(code);
}

std::size_t TcpEnd::write_bytes(std::span<const std::byte> data) noexcept {
  constexpr std::uint64_t site = site_hash("short write");
  const std::uint64_t room = tcp().send_buffer - unacknowledged();
  const auto taken =
      data.first(shortened(std::min<std::uint64_t>(room, data.size()), site, outgoing_.end()));
  outgoing_.append(taken);
  world().record(EventKind::write, connection_.id, static_cast<std::uint64_t>(role_), taken.size(),
                 hash_bytes(taken));
  world().observe(*this, [&](Observer& observer, const StreamEnd& end) {
    if (taken.size() < data.size()) observer.write_shortened(end, data);
    observer.wrote(end, taken);
  });
  transmit();
  return taken.size();
}

// sk_stream_is_writeable(): a third of the send buffer must be free.
Readiness TcpEnd::ready() const noexcept {
  const std::uint64_t held = unacknowledged();
  Readiness now;
  now.ended = fin_received_ || state_ == State::dead;
  now.closed = state_ == State::dead || (fin_received_ && fin_queued_);
  now.failed = static_cast<bool>(error_);
  now.readable = readable() > 0 || now.ended || now.failed;
  now.writable = now.failed || state_ == State::dead || fin_queued_ ||
                 (state_ != State::syn_sent && held <= std::uint64_t{tcp().send_buffer} * 2 / 3);
  return now;
}

void TcpEnd::tell_watcher(Cause cause) noexcept {
  static_cast<void>(holder_->holds_back());  // counts the effect of a pause
  watcher_->happened(cause);
}

void TcpEnd::serve_operations() noexcept {
  if (reading() != nullptr) serve_reader();
  if (writing() != nullptr) serve_writer();
}

// The random length depends on the end of the stream, the direction and the offset.
std::uint64_t TcpEnd::shortened(std::uint64_t length, std::uint64_t site,
                                std::uint64_t offset) noexcept {
  if (host_->short_io == 0 || length == 0) [[likely]]
    return length;
  Draws draws(mix(mix(draws_, site), offset));
  const std::uint64_t less = 1 + draws.below(length);
  if (less < length) world().took_effect(FaultKind::short_io, {host_->id});
  return less;
}

void TcpEnd::report_read(std::span<const std::byte> bytes) noexcept {
  world().record(EventKind::read, connection_.id, static_cast<std::uint64_t>(role_), bytes.size());
  world().observe(*this,
                  [&](Observer& observer, const StreamEnd& end) { observer.read(end, bytes); });
}

void TcpEnd::report_failed(const std::error_code& code) noexcept {
  notice_hang_up();
  world().record(EventKind::failed, connection_.id, static_cast<std::uint64_t>(role_),
                 static_cast<std::uint64_t>(code.value()));
  world().observe(
      *this, [&](Observer& observer, const StreamEnd& end) { observer.stream_failed(end, code); });
}

void TcpEnd::notice_hang_up() noexcept {
  if (!hung_up_) return;
  hung_up_ = false;
  ++world().faults[FaultKind::hup].observed;
}

std::error_code TcpEnd::take_error() noexcept { return std::exchange(error_, std::error_code()); }

// While the process is paused, the result of a connect must wait.
bool TcpEnd::outcome_must_wait() {
  if (!holder_->holds_back()) return false;
  holder_->settled.push_back(this);
  return true;
}

Result<void> TcpEnd::shutdown_send() noexcept {
  // inet_shutdown(): ENOTCONN in TCP_CLOSE. A socket is also in this state during TIME_WAIT.
  if (state_ != State::established) return failure(std::errc::not_connected);
  if (fin_queued_) return {};
  fin_queued_ = true;
  if (writing() != nullptr) {
    const std::error_code code = std::make_error_code(std::errc::broken_pipe);
    report_failed(code);
    complete_write(failure(code));
  }
  transmit();
  return {};
}

Result<void> TcpEnd::set_keep_alive(const KeepAlive& how) noexcept {
  keep_alive_ = how;
  if (waiting_ == Waiting::keep_alive) disarm();
  if (state_ == State::established) arm_for_outstanding(false);
  return {};
}

StreamBackend::Progress TcpEnd::progress() noexcept {
  const std::uint64_t bytes = unacknowledged();
  // A probe of a closed window is only overdue once the next one has been sent.
  const bool repeats = bytes > 0 && tries_ > (waiting_ == Waiting::window ? 1U : 0U);
  return {.unacknowledged = bytes,
          .is_lost = bytes > 0 && state_ == State::dead,
          .unanswered_for = repeats ? world().now - last_heard_ : Duration(0)};
}

void TcpEnd::release() noexcept {
  if (!closed_) close();
  if (holder_ != nullptr) {
    holder_->ends.erase(*this);
    if (tuning_ != nullptr) std::erase(holder_->settled, this);
  }
  held_ = false;
  watcher_ = nullptr;
  holder_ = nullptr;
  world().note_reapable(connection_);
}

void TcpEnd::close_by_kernel() noexcept {
  if (closed_) return;
  if (holder_->sockets_closed) watcher_ = nullptr;
  close();
}

void TcpEnd::close() noexcept {
  closed_ = true;
  if (segment_bytes_ == 0) {  // the program had the stream during a handshake that did not succeed
    if (state_ == State::syn_sent) die({});
    return;
  }
  keep_alive_.enabled = false;
  if (waiting_ == Waiting::keep_alive) disarm();
  const bool abort = state_ == State::established && (resets_ || readable() > 0);
  world().record(EventKind::closed, connection_.id, static_cast<std::uint64_t>(role_),
                 abort ? 1U : 0U);
  world().observe(*this, [&](Observer& observer, const StreamEnd& end) { observer.closed(end); });
  if (state_ != State::established) return;
  if (abort) {
    // tcp_close() resets a stream with unread data, so that it does not look like an orderly end
    // (RFC 2525, 2.17).
    emit_reset();
    die({});
    return;
  }
  fin_queued_ = true;
  transmit();
  finish_if_done();
}

// The connect succeeded, but the operation ended before the program received the stream.
void TcpEnd::close_unclaimed() noexcept {
  closed_ = true;
  if (readable() > 0) {
    emit_reset();
    die({});
    return;
  }
  fin_queued_ = true;
  transmit();
  finish_if_done();
}

void TcpEnd::finish_if_done() noexcept {
  if (state_ != State::established || !fin_acknowledged_) [[likely]]
    return;
  if (!fin_received_) {
    // FIN_WAIT2 without a program: the peer has `fin_timeout` to end its side.
    if (closed_ && waiting_ == Waiting::nothing) {
      arm(Waiting::fin_timeout, tcp().fin_timeout);
    }
    return;
  }
  if (peer_ended_first_) {
    die({});
    return;
  }
  state_ = State::time_wait;
  // TCP_TIMEWAIT_LEN in Linux is 60 s, like the default of tcp_fin_timeout.
  arm(Waiting::expiry, host_->tcp.fin_timeout);
}

void TcpEnd::reset_unaccepted() noexcept {
  listener_ = nullptr;
  if (state_ == State::established) emit_reset();
  if (state_ != State::dead) die({});
  world().note_reapable(connection_);
}

void TcpEnd::reset_by_peer() noexcept {
  if (state_ == State::syn_received) return drop_half_open();
  // tcp_reset(): EPIPE in CLOSE_WAIT, otherwise ECONNRESET.
  const bool close_wait = fin_received_ && !fin_queued_;
  die(std::make_error_code(close_wait ? std::errc::broken_pipe : std::errc::connection_reset));
}

// After a hang-up, the other end no longer knows the stream, so it answers data with a reset. It
// acknowledges a FIN.
void TcpEnd::answer_severed(const Segment& segment) noexcept {
  if (state_ == State::dead || state_ == State::none) return;
  if (segment.length > 0 || segment.has(Segment::probe)) return reset_by_peer();
  if (!segment.has(Segment::fin) || fin_acknowledged_) return;
  fin_acknowledged_ = true;
  disarm();
  readiness_changed(Cause::state);
  finish_if_done();
}

void TcpEnd::hang_up(HangUp how) noexcept {
  if (state_ != State::established) return;
  hung_up_ = true;
  if (how == HangUp::reset) return reset_by_peer();
  connection_.severed = true;
  if (fin_received_) return;
  fin_received_ = true;
  peer_ended_first_ = !fin_queued_;
  if (reading() != nullptr) serve_reader();
  readiness_changed(Cause::state);
}

void TcpEnd::lose_power() noexcept {
  state_ = State::dead;
  lost_power_ = true;
  disarm();
  forget_acknowledgement();
  detach();
  world().note_reapable(connection_);
}

void TcpEnd::die(std::error_code error) noexcept {
  // For its program, a connection in TIME_WAIT has ended already.
  const bool is_news = state_ != State::time_wait;
  state_ = State::dead;
  error_ = error;
  disarm();
  forget_acknowledgement();
  detach();
  world().note_reapable(connection_);
  // After a close, operations that still wait are about to be destroyed.
  if (!closed_ && reading() != nullptr) serve_reader();
  if (!closed_ && writing() != nullptr) serve_writer();
  if (is_news) readiness_changed(Cause::state);
}

// The kernel removes the connection, so its addresses and ports are free again.
void TcpEnd::detach() noexcept {
  if (host_ == nullptr || host_slot == SlotList<TcpEnd, &TcpEnd::host_slot>::absent) return;
  host_->ends.erase(*this);
  host_->streams.erase({local_.port, remote_, local_.address});
}

// tcp_twsk_unique(): with the default tcp_tw_reuse = 2, a connect over loopback can replace a
// connection in TIME_WAIT after one second (tcp_tw_reuse_delay).
bool TcpEnd::may_be_replaced() const noexcept {
  constexpr Duration reuse_delay = std::chrono::seconds(1);
  return state_ == State::time_wait && remote_.address.is_loopback() &&
         world().now - last_heard_ >= reuse_delay;
}

void TcpEnd::end_time_wait() noexcept {
  PICCOLO_ASSERT(state_ == State::time_wait,
                 "a new connection replaced one that is not in TIME_WAIT");
  die({});
}

}  // namespace piccolo
