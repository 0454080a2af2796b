// The connections that other servers open: this server reads messages and requests, and sends the
// replies.

#include <exception>
#include <optional>

#include "links/links_impl.hpp"
#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::consensus {

using link::Connection;
using link::Frame;
using link::FrameKind;
using link::Numbered;
using link::WorkShare;

Task<void> Links::Impl::accept_forever(Listener listener) {
  Scope connections(env_.executor, env_.failures);
  std::function<Duration(Stream)> accepted = [&](Stream stream) {
    const std::size_t open = connections.size() - strangers_.leaving() - accepted_.leaving();
    if (open < options_.connections || make_room()) connections.spawn(serve(std::move(stream)));
    return Duration::zero();
  };
  co_await piccolo::detail::accept_until_canceled(env_, listener, "Accepting a peer connection",
                                                  accepted);
  co_await connections.join();
}

// A member loses its connection only if members have all of them.
bool Links::Impl::make_room() {
  const LogLevel level = crowded_.count(env_.clock.now());
  env_.log.log(level, "The peer port has {} connections: closing one (closed so far: {})",
               options_.connections, crowded_.times());
  if (strangers_.make_room()) return true;
  return introduced_.size() >= options_.connections && accepted_.make_room();
}

Task<void> Links::Impl::serve(Stream stream) {
  const Endpoint from = stream.remote_endpoint();
  Fiber* const fiber = co_await this_fiber();
  std::optional<ConnectionTable::Entry> entry(std::in_place, strangers_, from.address, *fiber);
  if (options_.security.accept) {
    Task<Result<Stream>> handshake = options_.security.accept(std::move(stream));
    Result<Stream> secure =
        co_await with_timeout(env_.clock, options_.timing.connect_timeout, std::move(handshake));
    if (!secure) co_return;
    stream = *std::move(secure);
  }
  Connection connection(env_, std::move(stream), self_, options_, handler_, deadline_clock_);
  Result<void> ended =
      co_await with_timeout(env_.clock, options_.timing.connect_timeout, connection.introduce());
  if (ended) {
    entry.emplace(accepted_, from.address, *fiber);
    heard(connection.peer());
    introduced_.push_back(&connection);
    Scope tasks(env_.executor, env_.failures);
    try {
      const auto first = co_await race(env_.executor, connection.write(),
                                       read_messages(connection, *entry, tasks));
      ended = std::visit([](const Result<void>& result) { return result; }, first);
    } catch (...) {
      ended = failure(std::errc::not_enough_memory);
      handle_failure(env_.failures, std::current_exception());
    }
    std::erase(introduced_, &connection);
    connection.close();
    tasks.cancel();
    co_await tasks.join();
  }
  if (ended.error() == Errc::damaged_data || ended.error() == std::errc::protocol_error) {
    refused(from, connection.describe_conflict());
  } else {
    env_.log.debug("Connection from [{}] ended: {}", from, in_words(ended.error()));
  }
}

void Links::Impl::refused(const Endpoint& from, const std::string& conflict) {
  const LogLevel level = unwelcome_.count(env_.clock.now());
  if (conflict.empty()) {
    env_.log.log(level,
                 "[{}] is not using the peer protocol; clients connect to [{}], and either all "
                 "members use TLS or none (refused so far: {})",
                 from, self_.client_address, unwelcome_.times());
  } else {
    env_.log.log(level, "The node at [{}] {} (refused so far: {})", from.address, conflict,
                 unwelcome_.times());
  }
}

Task<Result<void>> Links::Impl::read_messages(Connection& connection, ConnectionTable::Entry& entry,
                                              Scope& tasks) {
  for (;;) {
    const Result<Frame> frame = co_await connection.receive();
    if (!frame) co_return failure(frame.error());
    entry.used();
    const Result<void> taken = take(*frame, connection, tasks);
    if (!taken) co_return taken;
  }
}

Result<void> Links::Impl::take(const Frame& frame, Connection& connection, Scope& tasks) {
  switch (frame.kind) {
    case FrameKind::hello:
      heard(connection.peer());
      return {};
    case FrameKind::raft:
      return take_raft(frame, connection);
    case FrameKind::snapshot:
      return take_numbered<SnapshotSlice>(frame, connection, tasks);
    case FrameKind::request:
      return take_numbered<ForwardedRequest>(frame, connection, tasks);
    case FrameKind::reply:
      break;
  }
  return failure(Errc::damaged_data);
}

Result<void> Links::Impl::take_raft(const Frame& frame, const Connection& connection) {
  auto message = link::decode<raft::Message>(frame.content);
  if (!message || message->from != connection.peer().server || message->to != self_.server) {
    return failure(Errc::damaged_data);
  }
  // This server may have joined another cluster since the last hello.
  if (connection.conflict() == Conflict::clusters) return failure(std::errc::protocol_error);
  handler_.received(*std::move(message));
  return {};
}

template <class T>
Result<void> Links::Impl::take_numbered(const Frame& frame, Connection& connection, Scope& tasks) {
  auto numbered = link::decode<Numbered<T>>(frame.content);
  if (!numbered) return failure(Errc::damaged_data);
  const std::size_t bytes = frame.content.size();
  if (work_.tasks < options_.forwards && work_.bytes + bytes <= options_.forward_bytes) {
    tasks.spawn(process(connection, *std::move(numbered), WorkShare(work_, bytes)));
  } else if (!connection.is_full()) {
    const ForwardResult refused(ForwardResult::Outcome::not_executed);
    connection.add(FrameKind::reply, Numbered(numbered->number, refused));
  }
  return {};
}

Task<void> Links::Impl::process(Connection& connection, Numbered<SnapshotSlice> slice,
                                WorkShare share) {
  const bool accepted =
      co_await handler_.received(connection.peer().server, std::move(slice.message));
  const ForwardResult result(accepted ? ForwardResult::Outcome::answered
                                      : ForwardResult::Outcome::not_executed);
  co_await reply(connection, Numbered(slice.number, result), share);
}

Task<void> Links::Impl::process(Connection& connection, Numbered<ForwardedRequest> request,
                                WorkShare share) {
  auto result = co_await handler_.execute(connection.peer().server, std::move(request.message));
  if (connection.version() < 4) result.work = 0;
  co_await reply(connection, Numbered(request.number, std::move(result)), share);
}

// The memory of the reply is needed until it is sent.
Task<void> Links::Impl::reply(Connection& connection, Numbered<ForwardResult> reply,
                              WorkShare& share) {
  share.resize(reply.message.replies.size());
  if (!connection.add(FrameKind::reply, reply)) {
    const ForwardResult too_large(ForwardResult::Outcome::unknown);
    connection.add(FrameKind::reply, Numbered(reply.number, too_large));
  }
  const auto sent = co_await connection.all_taken();
  if (!sent) env_.log.debug("A reply was not sent: {}", in_words(sent.error()));
}

}  // namespace piccolo::consensus
