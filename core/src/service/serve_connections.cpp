#include "piccolo/core/serve_connections.hpp"

#include <algorithm>
#include <exception>
#include <map>
#include <string>
#include <utility>

#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/detail/closer.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "served_stream.hpp"

namespace piccolo {
namespace {

using Serve = std::function<Task<void>(Stream)>;

// Short, because a session that only ends when it is canceled delays each stop by this time.
constexpr Duration default_grace = std::chrono::milliseconds(500);
// However long the grace period is, a drain waits less than this for first requests.
constexpr Duration first_requests_max = std::chrono::seconds(1);

class StreamServer {
 public:
  StreamServer(Env& env, const Serve& serve, const ServeOptions& options) noexcept
      : env_(env),
        serve_(serve),
        options_(options),
        closer_(env, {.timeout = options.close_timeout, .linger = options.linger},
                options.connections_max),
        tasks_(env.executor, env.failures) {}

  void admit(Stream stream);
  // Ends the sessions, after a drain if the node is stopping or the program has set `grace`.
  Task<void> finish();

 private:
  // Counts a session until its task is destroyed.
  struct Uncount {
    void operator()(std::size_t* count) const noexcept { --*count; }
  };
  using Counted = std::unique_ptr<std::size_t, Uncount>;

  Task<void> run_connection(Stream stream, Counted session);
  Task<void> run_session(Stream stream, Endpoint from, detail::ServedStream& served);
  Task<void> drain();
  Task<void> until_empty();

  Env& env_;
  const Serve& serve_;
  const ServeOptions& options_;
  RareLine crowded_{LogLevel::warn};
  std::map<std::string, RareLine> refusals_;  // by cause, so that a port scan hides no other
  std::size_t sessions_ = 0;
  bool is_draining_ = false;
  TimePoint drain_began_;
  TimePoint latest_request_;  // during a drain
  detail::ServedStream::List streams_;
  Changes ended_;
  detail::Closer closer_;
  Scope tasks_;
};

void StreamServer::admit(Stream stream) {
  const bool is_full = sessions_ >= options_.connections_max;
  if (!is_full && stream.backend()->leave_spare_descriptors()) {
    ++sessions_;
    return tasks_.spawn(run_connection(std::move(stream), Counted(&sessions_)));
  }
  const LogLevel level = crowded_.count(env_.clock.now());
  env_.log.log(level,
               "{} connections are open: closing the one from [{}] (closed so far: {}); raise `{}`",
               sessions_, stream.remote_endpoint(), crowded_.times(),
               is_full ? "connections_max" : "ulimit -Hn");
}

Task<void> StreamServer::run_connection(Stream stream, Counted session) {
  const Endpoint from = stream.remote_endpoint();
  detail::ServedStream served(env_.clock, stream, closer_, streams_);
  if (is_draining_) served.drain(drain_began_, latest_request_);
  try {
    co_await run_session(std::move(stream), from, served);
  } catch (...) {
    ended_.notify();
    if (env_.failures == nullptr) throw;
    env_.failures->failed_in(std::current_exception(), "A connection", from.to_string());
  }
  session.reset();
  co_await served.until_closed();
  ended_.notify();
}

Task<void> StreamServer::run_session(Stream stream, Endpoint from, detail::ServedStream& served) {
  if (options_.wrap) {
    served.begin_handshake();
    Task<Result<Stream>> handshake = options_.wrap(std::move(stream));
    auto secure =
        co_await with_timeout(env_.clock, options_.handshake_timeout, std::move(handshake));
    if (!secure) {
      const std::error_code why = secure.error();
      const bool is_usual = is_canceled(why) || why == Errc::end_of_stream;
      RareLine& line = refusals_.try_emplace(error_name(why), LogLevel::warn).first->second;
      env_.log.log(is_usual ? LogLevel::debug : line.count(env_.clock.now()),
                   "Closed the connection from [{}]: {}", from, in_words(why));
      co_return;
    }
    stream = std::move(*secure);
    served.follow(stream, closer_);
  }
  Task<void> session = serve_(std::move(stream));
  co_await std::move(session);
}

Task<void> StreamServer::until_empty() {
  std::optional<Executor::Draining> draining;  // the program has not chosen this time
  if (!options_.grace) draining.emplace(env_.executor);
  for (Result<void> waited; waited && !tasks_.empty();) waited = co_await ended_.wait();
}

Task<void> StreamServer::drain() {
  is_draining_ = true;
  const Duration grace = options_.grace.value_or(default_grace);
  const Duration for_requests = std::min(grace, first_requests_max);
  drain_began_ = env_.clock.now();
  // A part of that time stays for the answer.
  latest_request_ = drain_began_ + for_requests - for_requests / 10;
  for (detail::ServedStream* const each : streams_) each->drain(drain_began_, latest_request_);
  co_await with_grace(env_.clock, grace, until_empty());
  const auto cut = std::ranges::count_if(streams_, &detail::ServedStream::is_unfinished);
  if (cut > 0)
    env_.log.warn("Cutting off {} connections that are not finished after {}; raise the `grace`",
                  cut, in_words(grace));
}

// A program that cancels its own server may rely on the sessions ending now, for example because
// its lease is over.
Task<void> StreamServer::finish() {
  const bool may_drain = options_.grace || env_.executor.is_stopping();
  if (may_drain && !tasks_.empty() && tasks_.exception() == nullptr) co_await drain();
  tasks_.cancel();
  co_await tasks_.join();
}

}  // namespace

Task<void> serve_connections(Env& env, Listener listener, Serve serve, ServeOptions options) {
  PICCOLO_ASSERT(listener.is_open(), "the listener of a server is closed");
  StreamServer server(env, serve, options);
  const detail::Accepted accepted = [&server](Stream stream) {
    server.admit(std::move(stream));
    return Duration::zero();
  };
  co_await detail::accept_until_canceled(env, listener, "Accepting", accepted);
  co_await server.finish();
}

Task<void> serve_connections(Env& env, Endpoint local, Serve serve, ServeOptions options) {
  auto listener = co_await detail::listen_until_canceled(env, local);
  if (!listener) co_return;
  Task<void> server =
      serve_connections(env, std::move(*listener), std::move(serve), std::move(options));
  co_await std::move(server);
}

Task<void> serve_connections(Env& env, Endpoint local, Serve serve, std::size_t connections_max) {
  ServeOptions options;
  options.connections_max = connections_max;
  return serve_connections(env, local, std::move(serve), options);
}

Task<void> serve_connections(Env& env, Listener listener, Serve serve,
                             std::size_t connections_max) {
  ServeOptions options;
  options.connections_max = connections_max;
  return serve_connections(env, std::move(listener), std::move(serve), options);
}

}  // namespace piccolo
