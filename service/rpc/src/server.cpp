#include "piccolo/rpc/server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "access.hpp"
#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/detail/peer_member.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/rpc/detail/spare_connections.hpp"
#include "piccolo/rpc/detail/waiting_handlers.hpp"
#include "piccolo/rpc/metrics.hpp"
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

  const Wrap wrap_;
  bool is_running_ = false;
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
  served.grace = grace;
  served.introduction = piccolo::detail::Introduction::of(listener);
  env.log.info("Serving RPC on [{}]", listener.local_endpoint());
  ServeOptions options;
  if (wrap_) options.wrap = std::cref(wrap_);
  options.grace = grace;
  options.connections_max = served.options.connections_max;
  options.handshake_timeout = options.close_timeout = served.options.silence_timeout;
  Task<void> server =
      serve_connections(env, std::move(listener), std::bind_front(&Impl::serve, this), options);
  co_await std::move(server);
  is_running_ = false;
  if (const std::size_t canceled = std::exchange(served.canceled_requests, 0); canceled > 0)
    env.log.warn("Canceling {} requests that are still open after {}", canceled, in_words(grace));
}

Task<void> Server::Impl::serve(Stream stream) {
  Task<Result<void>> drain_notice = until_draining(stream);
  detail::Hello own = served.introduce(stream);
  detail::Session session(served, std::move(stream), wrap_ != nullptr, std::move(own));
  co_await session.run(std::move(drain_notice));
}

Server::Server(Env& env, Wrap wrap, const Options& options)
    : impl_(std::make_unique<Impl>(env, std::move(wrap), options)),
      tasks_(env.log, "rpc::Server") {}

Server::~Server() = default;

void Server::add(std::string_view name, std::size_t reply_bytes, detail::AnyHandler handler) {
  detail::Served& served = impl_->served;
  const std::size_t estimate = std::min(reply_bytes, served.options.message_bytes_max);
  served.add(name, {std::move(handler), estimate});
}

void detail::add_stream_handler(Server& server, std::string_view name, StreamHandler handler) {
  Access::of(server).served.add(name, {.handler = nullptr, .stream_handler = std::move(handler)});
}

void detail::keep_spare_connections(Server& server, std::size_t regular_max,
                                    std::size_t spare_max) {
  Served& served = Access::of(server).served;
  served.regular_max = regular_max;
  served.spare_max = spare_max;
}

void detail::treat_as_waiting(Server& server, std::string_view name) {
  Access::of(server).served.methods.at(std::string(name)).only_waits = true;
}

void detail::treat_as_long_poll(Server& server, std::string_view name) {
  Access::of(server).served.methods.at(std::string(name)).is_long_poll = true;
}

bool detail::is_regular(Server& server, const Caller& caller) {
  Served& served = Access::of(server).served;
  const auto spare = std::ranges::find_if(
      served.spare, [&caller](const Session* each) { return &each->caller() == &caller; });
  if (spare == served.spare.end()) return true;
  if (served.sessions - served.spare.size() >= served.regular_max) return false;
  served.spare.erase(spare);
  return true;
}

void detail::Served::add(std::string_view name, Method method) {
  if (methods.contains(name))
    throw std::invalid_argument(fmt::format(
        "rpc::Server has two handlers for `{}`: give each request a name of its own", name));
  method.counts = &counts.of(name);
  method.counts->is_stream = method.stream_handler != nullptr;
  methods.emplace(name, std::move(method));
}

detail::Hello detail::Served::introduce(const Stream& stream) const {
  const std::shared_ptr<const piccolo::detail::Introduction> member = introduction.lock();
  if (!identity.empty() || !member) return {.identity = identity};
  if (!member->identity().empty()) return {.identity = member->identity()};
  std::string entries;
  for (const HostPort& each : member->entries_for(stream.local_endpoint()))
    entries.append(entries.empty() ? "" : " ").append(each.to_string());
  // A client would refuse this server under an entry that was left out, so it gets all or none.
  if (entries.size() > piccolo::detail::identity_bytes_max) return {};
  return {.entries = std::move(entries), .instance = member->instance()};
}

void Server::set_identity(std::string identity) {
  if (identity.size() > piccolo::detail::identity_bytes_max)
    throw std::invalid_argument("rpc::Server: an identity can have at most 200 bytes");
  impl_->served.identity = std::move(identity);
}

Task<void> Server::run(Endpoint local, SaturatedDuration grace) {
  return tasks_.own(impl_->listen_and_run(local, grace));
}

Task<void> Server::run(Listener listener, SaturatedDuration grace) {
  return tasks_.own(impl_->run(std::move(listener), grace));
}

std::size_t Server::connections() const noexcept { return impl_->served.sessions; }

std::size_t Server::open_requests() const noexcept {
  return impl_->served.admission.open_requests();
}

std::size_t Server::memory_bytes() const noexcept {
  const detail::Served& served = impl_->served;
  const detail::StreamBytes& streams = served.stream_memory.bytes;
  return served.admission.memory_bytes() + streams.running + streams.held_back +
         served.decoded_messages.bytes() - served.guessed_stream_bytes;
}

void write_metrics(MetricsWriter& metrics, const Server& server,
                   const MetricsWriter::Labels& labels) {
  const detail::Served& served = detail::Access::of(server).served;
  metrics.number("rpc_server_connections", "Open connections.", server.connections(), labels);
  metrics.number("rpc_server_open_requests", "Calls that wait or run.", server.open_requests(),
                 labels);
  metrics.number("rpc_server_open_streams", "Streams that are open.", served.streams, labels);
  metrics.number("rpc_server_memory_bytes", "The memory of requests, replies and messages.",
                 server.memory_bytes(), labels);
  served.counts.write(metrics, "server", labels);
}

}  // namespace piccolo::rpc
