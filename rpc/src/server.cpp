#include "piccolo/rpc/server.hpp"

#include <fmt/format.h>

#include <optional>
#include <stdexcept>
#include <utility>

#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "server_impl.hpp"

namespace piccolo::rpc {

class Server::Impl {
 public:
  Impl(Env& env, Wrap wrap, const Options& options)
      : served(env, detail::checked(options)), wrap_(std::move(wrap)) {
    if (options.memory_bytes_max / 4 < options.message_bytes_max) {
      throw std::invalid_argument(
          "rpc::Options: `memory_bytes_max` must be at least four times `message_bytes_max`");
    }
  }

  Task<void> listen_and_run(Endpoint local, Duration grace);
  Task<void> run(Listener listener, Duration grace);

  detail::Served served;

 private:
  Task<void> serve(Stream stream);
  Task<void> wait_for_sessions();

  const Wrap wrap_;
  bool is_running_ = false;
  bool is_draining_ = false;
  Changes session_ended_;
};

Task<void> Server::Impl::listen_and_run(Endpoint local, Duration grace) {
  auto listener = co_await piccolo::detail::listen_until_canceled(served.env, local);
  if (listener) co_await run(std::move(*listener), grace);
}

Task<void> Server::Impl::run(Listener listener, Duration grace) {
  PICCOLO_ASSERT(!is_running_, "rpc::Server::run was started twice; use one server for each port");
  PICCOLO_ASSERT(listener.is_open(), "the listener of a server is closed");
  Env& env = served.env;
  is_running_ = true;
  is_draining_ = false;
  env.log.info("Serving RPC on [{}]", listener.local_endpoint());
  RareLine crowded(LogLevel::warn);
  Scope connections(env.executor, env.failures);
  const piccolo::detail::Accepted accepted = [&](Stream stream) {
    if (connections.size() < served.options.connections_max) {
      connections.spawn(serve(std::move(stream)));
    } else {
      env.log.log(crowded.count(env.clock.now()),
                  "Closed the connection from [{}]: the server is at `connections_max`",
                  stream.remote_endpoint());
    }
    return Duration::zero();
  };
  co_await piccolo::detail::accept_until_canceled(env, listener, "Accepting", accepted);
  is_draining_ = true;
  if (connections.exception() == nullptr) {
    for (detail::Session* const each : served.sessions) each->drain();
    co_await with_grace(env.clock, grace, wait_for_sessions());
  }
  if (served.requests > 0)
    env.log.warn("Canceling {} requests that are still open after {}", served.requests,
                 in_words(grace));
  is_running_ = false;
  connections.cancel();
  co_await connections.join();
}

Task<void> Server::Impl::wait_for_sessions() {
  while (!served.sessions.empty()) {
    const auto waited = co_await session_ended_.wait();
    if (!waited) co_return;
  }
}

Task<void> Server::Impl::serve(Stream stream) {
  Env& env = served.env;
  if (wrap_) {
    const Endpoint from = stream.remote_endpoint();
    Task<Result<Stream>> handshake = wrap_(std::move(stream));
    auto secure =
        co_await with_timeout(env.clock, served.options.silence_timeout, std::move(handshake));
    if (!secure) {
      const std::error_code why = secure.error();
      const bool is_usual = is_canceled(why) || why == Errc::end_of_stream;
      env.log.log(is_usual ? LogLevel::debug : served.level_of(why),
                  "Closed the connection from [{}]: {}", from, in_words(why));
      co_return;
    }
    stream = std::move(*secure);
  }
  if (is_draining_) co_return;
  detail::Session session(served, std::move(stream), wrap_ != nullptr);
  co_await session.run();
  session_ended_.notify();
}

Server::Server(Env& env, Wrap wrap, const Options& options)
    : impl_(std::make_unique<Impl>(env, std::move(wrap), options)) {}

Server::~Server() = default;

void Server::add(std::string_view name, detail::AnyHandler handler) {
  if (impl_->served.handlers.emplace(std::string(name), std::move(handler)).second) return;
  throw std::invalid_argument(fmt::format(
      "rpc::Server has two handlers for `{}`: give each request a name of its own", name));
}

Task<void> Server::run(Endpoint local, Duration grace) {
  return impl_->listen_and_run(local, grace);
}

Task<void> Server::run(Listener listener, Duration grace) {
  return impl_->run(std::move(listener), grace);
}

std::size_t Server::connections() const noexcept { return impl_->served.sessions.size(); }

std::size_t Server::open_requests() const noexcept { return impl_->served.requests; }

std::size_t Server::memory_bytes() const noexcept { return impl_->served.memory_bytes; }

}  // namespace piccolo::rpc
