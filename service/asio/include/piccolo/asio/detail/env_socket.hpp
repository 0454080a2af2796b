#pragma once

// Asio's sockets and acceptors on `Env::network`. The functions are those of Asio's service.

#include <netinet/in.h>
#include <sys/ioctl.h>

#include <cstddef>
#include <cstring>
#include <tuple>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/transfers.hpp"

namespace piccolo::bridge::detail {

// Null if the socket is not on a bridge. Defined in internals/io_objects.hpp.
template <class Protocol, class Executor>
SocketState* state_of(net::basic_socket<Protocol, Executor>& socket);

template <class Where>
Where asio_endpoint(const Endpoint& endpoint) {
  Where where;
  where.resize(write_address(endpoint, where.data()));
  return where;
}

// Asio's deprecated way to wait. Naming the class would warn, or fail without deprecated names.
template <class Buffers>
concept NullBuffers = requires { requires std::is_same_v<Buffers, class Buffers::null_buffers>; };

// What does not depend on the protocol.
class AnyEnvSocket : public LazyState<SocketState> {
 public:
  using LazyState::LazyState;

  bool is_open() { return has_state() && state().is_open(); }
  void close(ErrorCode& error) {
    error.clear();
    if (has_state()) state().close();
  }
  void cancel(ErrorCode& error) {
    if (check_open(error)) state().cancel();
  }
  void listen(int backlog, ErrorCode& error) { error = asio_error(state().listen(backlog)); }
  void shutdown(int how, ErrorCode& error) { error = asio_error(state().shutdown(how)); }
  std::size_t available(ErrorCode& error) { return check_open(error) ? state().available() : 0; }
  bool at_mark(ErrorCode& error) {
    check_open(error);
    return false;
  }
  bool non_blocking() { return state().is_non_blocking; }
  void non_blocking(bool mode, ErrorCode& error) {
    if (check_open(error)) state().is_non_blocking = mode;
  }
  bool native_non_blocking() { return is_open(); }
  void native_non_blocking(bool /*mode*/, ErrorCode& error) { check_open(error); }
  template <class Command>
  void io_control(Command& command, ErrorCode& error) {
    if (command.name() != FIONREAD) refuse_descriptor();
    const int bytes = static_cast<int>(available(error));
    std::memcpy(command.data(), &bytes, sizeof bytes);
  }

  int native_handle() {
    if (is_open()) refuse_descriptor();
    return -1;
  }
  int release(ErrorCode& /*error*/) { refuse_descriptor(); }
  void assign() { refuse_descriptor(); }
  // Only sockets that cannot be opened here have these two.
  std::size_t receive_with_flags(auto&&... /*arguments*/) { refuse_descriptor(); }
  void async_receive_with_flags(auto&&... /*arguments*/) { refuse_descriptor(); }
  // Datagram sockets have these since Boost 1.93.
  std::size_t send_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  void async_send_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  std::size_t send_to_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  void async_send_to_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  std::size_t receive_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  void async_receive_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  std::size_t receive_from_multiple(auto&&... /*arguments*/) { refuse_multiple(); }
  void async_receive_from_multiple(auto&&... /*arguments*/) { refuse_multiple(); }

  void wait(net::socket_base::wait_type /*what*/, ErrorCode& /*error*/) {
    loop().refuse_blocking("wait");
  }
  template <class Handler, class Executor, class Values = NoValue>
  void async_wait(net::socket_base::wait_type what, Handler& handler, const Executor& executor,
                  Values values = {}) {
    if (what == net::socket_base::wait_error)
      loop().refuse("wait for urgent data or an error alone", "use `wait_read`");
    if (what == net::socket_base::wait_write)
      return make_handled<WaitForRoom>(state(), handler, executor, values).start();
    Receive& added = make_handled<Receive>(state(), handler, executor, values);
    added.mode = Receive::Mode::wait;
    added.start();
  }

 protected:
  bool check_open(ErrorCode& error) {
    error = asio_error(state().check_open());
    return !error;
  }
  void require_non_blocking(const char* operation) {
    if (is_open() && !non_blocking()) loop().refuse_blocking(operation);
  }
  template <class Base>
  static std::size_t try_now(Immediate<Base>& request, ErrorCode& error) {
    request.start();
    request.abort(std::errc::operation_would_block);
    error = asio_error(request.error());
    return request.value();
  }
  static Receive::Mode mode_of(int flags) noexcept {
    return (flags & MSG_PEEK) != 0 ? Receive::Mode::peek : Receive::Mode::consume;
  }
  void require_same_env(const Loop* of_peer) {
    if (of_peer == nullptr || &of_peer->env.executor != &loop().env.executor)
      loop().refuse("accept into a socket of another `io_context`", "use the acceptor's executor");
  }

 private:
  [[noreturn]] void refuse_descriptor() {
    loop().refuse("use the file descriptor of a socket",
                  "call its functions, such as `set_option`");
  }
  [[noreturn]] void refuse_multiple() {
    loop().refuse("send or receive several datagrams in one call", "use one call for each");
  }
};

template <class Protocol>
class EnvSocket : public AnyEnvSocket {
 public:
  using Where = Protocol::endpoint;

  explicit EnvSocket(Loop& in) noexcept : AnyEnvSocket(in) {}
  explicit EnvSocket(AnyEnvSocket&& other) noexcept : AnyEnvSocket(std::move(other)) {}

  void open(const Protocol& protocol, ErrorCode& error) {
    error = is_open() ? net::error::already_open : ErrorCode();
    if (!error) state().open(protocol.family(), protocol.type(), protocol.protocol());
  }
  void bind(const Where& where, ErrorCode& error) {
    const Result<Endpoint> local = state().parse(where.data());
    error = asio_error(local ? state().bind(*local) : local.error());
  }
  Where local_endpoint(ErrorCode& error) { return converted(state().local_endpoint(), error); }
  Where remote_endpoint(ErrorCode& error) { return converted(state().remote_endpoint(), error); }

  template <class Option>
  void set_option(const Option& option, ErrorCode& error) {
    const Protocol of = local_endpoint(error).protocol();
    const auto* const data = reinterpret_cast<const std::byte*>(option.data(of));
    error =
        asio_error(state().set_option(option.level(of), option.name(of), {data, option.size(of)}));
  }
  template <class Option>
  void get_option(Option& option, ErrorCode& error) {
    const Protocol of = local_endpoint(error).protocol();
    auto* const data = reinterpret_cast<std::byte*>(option.data(of));
    error =
        asio_error(state().get_option(option.level(of), option.name(of), {data, option.size(of)}));
  }

  // ---- connections ----

  void connect(const Where& to, ErrorCode& error) {
    if (!state().is_datagram) loop().refuse_blocking("connect");
    Immediate<Connect> request(state());
    request.start(state().parse(to.data()));
    request.abort(std::errc::operation_would_block);
    error = asio_error(request.error());
  }
  template <class Handler, class Executor>
  void async_connect(const Where& to, Handler& handler, const Executor& executor) {
    state().require_unbound();
    const Result<Endpoint> remote = state().parse(to.data());
    make_handled<Connect>(state(), handler, executor, NoValue()).start(remote);
  }

  template <class Peer>
  void accept(Peer& peer, Where* from, ErrorCode& error) {
    require_non_blocking("accept");
    require_same_env(loop_in(context_of(peer.get_executor())));
    error = net::error::already_open;
    if (peer.is_open()) return;
    Immediate<Accept> request(state());
    try_now(request, error);
    hand_over(request, peer, from);
  }
  template <class Peer, class Handler, class Executor>
  void async_accept(Peer& peer, Where* from, Handler& handler, const Executor& executor) {
    require_same_env(loop_in(context_of(peer.get_executor())));
    const auto assign = [&peer, from](Accept& request) {
      hand_over(request, peer, from);
      return std::tuple<>();
    };
    Accept& added = make_handled<Accept>(state(), handler, executor, assign);
    peer.is_open() ? added.finish(ErrorCode(net::error::already_open)) : added.start();
  }
  template <class PeerExecutor, class Handler, class Executor>
  void async_move_accept(const PeerExecutor& of_peer, Where* from, Handler& handler,
                         const Executor& executor) {
    require_same_env(loop_in(context_of(of_peer)));
    const auto make = [of_peer, from](Accept& request) {
      typename Protocol::socket::template rebind_executor<PeerExecutor>::other peer(of_peer);
      hand_over(request, peer, from);
      return std::tuple(std::move(peer));
    };
    make_handled<Accept>(state(), handler, executor, make).start();
  }

  // ---- writes ----

  template <class Buffers>
  std::size_t send(const Buffers& all, int flags, ErrorCode& error, const Where* to = nullptr) {
    if (!state().is_datagram) require_non_blocking("write");
    state().require_known(flags);
    Immediate<Send> request(state());
    detail::set_buffers(state(), request, all);
    if (to != nullptr) request.to = state().parse(to->data());
    const std::size_t sent = try_now(request, error);
    if (error != net::error::would_block || non_blocking()) return sent;
    error.clear();  // it cannot wait for room, so the datagram is lost
    return request.from.size();
  }
  template <class Buffers>
  std::size_t send_to(const Buffers& all, const Where& to, int flags, ErrorCode& error) {
    return send(all, flags, error, &to);
  }
  template <class Buffers, class Handler, class Executor>
  void async_send(const Buffers& all, int flags, Handler& handler, const Executor& executor,
                  const Where* to = nullptr) {
    if constexpr (NullBuffers<Buffers>) {
      async_wait(net::socket_base::wait_write, handler, executor, ByteCount());
    } else {
      state().require_known(flags);
      Send& added = detail::make_send(state(), all, handler, executor);
      if (to != nullptr) added.to = state().parse(to->data());
      added.start();
    }
  }
  template <class Buffers, class Handler, class Executor>
  void async_send_to(const Buffers& all, const Where& to, int flags, Handler& handler,
                     const Executor& executor) {
    async_send(all, flags, handler, executor, &to);
  }

  // ---- reads ----

  template <class Buffers>
  std::size_t receive(const Buffers& all, int flags, ErrorCode& error, Where* from = nullptr) {
    if (!state().ahead.has_input) require_non_blocking("read");
    state().require_known(flags);
    Immediate<Receive> request(state());
    request.mode = mode_of(flags);
    detail::set_buffers(state(), request, all);
    try_now(request, error);
    SetSender{from}(request);
    return detail::scatter(request, all);
  }
  template <class Buffers>
  std::size_t receive_from(const Buffers& all, Where& from, int flags, ErrorCode& error) {
    return receive(all, flags, error, &from);
  }
  template <class Buffers, class Handler, class Executor>
  void async_receive(const Buffers& all, int flags, Handler& handler, const Executor& executor,
                     Where* from = nullptr) {
    if constexpr (NullBuffers<Buffers>) {
      async_wait(net::socket_base::wait_read, handler, executor, ByteCount());
    } else {
      state().require_known(flags);
      Receive& added = detail::make_receive(state(), all, handler, executor, SetSender{from});
      added.mode = mode_of(flags);
      added.start();
    }
  }
  template <class Buffers, class Handler, class Executor>
  void async_receive_from(const Buffers& all, Where& from, int flags, Handler& handler,
                          const Executor& executor) {
    async_receive(all, flags, handler, executor, &from);
  }

 private:
  struct SetSender {
    void operator()(const Receive& request) const {
      if (from != nullptr && !request.error()) *from = asio_endpoint<Where>(request.sender);
    }
    Where* from;
  };

  static Where converted(const Result<Endpoint>& endpoint, ErrorCode& error) {
    error = endpoint ? ErrorCode() : asio_error(endpoint.error());
    return endpoint ? asio_endpoint<Where>(*endpoint) : Where();
  }
  template <class Peer>
  static void hand_over(Accept& request, Peer& peer, Where* from) {
    SocketState* const of_peer = request.error() ? nullptr : detail::state_of(peer);
    if (of_peer == nullptr || of_peer->is_open()) return;
    request.hand_over(*of_peer);
    // As accept(2) does, this also gives the address of a connection that has been reset.
    if (from != nullptr)
      *from = asio_endpoint<Where>(of_peer->in_family(of_peer->stream.remote_endpoint()));
  }
};

}  // namespace piccolo::bridge::detail
