#pragma once

// Gives the classes that io_objects.hpp changes symbols of their own. Otherwise the linker would
// mix their functions with those of a library that was compiled without the bridge.

#ifdef BOOST_ASIO_VERSION_NAMESPACE
#error "piccolo::asio does not know this layout of Asio: compile without its version namespace"
#endif

#define PICCOLO_BRIDGED class __attribute__((abi_tag("piccolo_bridge")))

// NOLINTBEGIN(readability-identifier-naming): Asio's names
// clang-format off
namespace boost::asio {

template <class Protocol, class Executor> PICCOLO_BRIDGED basic_socket;
template <class Protocol, class Executor> PICCOLO_BRIDGED basic_stream_socket;
template <class Protocol, class Executor> PICCOLO_BRIDGED basic_datagram_socket;
template <class Protocol, class Executor> PICCOLO_BRIDGED basic_socket_acceptor;
template <class Clock, class Traits, class Executor> PICCOLO_BRIDGED basic_waitable_timer;
template <class Time, class Traits, class Executor> PICCOLO_BRIDGED basic_deadline_timer;
template <class Executor> PICCOLO_BRIDGED basic_signal_set;

namespace ip {
template <class Protocol, class Executor> PICCOLO_BRIDGED basic_resolver;
}

namespace detail {
template <class Service, class Executor> PICCOLO_BRIDGED io_object_impl;
template <class Protocol> class reactive_socket_service;
template <class Protocol> class resolver_service;
template <class Traits> class deadline_timer_service;
class signal_set_service;
}  // namespace detail

}  // namespace boost::asio

namespace boost::beast {
template <class Protocol, class Executor, class RatePolicy> PICCOLO_BRIDGED basic_stream;
}
// clang-format on
// NOLINTEND(readability-identifier-naming)

#undef PICCOLO_BRIDGED
