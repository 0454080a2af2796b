#include "connection.hpp"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <new>
#include <span>
#include <stdexcept>
#include <utility>

#include "piccolo/core/detail/closer.hpp"
#include "piccolo/core/detail/stream_layer.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/rpc/detail/cbor_text.hpp"
#include "piccolo/rpc/error.hpp"

namespace piccolo::rpc::detail {
namespace {

using namespace std::chrono_literals;

constexpr Duration shortest_silence = 100ms;
constexpr std::int64_t ticks_per_silence = 4;
// TCP shows the progress of a slow reader only in large steps, so one that is alive gets longer.
constexpr std::int64_t silences_for_slow_reader = 6;
// The kernel of a paused process acknowledges heartbeats too, so only more than this is progress.
constexpr std::uint64_t backlog_bytes_min = 1024;
constexpr std::size_t first_input_bytes = 4096;
// An idle connection keeps no larger buffers.
constexpr std::size_t idle_bytes_max = std::size_t{16} << 10U;
// So much of a frame must arrive before its announced length is believed.
constexpr std::size_t unproven_bytes_max = std::size_t{64} << 10U;
// A read of a large data frame also takes this much of what follows, so that the next large frame
// needs no read for its header.
constexpr std::size_t lookahead_bytes = 256;
// While so much is unsent, requests and calls wait.
constexpr std::size_t congestion_bytes = std::size_t{256} << 10U;
// Such requests never hold up the cancellations behind them. Only their number is limited.
constexpr std::size_t tiny_request_bytes = 512;
constexpr std::size_t logged_bytes_max = 200;

void require(bool is_met, const char* what) {
  if (!is_met) throw std::invalid_argument(std::string("rpc::Options: ") + what);
}

std::string quoted_for_log(std::string_view bytes) { return fmt::format("{:?}", bytes); }

}  // namespace

Options checked(const Options& options) {
  require(options.silence_timeout >= shortest_silence && options.silence_timeout <= 24h,
          "`silence_timeout` must be from 100 ms to one day");
  require(options.message_bytes_max >= 1 && options.message_bytes_max <= std::size_t{1} << 30U,
          "`message_bytes_max` must be from 1 byte to 1 GiB");
  require(options.retry > 0s && options.retry <= options.retry_max,
          "`retry` must be above 0, and at most `retry_max`");
  require(options.connections_max > 0 && options.requests_max > 0 &&
              options.requests_per_connection_max > 0,
          "the limits of connections and requests must be at least 1");
  require(options.streams_max > 0 && options.streams_per_connection_max > 0,
          "the limits of streams must be at least 1");
  require(options.stream_window_bytes >= first_credit_bytes &&
              options.stream_window_bytes <= std::size_t{1} << 30U,
          "`stream_window_bytes` must be from 16 KiB to 1 GiB");
  return options;
}

std::uint32_t whole_milliseconds(Duration time) noexcept {
  if (time > std::chrono::milliseconds(UINT32_MAX)) return 0;
  return static_cast<std::uint32_t>(
      std::max(std::chrono::ceil<std::chrono::milliseconds>(time), 1ms).count());
}

Connection::Connection(Env& env, const Options& options, Stream stream, Owner& owner,
                       bool is_server, bool is_wrapped, Hello own)
    : env_(env),
      options_(options),
      stream_(std::move(stream)),
      remote_(stream_.remote_endpoint()),
      owner_(owner),
      is_server_(is_server),
      is_wrapped_(is_wrapped),
      input_(first_input_bytes),
      tick_(options.silence_timeout / ticks_per_silence) {
  const std::size_t requests = is_server ? options.requests_per_connection_max : 0;
  own.silence_ms = whole_milliseconds(options.silence_timeout);
  own.message_bytes_max = static_cast<std::uint32_t>(options.message_bytes_max);
  own.requests_max = static_cast<std::uint32_t>(std::min<std::size_t>(requests, UINT32_MAX));
  own.features = feature_streams;
  if (!own.identity.empty()) own.features |= feature_identity;
  if (!own.entries.empty()) own.features |= feature_entries;
  outbox_.add(own);
}

Connection::~Connection() { disarm(); }

Task<std::error_code> Connection::run() {
  reader_ = co_await this_fiber();
  Scope writer(env_.executor);
  writer.spawn(keep_writing());
  arm(tick_);
  co_await keep_reading();
  if (phase_ == Phase::flushed) reader_->retract_cancel();
  co_await writer.join();
  if (why_) co_return why_;
  // A proxy may still hold replies that it has acknowledged, so this lasts while heartbeats arrive.
  const piccolo::detail::CloseTimes times{
      .timeout = options_.silence_timeout,
      .linger = has_taken_request_ ? options_.silence_timeout : 0s,
      .input_is_progress = true};
  disarm();
  const auto closed =
      co_await piccolo::detail::close_in_order(env_.clock, std::move(stream_), times);
  close(closed ? Errc::end_of_stream : closed.error());
  co_return why_;
}

void Connection::send(const Frame& frame) {
  if (why_ || phase_ != Phase::open) return;
  note_size(frame.body.size());
  outbox_.add(frame);
  has_sent_ = true;
  has_output_.notify();
  log("To", frame);
}

void Connection::finish() noexcept {
  if (phase_ == Phase::open) phase_ = Phase::finishing;
  has_output_.notify();
}

// After an orderly end, the server or TLS closes the stream gracefully.
void Connection::close(const std::error_code& why) noexcept {
  if (why_) return;
  why_ = why;
  if (why == Errc::end_of_stream || why == Error::shutting_down || is_canceled(why)) {
    stream_.close();
  } else {
    piccolo::detail::StreamLayer::close_now(stream_);
  }
  outbox_ = Outbox();
  disarm();
  has_output_.notify();
  resume();
}

void Connection::resume() noexcept {
  is_resumed_ = true;
  may_read_.notify();
}

bool Connection::is_congested() const noexcept { return output_bytes() > congestion_bytes; }

std::size_t Connection::input_bytes() const noexcept {
  return large_data_.size() + (input_.size() > idle_bytes_max ? input_.size() : 0);
}

// glibc returns free memory to the kernel from 128 KiB on, so each large message would get fresh
// pages. Freeing one mapped block raises that threshold to twice its size, unless the user has set
// one: see M_MMAP_THRESHOLD in mallopt(3). The block itself is never touched.
void Connection::note_size(std::size_t frame_bytes) noexcept {
  constexpr std::size_t block_bytes = std::size_t{8} << 20U;
  if (frame_bytes <= idle_bytes_max || std::exchange(has_large_frames_, true)) return;
  void* volatile const block = ::operator new(block_bytes, std::nothrow);
  ::operator delete(block);
}

Task<void> Connection::keep_reading() {
  while (!why_ && phase_ != Phase::flushed) {
    is_resumed_ = false;
    is_paused_ = !take_frames() || !make_room();
    if (why_) break;
    if (is_paused_) {
      const Result<void> waited = co_await pause_reading();
      if (!waited && phase_ != Phase::flushed) close(waited.error());
      continue;
    }
    const auto got = co_await stream_.read_some(space());
    if (phase_ == Phase::flushed) break;
    if (!got || *got == 0) close(got ? Errc::end_of_stream : got.error());
    if (large_data_.empty()) {
      end_ += got.value_or(0);
    } else if (!why_) {
      take_large_data(*got);
    }
    silent_for_ = Duration(0);
  }
  input_ = ByteBuffer();
  std::string().swap(large_data_);
}

std::span<std::byte> Connection::space() noexcept {
  if (large_data_.empty()) return input_.bytes().subspan(end_);
  return std::as_writable_bytes(std::span(large_data_)).subspan(large_data_end_);
}

// Moves the incomplete frame in the input to `large_data_`, if it is a large data frame.
void Connection::begin_large_data() {
  const std::string_view unread(reinterpret_cast<const char*>(input_.data()) + begin_,
                                end_ - begin_);
  if (unread.size() <= length_bytes || static_cast<Kind>(unread[length_bytes]) != Kind::data)
    return;
  const std::size_t size = length_bytes + big_endian(unread.substr(0, length_bytes));
  if (size <= idle_bytes_max || size > data_header_bytes + data_bytes_max) return;
  note_size(size);
  large_data_.resize_and_overwrite(size + lookahead_bytes, [&](char* bytes, std::size_t /*room*/) {
    unread.copy(bytes, unread.size());
    return size + lookahead_bytes;
  });
  large_data_end_ = unread.size();
  begin_ = end_;
  owner_.buffers_changed();
}

void Connection::take_large_data(std::size_t new_bytes) {
  large_data_end_ += new_bytes;
  const std::size_t size = large_data_.size() - lookahead_bytes;
  if (large_data_end_ < size) return;
  std::string whole = std::exchange(large_data_, {});
  end_ = large_data_end_ - size;
  std::memcpy(input_.data(), whole.data() + size, end_);
  whole.resize(size);
  const Frame frame = parse_frame(std::string_view(whole).substr(length_bytes)).value();
  Channel* const channel = channels.find(frame.id);
  if (channel != nullptr && !channel->received(frame, std::move(whole))) close(Error::bad_protocol);
  owner_.buffers_changed();
}

// Waits until the owner may have room for the next frame, or refuses the request in that frame.
Task<Result<void>> Connection::pause_reading() {
  if (is_resumed_) co_return Result<void>();  // other tasks have run before this one began
  const std::optional<Frame> request = waiting_request();
  const std::optional<Duration> longest = request ? owner_.longest_wait_of(*request) : std::nullopt;
  if (!longest) co_return co_await may_read_.wait();
  const TimePoint paused_at = env_.clock.now();
  if (lag_ > 0s) lag_ -= std::min(lag_, paused_at - resumed_at_);
  Result<void> waited = failure(std::errc::timed_out);
  if (lag_ < *longest)
    waited = co_await with_timeout(env_.clock, *longest - lag_, may_read_.wait());
  resumed_at_ = env_.clock.now();
  lag_ += resumed_at_ - paused_at;
  if (waited || waited.error() != std::errc::timed_out) co_return waited;
  if (!why_) skip_request(*request);
  co_return Result<void>();
}

// The header of the next frame, if that is a request which may be refused. A paused connection has
// either the whole frame or a full buffer, and so always has the header.
std::optional<Frame> Connection::waiting_request() const noexcept {
  if (!theirs_ || is_flooded()) return std::nullopt;
  const std::string_view unread(reinterpret_cast<const char*>(input_.data()) + begin_,
                                end_ - begin_);
  const std::optional<Frame> frame =
      parse_frame(unread.substr(length_bytes, big_endian(unread.substr(0, length_bytes))));
  return frame && frame->kind == Kind::request ? frame : std::nullopt;
}

void Connection::skip_request(const Frame& request) {
  const char* const first = reinterpret_cast<const char*>(input_.data()) + begin_;
  to_skip_ = length_bytes + big_endian({first, length_bytes});
  has_taken_request_ = true;
  if (!owner_.refuse_unread(request)) close(Error::bad_protocol);
}

// Returns false if the buffer is full, and may not grow yet.
bool Connection::make_room() {
  begin_large_data();
  const std::size_t unread = end_ - begin_;
  const std::byte* const first = input_.data() + begin_;
  std::size_t size = input_.size();
  if (unread == 0 && size > idle_bytes_max) size = first_input_bytes;
  if (to_skip_ > 0) size = idle_bytes_max;
  if (unread == size) {
    const std::size_t frame =
        length_bytes + big_endian({reinterpret_cast<const char*>(first), length_bytes});
    size =
        unread < unproven_bytes_max ? std::clamp(frame, idle_bytes_max, unproven_bytes_max) : frame;
    // Handlers of calls may wait for the data of a stream, so that must not wait for them.
    const bool is_data = static_cast<Kind>(first[length_bytes]) == Kind::data;
    if (size > idle_bytes_max && !is_data && !owner_.may_buffer(size - input_bytes())) return false;
    note_size(frame);
  }
  ByteBuffer other;
  if (size != input_.size()) other = std::exchange(input_, ByteBuffer(size));
  if (unread > 0 && first != input_.data()) std::memmove(input_.data(), first, unread);
  begin_ = 0;
  end_ = unread;
  if (other.size() > 0) owner_.buffers_changed();
  return true;
}

// Each request can cause an error frame at once, so those need a bound too.
bool Connection::is_flooded() const noexcept {
  return is_congested() && outbox_.frames() / 2 > options_.requests_per_connection_max;
}

bool Connection::may_take_request(std::size_t bytes) {
  return !is_flooded() && (bytes <= tiny_request_bytes || owner_.may_take_request());
}

// Returns false if it has closed the connection, or if a request must wait.
bool Connection::take_frames() {
  const auto reject = [this](const std::error_code& why) {
    close(why);
    return false;
  };
  const std::size_t skipped = std::min(to_skip_, end_ - begin_);
  begin_ += skipped;
  to_skip_ -= skipped;
  while (!why_ && begin_ < end_) {
    const std::string_view unread(reinterpret_cast<const char*>(input_.data()) + begin_,
                                  end_ - begin_);
    if (!theirs_ && !can_begin_hello(unread)) return reject(Error::bad_protocol);
    if (unread.size() < length_bytes) break;
    const std::size_t size = big_endian(unread.substr(0, length_bytes));
    const bool may_be_data = unread.size() == length_bytes
                                 ? size <= header_bytes_max + data_bytes_max
                                 : static_cast<Kind>(unread[length_bytes]) == Kind::data;
    const std::size_t body_bytes_max = may_be_data ? data_bytes_max : options_.message_bytes_max;
    if (size > header_bytes_max + body_bytes_max) return reject(Errc::message_too_long);
    if (unread.size() - length_bytes < size) break;
    if (!theirs_) {
      begin_ += length_bytes + size;
      take_hello(unread.substr(length_bytes, size));
      continue;
    }
    const std::optional<Frame> frame = parse_frame(unread.substr(length_bytes, size));
    if (!frame) return reject(Error::bad_protocol);
    if (frame->body.size() > body_bytes_max) return reject(Errc::message_too_long);
    if (frame->is_request()) {
      if (!may_take_request(size)) return false;
      if (frame->kind == Kind::open && !owner_.may_open_stream()) return false;
      has_taken_request_ = true;
      awaited_for_ = std::max<Duration>(awaited_for_, frame->timeout_ms * 1ms);
    }
    begin_ += length_bytes + size;
    if (!dispatch(*frame)) close(Error::bad_protocol);
  }
  return !why_;
}

// Returns false if the frame is not allowed.
bool Connection::dispatch(const Frame& frame) {
  if (frame.kind == Kind::heartbeat) return true;
  if (frame.kind != Kind::data && frame.kind != Kind::credit) log("From", frame);
  if (frame.kind < Kind::data) return owner_.received(frame);
  Channel* const channel = channels.find(frame.id);
  return channel == nullptr || channel->received(frame);  // this side may have closed it
}

void Connection::take_hello(std::string_view bytes) {
  const std::optional<Hello> hello = parse_hello(bytes);
  if (hello && hello->version != protocol_version) return close(Error::other_version);
  // A socket that has connected to itself gets its own hello.
  if (!hello || (hello->requests_max == 0) != is_server_) return close(Error::bad_protocol);
  theirs_ = hello;
  const Duration silence = std::max<Duration>(hello->silence_ms * 1ms, shortest_silence);
  if (silence / ticks_per_silence < tick_) {
    tick_ = silence / ticks_per_silence;
    arm(tick_);
  }
  owner_.opened();
}

bool Connection::has_small_batch() const noexcept {
  return outbox_.frames() == 0 && channels.new_bytes > 0 && channels.new_bytes < first_credit_bytes;
}

// A sender takes turns with the writer, so each message would get a system call of its own. This
// yields while more arrive. It waits for no time, and holds up no call.
Task<void> Connection::let_senders_add() {
  constexpr int turns_max = 128;
  constexpr int idle_turns_max = 4;  // each nested task of a sender takes a turn
  int idle_turns = 0;
  for (int turn = 0; turn < turns_max && idle_turns < idle_turns_max && has_small_batch(); ++turn) {
    const std::size_t before = channels.new_bytes;
    co_await yield();
    idle_turns = channels.new_bytes == before ? idle_turns + 1 : 0;
  }
}

void Connection::queue_stream_frames() {
  channels.new_bytes = 0;
  if (channels.scheduled.front() == nullptr || outbox_.has_stream_frames()) return;
  std::string frames = channels.take_frames();
  note_size(frames.size());
  outbox_.add_stream_frames(std::move(frames));
  has_sent_ = true;
}

Task<void> Connection::keep_writing() {
  while (!why_ && (phase_ == Phase::open || outbox_.frames() > 0)) {
    if (has_small_batch()) {
      co_await let_senders_add();
      channels.new_bytes = 0;
      continue;
    }
    queue_stream_frames();
    if (outbox_.frames() == 0) {
      const auto waited = co_await has_output_.wait();
      if (!waited) close(waited.error());
      continue;
    }
    writing_ = outbox_.take();
    for (auto rest = std::as_bytes(std::span(writing_)); !rest.empty() && !why_;) {
      const auto taken = co_await stream_.write_some(rest);
      if (!taken) close(taken.error());
      rest = rest.subspan(taken.value_or(0));
      // A write that had to wait shows that the other side has read.
      if (std::exchange(stuck_for_, Duration(0)) > 0s) silent_for_ = Duration(0);
    }
    std::string().swap(writing_);
    resume();
    owner_.buffers_changed();
  }
  if (why_) co_return;
  phase_ = Phase::flushed;
  reader_->request_cancel();
}

void Connection::disarm() noexcept {
  if (queued()) env_.clock.disarm(*this);
}

void Connection::arm(Duration after) noexcept {
  disarm();
  try {
    if (!why_) env_.clock.arm(*this, saturating_add(env_.clock.now(), after));
  } catch (const std::bad_alloc&) {
    close(std::make_error_code(std::errc::not_enough_memory));
  }
}

// On a slow link, a write or a record of TLS can take longer than the timeout.
void Connection::note_progress() noexcept {
  const StreamBackend::Progress before = std::exchange(progress_, stream_.backend()->progress());
  if (progress_.undecoded > before.undecoded) silent_for_ = Duration(0);
  if (before.unacknowledged >= backlog_bytes_min &&
      progress_.unacknowledged < before.unacknowledged)
    silent_for_ = stuck_for_ = Duration(0);
}

// Only a server judges this: it may stop reading itself, and its heartbeats show that it is alive.
bool Connection::is_not_reading() const noexcept {
  const Duration timeout = options_.silence_timeout;
  if (!is_server_ || stuck_for_ < timeout) return false;
  return silent_for_ >= timeout ||
         (stuck_for_ >= silences_for_slow_reader * timeout && awaited_for_ <= 0s);
}

// Something is sent in at least every second tick, and so twice within the other side's timeout.
void Connection::fire() noexcept {
  note_progress();
  if (is_not_reading()) return close(Error::peer_not_reading);
  const bool is_replying = is_server_ && !writing_.empty();
  if (silent_for_ >= options_.silence_timeout && !is_replying) return close(Error::peer_silent);
  if (!writing_.empty()) stuck_for_ += tick_;
  if (!is_paused_) silent_for_ += tick_;
  awaited_for_ -= std::min(awaited_for_, tick_);
  try {
    if (!has_sent_ && writing_.empty()) send(Frame());
  } catch (const std::bad_alloc&) {
    close(std::make_error_code(std::errc::not_enough_memory));
  }
  has_sent_ = false;
  arm(tick_);
}

void Connection::log(std::string_view verb, const Frame& frame) {
  if (!is_wrapped_ || frame.kind == Kind::heartbeat || !env_.log.enabled(LogLevel::debug)) return;
  const Shape shape = logged_frames_.shape_of_body(frame, (verb == "To") != is_server_);
  const std::string body =
      frame.body.empty()
          ? ""
          : cbor_text(frame.body, quoted_for_log, shape).value_or(quoted_for_log(frame.body));
  const std::string name = quoted_for_log(frame.name);
  Frame shown = frame;
  shown.name = std::string_view(name).substr(1, name.size() - 2);
  const std::string text = logged_frames_.text(shown, body);
  env_.log.debug("{} [{}]: {:.{}}", verb, remote_, text, logged_bytes_max);
}

}  // namespace piccolo::rpc::detail
