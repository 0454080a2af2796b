#include "piccolo/rpc/peer.hpp"

#include <algorithm>
#include <map>
#include <new>
#include <optional>
#include <utility>

#include "connection.hpp"
#include "errors.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::rpc {
namespace {

using detail::Connection;
using detail::Frame;
using detail::Kind;
using piccolo::detail::RetryDelays;

constexpr std::int64_t retry_jitter_percent = 50;

bool can_pass(const std::error_code& error) noexcept {
  return error == std::errc::not_connected || error == std::errc::timed_out ||
         error == std::errc::connection_reset || error == Error::overloaded ||
         error == Error::shutting_down;
}

}  // namespace

class Peer::Impl final : private Connection::Owner {
 public:
  Impl(Env& env, HostPort address, Wrap wrap, const Options& options)
      : env_(env),
        address_(std::move(address)),
        wrap_(std::move(wrap)),
        options_(detail::checked(options)) {}

  Task<void> run();
  bool is_connected() const noexcept {
    return connection_ != nullptr && connection_->is_open() && !leaving_;
  }
  Task<Result<std::string>> call(std::string_view name, std::string body, Duration timeout);
  Task<Result<std::string>> insist(std::string_view name, std::string body, Duration timeout);

 private:
  struct Call {
    std::optional<Result<std::string>> result;
    Changes finished;
  };
  using Calls = std::map<std::uint64_t, Call*, std::less<>,
                         block_pool::Allocator<std::pair<const std::uint64_t, Call*>>>;
  // A request that was sent. Unless it has a result, its end cancels it.
  struct Sent : Call {
    Sent(Impl& by, std::uint64_t number) : peer(by), id(number) { peer.calls_.emplace(id, this); }
    ~Sent() {
      if (!result) peer.give_up(id);
    }
    Sent(const Sent&) = delete;
    Sent& operator=(const Sent&) = delete;
    Impl& peer;
    const std::uint64_t id;
  };
  // Ends the calls of a connection, also if `run` is destroyed.
  struct InUse {
    InUse(Impl& by, Connection& connection) : peer(by) { peer.connection_ = &connection; }
    ~InUse() {
      peer.connection_ = nullptr;
      peer.leaving_.clear();
      peer.fail_calls_after(0, std::make_error_code(std::errc::connection_reset));
    }
    InUse(const InUse&) = delete;
    InUse& operator=(const InUse&) = delete;
    Impl& peer;
  };

  Task<Result<Stream>> connect();
  Task<std::error_code> use_connection();
  void log_end(const std::error_code& why);
  RetryDelays retry_delays() const;
  bool has_room() const noexcept;
  std::error_code never_sent();
  void finish(Calls::iterator call, Result<std::string> result) noexcept;
  void fail_calls_after(std::uint64_t id, const std::error_code& error) noexcept;
  void give_up(std::uint64_t id) noexcept;
  void leave_if_idle() noexcept {
    if (leaving_ && calls_.empty()) connection_->close(leaving_);
  }
  Task<bool> leave_if_moved(Endpoint remote);

  void opened() override;
  bool received(const Frame& frame) override;
  void buffers_changed() noexcept override {
    if (has_room()) room_.notify_one();  // which wakes the next
  }

  Env& env_;
  const HostPort address_;
  const Wrap wrap_;
  const Options options_;
  enum class State : std::uint8_t { not_started, running, ended } state_ = State::not_started;
  Connection* connection_ = nullptr;
  std::error_code leaving_;  // why the connection takes no more calls
  std::optional<TimePoint> opened_at_;
  std::error_code last_error_;
  RareLine failures_{LogLevel::warn};
  RareLine not_started_{LogLevel::error};
  Calls calls_;
  std::uint64_t last_id_ = 0;
  Changes room_;
};

RetryDelays Peer::Impl::retry_delays() const {
  const std::uint64_t subject = env_.random.between(std::uint64_t{0}, UINT64_MAX);
  return {options_.retry, options_.retry_max, retry_jitter_percent,
          env_.random.stream("rpc retry", subject)};
}

Task<void> Peer::Impl::run() {
  PICCOLO_ASSERT(state_ != State::running, "rpc::Peer::run was started twice");
  state_ = State::running;
  RetryDelays delays = retry_delays();
  for (;;) {
    opened_at_.reset();
    const std::error_code why = co_await use_connection();
    if (is_canceled(why)) break;
    log_end(why);
    // A server that drops each connection at once must not make it spin.
    if (opened_at_ && env_.clock.now() - *opened_at_ >= options_.retry_max) delays.reset();
    const auto slept = co_await env_.clock.sleep_for(delays.next());
    if (!slept) break;
  }
  state_ = State::ended;
  room_.notify();
}

Task<Result<Stream>> Peer::Impl::connect() {
  Result<Stream> stream = co_await env_.network.connect(address_.host, address_.port);
  if (!stream || !wrap_) co_return std::move(stream);
  co_return co_await wrap_(std::move(*stream));
}

Task<std::error_code> Peer::Impl::use_connection() {
  Result<Stream> stream = co_await with_timeout(env_.clock, options_.silence_timeout, connect());
  if (!stream) co_return stream.error();
  Connection connection(env_, options_, std::move(*stream), *this, false, wrap_ != nullptr);
  const InUse in_use(*this, connection);
  co_return co_await connection.run();
}

void Peer::Impl::log_end(const std::error_code& why) {
  const bool has_moved = opened_at_ && why == std::errc::address_not_available;
  const std::string_view more =
      has_moved ? " (its name has another address now)" : detail::explanation_of(why);
  const bool is_new = std::exchange(last_error_, why) != why;
  if (opened_at_) {
    const bool is_planned = why == Error::shutting_down;
    env_.log.log(is_planned ? LogLevel::info : LogLevel::warn, "Lost the connection to [{}]: {}{}",
                 address_, in_words(why), more);
    last_error_.clear();
    return;
  }
  const LogLevel level = failures_.count(env_.clock.now());
  env_.log.log(is_new ? LogLevel::warn : level, "Cannot connect to [{}]: {}{}; trying again",
               address_, in_words(why), more);
}

void Peer::Impl::opened() {
  opened_at_ = env_.clock.now();
  env_.log.info("Connected to [{}]", address_);
  buffers_changed();
}

bool Peer::Impl::received(const Frame& frame) {
  if (frame.kind == Kind::goodbye) {
    leaving_ = Error::shutting_down;
    fail_calls_after(frame.id, Error::shutting_down);
  } else if (frame.kind != Kind::reply && frame.kind != Kind::error) {
    return false;
  } else if (const auto call = calls_.find(frame.id); call != calls_.end()) {
    if (frame.kind == Kind::reply) {
      finish(call, std::string(frame.body));
    } else {
      finish(call, failure(detail::error_of(frame)));
    }
    buffers_changed();
  }
  leave_if_idle();
  return true;
}

void Peer::Impl::finish(Calls::iterator call, Result<std::string> result) noexcept {
  call->second->result = std::move(result);
  call->second->finished.notify();
  calls_.erase(call);
}

void Peer::Impl::fail_calls_after(std::uint64_t id, const std::error_code& error) noexcept {
  for (auto call = calls_.upper_bound(id); call != calls_.end(); call = calls_.upper_bound(id))
    finish(call, failure(error));
}

void Peer::Impl::give_up(std::uint64_t id) noexcept {
  calls_.erase(id);
  try {
    connection_->send({.kind = Kind::cancel, .id = id});
  } catch (const std::bad_alloc&) {
    connection_->close(std::make_error_code(std::errc::not_enough_memory));
  }
  leave_if_idle();
  buffers_changed();
}

// A name can lead to another server for a while, for example when an address is used again. That
// connection would stay healthy forever.
Task<bool> Peer::Impl::leave_if_moved(Endpoint remote) {
  const auto found = co_await env_.network.resolve(address_.host, address_.port);
  const auto is_same = [&](const Endpoint& each) { return each.canonical() == remote.canonical(); };
  if (!found || std::ranges::any_of(*found, is_same)) co_return false;
  if (is_connected() && is_same(connection_->remote())) {
    leaving_ = std::make_error_code(std::errc::address_not_available);
    leave_if_idle();
  }
  co_return true;
}

bool Peer::Impl::has_room() const noexcept {
  return is_connected() && calls_.size() < connection_->theirs().requests_max &&
         !connection_->is_congested();
}

std::error_code Peer::Impl::never_sent() {
  if (state_ == State::not_started) {
    env_.log.log(not_started_.count(env_.clock.now()),
                 "A call of [{}] waited in vain: spawn `run()` of its rpc::Peer", address_);
  }
  return std::make_error_code(std::errc::not_connected);
}

Task<Result<std::string>> Peer::Impl::call(std::string_view name, std::string body,
                                           Duration timeout) {
  Fiber* const fiber = co_await this_fiber();
  const Deadline deadline(*fiber, env_.clock, timeout);
  std::optional<TimePoint> end;
  while (!has_room() || fiber->cancel_requested()) {
    if (state_ == State::ended && !fiber->cancel_requested()) co_return failure(never_sent());
    if (!end) end = saturating_add(env_.clock.now(), timeout);
    const auto waited = co_await room_.wait();
    if (!waited) buffers_changed();
    if (!waited) co_return failure(deadline.expired() ? never_sent() : waited.error());
  }
  if (body.size() > connection_->theirs().message_bytes_max) {
    buffers_changed();
    co_return failure(make_error_code(Error::request_too_long));
  }
  Sent sent(*this, ++last_id_);
  const std::uint32_t left = detail::whole_milliseconds(end ? *end - env_.clock.now() : timeout);
  connection_->send(
      {.kind = Kind::request, .id = sent.id, .timeout_ms = left, .name = name, .body = body});
  std::string().swap(body);
  buffers_changed();
  const Endpoint remote = connection_->remote();
  co_await sent.finished.wait();
  if (sent.result && !*sent.result && sent.result->error() == Error::unknown_request) {
    const bool has_moved = co_await leave_if_moved(remote);
    if (has_moved) co_return failure(std::errc::not_connected);
  }
  if (sent.result) co_return std::move(*sent.result);
  co_return failure(deadline.expired() ? std::errc::timed_out : std::errc::operation_canceled);
}

Task<Result<std::string>> Peer::Impl::insist(std::string_view name, std::string body,
                                             Duration timeout) {
  RetryDelays delays = retry_delays();
  for (;;) {
    Result<std::string> reply = co_await call(name, body, timeout);
    if (reply || !can_pass(reply.error())) co_return std::move(reply);
    const auto slept = co_await env_.clock.sleep_for(delays.next());
    if (!slept) co_return failure(slept.error());
  }
}

Peer::Peer(Env& env, HostPort address, Wrap wrap, const Options& options)
    : impl_(std::make_unique<Impl>(env, std::move(address), std::move(wrap), options)) {}

Peer::~Peer() = default;

Task<void> Peer::run() { return impl_->run(); }

bool Peer::is_connected() const noexcept { return impl_->is_connected(); }

Task<Result<std::string>> Peer::exchange(std::string_view name, std::string body, Duration timeout,
                                         bool insists) {
  if (insists) return impl_->insist(name, std::move(body), timeout);
  return impl_->call(name, std::move(body), timeout);
}

}  // namespace piccolo::rpc
