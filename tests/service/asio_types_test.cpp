// Asio's own sockets, resolvers and timers behave on the bridge as on a plain `io_context`.

#include "asio_cases.hpp"
// Boost comes after the bridge.
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <deque>

namespace asio_types {
namespace {

namespace asio = boost::asio;
namespace errors = asio::error;
using namespace std::chrono_literals;
using asio::use_awaitable;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;

// NOLINTBEGIN(bugprone-unused-return-value,cert-err33-c): old versions also return the error code

asio::ip::address loopback() { return asio::ip::address_v4::loopback(); }

// Starts operations with callbacks, and logs their results in order.
class Log {
 public:
  explicit Log(asio::io_context& io) : changed_(io, asio::steady_timer::time_point::max()) {}

  struct Handler {
    void operator()(error_code error, std::size_t size = 0) const {
      log->text_ += name + (error ? ":" + error.message() : "=" + std::to_string(size)) + ";";
      if (--log->pending_ == 0) log->changed_.cancel();
    }
    Log* log;
    std::string name;
  };
  Handler operator()(const char* name = "") {
    ++pending_;
    return {this, name};
  }
  asio::awaitable<void> is(const char* expected) {
    error_code ignored;
    if (pending_ > 0) co_await changed_.async_wait(asio::redirect_error(use_awaitable, ignored));
    CHECK(std::exchange(text_, {}) == expected);
  }

 private:
  asio::steady_timer changed_;
  std::string text_;
  int pending_ = 0;
};

struct Connection {
  explicit Connection(asio::io_context& io)
      : acceptor(io, {loopback(), 0}), client(io), server(io), log(io) {}
  asio::awaitable<void> open() {
    client.async_connect(acceptor.local_endpoint(), log());
    acceptor.async_accept(server, from, log());
    co_await log.is("=0;=0;");
  }

  tcp::acceptor acceptor;
  tcp::socket client;
  tcp::socket server;
  tcp::endpoint from;
  Log log;
  std::string bytes = "........";
};

ASIO_CASE("after a reset, a socket has no peer") {
  Connection c(io);
  co_await c.open();
  c.client.close();
  // The first write causes the reset, and a later one reports it.
  error_code error;
  asio::steady_timer pause(io);
  while (!error) {
    co_await c.server.async_write_some(asio::buffer(c.bytes),
                                       asio::redirect_error(use_awaitable, error));
    pause.expires_after(1ms);
    co_await pause.async_wait(use_awaitable);
  }
  c.server.remote_endpoint(error);
  CHECK(error == errors::not_connected);
  for (const auto what : {tcp::socket::shutdown_receive, tcp::socket::shutdown_send}) {
    c.server.shutdown(what, error);
    CHECK(error == errors::not_connected);
  }
  c.server.local_endpoint(error);
  CHECK(!error);
}

ASIO_CASE("a bound port is taken before `listen`, unless both sockets reuse the address") {
  for (const bool reuses : {false, true}) {
    tcp::acceptor first(io, tcp::v4());
    tcp::acceptor second(io, tcp::v4());
    for (tcp::acceptor* each : {&first, &second})
      each->set_option(tcp::acceptor::reuse_address(reuses));
    first.bind({loopback(), 0});
    error_code error;
    second.bind(first.local_endpoint(), error);
    CHECK(error == (reuses ? error_code() : errors::address_in_use));
  }
  co_return;
}

ASIO_CASE("a write takes effect at once, and reads and writes use several buffers") {
  Connection c(io);
  co_await c.open();
  CHECK((c.from == c.client.local_endpoint() && c.from == c.server.remote_endpoint()));
  c.client.async_write_some(std::array{asio::buffer("ab", 2), asio::buffer("cde", 3)},
                            c.log("write"));
  c.client.close();
  c.server.async_read_some(
      std::array{asio::buffer(&c.bytes[7], 1), asio::buffer(c.bytes.data(), 6)}, c.log("read"));
  co_await c.log.is("write=5;read=5;");
  CHECK(c.bytes == "bcde...a");
  c.server.async_read_some(asio::buffer(c.bytes, 0), c.log());
  c.server.async_read_some(asio::buffer(c.bytes), c.log());
  co_await c.log.is("=0;:End of file;");
}

ASIO_CASE("sockets in the wrong state give the errors of Linux") {
  Connection c(io);
  c.client.async_read_some(asio::buffer(c.bytes), c.log());
  c.client.open(tcp::v4());
  c.client.async_read_some(asio::buffer(c.bytes), c.log());
  c.client.async_write_some(asio::buffer(c.bytes), c.log());
  co_await c.log.is(":Bad file descriptor;:Transport endpoint is not connected;:Broken pipe;");
  error_code error;
  c.client.remote_endpoint(error);
  CHECK(error == errors::not_connected);
  c.client.open(tcp::v4(), error);
  CHECK(error == errors::already_open);
  c.server.cancel(error);
  CHECK(error == errors::bad_descriptor);
  tcp::acceptor other(io, tcp::v4());
  other.bind(c.acceptor.local_endpoint(), error);
  CHECK(error == errors::address_in_use);
  other.bind({loopback(), 0});
  other.async_accept(c.server, c.log());
  c.acceptor.async_accept(c.client, c.log());
  c.client.close();
  c.client.async_connect(other.local_endpoint(), c.log());
  co_await c.log.is(":Invalid argument;:Already open;:Connection refused;");
}

ASIO_CASE("cancellation, moves and shutdown affect the right operations") {
  Connection c(io);
  co_await c.open();
  asio::cancellation_signal signal;
  c.server.async_read_some(asio::buffer(c.bytes),
                           asio::bind_cancellation_slot(signal.slot(), c.log("a")));
  c.server.async_read_some(asio::buffer(c.bytes), c.log("b"));
  signal.emit(asio::cancellation_type::total);
  asio::generic::stream_protocol::socket generic(std::move(c.server));
  CHECK(!c.server.is_open());  // NOLINT(bugprone-use-after-move): Asio defines that state
  c.client.async_write_some(asio::buffer("xy", 2), c.log("c"));
  co_await c.log.is("a:Operation canceled;c=2;b=2;");
  CHECK(generic.remote_endpoint() == asio::generic::stream_protocol::endpoint(c.from));
  c.acceptor.async_accept(c.server, c.log());
  c.acceptor.cancel();
  c.client.async_read_some(asio::buffer(c.bytes), c.log());
  c.client.shutdown(tcp::socket::shutdown_both);
  co_await c.log.is(":Operation canceled;:End of file;");
}

ASIO_CASE("waits, peeks and calls without blocking lose no byte") {
  Connection c(io);
  c.client.async_connect(c.acceptor.local_endpoint(), c.log());
  c.acceptor.async_wait(tcp::socket::wait_read, c.log());
  co_await c.log.is("=0;=0;");
  c.acceptor.non_blocking(true);
  c.server = c.acceptor.accept();
  c.server.non_blocking(true);
  c.client.non_blocking(true);
  error_code error;
  c.server.read_some(asio::buffer(c.bytes), error);
  CHECK(error == errors::would_block);
  c.client.write_some(asio::buffer("abcd", 4));
  c.server.async_wait(tcp::socket::wait_read, c.log());
  co_await c.log.is("=0;");
  CHECK(c.server.receive(asio::buffer(c.bytes, 2), tcp::socket::message_peek) == 2);
  CHECK(c.server.available() == 4);
  CHECK(c.server.read_some(asio::buffer(c.bytes)) == 4);
  CHECK(c.bytes == "abcd....");
  std::size_t sent = 0;
  std::string data(65'536, 'x');
  for (error.clear(); !error;) sent += c.client.write_some(asio::buffer(data), error);
  CHECK(error == errors::would_block);
  c.client.async_wait(tcp::socket::wait_write, c.log());
  while (sent > 0) {
    const std::size_t got = co_await c.server.async_read_some(asio::buffer(data), use_awaitable);
    sent -= got;
  }
  co_await c.log.is("=0;");
}

ASIO_CASE("options are stored, and accepted sockets inherit them") {
  Connection c(io);
  c.acceptor.set_option(tcp::socket::keep_alive(true));
  co_await c.open();
  c.server.set_option(tcp::no_delay(true));
  c.server.set_option(tcp::socket::receive_buffer_size(8192));
  const auto value = [&c](auto option) {
    c.server.get_option(option);
    return option.value();
  };
  CHECK((value(tcp::no_delay()) && value(tcp::socket::keep_alive())));
  CHECK(value(tcp::socket::receive_buffer_size()) == 8192);
}

ASIO_CASE("datagrams keep their bounds and senders") {
  udp::socket server(io, {loopback(), 0});
  udp::socket client(io, udp::v4());
  Log log(io);
  udp::endpoint from;
  std::string bytes = "...";
  client.send_to(std::array{asio::buffer("ab", 2), asio::buffer("cd", 2)}, server.local_endpoint());
  server.async_wait(udp::socket::wait_read, log());
  co_await log.is("=0;");
  CHECK(server.available() == 4);
  server.async_receive_from(asio::buffer(bytes), from, log());
  co_await log.is("=3;");
  CHECK((bytes == "abc" && from.port() == client.local_endpoint().port()));
  server.async_send_to(asio::buffer(bytes, 0), from, log());
  client.async_receive(asio::buffer(bytes), log());
  co_await log.is("=0;=0;");
  client.async_send(asio::buffer(bytes), log());
  client.connect(server.local_endpoint());
  server.close();
  client.async_send(asio::buffer(bytes), log());
  client.async_receive(asio::buffer(bytes), log());
  co_await log.is(":Destination address required;=3;:Connection refused;");
}

ASIO_CASE("a resolver knows addresses, names and services") {
  tcp::resolver resolver(io);
  CHECK(resolver.resolve("127.0.0.1", "http").begin()->endpoint() == tcp::endpoint(loopback(), 80));
  CHECK(resolver.resolve(tcp::v4(), "", "7", tcp::resolver::passive).begin()->endpoint() ==
        tcp::endpoint(tcp::v4(), 7));
  error_code error;
  resolver.resolve("127.0.0.1", "no-such-service", error);
  CHECK(error == errors::service_not_found);
  const auto found = co_await resolver.async_resolve(tcp::v4(), "localhost", "81", use_awaitable);
  CHECK(found.begin()->endpoint() == tcp::endpoint(loopback(), 81));
  CHECK(found.begin()->host_name() == "localhost");
}

ASIO_CASE("a tcp_stream times out, and closes its socket") {
  Connection c(io);
  co_await c.open();
  boost::beast::tcp_stream stream(std::move(c.server));
  stream.expires_after(1ms);
  stream.async_read_some(asio::buffer(c.bytes), c.log());
  co_await c.log.is(":The socket was closed due to a timeout;");
  CHECK(!stream.socket().is_open());
}

ASIO_CASE("timers of all clocks expire at deadlines from those clocks") {
  Log log(io);
  asio::steady_timer steady(io, std::chrono::steady_clock::now() + 2ms);
  asio::system_timer system(io, std::chrono::system_clock::now() + 3ms);
  steady.async_wait(log());
  system.async_wait(log());
  co_await log.is("=0;=0;");
  CHECK(std::chrono::steady_clock::now() >= steady.expiry());
  CHECK(std::chrono::system_clock::now() >= system.expiry());
#if BOOST_VERSION < 108700
  asio::deadline_timer old(io, boost::posix_time::milliseconds(2));
  old.async_wait(log());
  co_await log.is("=0;");
  CHECK(old.expires_from_now().total_microseconds() <= 0);
#endif
}

ASIO_CASE("post, defer, dispatch and strands keep their order") {
  Log log(io);
  const auto note = [&log](const char* name) { return std::bind_front(log(name), error_code()); };
  co_await asio::post(io, use_awaitable);
  CHECK(io.get_executor().running_in_this_thread());
  asio::defer(io, note("defer"));
  asio::post(io, note("post"));
  asio::post(asio::make_strand(io), note("strand"));
  asio::dispatch(io, note("dispatch"));
  co_await log.is("dispatch=0;post=0;strand=0;defer=0;");
}

ASIO_CASE("the order of strands does not depend on their addresses") {
  Log log(io);
  std::deque<asio::io_context::strand> strands;
  std::vector<int> order;
  for (int each = 0; each < 150; ++each)
    asio::post(strands.emplace_back(io), [&order, each] { order.push_back(each); });
  asio::post(io, std::bind_front(log(), error_code()));
  co_await log.is("=0;");
  CHECK((order.size() == strands.size() && std::ranges::is_sorted(order)));
}

ASIO_CASE("all waits of a timer expire together, in their order") {
  Log log(io);
  asio::steady_timer timer(io, 1ms);
  for (const char* const name : {"a", "b", "c"}) {
    timer.async_wait([&timer, note = log(name)](error_code error) {
      note(error);
      timer.cancel();
    });
  }
  co_await log.is("a=0;b=0;c=0;");
}

struct ManualClock : std::chrono::steady_clock {
  static time_point now() noexcept { return time; }
  static inline time_point time;
};

ASIO_CASE("a timer follows a clock that derives from steady_clock") {
  Log log(io);
  ManualClock::time = {};
  asio::basic_waitable_timer<ManualClock> manual(io, 1ms);
  manual.async_wait(log("manual"));
  asio::steady_timer steady(io, 5ms);
  steady.async_wait([note = log("steady")](error_code error) {
    note(error);
    ManualClock::time += 1ms;
  });
  co_await log.is("steady=0;manual=0;");
}

ASIO_CASE("a shutdown ends the wait until a full socket is writable") {
  Connection c(io);
  co_await c.open();
  c.client.non_blocking(true);
  const std::string data(65'536, 'x');
  asio::steady_timer for_acknowledgements(io);
  for (std::size_t sent = 1; sent > 0;) {
    for_acknowledgements.expires_after(50ms);
    co_await for_acknowledgements.async_wait(use_awaitable);
    sent = 0;
    for (error_code error; !error;) sent += c.client.write_some(asio::buffer(data), error);
  }
  c.client.async_wait(tcp::socket::wait_write, c.log());
  c.client.shutdown(tcp::socket::shutdown_send);
  co_await c.log.is("=0;");
}

// NOLINTEND(bugprone-unused-return-value,cert-err33-c)

}  // namespace
}  // namespace asio_types
