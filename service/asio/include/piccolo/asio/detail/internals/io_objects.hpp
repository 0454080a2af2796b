#pragma once

// Each I/O object of Asio has an `io_object_impl`, through which it calls a service. This replaces
// that class. In the context of a bridge, the calls go to an object on its `Env`. In any other,
// they go to Asio's service, and the bytes are as without the bridge. So code that was compiled
// without it can share classes that contain such objects.
//
// In production, a socket that is opened with a protocol which an `Env` lacks, such as a Unix
// socket, becomes one of Asio's service too.

#include <memory>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/env_resolver.hpp"
#include "piccolo/asio/detail/env_signals.hpp"
#include "piccolo/asio/detail/env_socket.hpp"
#include "piccolo/asio/detail/env_timer.hpp"

namespace piccolo::bridge::detail {

template <class Service>
struct OnEnv {};
template <class Protocol>
struct OnEnv<net::detail::reactive_socket_service<Protocol>> {
  using type = EnvSocket<Protocol>;
};
template <class Protocol>
struct OnEnv<net::detail::resolver_service<Protocol>> {
  using type = EnvResolver<net::detail::resolver_service<Protocol>>;
};
template <class Traits>
struct OnEnv<net::detail::deadline_timer_service<Traits>> {
  using type = EnvTimer<Traits>;
};
template <>
struct OnEnv<net::detail::signal_set_service> {
  using type = EnvSignals;
};

template <class Service>
concept Bridged = requires { typename OnEnv<Service>::type; };

template <class Service>
struct EitherObject {
  explicit EitherObject(net::execution_context& context) {
    if (Loop* const loop = loop_in(context)) {
      std::construct_at(&own, *loop);
    } else {
      service = &net::use_service<Service>(context);
      service->construct(*std::construct_at(&real));
    }
  }
  template <class Other>
  EitherObject(std::in_place_t /*moves*/, EitherObject<Other>& other) {
    if (other.service == nullptr) {
      std::construct_at(&own, std::move(other.own));
    } else if constexpr (std::is_same_v<Other, Service>) {
      service = other.service;
      service->move_construct(*std::construct_at(&real), other.real);
    } else {
      service = &net::use_service<Service>(other.service->context());
      service->converting_move_construct(*std::construct_at(&real), *other.service, other.real);
    }
  }
  ~EitherObject() {
    if (service == nullptr) {
      std::destroy_at(&own);
    } else {
      service->destroy(real);
      std::destroy_at(&real);
    }
  }
  EitherObject(const EitherObject&) = delete;
  EitherObject& operator=(const EitherObject&) = delete;

  // Before a socket is opened: hands it to whichever of the `Env` and Asio has this protocol.
  template <class Protocol>
  void suit(const Protocol& protocol) {
    const bool needs_asio = !is_tcp_or_udp(protocol.family(), protocol.type(), protocol.protocol());
    if (service == nullptr && needs_asio && own.loop().allows_reactor() && !own.is_open()) {
      auto& of_asio = net::use_service<Service>(static_cast<LoopService&>(own.loop()).context());
      std::destroy_at(&own);
      service = &of_asio;
      service->construct(*std::construct_at(&real));
    } else if (service != nullptr && !needs_asio && !service->is_open(real)) {
      if (Loop* const loop = loop_in(service->context())) {
        std::exchange(service, nullptr)->destroy(real);
        std::destroy_at(&real);
        std::construct_at(&own, *loop);
      }
    }
  }

  Service* service = nullptr;  // null on a bridge
  union {
    Service::implementation_type real;
    OnEnv<Service>::type own;
  };
};

// Asio ignores the `error_code` that most of these return.
template <class T>
using Returned = std::conditional_t<std::is_same_v<T, ErrorCode>, void, T>;

#define PICCOLO_DISPATCH(name)                                                               \
  template <class Object, class... Arguments>                                                \
  auto name(Object& object, Arguments&&... arguments) const                                  \
      -> Returned<decltype(object.service->name(object.real, arguments...))> {               \
    using Value = Returned<decltype(object.service->name(object.real, arguments...))>;       \
    if (object.service == nullptr) return static_cast<Value>(object.own.name(arguments...)); \
    return static_cast<Value>(object.service->name(object.real, arguments...));              \
  }

// If a function is missing here, this Asio is newer than piccolo::asio.
template <class Service>
struct EitherService {
  // clang-format off
  PICCOLO_DISPATCH(is_open) PICCOLO_DISPATCH(close) PICCOLO_DISPATCH(cancel)
  PICCOLO_DISPATCH(release) PICCOLO_DISPATCH(native_handle)
  PICCOLO_DISPATCH(bind) PICCOLO_DISPATCH(shutdown)
  PICCOLO_DISPATCH(local_endpoint) PICCOLO_DISPATCH(remote_endpoint)
  PICCOLO_DISPATCH(set_option) PICCOLO_DISPATCH(get_option) PICCOLO_DISPATCH(io_control)
  PICCOLO_DISPATCH(non_blocking) PICCOLO_DISPATCH(native_non_blocking)
  PICCOLO_DISPATCH(available) PICCOLO_DISPATCH(at_mark)
  PICCOLO_DISPATCH(wait) PICCOLO_DISPATCH(async_wait)
  PICCOLO_DISPATCH(connect) PICCOLO_DISPATCH(async_connect)
  PICCOLO_DISPATCH(async_accept) PICCOLO_DISPATCH(async_move_accept)
  PICCOLO_DISPATCH(send) PICCOLO_DISPATCH(async_send)
  PICCOLO_DISPATCH(send_to) PICCOLO_DISPATCH(async_send_to)
  PICCOLO_DISPATCH(receive) PICCOLO_DISPATCH(async_receive)
  PICCOLO_DISPATCH(receive_from) PICCOLO_DISPATCH(async_receive_from)
  PICCOLO_DISPATCH(receive_with_flags) PICCOLO_DISPATCH(async_receive_with_flags)
  PICCOLO_DISPATCH(send_multiple) PICCOLO_DISPATCH(async_send_multiple)
  PICCOLO_DISPATCH(send_to_multiple) PICCOLO_DISPATCH(async_send_to_multiple)
  PICCOLO_DISPATCH(receive_multiple) PICCOLO_DISPATCH(async_receive_multiple)
  PICCOLO_DISPATCH(receive_from_multiple) PICCOLO_DISPATCH(async_receive_from_multiple)
  PICCOLO_DISPATCH(resolve) PICCOLO_DISPATCH(async_resolve)
  PICCOLO_DISPATCH(expiry) PICCOLO_DISPATCH(expires_at) PICCOLO_DISPATCH(expires_after)
  PICCOLO_DISPATCH(expires_from_now) PICCOLO_DISPATCH(cancel_one)
  PICCOLO_DISPATCH(add) PICCOLO_DISPATCH(remove) PICCOLO_DISPATCH(clear)

  template <class Protocol>
  void open(EitherObject<Service>& object, const Protocol& protocol, ErrorCode& error) const {
    object.suit(protocol);
    if (object.service == nullptr) return object.own.open(protocol, error);
    static_cast<void>(object.service->open(object.real, protocol, error));
  }
  template <class Protocol>
  void assign(EitherObject<Service>& object, const Protocol& protocol, int descriptor,
              ErrorCode& error) const {
    object.suit(protocol);
    if (object.service == nullptr) return object.own.assign();
    static_cast<void>(object.service->assign(object.real, protocol, descriptor, error));
  }

  // References cannot forward what Asio passes to these two: an undefined constant, and 0 for null.
  void listen(EitherObject<Service>& object, int backlog, ErrorCode& error) const {
    if (object.service == nullptr) return object.own.listen(backlog, error);
    static_cast<void>(object.service->listen(object.real, backlog, error));
  }
  template <class Peer, class Of = Service>
  void accept(EitherObject<Of>& object, Peer& peer, typename Of::endpoint_type* from,
              ErrorCode& error) const {
    if (object.service == nullptr) return object.own.accept(peer, from, error);
    static_cast<void>(object.service->accept(object.real, peer, from, error));
  }
  // clang-format on
};

#undef PICCOLO_DISPATCH

template <class Protocol, class Executor>
SocketState* state_of(net::basic_socket<Protocol, Executor>& socket) {
  struct Access : net::basic_socket<Protocol, Executor> {
    static auto member() { return &Access::impl_; }
  };
  auto& object = (socket.*Access::member()).get_implementation();
  return object.service == nullptr ? &object.own.state() : nullptr;
}

// Selects Asio's own `io_object_impl`.
template <class Service>
struct Unbridged {
  using implementation_type = Service::implementation_type;
};

}  // namespace piccolo::bridge::detail

template <piccolo::bridge::detail::Bridged Service, class Executor>
class boost::asio::detail::io_object_impl<Service, Executor> {
 public:
  using service_type = piccolo::bridge::detail::EitherService<Service>;
  using implementation_type = piccolo::bridge::detail::EitherObject<Service>;
  using executor_type = Executor;

  io_object_impl(int /*tag*/, const Executor& executor)
      : object_(piccolo::bridge::detail::context_of(executor)), executor_(executor) {}
  template <class Context>
  io_object_impl(int /*tag*/, int /*tag*/, Context& context)
      : object_(context), executor_(context.get_executor()) {}
  // As in Asio, the source keeps its executor. A default `ptime` does not throw.
  // NOLINTBEGIN(bugprone-exception-escape,performance-move-constructor-init)
  io_object_impl(io_object_impl&& other) noexcept
      : object_(std::in_place, other.object_), executor_(other.get_executor()) {}
  template <class OtherService, class OtherExecutor>
  explicit io_object_impl(io_object_impl<OtherService, OtherExecutor>&& other)
      : object_(std::in_place, other.get_implementation()), executor_(other.get_executor()) {}
  io_object_impl& operator=(io_object_impl&& other) noexcept {
    if (this == &other) return *this;
    std::destroy_at(this);
    std::construct_at(this, std::move(other));
    return *this;
  }
  // NOLINTEND(bugprone-exception-escape,performance-move-constructor-init)
  io_object_impl(const io_object_impl&) = delete;
  io_object_impl& operator=(const io_object_impl&) = delete;
  ~io_object_impl() {
    using Original = io_object_impl<piccolo::bridge::detail::Unbridged<Service>, Executor>;
    static_assert(sizeof(io_object_impl) == sizeof(Original),
                  "piccolo::asio does not know the I/O objects of this Asio");
  }

  const Executor& get_executor() const noexcept { return executor_; }
  service_type get_service() const noexcept { return {}; }
  implementation_type& get_implementation() const noexcept { return object_; }

 private:
  mutable implementation_type object_;
  Executor executor_;
};
