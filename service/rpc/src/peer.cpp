#include "piccolo/rpc/peer.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "calls.hpp"
#include "errors.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::rpc {
namespace {

using detail::Link;
using piccolo::detail::RetryDelays;

constexpr std::int64_t retry_jitter_percent = 50;

bool can_pass(const std::error_code& error) noexcept {
  return error == std::errc::not_connected || error == std::errc::timed_out ||
         error == std::errc::connection_reset || error == Error::overloaded ||
         error == Error::shutting_down;
}

Task<void> run_link(std::unique_ptr<Link> link) { co_await link->run(); }

}  // namespace

class Peer::Impl {
 public:
  Impl(Env& env, HostPort address, Wrap wrap, const Options& options)
      : env_(env),
        address_(std::move(address)),
        wrap_(std::move(wrap)),
        options_(detail::checked(options)) {}

  Task<void> run();
  bool is_connected() const noexcept {
    return queue_.link != nullptr && queue_.link->connection().is_open();
  }
  Task<Result<std::string>> call(std::string_view name, std::string body, Duration timeout);
  Task<Result<std::string>> insist(std::string_view name, std::string body, Duration timeout);
  Logger& log() const noexcept { return env_.log; }
  const Options& options() const noexcept { return options_; }

 private:
  Task<Result<Stream>> connect();
  Task<std::error_code> use_connection(Scope& links);
  void log_end(const std::error_code& why);
  RetryDelays retry_delays() const;
  std::error_code never_sent();
  Task<bool> leave_if_moved(Endpoint remote);

  Env& env_;
  const HostPort address_;
  const Wrap wrap_;
  const Options options_;
  enum class State : std::uint8_t { not_started, running, ended } state_ = State::not_started;
  detail::CallQueue queue_{env_, address_};
  Link::Status status_;
  std::error_code last_error_;
  RareLine failures_{LogLevel::warn};
  RareLine not_started_{LogLevel::error};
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
  Scope links(env_.executor);  // also those to servers that drain
  for (;;) {
    const std::error_code why = co_await use_connection(links);
    if (is_canceled(why)) break;
    log_end(why);
    // A server that drops each connection at once must not make it spin.
    const bool has_lasted =
        status_.opened_at && env_.clock.now() - *status_.opened_at >= options_.retry_max;
    if (has_lasted || why == Error::shutting_down) delays.reset();
    const auto slept = co_await env_.clock.sleep_for(delays.next());
    if (!slept) break;
  }
  links.cancel();
  co_await links.join();
  state_ = State::ended;
  queue_.fail_waiting(never_sent());
}

Task<Result<Stream>> Peer::Impl::connect() {
  Result<Stream> stream = co_await env_.network.connect(address_.host, address_.port);
  if (!stream || !wrap_) co_return std::move(stream);
  co_return co_await wrap_(std::move(*stream));
}

// Returns when the connection takes no more calls.
Task<std::error_code> Peer::Impl::use_connection(Scope& links) {
  status_.opened_at.reset();
  status_.retired.clear();
  Result<Stream> stream = co_await with_timeout(env_.clock, options_.silence_timeout, connect());
  if (!stream) co_return stream.error();
  links.spawn(run_link(
      std::make_unique<Link>(queue_, options_, std::move(*stream), wrap_ != nullptr, status_)));
  const Result<void> waited = co_await status_.changed.wait();
  co_return waited ? status_.retired : waited.error();
}

void Peer::Impl::log_end(const std::error_code& why) {
  const bool has_moved = status_.opened_at && why == std::errc::address_not_available;
  const std::string_view more =
      has_moved ? " (its name has another address now)" : detail::explanation_of(why);
  const bool is_new = std::exchange(last_error_, why) != why;
  if (status_.opened_at) {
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

// A name can lead to another server for a while, for example when an address is used again. That
// connection would stay healthy forever.
Task<bool> Peer::Impl::leave_if_moved(Endpoint remote) {
  const auto found = co_await env_.network.resolve(address_.host, address_.port);
  const auto is_same = [&](const Endpoint& each) { return each.canonical() == remote.canonical(); };
  if (!found || std::ranges::any_of(*found, is_same)) co_return false;
  if (is_connected() && is_same(queue_.link->connection().remote()))
    queue_.link->retire(std::make_error_code(std::errc::address_not_available));
  co_return true;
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
  if (state_ == State::ended && !fiber->cancel_requested()) co_return failure(never_sent());
  detail::Call call(queue_, *fiber, name, std::move(body), timeout);
  if (!call.result) co_await call.finished.wait();
  if (call.result && !*call.result && call.result->error() == Error::unknown_request) {
    const bool has_moved = co_await leave_if_moved(*call.sent_to);
    if (has_moved) co_return failure(std::errc::not_connected);
  }
  if (call.result) co_return std::move(*call.result);
  if (!deadline.expired()) co_return failure(std::errc::operation_canceled);
  co_return call.sent_to ? failure(std::errc::timed_out) : failure(never_sent());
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

std::size_t Peer::memory_bytes_max() const noexcept { return impl_->options().memory_bytes_max; }

Task<Result<std::string>> Peer::refuse(std::string_view name, std::string why) {
  impl_->log().error("Cannot send the request {:?}: {}", name, why);
  co_return failure(make_error_code(Error::bad_request));
}

Task<Result<std::string>> Peer::exchange(std::string_view name, std::string body, Duration timeout,
                                         bool insists) {
  if (insists) return impl_->insist(name, std::move(body), timeout);
  return impl_->call(name, std::move(body), timeout);
}

}  // namespace piccolo::rpc
