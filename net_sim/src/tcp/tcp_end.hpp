#pragma once

// A TCP connection as a program can observe it: handshake, buffers and windows counted in bytes,
// retransmission, FIN and RST, by the rules of Linux. The parts that do not need the world are
// separate classes: `Reassembly`, `Outstanding`, `CongestionWindow`, `RetransmissionTimeout`,
// `DelayedAck`.
//
// For speed, `Segment::fire`, `serve_reader`, `serve_writer` and `emit` are flattened: the compiler
// inlines all that they call. So mark a function `noinline` if they call it only in rare cases.

#include <cstdint>
#include <memory>
#include <optional>
#include <system_error>

#include "link.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/network.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/options.hpp"
#include "piccolo/net_sim/sockets.hpp"
#include "tcp/byte_ring.hpp"
#include "tcp/congestion_window.hpp"
#include "tcp/delayed_ack.hpp"
#include "tcp/outstanding.hpp"
#include "tcp/reassembly.hpp"
#include "tcp/retransmission_timeout.hpp"
#include "tcp/segment.hpp"

namespace piccolo {

class Connection;
class SimListener;
class WorldImpl;
struct Host;
struct ProcessInstance;

// One end of a connection: the kernel's state, and the backend of the program's `Stream`.
class TcpEnd final : public StreamBackend {
 public:
  enum class State : std::uint8_t {
    none,  // the server's end before the SYN arrives
    syn_sent,
    syn_received,
    established,  // also includes the closing states in which data can still arrive
    time_wait,
    dead,  // the connection no longer exists: segments are answered with RST
  };

  TcpEnd(Connection& connection, Role role, TcpEnd& peer) noexcept;
  ~TcpEnd();

  // ---- StreamBackend ----
  void start_read() override;
  void start_write() override;
  Result<void> shutdown_send() noexcept override;
  Result<void> set_keep_alive(const KeepAlive& how) noexcept override;
  Endpoint local_endpoint() const noexcept override { return local_; }
  Endpoint remote_endpoint() const noexcept override { return remote_; }
  void release() noexcept override;
  Progress progress() noexcept override;
  bool has_ended() noexcept override { return visible_state() == TcpState::closed; }

  void reseed() noexcept;  // after the world's seed has changed

  // ---- the life of the end ----
  void open(ConnectOperation& operation, ProcessInstance& holder, Endpoint local);
  // The program has the stream during the handshake.
  Stream open(const StreamSettings& settings, ProcessInstance& holder, Endpoint local);
  void abort_connect() noexcept;  // the operation was canceled
  void open_passively(SimListener& listener, Host& host, Endpoint local, Endpoint remote);
  Stream hand_to_program(ProcessInstance& holder);
  void arrive(const Segment& segment);
  // The peer no longer knows the connection. `segment` is one that this end sent to it.
  [[gnu::noinline]] void answer_severed(const Segment& segment) noexcept;
  // Answers with a reset: there is no listener or no connection.
  void refuse(Link& back, const Segment& segment) noexcept;
  // Called when a SYN with the same addresses and ports arrives. Returns true if it must be sent
  // again.
  bool blocks_new_connection() noexcept;
  bool may_be_replaced() const noexcept;  // by a new connect
  void end_time_wait() noexcept;
  void drop_half_open() noexcept;    // as if the SYN had never arrived
  void close_by_kernel() noexcept;   // the process has ended
  void reset_unaccepted() noexcept;  // the listener was closed
  void lose_power() noexcept;
  void hang_up(HangUp how) noexcept;  // a fault
  // ---- tcp_faults.cpp ----
  // A gateway answers `segment`, which was meant for this end, with a reset.
  void forge_reset(const Segment& segment) noexcept;
  void reset_by_gateway();
  void note_unreachable() noexcept;  // ICMP about one of its segments
  TimePoint last_sent() const noexcept { return last_sent_; }
  void stop_timer() noexcept;
  void resume_timer(Duration missed) noexcept;
  // See piccolo/net_sim/sockets.hpp.
  std::optional<Result<std::size_t>> read_now(std::span<std::byte> buffer, bool peek) noexcept;
  std::optional<Result<std::size_t>> write_now(std::span<const std::byte> data) noexcept;
  std::optional<Result<std::size_t>> write_now(std::span<const std::byte> data,
                                               WriteFlags flags) noexcept;
  void configure(const StreamSettings& settings);
  void push() noexcept;
  void acknowledge_quickly(bool quickly) noexcept;
  PortSharing sharing() const noexcept { return sharing_; }
  Readiness ready() const noexcept;
  StreamInfo info() const noexcept;
  std::error_code take_error() noexcept;
  void watch(ReadinessWatcher* watcher) noexcept { watcher_ = watcher; }
  void reset_when_closed() noexcept { resets_ = true; }
  std::uint64_t readable() const noexcept { return incoming_.received() - read_; }

  void settle_connect();             // reports the result of a connect to the program
  void serve_operations() noexcept;  // after a pause of the process

  State state() const noexcept { return state_; }
  bool held() const noexcept { return held_; }
  bool has_lost_power() const noexcept { return lost_power_; }
  bool has_received_fin() const noexcept { return fin_received_; }
  bool finished() const noexcept;
  Role role() const noexcept { return role_; }
  Connection& connection() const noexcept { return connection_; }
  StreamEnd describe() const noexcept;
  // The name of the process that holds this end, or else that of its host. It must have a host.
  const std::string& owner_name() const noexcept;
  std::string tell() const;  // its state as text
  // For taps: the largest segment that its host accepts; 0 if this end has no host yet.
  std::uint32_t segment_bytes_offered() const noexcept;
  // For taps: copies sent bytes. Returns false if they are no longer in the buffer.
  bool copy_sent(std::uint64_t offset, std::span<std::byte> to) const noexcept;

  std::size_t host_slot = static_cast<std::size_t>(-1);
  std::size_t holder_slot = static_cast<std::size_t>(-1);

 private:
  friend struct Segment;
  enum class Waiting : std::uint8_t {
    nothing,
    handshake,
    retransmit,
    probe,  // the tail loss probe; never later than the retransmission
    reordering,
    window,
    keep_alive,
    fin_timeout,
    expiry
  };

  struct KernelTimer final : Event {
    explicit KernelTimer(TcpEnd& of) noexcept : end(of) {}
    void fire() noexcept override { end.timer_fired(); }
    TcpEnd& end;
  };
  struct AckTimer final : Event {
    explicit AckTimer(TcpEnd& of) noexcept : end(of) {}
    void fire() noexcept override { end.acknowledge_late(); }
    TcpEnd& end;
  };
  struct WakeTimer final : Event {
    explicit WakeTimer(TcpEnd& of) noexcept : end(of) {}
    void fire() noexcept override {
      if (end.reading() != nullptr) end.serve_reader();
    }
    TcpEnd& end;
  };

  // What only a stream with `StreamSettings` has.
  struct Tuning {
    StreamSettings settings;
    TcpOptions tcp;                       // those of the host, changed by the settings
    bool expects_more = false;            // during a write with `WriteFlags::more`
    std::uint64_t pushed = 0;             // nothing before this offset is held back
    std::uint64_t short_segment_end = 0;  // of the latest one: snd_sml in tcp_sock
    std::optional<std::uint64_t> urgent;  // the offset of the latest urgent byte that was written
    std::byte urgent_byte{};
  };
  using Cause = ReadinessWatcher::Cause;

  WorldImpl& world() const noexcept { return world_; }
  TcpEnd& peer() const noexcept { return peer_; }
  const TcpOptions& tcp() const noexcept { return *tcp_; }

  // ---- tcp_settings.cpp ----
  [[gnu::noinline]] bool holds_short_segment() noexcept;
  bool defers_accept(const Segment& segment) const noexcept;
  std::optional<Duration> user_timeout() const noexcept {
    return tuning_ == nullptr ? std::nullopt : tuning_->settings.user_timeout;
  }
  Duration until_next_retry() const noexcept;
  TcpState visible_state() const noexcept;

  // ---- tcp_handshake.cpp ----
  void attach(Host& host, const Endpoint& local, const Endpoint& remote);
  void send_first_syn();
  [[gnu::noinline]] void arrive_in_handshake(const Segment& segment);
  void become_established(const Segment& segment);
  void fail_connect(std::errc why) noexcept;
  void hurry_successor() noexcept;
  void retry_handshake() noexcept;
  void agree_on_segments() noexcept;

  // ---- tcp_end.cpp: operations of the program, and the end of the connection ----
  bool outcome_must_wait();
  void close_unclaimed() noexcept;
  void wake_reader() noexcept;
  [[gnu::noinline, gnu::flatten]] void serve_reader() noexcept;
  [[gnu::noinline, gnu::flatten]] void serve_writer() noexcept;
  bool input_has_ended() const noexcept { return error_ || fin_received_ || state_ == State::dead; }
  std::size_t read_bytes(std::span<std::byte> buffer, bool peek) noexcept;  // at least one
  [[gnu::noinline]] Result<std::size_t> read_end(bool peek) noexcept;       // 0 or an error
  bool output_has_ended() const noexcept { return error_ || fin_queued_ || state_ == State::dead; }
  // The bytes in the send buffer.
  std::uint64_t unacknowledged() const noexcept {
    return outgoing_.end() - outstanding_.acknowledged();
  }
  bool may_write() const noexcept {
    return unacknowledged() < tcp().send_buffer && state_ != State::syn_sent;
  }
  std::size_t write_bytes(std::span<const std::byte> data) noexcept;
  [[gnu::noinline]] Result<std::size_t> fail_write() noexcept;
  void readiness_changed(Cause cause) noexcept {
    if (watcher_ != nullptr) tell_watcher(cause);
  }
  [[gnu::noinline]] void tell_watcher(Cause cause) noexcept;
  std::uint64_t shortened(std::uint64_t length, std::uint64_t site, std::uint64_t offset) noexcept;
  void report_read(std::span<const std::byte> bytes) noexcept;
  void report_failed(const std::error_code& code) noexcept;
  void notice_hang_up() noexcept;
  void close() noexcept;
  void finish_if_done() noexcept;
  [[gnu::noinline]] void reset_by_peer() noexcept;
  [[gnu::noinline]] void die(std::error_code error) noexcept;
  void detach() noexcept;

  // ---- faults/hup.cpp ----
  // True if a fault has ended the stream inside this segment.
  [[gnu::noinline]] bool cuts_message(const Segment& segment) noexcept;

  // ---- tcp_transfer.cpp: receiving ----
  [[gnu::noinline]] void arrive_without_connection(const Segment& segment);
  void arrive_established(const Segment& segment);
  void take_acknowledgement(const Segment& segment) noexcept;
  void take_news(TimePoint echo, std::uint64_t acknowledged) noexcept;
  void take_payload(const Segment& segment) noexcept;
  bool take_fin(const Segment& segment) noexcept;
  void acknowledge(const Segment& segment, bool news, bool had_gap) noexcept;
  void acknowledge_read() noexcept;
  void acknowledge_late() noexcept;
  void forget_acknowledgement() noexcept;
  bool window_reopened() const noexcept;
  DelayedAck::Limits delayed_ack_limits() const noexcept;
  // The received bytes, plus one if the FIN has arrived.
  std::uint64_t received_in_order() const noexcept {
    return incoming_.received() + (fin_received_ ? 1U : 0U);
  }

  // ---- tcp_transfer.cpp: sending ----
  void transmit() noexcept;
  bool transmit_new() noexcept;
  void send_new_segment() noexcept;
  std::uint64_t segment_room() const noexcept;  // for data in the next segment
  [[gnu::noinline, gnu::flatten]] void emit(std::uint8_t flags, std::uint64_t sequence,
                                            std::uint32_t length) noexcept;
  [[gnu::noinline]] void emit_data(const Range& data) noexcept;  // as much as fits into a segment
  void emit_ack() noexcept { emit(Segment::ack, outstanding_.next(), 0); }
  void emit_reset() noexcept { emit(Segment::rst, outstanding_.next(), 0); }
  void measure_round_trip(TimePoint sent) noexcept;

  // ---- tcp_recovery.cpp: timers and retransmissions ----
  void arm(Waiting what, Duration after) noexcept;
  void disarm() noexcept;
  void timer_fired() noexcept;
  void arm_for_outstanding(bool sent_more) noexcept;
  bool waits_for_acknowledgement() const noexcept {
    return waiting_ == Waiting::retransmit || waiting_ == Waiting::probe ||
           waiting_ == Waiting::reordering;
  }
  Duration patience() const noexcept;  // the retransmission time-out, including backoff
  std::uint32_t retries_max() const noexcept;
  bool retried_enough() const noexcept;
  bool too_early_by_a_tick(Waiting what) noexcept;
  void retransmit() noexcept;
  void time_out() noexcept;
  void probe_window() noexcept;
  void keep_alive() noexcept;
  bool resend_lost() noexcept;
  [[gnu::noinline]] void note_selective(const Segment& segment) noexcept;
  void give_gap_time() noexcept;
  void recover_from_gap() noexcept;
  bool may_probe_tail() const noexcept;
  void schedule_tail_probe(bool anew) noexcept;
  void tail_probe_due() noexcept;
  void send_tail_probe() noexcept;
  [[gnu::noinline]] void settle_tail_probe(const Segment& segment, bool advanced) noexcept;

  // The members that every segment and every call use come first (see `Event::will_read`).
  WorldImpl& world_;
  Connection& connection_;
  TcpEnd& peer_;
  Host* host_ = nullptr;
  ProcessInstance* holder_ = nullptr;  // while the program connects or holds the stream
  Link* link_ = nullptr;
  const TcpOptions* tcp_ = nullptr;  // of the host, or of `tuning_`
  std::unique_ptr<Tuning> tuning_;
  Role role_;
  State state_ = State::none;
  Waiting waiting_ = Waiting::nothing;
  bool held_ = false;    // the program has a handle
  bool closed_ = false;  // by the program or the end of its process: nobody will read
  bool fin_queued_ = false;
  bool fin_sent_ = false;
  bool fin_acknowledged_ = false;
  bool fin_received_ = false;
  bool peer_ended_first_ = false;  // then the peer enters TIME_WAIT
  bool hung_up_ = false;           // by a fault that the program has not noticed yet
  bool lost_power_ = false;
  std::uint64_t draws_ = 0;    // the key of all random draws for this end
  std::uint64_t emitted_ = 0;  // number of segments, and the coordinate of their random draws

  // Received data. The bytes are in the peer's `outgoing_`.
  Reassembly incoming_;
  std::uint64_t read_ = 0;
  std::uint64_t advertised_ = 0;  // the last `Segment::limit` sent to the peer
  DelayedAck delayed_ack_;
  TimePoint recent_;  // the timestamp to echo: of the first unacknowledged segment
  TimePoint last_heard_;
  std::uint64_t fin_at_ = UINT64_MAX;  // the offset of the peer's FIN, if it has arrived

  // Sent data.
  ByteRing outgoing_;  // all written bytes that the peer may still need
  Outstanding outstanding_;
  std::uint64_t limit_ = 0;          // the peer accepts data up to this offset
  std::uint64_t segment_bytes_ = 0;  // the largest segment that both ends and the links allow
  TimerKey last_arrival_;            // when the last segment arrives; later ones do not overtake it
  TimePoint last_sent_;
  CongestionWindow window_;
  RetransmissionTimeout timeout_;
  std::uint32_t tries_ = 0;              // since the last answer of the peer
  std::uint32_t keep_alive_probes_ = 0;  // the same
  std::uint64_t retransmitted_ = 0;      // segments

  // The tail loss probe.
  std::uint64_t probed_up_to_ = 0;  // tlp_high_seq; 0: no probe is in flight
  bool probe_was_new_ = false;      // the probe contained new data
  TimePoint probe_from_;            // when the wait for the probe began
  Duration probe_after_{0};

  TimePoint timer_at_;
  KernelTimer timer_;
  AckTimer ack_timer_;
  WakeTimer wake_timer_;

  Endpoint local_;
  Endpoint remote_;
  KeepAlive keep_alive_{};
  PortSharing sharing_;
  bool resets_ = false;  // when closed
  ConnectOperation* connecting_ = nullptr;
  ReadinessWatcher* watcher_ = nullptr;
  SimListener* listener_ = nullptr;  // while a queue of the listener points to this end
  TimePoint first_retry_;            // when `tries_` became 1, or the handshake began
  TimePoint unreachable_at_;         // of the last ICMP message
  std::error_code error_;            // reported once, like SO_ERROR

  friend class Connection;
  friend class SimListener;
};

// Both ends of a connection. It exists as long as a program, a kernel, a listener or a segment in
// flight needs it.
class Connection {
 public:
  Connection(WorldImpl& in, ConnectionId named) noexcept
      : world(in),
        id(named),
        client(*this, Role::client, server),
        server(*this, Role::server, client) {}

  static void* operator new(std::size_t bytes) { return block_pool::allocate(bytes); }
  static void operator delete(void* memory, std::size_t bytes) noexcept {
    block_pool::deallocate(memory, bytes);
  }

  TcpEnd& end(Role role) noexcept { return role == Role::client ? client : server; }
  bool finished() const noexcept {
    return in_flight == 0 && client.finished() && server.finished();
  }

  WorldImpl& world;
  ConnectionId id;
  TcpEnd client;
  TcpEnd server;
  Endpoint target;            // of the connect
  HostId server_host = 0;     // the host with that address, or `nowhere`
  std::uint64_t ordinal = 0;  // counts the connects from this host to the other, from 1
  std::uint32_t in_flight = 0;
  bool severed = false;    // by a hang-up: segments no longer reach the other end
  bool forgotten = false;  // by a gateway: all segments are lost
  bool reap_listed = false;
  std::size_t world_slot = static_cast<std::size_t>(-1);
};

}  // namespace piccolo
