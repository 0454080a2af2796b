#include "unbridged.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/tcp_stream.hpp>

namespace unbridged {

namespace asio = boost::asio;

bool stream_times_out() {
  asio::io_context io;
  const asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  boost::beast::tcp_stream stream(io);
  stream.connect(acceptor.local_endpoint());
  stream.expires_after(std::chrono::milliseconds(1));
  char byte = 0;
  boost::system::error_code result;
  stream.async_read_some(asio::buffer(&byte, 1), [&result](auto error, auto) { result = error; });
  io.run();
  return result == boost::beast::error::timeout;
}

void start_timer(asio::io_context& io) {
  const auto timer = std::make_shared<asio::steady_timer>(io, std::chrono::milliseconds(1));
  timer->async_wait([timer](auto) {});
}

}  // namespace unbridged
