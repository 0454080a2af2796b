#include "random_program.hpp"

#include <chrono>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/sockets.hpp"

namespace piccolo::test {
namespace {

using std::chrono::seconds;

using Buffer = std::array<std::byte, 6000>;
constexpr Buffer noise = [] {
  Buffer bytes{};
  Draws(1).fill(bytes);
  return bytes;
}();

struct Handles final : ReadinessWatcher {
  void readiness_changed() noexcept override {}

  std::array<Listener, 2> listeners;
  std::array<Stream, 3> streams;
  std::array<DatagramSocket, 2> datagram_sockets;
  std::array<File, 2> files;
};

// One task of a process.
class Actor {
 public:
  Actor(Env& env, Handles& handles, std::uint64_t number)
      : env_(env), handles_(handles), draws_(env.random.stream("actor", number)) {}

  Task<void> run() {
    Fiber* const fiber = co_await this_fiber();
    for (;;) {
      const Duration pause = random_time(draws_, seconds(1));
      const auto slept = co_await env_.clock.sleep_for(pause);
      if (!slept) co_return;
      const Deadline deadline(*fiber, env_.clock, random_time(draws_, seconds(20)));
      Task<void> step = next_step();
      co_await std::move(step);
    }
  }

 private:
  Task<void> next_step() {
    const std::uint64_t kind = draws_.below(16);
    if (kind < 3) return connect();
    if (kind < 7) return use_listener();
    if (kind < 12) return use_stream();
    if (kind < 14) return use_datagram_socket();
    return use_file();
  }

  bool coin() { return draws_.chance(1, 2); }
  ReadinessWatcher* watcher() { return coin() ? &handles_ : nullptr; }
  std::span<std::byte> some_bytes() {
    const std::size_t size = draws_.below(buffer_.size() >> draws_.below(8));
    return std::span(buffer_).subspan(draws_.below(buffer_.size() - size), size);
  }
  std::uint16_t some_port() {
    return static_cast<std::uint16_t>(draws_.chance(3, 4) ? 80 : draws_.between(80, 82));
  }
  Endpoint some_local() {
    const auto family = coin() ? Address::Family::v4 : Address::Family::v6;
    const std::uint16_t port = draws_.chance(1, 8) ? 0 : some_port();
    return Endpoint(draws_.chance(1, 8) ? Address::loopback(family) : Address::any(family), port);
  }
  Endpoint some_remote() {
    const std::uint16_t port = some_port();
    if (draws_.chance(1, 16)) return Endpoint(Address::loopback(Address::Family::v6), port);
    const std::uint64_t host = draws_.chance(1, 16) ? hosts : draws_.below(hosts);
    return Endpoint(Address::v4(10, 0, 0, static_cast<std::uint8_t>(host + 1)), port);
  }
  template <class Handle, std::size_t N>
  void keep(Result<Handle> made, std::array<Handle, N>& in) {
    if (made) one_of(in, draws_) = std::move(*made);
  }

  StreamSettings some_settings() {
    StreamSettings settings;
    settings.sharing = {coin(), coin()};
    settings.keep_alive = {coin(), seconds(1), seconds(1), 2};
    if (coin()) settings.user_timeout = random_time(draws_, seconds(20));
    if (coin()) settings.send_buffer = static_cast<std::uint32_t>(1 + draws_.below(4000));
    if (coin()) settings.receive_buffer = static_cast<std::uint32_t>(1 + draws_.below(4000));
    settings.deferring_retries = draws_.chance(1, 4) ? 1 : 0;
    settings.nagle = coin();
    settings.cork = draws_.chance(1, 4);
    return settings;
  }

  void connect_now() {
    const Endpoint local = coin() ? Endpoint() : some_local();
    const Endpoint remote = some_remote();
    const sockets::LoopbackScope loopback(env_.network);
    keep(sockets::connect(env_.network, local, remote, some_settings()), handles_.streams);
  }

  Task<void> connect() {
    if (draws_.chance(1, 4)) co_return connect_now();
    if (draws_.chance(1, 8)) co_await env_.network.resolve(std::string("h0"), 80);
    const Endpoint remote = some_remote();
    auto stream = co_await env_.network.connect(remote);
    keep(std::move(stream), handles_.streams);
  }

  void open_listener(Listener& listener) {
    ListenOptions options;
    options.backlog = static_cast<int>(draws_.below(3));
    options.reuse_address = draws_.chance(7, 8);
    options.share_port = coin();
    const Endpoint local = some_local();
    auto made = draws_.chance(1, 8) ? sockets::bind(env_.network, local, options)
                                    : env_.network.listen(local, options);
    if (made) listener = std::move(*made);
  }

  Task<void> use_listener() {
    Listener& listener = one_of(handles_.listeners, draws_);
    const std::uint64_t action = draws_.below(16);
    if (!listener.is_open()) {
      open_listener(listener);
    } else if (action == 0) {
      listener.close();
    } else if (action == 1) {
      sockets::listen(listener, static_cast<int>(draws_.below(3)));
    } else if (action == 2) {
      sockets::watch(listener, watcher());
    } else if (action == 3) {
      sockets::configure(listener, some_settings());
    } else if (action < 8) {
      const bool waits = sockets::ready(listener).readable;
      auto stream = sockets::accept(listener);
      if (waits) require(stream.has_value(), "a readable listener has nothing to accept");
      if (stream) keep(std::move(*stream), handles_.streams);
    } else {
      auto stream = co_await listener.accept();
      keep(std::move(stream), handles_.streams);
    }
  }

  void use_stream_now(Stream& stream) {
    const std::span<std::byte> bytes = some_bytes();
    const Readiness ready = sockets::ready(stream);
    const sockets::LoopbackScope loopback(env_.network);
    switch (draws_.below(13)) {
      case 12:
        return sockets::configure(stream, some_settings());
      case 0:
        return stream.close();
      case 1:
        return static_cast<void>(stream.shutdown_send());
      case 2:
        return static_cast<void>(stream.set_keep_alive({coin(), seconds(1), seconds(1), 2}));
      case 3:
        return sockets::reset_when_closed(stream);
      case 4:
        return sockets::watch(stream, watcher());
      case 5:
        return require(static_cast<bool>(sockets::take_error(stream)) == ready.failed,
                       "the error of a stream contradicts its readiness");
      case 6:
      case 7:
      case 8:
        if (bytes.empty()) return;
        return require(sockets::read(stream, bytes, coin()).has_value() == ready.readable,
                       "a read contradicts the readiness of its stream");
      default:
        return require(sockets::write(stream, bytes).has_value() || !ready.writable,
                       "a writable stream takes nothing");
    }
  }

  Task<void> use_stream() {
    Stream& stream = one_of(handles_.streams, draws_);
    const std::span<std::byte> bytes = some_bytes();
    if (stream.is_open() && coin()) {
      use_stream_now(stream);
    } else if (coin()) {
      co_await stream.read_some(bytes);
    } else {
      co_await stream.write_some(bytes);
    }
  }

  Task<void> use_datagram_socket() {
    DatagramSocket& socket = one_of(handles_.datagram_sockets, draws_);
    const std::span<std::byte> bytes = some_bytes();
    const Endpoint remote = some_remote();
    const std::uint64_t action = draws_.below(12);
    if (!socket.is_open()) {
      DatagramOptions options;
      options.share_port = coin();
      options.receive_buffer_bytes = coin() ? 0 : 1;
      keep(env_.network.bind_datagram(some_local(), options), handles_.datagram_sockets);
    } else if (action == 0) {
      socket.close();
    } else if (action == 1) {
      static_cast<void>(socket.connect(remote));
    } else if (action == 2) {
      sockets::watch(socket, watcher());
    } else if (action < 5) {
      const bool readable = sockets::ready(socket).readable;
      require(sockets::receive(socket, bytes, coin()).has_value() == readable,
              "a receive contradicts the readiness of its socket");
    } else if (action < 7) {
      static_cast<void>(sockets::send(socket, bytes, socket.remote_endpoint().value_or(remote)));
    } else if (action < 9) {
      co_await socket.receive_from(bytes);
    } else {
      co_await socket.send_to(bytes, remote);
    }
  }

  Task<void> use_file() {
    constexpr std::array<std::string_view, 4> paths{"a", "b", "d", "d/a"};
    const std::string_view path = paths[draws_.below(paths.size())];
    const std::string_view other = paths[draws_.below(paths.size())];
    File& file = one_of(handles_.files, draws_);
    const std::span<std::byte> bytes = some_bytes();
    const std::uint64_t offset = draws_.below(10'000);
    const std::uint64_t action = file.is_open() ? draws_.below(12) : 0;
    if (action == 0) {
      auto opened = co_await env_.storage.open(path, OpenMode::create);
      if (opened) file = std::move(*opened);
    }
    if (action == 1) file.close();
    if (action == 2) co_await file.read_at(offset, bytes);
    if (action == 3) co_await file.write_at(offset, bytes);
    if (action == 4) co_await file.write_and_sync(offset, bytes);
    if (action == 5) co_await file.append(bytes);
    if (action == 6) co_await file.truncate(offset);
    if (action == 7) co_await file.sync();
    if (action == 8) co_await env_.storage.rename(path, other);
    if (action == 9) co_await env_.storage.remove(path);
    if (action == 10) co_await env_.storage.create_folder(path);
    if (action == 11) co_await env_.storage.sync_folder(".");
  }

  static void require(bool condition, const char* otherwise) {
    if (!condition) throw std::logic_error(otherwise);
  }

  Env& env_;
  Handles& handles_;
  Draws draws_;
  Buffer buffer_ = noise;
};

Task<void> act(Env& env, Handles* handles, std::uint64_t number) {
  Actor actor(env, *handles, number);
  co_await actor.run();
}

}  // namespace

Task<void> random_program(Env& env) {
  Handles handles;
  Scope scope(env.executor);
  for (std::uint64_t number = 0; number < 3; ++number) scope.spawn(act(env, &handles, number));
  co_await scope.join();
}

}  // namespace piccolo::test
