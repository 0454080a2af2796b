#pragma once

// `Stream` and `Listener` as I/O objects of Asio. They must not outlive their `Context`.

#include <cstddef>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include "piccolo/asio/detail/handlers.hpp"
#include "piccolo/asio/detail/transfers.hpp"

namespace piccolo::bridge {

// A `Stream` as an Asio socket, for libraries such as Beast.
// For any `Stream`, such as one of `serve_connections`. It is an AsyncReadStream and an
// AsyncWriteStream, and has no blocking operations. Errors are those of Asio.
class Socket {
 public:
  using executor_type = boost::asio::any_io_executor;
  using lowest_layer_type = Socket;

  // The executor is that of a `Context`, or a strand on it. The stream can be one of `tls::Tls`.
  explicit Socket(executor_type executor, Stream stream = Stream())
      : executor_(std::move(executor)),
        state_(std::make_shared<detail::TimedSocket>(detail::required_loop(executor_),
                                                     std::move(stream))) {}
  Socket(Socket&&) noexcept = default;
  Socket& operator=(Socket&& other) noexcept {
    if (this != &other) {
      close();
      executor_ = std::move(other.executor_);
      state_ = std::move(other.state_);
    }
    return *this;
  }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() { close(); }

  const executor_type& get_executor() const noexcept { return executor_; }
  Socket& lowest_layer() noexcept { return *this; }
  const Socket& lowest_layer() const noexcept { return *this; }
  // For its endpoints, keep-alive and `tls::peer_name`.
  Stream& stream() noexcept { return state_->stream; }
  bool is_open() const noexcept { return state_ && state_->stream.is_open(); }

  // Pending operations end with `operation_aborted`.
  void cancel() noexcept {
    if (state_) state_->cancel_all();
  }
  void close() noexcept {
    cancel();
    if (state_) state_->stream.close();
  }
  void close(boost::system::error_code& error) noexcept {
    error.clear();
    close();
  }
  // Only the direction of sending can be shut down.
  void shutdown(boost::asio::socket_base::shutdown_type what, boost::system::error_code& error) {
    const Result<void> done = what == boost::asio::socket_base::shutdown_receive
                                  ? Result<void>()
                                  : stream().shutdown_send();
    error = detail::asio_error(done ? std::error_code() : done.error());
  }
  void shutdown(boost::asio::socket_base::shutdown_type what) {
    boost::system::error_code error;
    shutdown(what, error);
    if (error) throw boost::system::system_error(error, "shutdown");
  }

  // From then on, pending and later operations fail with `timed_out`, until this is called again.
  void expires_after(SaturatedDuration after) {
    state_->set_deadline(saturating_add(state_->loop.env.clock.now(), after));
  }
  void expires_never() { state_->set_deadline(TimePoint::max()); }

  // `void(error_code)`. `host` is a name or an address, as for `Network::connect`.
  template <class Token = detail::DefaultToken>
  auto async_connect(std::string host, int port, Token&& token = Token()) {
    return use(state_->connect(std::move(host), port), std::forward<Token>(token));
  }
  // `void(error_code, size_t)`
  template <class Buffers, class Token = detail::DefaultToken>
  auto async_read_some(const Buffers& buffers, Token&& token = Token()) {
    return transfer<boost::asio::mutable_buffer>(buffers, std::forward<Token>(token));
  }
  template <class Buffers, class Token = detail::DefaultToken>
  auto async_write_some(const Buffers& buffers, Token&& token = Token()) {
    return transfer<boost::asio::const_buffer>(buffers, std::forward<Token>(token));
  }

  // For Beast's WebSocket.
  friend void beast_close_socket(Socket& socket) noexcept { socket.close(); }
  template <class Token>
  friend void async_teardown(boost::beast::role_type role, Socket& socket, Token&& token) {
    socket.use(socket.state_->tear_down(role == boost::beast::role_type::server),
               std::forward<Token>(token));
  }

 private:
  template <class Token>
  auto use(Task<Result<void>> task, Token&& token) {
    return detail::initiate_task<void>(executor_, detail::TimedSocket::use(state_, std::move(task)),
                                       std::forward<Token>(token));
  }

  template <class Buffer, class Buffers, class Token>
  auto transfer(const Buffers& buffers, Token&& token) {
    const auto start = [state = state_.get()]<class Handler>(const executor_type& executor,
                                                             Handler handler, const Buffers& all) {
      if constexpr (std::is_same_v<Buffer, boost::asio::const_buffer>) {
        state->start(detail::make_send(*state, all, handler, executor));
      } else {
        state->start(detail::make_receive(*state, all, handler, executor));
      }
    };
    return detail::initiate<void(boost::system::error_code, std::size_t)>(
        executor_, start, std::forward<Token>(token), buffers);
  }

  executor_type executor_;
  std::shared_ptr<detail::TimedSocket> state_;  // null after a move
};

// A `Listener` as an Asio acceptor.
// For code with an accept loop of its own. `bridge::serve` needs none.
class Acceptor {
 public:
  using executor_type = boost::asio::any_io_executor;

  Acceptor(executor_type executor, Listener listener)
      : executor_(std::move(executor)),
        state_(std::make_shared<detail::SocketState>(detail::required_loop(executor_))) {
    state_->listener = std::move(listener);
  }
  // Throws `system_error` if it cannot listen.
  Acceptor(const executor_type& executor, const Endpoint& local)
      : Acceptor(executor, listen(executor, local)) {}
  Acceptor(Acceptor&&) noexcept = default;
  Acceptor& operator=(Acceptor&&) = delete;
  Acceptor(const Acceptor&) = delete;
  Acceptor& operator=(const Acceptor&) = delete;
  ~Acceptor() { close(); }

  const executor_type& get_executor() const noexcept { return executor_; }
  Endpoint local_endpoint() const noexcept { return state_->listener.local_endpoint(); }
  bool is_open() const noexcept { return state_ && state_->listener.is_open(); }
  void close() noexcept {
    if (state_) state_->close();
  }
  // `void(error_code, Socket)`
  template <class Token = detail::DefaultToken>
  auto async_accept(Token&& token = Token()) {
    const auto start = [state = state_](const executor_type& executor, auto handler) {
      const auto make = [executor](detail::Accept& request) {
        return std::tuple(Socket(executor, std::move(request.accepted)));
      };
      detail::make_handled<detail::Accept>(*state, handler, executor, make).start();
    };
    return detail::initiate<void(boost::system::error_code, Socket)>(executor_, start,
                                                                     std::forward<Token>(token));
  }

 private:
  static Listener listen(const executor_type& executor, const Endpoint& local) {
    Result<Listener> listener = detail::required_loop(executor).env.network.listen(local);
    if (!listener)
      throw boost::system::system_error(detail::asio_error(listener.error()), "listen");
    return std::move(*listener);
  }

  executor_type executor_;
  std::shared_ptr<detail::SocketState> state_;  // null after a move
};

}  // namespace piccolo::bridge
