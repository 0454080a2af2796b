// Reads, writes, connects and accepts.

#include <algorithm>
#include <chrono>

#include "piccolo/asio/detail/socket_state.hpp"

namespace piccolo::bridge::detail {
namespace {

template <class T>
std::error_code error_in(const Result<T>& result) noexcept {
  return result ? std::error_code() : result.error();
}

// False while it waits. Otherwise there is a stream in `ahead`, or an error.
bool accept_ahead(SocketState& socket, Lane& lane, std::error_code& error) {
  if (socket.ahead.accepted.is_open()) return true;
  auto accepted = lane.poll(socket.listener.accept());
  if (!accepted) return false;
  error = error_in(*accepted);
  if (*accepted) socket.ahead.accepted = std::move(**accepted);
  return true;
}

}  // namespace

// ---- reads ----

void Receive::start() noexcept {
  if (into.empty() && mode != Mode::wait && !socket_.is_datagram) return finish();
  socket_.reading.add(*this);
}

bool Receive::advance(Lane& lane) {
  if (socket_.listener.is_open()) return accept_ahead(socket_, lane, error_);
  if (!lane.is_busy() && !socket_.stream.is_open() && !socket_.datagrams.is_open()) {
    if (socket_.is_connecting || socket_.is_datagram) return false;
    if (!socket_.is_open() || mode == Mode::wait) return end(socket_.check_open());
    return end(std::errc::not_connected);
  }
  if (mode == Mode::consume && !socket_.ahead.has_input) return read(lane, into, true);
  if (!look_ahead(lane)) return false;
  return !socket_.ahead.has_input || take_lookahead();
}

bool Receive::read(Lane& lane, std::span<std::byte> buffer, bool may_wait) {
  if (socket_.is_datagram) {
    const auto got = lane.poll(socket_.datagrams.receive_from(buffer));
    if (!got) return false;
    if (!*got) return end(got->error());
    sender = socket_.in_family((*got)->from);
    return end({}, (*got)->bytes);
  }
  const bool is_shut_down = socket_.has_shut_down_receive;
  const auto got = lane.poll(socket_.stream.read_some(buffer), may_wait && !is_shut_down);
  if (!got) return false;
  if (*got ? **got == 0 : is_shut_down && is_canceled(got->error()))
    return end(Errc::end_of_stream);
  return end(error_in(*got), got->value_or(0));
}

// An `Env` does not tell whether a socket is readable, so a wait reads one byte or datagram.
bool Receive::look_ahead(Lane& lane) {
  SocketData::Lookahead& ahead = socket_.ahead;
  const std::size_t wanted =
      socket_.is_datagram ? datagram_bytes_max_v6 : std::max<std::size_t>(into.size(), 1);
  if (ahead.has_input && (socket_.is_datagram || ahead.error || ahead.bytes.size() >= wanted))
    return true;
  if (!lane.is_busy()) scratch_ = ByteBuffer(wanted - ahead.bytes.size());
  if (!read(lane, scratch_.bytes(), !ahead.has_input)) return false;
  if (is_canceled(error_)) return true;
  ahead.has_input = true;
  ahead.bytes.insert(ahead.bytes.end(), scratch_.data(), scratch_.data() + value_);
  ahead.sender = sender;
  ahead.error = error_;
  return true;
}

bool Receive::take_lookahead() noexcept {
  if (mode == Mode::wait) return end({}, 0);
  SocketData::Lookahead& ahead = socket_.ahead;
  const std::size_t size = std::min(into.size(), ahead.bytes.size());
  std::copy_n(ahead.bytes.begin(), size, into.begin());
  sender = ahead.sender;
  end(ahead.bytes.empty() ? ahead.error : std::error_code(), size);
  if (mode == Mode::peek) return true;
  if (error_) ahead.error.clear();
  const auto used =
      socket_.is_datagram ? std::ssize(ahead.bytes) : static_cast<std::ptrdiff_t>(size);
  ahead.bytes.erase(ahead.bytes.begin(), ahead.bytes.begin() + used);
  ahead.has_input = !ahead.bytes.empty() || ahead.error;
  return true;
}

// ---- writes ----

void Send::start() noexcept {
  if (from.empty() && !socket_.is_datagram) return finish();
  socket_.writing.add(*this);
}

bool Send::advance(Lane& lane) {
  if (socket_.is_datagram) return send_datagram(lane);
  Stream& stream = socket_.stream;
  if (socket_.is_open() && !stream.is_open()) return end(std::errc::broken_pipe);
  const auto sent = lane.poll(stream.write_some(from));
  if (!sent) return false;
  socket_.unacknowledged_when_full.reset();
  if (!*sent && is_canceled(sent->error()) && stream.is_open())
    socket_.unacknowledged_when_full = stream.backend()->progress().unacknowledged;
  return end(error_in(*sent), sent->value_or(0));
}

bool Send::send_datagram(Lane& lane) {
  if (to && !*to) return end(to->error());
  if (const std::error_code error = socket_.bind_implicitly()) return end(error);
  DatagramSocket& datagrams = socket_.datagrams;
  const auto sent = lane.poll(to ? datagrams.send_to(from, **to) : datagrams.send(from));
  return sent && end(error_in(*sent), sent->value_or(0));
}

// An `Env` does not tell when a socket is writable again, so this polls for an acknowledgement.
bool WaitForRoom::advance(Lane& lane) {
  const auto is_full = [this] {
    if (!socket_.unacknowledged_when_full) return false;
    const StreamBackend::Progress progress = socket_.stream.backend()->progress();
    return !progress.is_lost && progress.unacknowledged > 0 &&
           progress.unacknowledged >= *socket_.unacknowledged_when_full;
  };
  while (lane.is_busy() || is_full()) {
    const auto slept = lane.poll(loop_.env.clock.sleep_for(interval_));
    if (!slept) return false;
    if (!*slept) return end(slept->error());
    interval_ = std::min<Duration>(2 * interval_, std::chrono::milliseconds(50));
  }
  return end(socket_.check_open());
}

// ---- connections ----

void Connect::start(const Result<Endpoint>& to) noexcept {
  using enum std::errc;
  if (!to) return finish(to.error());
  if (socket_.is_connecting) return finish(make_error_code(connection_already_in_progress));
  if (socket_.stream.is_open()) return finish(make_error_code(already_connected));
  to_ = *to;
  socket_.writing.add(*this);
}

bool Connect::advance(Lane& lane) {
  if (socket_.is_datagram) {
    const std::error_code error = socket_.bind_implicitly();
    return end(error ? error : error_in(socket_.datagrams.connect(to_)));
  }
  auto connected = lane.poll(loop_.env.network.connect(to_));
  socket_.is_connecting = !connected;
  if (!connected) return false;
  if (*connected) socket_.adopt(std::move(**connected));
  socket_.reading.advance();
  return end(error_in(*connected));
}

bool Accept::advance(Lane& lane) {
  if (socket_.is_open() && !socket_.listener.is_open()) return end(std::errc::invalid_argument);
  if (!accept_ahead(socket_, lane, error_)) return false;
  family_ = socket_.family;
  options_ = socket_.options;
  accepted = std::move(socket_.ahead.accepted);
  return true;
}

void Accept::hand_over(SocketState& peer) noexcept {
  peer.family = family_;
  peer.options = std::move(options_);
  peer.adopt(std::move(accepted));
}

}  // namespace piccolo::bridge::detail
