#pragma once

// The headers of the user's Boost that the bridge needs.

#if defined(BOOST_ASIO_DETAIL_CONFIG_HPP) || defined(BOOST_BEAST_WEBSOCKET_DETAIL_PRNG_HPP)
#error \
    "Include <piccolo/asio/bridge.hpp> before Boost.Asio, in every file: link piccolo::asio in CMake, or compile with `-include piccolo/asio/bridge.hpp`"
#endif

// Otherwise the addresses of `io_context::strand`s decide which of them share a queue, and seeds do
// not repeat.
#ifndef BOOST_ASIO_ENABLE_SEQUENTIAL_STRAND_ALLOCATION
#define BOOST_ASIO_ENABLE_SEQUENTIAL_STRAND_ALLOCATION
#endif
// websocket.hpp has another one.
#define BOOST_BEAST_WEBSOCKET_DETAIL_PRNG_IPP

#include <boost/version.hpp>
#include <utility>  // which Boost 1.81 forgets
#if BOOST_VERSION < 108100
#error "piccolo::asio needs Boost 1.81 or later"
#elif BOOST_VERSION >= 109400 && !defined(PICCOLO_ALLOW_UNTESTED_BOOST)
#error \
    "piccolo::asio supports Boost 1.81 to 1.93. To try this newer one anyway, compile with -DPICCOLO_ALLOW_UNTESTED_BOOST"
#endif

#include <boost/asio/detail/config.hpp>

#include "piccolo/asio/detail/internals/symbols.hpp"
// That comes before the classes which it declares.
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detail/handler_work.hpp>
#include <boost/asio/detail/reactor.hpp>
#include <boost/asio/detail/scheduler_thread_info.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/multiple_exceptions.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/socket_base.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/detail/chacha.hpp>
#include <boost/beast/core/role.hpp>
#include <boost/beast/websocket/detail/prng.hpp>
#include <boost/system/system_error.hpp>
