#pragma once

// Servers that use only Asio.

#include <array>
#include <utility>
// Boost 1.81 forgets that.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

namespace piccolo::bench {

namespace asio = boost::asio;
using AsioSession = asio::awaitable<void> (*)(asio::ip::tcp::socket);

inline asio::awaitable<void> echo(asio::ip::tcp::socket socket) {
  for (std::array<char, 1024> bytes{};;) {
    const std::size_t size =
        co_await socket.async_read_some(asio::buffer(bytes), asio::use_awaitable);
    co_await asio::async_write(socket, asio::buffer(bytes, size), asio::use_awaitable);
  }
}

inline asio::awaitable<void> accept_all(asio::ip::tcp::acceptor acceptor, AsioSession session) {
  for (;;) {
    auto socket = co_await acceptor.async_accept(asio::use_awaitable);
    socket.set_option(asio::ip::tcp::no_delay(true));
    asio::co_spawn(acceptor.get_executor(), session(std::move(socket)), asio::detached);
  }
}

}  // namespace piccolo::bench
