#include "connection.hpp"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <new>
#include <span>
#include <stdexcept>
#include <utility>

#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/detail/cbor_text.hpp"
#include "piccolo/rpc/error.hpp"

namespace piccolo::rpc::detail {
namespace {

using namespace std::chrono_literals;

constexpr Duration shortest_silence = 100ms;
constexpr std::int64_t ticks_per_silence = 4;
// Closing with unread input resets the connection, and that can overtake the last replies.
constexpr Duration linger_time = 250ms;
constexpr std::size_t first_input_bytes = 4096;
// An idle connection keeps no larger buffers.
constexpr std::size_t idle_bytes_max = std::size_t{16} << 10U;
// While so much is unsent, a server takes no requests, and calls wait.
constexpr std::size_t congestion_bytes = std::size_t{256} << 10U;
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
  return options;
}

std::uint32_t whole_milliseconds(Duration time) noexcept {
  if (time > std::chrono::milliseconds(UINT32_MAX)) return 0;
  return static_cast<std::uint32_t>(
      std::max(std::chrono::ceil<std::chrono::milliseconds>(time), 1ms).count());
}

Connection::Connection(Env& env, const Options& options, Stream stream, Owner& owner,
                       bool is_server, bool is_wrapped)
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
  append_hello(
      queued_,
      {.silence_ms = whole_milliseconds(options.silence_timeout),
       .message_bytes_max = static_cast<std::uint32_t>(options.message_bytes_max),
       .requests_max = static_cast<std::uint32_t>(std::min<std::size_t>(requests, UINT32_MAX))});
}

Connection::~Connection() {
  if (queued()) env_.clock.disarm(*this);
}

Task<std::error_code> Connection::run() {
  Scope writer(env_.executor);
  writer.spawn(keep_writing());
  arm(tick_);
  co_await keep_reading();
  co_await writer.join();
  co_return why_;
}

void Connection::send(const Frame& frame) {
  if (why_ || is_finishing_) return;
  append_frame(queued_, frame);
  has_sent_ = true;
  has_output_.notify();
  log("To", frame);
}

void Connection::finish() noexcept {
  is_finishing_ = true;
  has_output_.notify();
}

void Connection::close(const std::error_code& why) noexcept {
  if (why_) return;
  why_ = why;
  stream_.close();
  std::string().swap(queued_);
  if (queued()) env_.clock.disarm(*this);
  has_output_.notify();
  has_written_.notify();
}

bool Connection::is_congested() const noexcept {
  return queued_.size() + writing_.size() > congestion_bytes;
}

std::size_t Connection::buffered_bytes() const noexcept {
  return (input_.size() > idle_bytes_max ? input_.size() : 0) + queued_.size() + writing_.size();
}

Task<void> Connection::keep_reading() {
  while (!why_) {
    if (is_server_ && is_congested()) {
      const auto waited = co_await has_written_.wait();
      if (!waited) close(waited.error());
    } else {
      make_room();
      const std::span<std::byte> space = input_.bytes().subspan(end_);
      const auto got = co_await stream_.read_some(space);
      if (!got || *got == 0) close(got ? Errc::end_of_stream : got.error());
      end_ += got.value_or(0);
    }
    silent_for_ = Duration(0);
    take_frames();
  }
  input_ = ByteBuffer();
}

// The buffer only grows with the bytes that have arrived, not with the length that they announce.
void Connection::make_room() {
  const std::size_t unread = end_ - begin_;
  std::size_t size = input_.size();
  if (unread == 0 && size > idle_bytes_max) size = first_input_bytes;
  if (unread == size)
    size = std::min(2 * size, length_bytes + header_bytes_max + options_.message_bytes_max);
  const std::byte* const first = input_.data() + begin_;
  ByteBuffer other;
  if (size != input_.size()) other = std::exchange(input_, ByteBuffer(size));
  if (unread > 0 && first != input_.data()) std::memmove(input_.data(), first, unread);
  begin_ = 0;
  end_ = unread;
  if (other.size() > 0) owner_.buffers_changed();
}

void Connection::take_frames() {
  while (!why_ && begin_ < end_ && !(is_server_ && is_congested())) {
    const std::string_view unread(reinterpret_cast<const char*>(input_.data()) + begin_,
                                  end_ - begin_);
    if (!theirs_ && !can_begin_hello(unread)) return close(Error::bad_protocol);
    if (unread.size() < length_bytes) return;
    const std::size_t size = big_endian(unread.substr(0, length_bytes));
    if (size > header_bytes_max + options_.message_bytes_max) return close(Errc::message_too_long);
    if (unread.size() - length_bytes < size) return;
    begin_ += length_bytes + size;
    if (!theirs_) {
      take_hello(unread.substr(length_bytes, size));
      continue;
    }
    const std::optional<Frame> frame = parse_frame(unread.substr(length_bytes, size));
    if (!frame) return close(Error::bad_protocol);
    if (frame->body.size() > options_.message_bytes_max) return close(Errc::message_too_long);
    log("From", *frame);
    if (frame->kind != Kind::heartbeat && !owner_.received(*frame)) close(Error::bad_protocol);
  }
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
    if (!is_lingering_) arm(tick_);
  }
  owner_.opened();
}

Task<void> Connection::keep_writing() {
  while (!why_ && !(is_finishing_ && queued_.empty())) {
    if (queued_.empty()) {
      const auto waited = co_await has_output_.wait();
      if (!waited) close(waited.error());
      continue;
    }
    writing_.swap(queued_);
    for (auto rest = std::as_bytes(std::span(writing_)); !rest.empty() && !why_;) {
      const auto taken = co_await stream_.write_some(rest);
      if (!taken) close(taken.error());
      rest = rest.subspan(taken.value_or(0));
      stuck_for_ = Duration(0);
    }
    writing_.clear();
    if (writing_.capacity() > idle_bytes_max) writing_.shrink_to_fit();
    has_written_.notify();
    owner_.buffers_changed();
  }
  if (why_) co_return;
  static_cast<void>(stream_.shutdown_send());  // the reader finds out if the other side is gone
  is_lingering_ = true;
  arm(linger_time);
}

void Connection::arm(Duration after) noexcept {
  if (queued()) env_.clock.disarm(*this);
  try {
    if (!why_) env_.clock.arm(*this, saturating_add(env_.clock.now(), after));
  } catch (const std::bad_alloc&) {
    close(std::make_error_code(std::errc::not_enough_memory));
  }
}

// Something is sent in at least every second tick, and so twice within the other side's timeout.
void Connection::fire() noexcept {
  if (is_lingering_) return close(Errc::end_of_stream);
  if (stuck_for_ >= options_.silence_timeout) return close(Error::peer_not_reading);
  if (silent_for_ >= options_.silence_timeout) return close(Error::peer_silent);
  if (!writing_.empty()) stuck_for_ += tick_;
  if (!is_server_ || !is_congested()) silent_for_ += tick_;
  try {
    if (!has_sent_ && writing_.empty()) send(Frame());
  } catch (const std::bad_alloc&) {
    close(std::make_error_code(std::errc::not_enough_memory));
  }
  has_sent_ = false;
  arm(tick_);
}

void Connection::log(std::string_view verb, const Frame& frame) const {
  if (!is_wrapped_ || frame.kind == Kind::heartbeat || !env_.log.enabled(LogLevel::debug)) return;
  const std::string body =
      cbor_text(frame.body, quoted_for_log).value_or(quoted_for_log(frame.body));
  const std::string name = quoted_for_log(frame.name);
  Frame shown = frame;
  shown.name = std::string_view(name).substr(1, name.size() - 2);
  const std::string text = frame_text(shown, body);
  env_.log.debug("{} [{}]: {:.{}}", verb, remote_, text, logged_bytes_max);
}

}  // namespace piccolo::rpc::detail
