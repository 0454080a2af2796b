// The connections that this server opens: it sends messages and requests, and reads the replies.

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>

#include "links/links_impl.hpp"
#include "piccolo/core/detail/name_watch.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::consensus {

using link::Connection;
using link::Frame;
using link::FrameKind;
using link::Numbered;

Task<void> Links::Impl::keep_connected(std::shared_ptr<Member> member) {
  member->fiber = co_await this_fiber();
  MemberStatus& status = member->status;
  const TimingConfig& timing = options_.timing;
  piccolo::detail::RetryDelays backoff(
      timing.retry, timing.retry_max, timing.retry_jitter_percent,
      env_.random.stream("store.link", site_hash(status.address.to_string())));
  while (!member->removed) {
    std::string problem;
    try {
      problem = co_await try_member(*member);
    } catch (...) {
      problem = "exception";
      handle_failure(env_.failures, std::current_exception());
    }
    env_.log.debug("No connection to [{}]: {}", status.address, problem);
    status.problem = std::move(problem);
    if (member->connection) {
      backoff.reset();
      std::exchange(member->connection, nullptr)->close();
      status.connected = false;
      tell(*member);
    }
    const auto slept = co_await env_.clock.sleep_for(backoff.next());
    if (!slept) break;
  }
  member->fiber = nullptr;
}

void Links::Impl::tell(const Member& member) {
  if (!member.removed) handler_.changed(member.status);
}

// The other server describes itself on both connections, so an old description can arrive after a
// new one. The next one corrects this soon. But the cluster must be known as soon as its messages
// arrive, and a server with the same id never leaves it.
bool Links::Impl::update(MemberStatus& status, const Hello& hello) {
  if (status.hello == hello) return false;
  const bool has_left = status.hello && status.hello->server == hello.server &&
                        status.hello->cluster != 0 && hello.cluster == 0;
  if (!has_left) status.hello = hello;
  return !has_left;
}

void Links::Impl::heard(const Hello& hello) {
  Member* const member = member_with(hello.server);
  if (member != nullptr && update(member->status, hello)) tell(*member);
}

// Connects, and gives the reason why there is no connection, or no longer.
Task<std::string> Links::Impl::try_member(Member& member) {
  const HostPort& address = member.status.address;
  const Duration timeout = options_.timing.connect_timeout;
  const auto targets = co_await piccolo::detail::look_up(env_, address, options_.timing);
  if (!targets) co_return error_name(targets.error());
  std::string problem;
  for (const Endpoint& target : *targets) {
    auto stream = co_await with_timeout(env_.clock, timeout, env_.network.connect(target));
    if (stream && options_.security.connect) {
      problem = co_await converse_over_tls(member, std::move(*stream));
      if (member.connection || !options_.security.is_optional) co_return problem;
      stream = co_await with_timeout(env_.clock, timeout, env_.network.connect(target));
    }
    if (stream) co_return co_await converse(member, std::move(*stream));
    problem = error_name(stream.error());
  }
  co_return problem;
}

Task<std::string> Links::Impl::converse_over_tls(Member& member, Stream stream) {
  Task<Result<Stream>> handshake =
      options_.security.connect(std::move(stream), member.status.address.host);
  Result<Stream> secure =
      co_await with_timeout(env_.clock, options_.timing.connect_timeout, std::move(handshake));
  if (!secure) co_return report(member, secure.error());
  co_return co_await converse(member, *std::move(secure));
}

// Failures of TLS need an operator, so they are logged.
std::string Links::Impl::report(Member& member, const std::error_code& error) {
  if (options_.security.is_tls_error != nullptr && options_.security.is_tls_error(error)) {
    const LogLevel level = member.unwelcome.count(env_.clock.now());
    env_.log.log(level, "No TLS connection to the member [{}]: {} (failed so far: {})",
                 member.status.address, in_words(error), member.unwelcome.times());
  }
  return error_name(error);
}

Task<std::string> Links::Impl::converse(Member& member, Stream stream) {
  const auto connection = std::make_shared<Connection>(env_, std::move(stream), self_, options_,
                                                       handler_, deadline_clock_);
  Result<void> ended =
      co_await with_timeout(env_.clock, options_.timing.connect_timeout, connection->introduce());
  if (ended) {
    if (const Connection* const from = connection_from(connection->peer().server)) {
      update(member.status, from->peer());
    }
    update(member.status, connection->peer());
    if (const Member* const other = member_with(connection->peer().server)) {
      co_return fmt::format("the same server as [{}]", other->status.address);
    }
    member.connection = connection;
    member.status.connected = true;
    member.status.problem.clear();
    member.status.conflict = Conflict::none;
    tell(member);
    const auto first =
        co_await race(env_.executor, connection->write(), read_while_here(member, *connection));
    ended = std::visit([](const Result<void>& result) { return result; }, first);
  }
  const Conflict conflict = connection->conflict();
  if (std::exchange(member.status.conflict, conflict) != conflict) tell(member);
  if (conflict == Conflict::none) co_return report(member, ended.error());
  std::string problem = connection->describe_conflict();
  const LogLevel level = member.unwelcome.count(env_.clock.now());
  env_.log.log(level, "The node at [{}] {} (refused so far: {})", member.status.address, problem,
               member.unwelcome.times());
  co_return problem;
}

// Fails when the name of the member leads to another server. For a while, it could have led here.
// An answer that lacks the address family of `remote` can come from a failed query, so it does not
// count.
Task<Result<void>> Links::Impl::watch_name(const HostPort& address, Endpoint remote) {
  for (;;) {
    const auto slept = co_await env_.clock.sleep_for(options_.timing.idle_timeout);
    if (!slept) co_return slept;
    const auto targets = co_await piccolo::detail::look_up(env_, address, options_.timing);
    const auto is_remote = [remote](const Endpoint& each) { return each.canonical() == remote; };
    const bool has_moved = targets &&
                           piccolo::detail::has_family(*targets, remote.address.family()) &&
                           std::ranges::none_of(*targets, is_remote);
    if (has_moved) co_return failure(std::errc::address_not_available);
  }
}

Task<Result<void>> Links::Impl::read_while_here(Member& member, Connection& connection) {
  const auto first =
      co_await race(env_.executor, read_replies(connection),
                    watch_name(member.status.address, connection.remote().canonical()));
  co_return std::visit([](const Result<void>& result) { return result; }, first);
}

Task<Result<void>> Links::Impl::read_replies(Connection& connection) {
  for (;;) {
    const Result<Frame> frame = co_await connection.receive();
    if (!frame) co_return failure(frame.error());
    if (frame->kind == FrameKind::hello) {
      heard(connection.peer());
      continue;
    }
    if (frame->kind == FrameKind::raft) {
      const Result<void> taken = take_raft(*frame, connection);
      if (!taken) co_return taken;
      continue;
    }
    if (frame->kind != FrameKind::reply) co_return failure(Errc::damaged_data);
    auto reply = link::decode<Numbered<ForwardResult>>(frame->content);
    if (!reply) co_return failure(Errc::damaged_data);
    // Nobody waits for it after a time-out.
    const auto call = connection.calls().find(reply->number);
    if (call != connection.calls().end()) call->second->try_send(std::move(reply->message));
  }
}

}  // namespace piccolo::consensus
