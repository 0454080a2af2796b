#include "piccolo/consensus/detail/links.hpp"

#include <algorithm>

#include "links/links_impl.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::consensus {

using link::Connection;
using link::FrameKind;
using link::Numbered;
using Outcome = ForwardResult::Outcome;

namespace {

ForwardedRequest request_of(bool writes, std::uint32_t count, std::uint8_t resp_version) {
  ForwardedRequest request;
  request.writes = writes;
  request.resp_version = resp_version;
  request.count = count;
  return request;
}

}  // namespace

LinkOptions::LinkOptions() {
  timing.retry = std::chrono::milliseconds(50);
  timing.retry_max = std::chrono::milliseconds(500);
  timing.connect_timeout = std::chrono::seconds(1);
  timing.idle_timeout = std::chrono::seconds(2);
}

Task<void> Links::Impl::run(Listener listener) {
  Scope connecting(env_.executor, env_.failures);
  connecting_ = &connecting;
  for (const auto& member : members_) connecting.spawn(keep_connected(member));
  co_await accept_forever(std::move(listener));
  connecting_ = nullptr;
  connecting.cancel();
  co_await connecting.join();
}

void Links::Impl::set_members(const std::vector<HostPort>& addresses) {
  std::vector<std::shared_ptr<Member>> next;
  for (const HostPort& address : addresses) {
    const auto known = std::ranges::find_if(members_, [&address](const auto& member) {
      return member && member->status.address == address;
    });
    if (known != members_.end()) {
      next.push_back(std::move(*known));
      continue;
    }
    next.push_back(std::make_shared<Member>(address));
    if (connecting_ != nullptr) connecting_->spawn(keep_connected(next.back()));
  }
  members_.swap(next);
  for (const auto& member : next) {
    if (!member) continue;
    member->removed = true;
    if (connecting_ != nullptr && member->fiber != nullptr) member->fiber->request_cancel();
  }
}

std::vector<MemberStatus> Links::Impl::members() const {
  std::vector<MemberStatus> result;
  result.reserve(members_.size());
  for (const auto& member : members_) result.push_back(member->status);
  return result;
}

void Links::Impl::set_hello(Hello hello) {
  self_ = std::move(hello);
  for (const auto& member : members_) {
    if (member->connection) member->connection->add_hello();
  }
}

// The one that is connected to this server; null if there is none.
Links::Impl::Member* Links::Impl::member_with(raft::ServerId server) const {
  for (const auto& member : members_) {
    if (member->connection && member->connection->peer().server == server) return member.get();
  }
  return nullptr;
}

bool Links::Impl::send(const raft::Message& message) {
  const Member* const member = member_with(message.to);
  return member != nullptr && send_on(*member->connection, message);
}

// The latest one that this server has opened, because older ones may be dead; null if there is
// none.
Connection* Links::Impl::connection_from(raft::ServerId server) const {
  Connection* latest = nullptr;
  for (Connection* const connection : introduced_) {
    if (connection->peer().server == server) latest = connection;
  }
  return latest;
}

bool Links::Impl::send_back(const raft::Message& message) {
  if (member_with(message.to) != nullptr) return false;
  Connection* const connection = connection_from(message.to);
  return connection != nullptr && send_on(*connection, message);
}

bool Links::Impl::send_on(Connection& connection, const raft::Message& message) {
  // After the data version has risen, a conflict ends the connection only with the next hello.
  if (connection.is_full() || connection.conflict() != Conflict::none) return false;
  if (connection.add(FrameKind::raft, message)) return true;
  const LogLevel level = too_large_.count(env_.clock.now());
  env_.log.log(level,
               "A message to member {} is larger than {} bytes and was not sent (so far: {})",
               message.to, options_.frame_bytes, too_large_.times());
  return false;
}

// Waits for the reply to the message that was added last.
Task<ForwardResult> Links::Impl::call(std::shared_ptr<Connection> connection, std::uint64_t number,
                                      Duration timeout) {
  const std::uint64_t end = connection->added();
  auto reply =
      co_await with_timeout(env_.clock, timeout, link::wait_for(connection->calls(), number));
  // The other server ignores a message whose end is missing.
  const bool never_left = connection->is_closed() && connection->taken() < end;
  if (never_left) co_return ForwardResult(Outcome::not_executed);
  if (!reply) co_return ForwardResult(Outcome::unknown);
  co_return *std::move(reply);
}

Task<Result<void>> Links::Impl::deliver(raft::ServerId to, SnapshotSlice slice,
                                        std::string_view data) {
  const Member* const member = member_with(to);
  if (member == nullptr) co_return failure(std::errc::not_connected);
  const std::shared_ptr<Connection> connection = member->connection;
  const std::uint64_t number = connection->next_call();
  const Numbered message(number, std::move(slice));
  if (!connection->add(FrameKind::snapshot, message, data)) {
    co_return failure(std::errc::message_size);
  }
  const ForwardResult result = co_await call(connection, number, Duration::max());
  if (result.outcome == Outcome::answered) co_return Result<void>();
  if (connection->is_closed()) co_return failure(std::errc::not_connected);
  co_return failure(std::errc::connection_refused);
}

Task<ForwardResult> Links::Impl::forward(raft::ServerId to, ForwardedRequest request,
                                         std::string_view requests,
                                         std::optional<Duration> lifetime) {
  const Member* const member = member_with(to);
  if (member == nullptr || member->connection->is_full()) {
    co_return ForwardResult(Outcome::not_executed);
  }
  const std::shared_ptr<Connection> connection = member->connection;
  const std::uint64_t number = connection->next_call();
  const TimePoint open_until =
      lifetime ? connection->set_deadline(request, *lifetime) : TimePoint();
  const Numbered message(number, std::move(request));
  if (!connection->add(FrameKind::request, message, requests)) {
    co_return ForwardResult(Outcome::not_executed);
  }
  ForwardResult result = co_await call(connection, number, options_.timing.reply_timeout);
  result.open_until = open_until.time_since_epoch();
  co_return result;
}

Links::Links(Env& env, LinkHandler& handler, Hello hello, LinkOptions options)
    : impl_(std::make_unique<Impl>(env, handler, std::move(hello), std::move(options))) {}
Links::~Links() = default;

Task<void> Links::run(Listener listener) { return impl_->run(std::move(listener)); }

void Links::set_members(const std::vector<HostPort>& addresses) { impl_->set_members(addresses); }

std::vector<MemberStatus> Links::members() const { return impl_->members(); }

void Links::set_hello(Hello hello) { impl_->set_hello(std::move(hello)); }

const Hello* Links::hello_of(raft::ServerId server) const {
  if (const Impl::Member* const member = impl_->member_with(server)) {
    return &*member->status.hello;
  }
  const Connection* const connection = impl_->connection_from(server);
  return connection == nullptr ? nullptr : &connection->peer();
}

std::optional<WallTime> Links::wall_clock_of(raft::ServerId server) const {
  std::optional<WallTime> latest;
  if (const Impl::Member* const member = impl_->member_with(server))
    latest = member->connection->wall_clock_of_peer();
  if (const Connection* const connection = impl_->connection_from(server))
    latest = std::max(latest, connection->wall_clock_of_peer());
  return latest;
}

bool Links::send(const raft::Message& message) { return impl_->send(message); }

bool Links::send_back(const raft::Message& message) { return impl_->send_back(message); }

Task<Result<void>> Links::deliver(raft::ServerId to, raft::Position last_included,
                                  std::uint64_t offset, std::string_view data) {
  SnapshotSlice slice;
  slice.last_included = last_included;
  slice.offset = offset;
  return impl_->deliver(to, std::move(slice), data);
}

Task<ForwardResult> Links::forward(raft::ServerId to, bool writes, std::string_view requests,
                                   std::uint32_t count, std::uint8_t resp_version) {
  return impl_->forward(to, request_of(writes, count, resp_version), requests, std::nullopt);
}

Task<ForwardResult> Links::forward_writes(raft::ServerId to, std::string_view requests,
                                          std::uint32_t count, std::uint8_t resp_version,
                                          Duration lifetime) {
  return impl_->forward(to, request_of(true, count, resp_version), requests, lifetime);
}

TimePoint Links::now() noexcept { return impl_->now(); }

}  // namespace piccolo::consensus
