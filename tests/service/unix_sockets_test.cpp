// What Asio's own reactor serves on a bridge in production. Each case also runs on a plain
// `io_context`, which shows that it expects what Asio and Linux do.

#include <unistd.h>

#include "asio_cases.hpp"
#include "unbridged.hpp"

namespace unix_sockets_test {
namespace {

namespace asio = boost::asio;
using namespace piccolo;
using namespace piccolo::service_test;
using asio::use_awaitable;
using boost::system::error_code;
using Unix = asio::local::stream_protocol;

void run_in_production(AsioCase body) {
  run_on_plain_asio(body);
  conformance::run(conformance::Backend::real,
                   [body](Env& env) { return run_on_bridge(env, body); });
}

// In the abstract namespace, so it needs no file.
std::string own_address() {
  return '\0' + std::string("piccolo-test-") + std::to_string(::getpid());
}

asio::awaitable<void> echo_one_client(Unix::acceptor& acceptor) {
  Unix::socket peer = co_await acceptor.async_accept(use_awaitable);
  std::string part(4096, ' ');
  for (error_code error; !error;) {
    const std::size_t got = co_await peer.async_read_some(
        asio::buffer(part), asio::redirect_error(use_awaitable, error));
    co_await asio::async_write(peer, asio::buffer(part, got), use_awaitable);
  }
}

asio::awaitable<void> exchange_a_megabyte(asio::io_context& io) {
  const Unix::endpoint address(own_address());
  Unix::acceptor acceptor(io, address);
  asio::co_spawn(io, echo_one_client(acceptor), asio::detached);
  Unix::socket client(io);
  co_await client.async_connect(address, use_awaitable);
  const std::string sent(1'000'000, 'x');
  std::string received(sent.size(), ' ');
  asio::async_write(client, asio::buffer(sent), asio::detached);
  co_await asio::async_read(client, asio::buffer(received), use_awaitable);
  CHECK(received == sent);
}

TEST_CASE("real: Unix streams connect, and carry more than their buffers hold") {
  run_in_production(&exchange_a_megabyte);
}

asio::awaitable<void> send_and_block(asio::io_context& io) {
  using Datagrams = asio::local::datagram_protocol;
  const Datagrams::endpoint address(own_address());
  Datagrams::socket supervisor(io, address);
  Datagrams::socket(io, Datagrams()).send_to(asio::buffer("READY=1", 7), address);
  std::string text(16, ' ');
  text.resize(supervisor.receive(asio::buffer(text)));
  CHECK(text == "READY=1");
  co_return;
}

TEST_CASE("real: Unix datagrams work with calls that block") { run_in_production(&send_and_block); }

asio::awaitable<void> read_a_pipe(asio::io_context& io) {
  asio::readable_pipe reader(io);
  asio::writable_pipe writer(io);
  asio::connect_pipe(reader, writer);
  asio::steady_timer timer(io, 1ms);
  timer.async_wait([&writer](error_code) { asio::write(writer, asio::buffer("x", 1)); });
  std::string text = " ";
  co_await asio::async_read(reader, asio::buffer(text), use_awaitable);
  CHECK(text == "x");
}

TEST_CASE("real: a pipe wakes its reader") { run_in_production(&read_a_pipe); }

asio::awaitable<void> reopen_as_tcp(asio::io_context& io) {
  using Generic = asio::generic::stream_protocol;
  Generic::socket socket(io, Generic(AF_UNIX, 0));
  CHECK(socket.native_handle() >= 0);
  socket.close();
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  const Generic::endpoint address(acceptor.local_endpoint());
  co_await socket.async_connect(address, use_awaitable);
  const asio::ip::tcp::socket peer = co_await acceptor.async_accept(use_awaitable);
  CHECK(peer.is_open());
}

TEST_CASE("real: a generic socket can change its protocol") { run_in_production(&reopen_as_tcp); }

struct SocketPair {
  explicit SocketPair(asio::io_context& io) : near(io), far(io) {
    asio::local::connect_pair(near, far);
  }
  Unix::socket near;
  Unix::socket far;
  std::string text = " ";
};

Task<void> end_waiting_reads(Env& env) {
  const auto held = std::make_shared<int>();
  {
    bridge::Context io(env);
    const auto pair = std::make_shared<SocketPair>(io);
    const auto read = co_await with_timeout(
        env.clock, 1ms,
        io.run(pair->near.async_read_some(asio::buffer(pair->text), use_awaitable)));
    CHECK(outcome(read) == "timed_out");

    // A read counts as work until it is complete, and so does a timer of Asio's own.
    pair->near.async_read_some(asio::buffer(pair->text), asio::detached);
    unbridged::start_timer(io);
    const Result<void> early = co_await with_timeout(env.clock, 20ms, io.run_until_done());
    CHECK(outcome(early) == "timed_out");
    pair->far.send(asio::buffer("x", 1));
    co_await io.run_until_done();
    CHECK(pair->text == "x");

    pair->near.async_read_some(asio::buffer(pair->text), [pair, held](error_code, std::size_t) {});
  }
  CHECK(held.use_count() == 1);
}

TEST_CASE("real: a read of a Unix socket is work, and ends with its task or its context") {
  conformance::run(conformance::Backend::real, &end_waiting_reads);
}

}  // namespace
}  // namespace unix_sockets_test
