// How a TCP socket gets and loses its port and its connection.

#include "sockets/tcp_socket.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "files/error_number.hpp"

namespace piccolo::posix {

std::optional<Endpoint> forwarded_to(const ForwardedPort& forwarded_port, const Endpoint& target) {
  const IpAddress address = target.address.canonical();
  if (!forwarded_port || (!address.is_loopback() && !address.is_unspecified())) return std::nullopt;
  return forwarded_port(target.port);
}

TcpSocket::~TcpSocket() {
  const auto loopback = loopback_if(is_loopback_ || is_listening());
  close_stream();
  binding_.close();
}

void TcpSocket::close_stream() noexcept {
  if (stream_.is_open()) sockets::watch(stream_, nullptr);
  stream_.close();
  is_in_handshake_ = is_at_replaced_urgent_ = false;
  urgent_.reset();
}

StreamSettings TcpSocket::settings() const noexcept {
  using std::chrono::seconds;
  const auto if_set = [](int value) {
    return value > 0 ? std::optional(static_cast<std::uint32_t>(value)) : std::nullopt;
  };
  StreamSettings how;
  how.sharing = sharing();
  how.keep_alive = {options.keep_alive != 0, seconds(options.keep_idle),
                    seconds(options.keep_interval), static_cast<std::uint32_t>(options.keep_count)};
  if (options.user_timeout > 0) how.user_timeout = std::chrono::milliseconds(options.user_timeout);
  if (options.fin_timeout != 0) how.fin_timeout = seconds(std::max(options.fin_timeout, 0));
  how.syn_retries = if_set(options.syn_count);
  how.send_buffer = if_set(options.send_buffer);
  // The other half is for the kernel's overhead: net.ipv4.tcp_adv_win_scale.
  how.receive_buffer = if_set(options.receive_buffer / 2);
  how.receive_buffer_min = static_cast<std::uint32_t>(options.receive_low_water);
  constexpr int timestamp_bytes = 12;
  how.segment_bytes_max = if_set(options.segment_max - timestamp_bytes);
  how.deferring_retries = static_cast<std::uint32_t>(options.deferring_retries);
  how.nagle = options.no_delay == 0;
  how.cork = options.cork != 0;
  how.resets_when_closed = options.lingers != 0 && options.linger_seconds == 0;
  how.resets_at_new_data = receives_no_more_ && sends_no_more_;
  return how;
}

void TcpSocket::options_changed() {
  const auto loopback = loopback_if(is_loopback_);
  if (binding_.is_open()) sockets::configure(binding_, settings());
  if (stream_.is_open()) sockets::configure(stream_, settings());
  announce_room();
}

std::int64_t TcpSocket::bind_to(const Endpoint& local, const BindSettings& how) {
  Result<Listener> bound = sockets::bind_stream(env_.network, local, how);
  if (!bound) return error_number(bound.error());
  binding_ = std::move(*bound);
  sockets::watch(binding_, this);
  return 0;
}

std::int64_t TcpSocket::listen(int backlog) {
  if (phase_ != Phase::unconnected || stream_.is_open()) return -EINVAL;
  if (!binding_.is_open()) {
    if (const std::int64_t error = bind_to(requested_, bind_settings()); error < 0) return error;
  }
  if (!is_listening() && !sockets::may_listen(binding_)) return -EADDRINUSE;
  backlog_ = backlog < 0 ? backlog_max : std::min(backlog, backlog_max);
  sockets::configure(binding_, settings());
  sockets::listen(binding_, *backlog_);
  return 0;
}

OrErrno<std::shared_ptr<Socket>> TcpSocket::accept() {
  if (!is_listening()) return std::unexpected(-EINVAL);
  auto stream = sockets::accept(binding_);
  if (!stream) return std::unexpected(-EAGAIN);
  if (!*stream) return std::unexpected(error_number(stream->error()));
  auto socket = std::make_shared<TcpSocket>(env_, family, 0);
  socket->options = options;
  socket->options.deferring_retries = 0;
  socket->read_patience = read_patience;
  socket->write_patience = write_patience;
  socket->phase_ = Phase::connected;
  socket->adopt(std::move(**stream));
  socket->options_changed();
  socket->notice_urgent();
  return socket;
}

void TcpSocket::adopt(Stream stream) {
  stream_ = std::move(stream);
  is_loopback_ = is_local(stream_.remote_endpoint().address);
  sockets::watch(stream_, this);
}

std::int64_t TcpSocket::begin_connect(const SocketAddress& remote) {
  const std::optional<Endpoint> target = endpoint_from(remote, family);
  if (!target) return -EINVAL;
  if (remote.family() != family) return -EAFNOSUPPORT;
  if (is_broadcast(target->address) || (options.ipv6_only != 0 && target->address.is_v4()))
    return -ENETUNREACH;
  const std::optional<Endpoint> forwarded = forwarded_to(forwarded_port, *target);
  Endpoint source = local_endpoint();
  if (forwarded) source.address = IpAddress::any(forwarded->address.family());
  const auto loopback = loopback_if(is_local(forwarded.value_or(*target).address));
  Result<Stream> stream =
      sockets::connect(env_.network, source, forwarded.value_or(*target), settings());
  if (!stream) return error_number(stream.error());
  forwarded_from_ = forwarded ? target : std::nullopt;
  if (forwarded_from_ && target->address.is_unspecified())
    forwarded_from_->address = IpAddress::loopback(target->address.family());
  adopt(std::move(*stream));
  if (!wants_quick_acks_) sockets::acknowledge_quickly(stream_, false);
  error_ = 0;
  phase_ = Phase::connecting;
  is_in_handshake_ = true;
  return -EINPROGRESS;
}

// __inet_stream_connect()
std::int64_t TcpSocket::connect(const SocketAddress& remote) {
  if (phase_ == Phase::connected || is_listening()) return -EISCONN;
  if (phase_ == Phase::unconnected) return begin_connect(remote);
  notice_failed_connect();
  if (is_in_handshake_) return -EALREADY;
  if (state() != TCP_CLOSE) {
    phase_ = Phase::connected;
    return 0;
  }
  const int error = take_error();
  disconnect();
  return error != 0 ? -error : -ECONNABORTED;
}

// A watcher must not change the stream, so the next call does.
void TcpSocket::notice_failed_connect() {
  if (!is_in_handshake_) return;
  const StreamInfo about = sockets::describe(stream_);
  if (about.state == TcpState::syn_sent) return;
  is_in_handshake_ = false;
  if (about.was_connected) return;
  error_ = static_cast<int>(-error_number(sockets::take_error(stream_)));
  close_stream();
  note_shutdown(SHUT_RDWR);
}

// tcp_disconnect()
std::int64_t TcpSocket::disconnect() {
  notice_failed_connect();
  const auto loopback = loopback_if(is_loopback_ || is_listening());
  if (is_listening()) {
    sockets::stop_listening(binding_);
  } else if (stream_.is_open()) {
    error_ = state() == TCP_CLOSE ? take_error() : ECONNRESET;
    sockets::reset_when_closed(stream_);
    close_stream();
  }
  backlog_.reset();
  phase_ = Phase::unconnected;
  receives_no_more_ = sends_no_more_ = false;
  watchers.notify();
  return 0;
}

// inet_shutdown()
std::int64_t TcpSocket::shutdown(int how) {
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  notice_failed_connect();
  if (is_listening() && how == SHUT_WR) {
    watchers.notify();
    return 0;
  }
  if (is_listening() || is_in_handshake_) return disconnect();
  const bool is_connected = state() != TCP_CLOSE;
  if (is_connected) phase_ = Phase::connected;
  note_shutdown(how);
  const auto loopback = loopback_if(is_loopback_);
  if (is_connected && receives_no_more_ && sends_no_more_) sockets::configure(stream_, settings());
  if (is_connected && how != SHUT_RD) static_cast<void>(stream_.shutdown_send());
  watchers.notify();
  return is_connected ? 0 : -ENOTCONN;
}

void TcpSocket::begin_close() {
  notice_failed_connect();
  const auto loopback = loopback_if(is_loopback_);
  if (stream_.is_open()) sockets::begin_close(stream_);
}

bool TcpSocket::has_delivered() const noexcept {
  const int now = state();
  return now != TCP_FIN_WAIT1 && now != TCP_CLOSING && now != TCP_LAST_ACK;
}

void TcpSocket::happened(Cause cause) noexcept {
  if (cause == Cause::room) return announce_room();
  if (!stream_.is_open()) return watchers.notify(input_events);  // a connection to accept
  notice_urgent();
  if (cause == Cause::input) return announce_input();
  watchers.notify();
}

int TcpSocket::take_error() {
  if (error_ != 0 || !stream_.is_open()) return std::exchange(error_, 0);
  return static_cast<int>(-error_number(sockets::take_error(stream_)));
}

Endpoint TcpSocket::local_endpoint() const {
  const std::optional<StreamInfo> about = info();
  if (about && (about->was_connected || about->state == TcpState::syn_sent)) {
    if (!forwarded_from_) return stream_.local_endpoint();
    return {IpAddress::loopback(forwarded_from_->address.family()), stream_.local_endpoint().port};
  }
  return binding_.is_open() ? binding_.local_endpoint() : requested_;
}

std::optional<Endpoint> TcpSocket::remote_endpoint() const {
  const int now = state();
  if (now == TCP_CLOSE || now == TCP_SYN_SENT || now == TCP_LISTEN) return std::nullopt;
  return forwarded_from_.value_or(stream_.remote_endpoint());
}

SocketAddress TcpSocket::first_remote() const {
  return address_for(stream_.remote_endpoint(), family);
}

int TcpSocket::state() const noexcept {
  if (is_listening()) return TCP_LISTEN;
  return stream_.is_open() ? static_cast<int>(sockets::describe(stream_).state) : int{TCP_CLOSE};
}

std::optional<StreamInfo> TcpSocket::info() const noexcept {
  return stream_.is_open() ? std::optional(sockets::describe(stream_)) : std::nullopt;
}

std::size_t TcpSocket::waiting_connections() const noexcept {
  return is_listening() ? sockets::waiting_connections(binding_) : 0;
}

void TcpSocket::push() {
  const auto loopback = loopback_if(is_loopback_);
  if (stream_.is_open()) sockets::push(stream_);
}

void TcpSocket::acknowledge_quickly(bool quickly) {
  wants_quick_acks_ = quickly;
  const auto loopback = loopback_if(is_loopback_);
  if (stream_.is_open()) sockets::acknowledge_quickly(stream_, quickly);
}

bool TcpSocket::acknowledges_quickly() const noexcept {
  return stream_.is_open() ? !sockets::describe(stream_).delays_acknowledgements
                           : wants_quick_acks_;
}

}  // namespace piccolo::posix
