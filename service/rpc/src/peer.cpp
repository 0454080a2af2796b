#include "piccolo/rpc/peer.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "access.hpp"
#include "caller_channel.hpp"
#include "calls.hpp"
#include "errors.hpp"
#include "peer_impl.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/rpc/metrics.hpp"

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

RetryDelays Peer::Impl::retry_delays() const {
  const std::uint64_t subject = env_.random.between(std::uint64_t{0}, UINT64_MAX);
  return {options_.retry, options_.retry_max, retry_jitter_percent,
          env_.random.stream("rpc retry", subject)};
}

void Peer::Impl::begin() {
  PICCOLO_ASSERT(!is_running_, "rpc::Peer::run was started twice");
  queue_.has_started = is_running_ = true;
}

void Peer::Impl::end() noexcept {
  is_running_ = false;
  queue_.fail_waiting(queue_.never_sent());
}

void Peer::Impl::end_forever() noexcept {
  queue_.has_started = is_removed_ = true;
  queue_.check_server = nullptr;  // it belongs to the set, which this peer can outlive
  end();
}

Task<void> Peer::Impl::run() {
  begin();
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
  end();
}

Task<Result<Stream>> Peer::Impl::connect() {
  Result<Stream> stream = co_await env_.network.connect(address_.host, address_.port);
  if (!stream || !wrap_) co_return std::move(stream);
  co_return co_await wrap_(std::move(*stream));
}

// Returns when the connection takes no more calls.
Task<std::error_code> Peer::Impl::use_connection(Scope& links) {
  status_.opened_at.reset();

  Result<Stream> stream = co_await with_timeout(env_.clock, options_.silence_timeout, connect());
  if (!stream) co_return stream.error();
  const std::function<void()> opened = [this] { env_.log.info("Connected to [{}]", address_); };
  co_return co_await use(std::move(*stream), wrap_ != nullptr, links, opened);
}

Task<std::error_code> Peer::Impl::use(Stream stream, bool is_wrapped, Scope& links,
                                      const std::function<void()>& opened) {
  const Endpoint remote = stream.remote_endpoint();
  status_.opened_at.reset();
  status_.retired.clear();
  links.spawn(
      run_link(std::make_unique<Link>(queue_, options_, std::move(stream), is_wrapped, status_)));
  const auto abandon = [](detail::CallQueue* queue) {
    const std::error_code why = std::make_error_code(std::errc::operation_canceled);
    if (Link* const link = queue->link) {
      link->connection().close(why);
      link->retire(why);
    }
  };
  const std::unique_ptr<detail::CallQueue, decltype(abandon)> guard(&queue_);
  for (bool has_told = false;;) {
    if (status_.opened_at && !std::exchange(has_told, true)) opened();
    if (status_.retired) co_return status_.retired;
    if (std::exchange(status_.may_have_moved, false)) {
      co_await with_timeout(env_.clock, options_.retry_max, leave_if_moved(remote));
      continue;
    }
    const Result<void> waited = co_await status_.changed.wait();
    if (!waited) co_return waited.error();
  }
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

std::unique_ptr<detail::MessagePipe> Peer::Impl::open_stream(std::string_view name,
                                                             std::string body, Duration timeout) {
  auto stream =
      std::make_unique<detail::CallerChannel>(shared_from_this(), queue_, options_, stream_account_,
                                              counts_.of(name), name, std::move(body));
  stream->set_timeout(timeout);
  if (has_ended()) stream->close(queue_.never_sent());
  queue_.send_waiting();
  return stream;
}

Task<Result<std::string>> Peer::Impl::call(std::string_view name, std::string body,
                                           Duration timeout) {
  Fiber* const fiber = co_await this_fiber();
  const Deadline deadline(*fiber, env_.clock, timeout);
  const auto counted = [this, &counts = counts_.of(name),
                        began = env_.clock.now()](Result<std::string> reply) {
    counts.add(env_.clock.now() - began, reply ? std::error_code() : reply.error());
    return reply;
  };
  if (has_ended() && !fiber->cancel_requested()) co_return counted(failure(queue_.never_sent()));
  detail::Call call(queue_, *fiber, name, std::move(body), timeout);
  fiber->begins_work();
  if (!call.result) co_await call.finished.wait();
  if (call.result && !*call.result && call.result->error() == Error::unknown_request) {
    const bool has_moved = co_await leave_if_moved(*call.sent_to);
    if (has_moved) co_return counted(failure(std::errc::not_connected));
  }
  if (call.result) {
    fiber->took_effect();
    co_return counted(std::move(*call.result));
  }
  if (!deadline.expired()) co_return counted(failure(std::errc::operation_canceled));
  co_return counted(call.sent_to ? failure(std::errc::timed_out) : failure(queue_.never_sent()));
}

Task<Result<std::string>> Peer::Impl::insist(std::string_view name, std::string body,
                                             Duration timeout) {
  RetryDelays delays = retry_delays();
  for (;;) {
    Result<std::string> reply = co_await call(name, body, timeout);
    if (reply || !can_pass(reply.error()) || is_removed_) co_return std::move(reply);
    const auto slept = co_await env_.clock.sleep_for(delays.next());
    if (!slept) co_return failure(slept.error());
  }
}

Peer::Peer(Env& env, HostPort address, Wrap wrap, const Options& options)
    : impl_(std::make_shared<Impl>(env, std::move(address), std::move(wrap), options)),
      tasks_(env.log, "rpc::Client") {}

Peer::~Peer() {
  tasks_.end_all();
  impl_->end_forever();
}

Task<void> Peer::run() { return tasks_.own(impl_->run()); }

bool Peer::is_connected() const noexcept { return impl_->is_connected(); }

std::string Peer::identity() const {
  return is_connected() ? impl_->server_identity() : std::string();
}

const Options& Peer::limits() const noexcept { return impl_->options(); }

Task<Result<std::string>> Peer::refuse(std::string_view name, std::string why) {
  impl_->log().error("Cannot send the request {:?}: {}", name, why);
  impl_->counts().of(name).add(Duration(0), Error::bad_request);
  co_return failure(make_error_code(Error::bad_request));
}

std::error_code Peer::count_error(std::string_view name, Error error) {
  impl_->counts().of(name).add_error(error);
  return error;
}

Task<Result<std::string>> Peer::exchange(std::string_view name, std::string body, Duration timeout,
                                         bool insists) {
  if (insists) return impl_->insist(name, std::move(body), timeout);
  return impl_->call(name, std::move(body), timeout);
}

std::unique_ptr<detail::MessagePipe> detail::open_stream(Peer& peer, std::string_view name,
                                                         std::string body, Duration timeout) {
  return Access::of(peer).open_stream(name, std::move(body), timeout);
}

void write_metrics(MetricsWriter& metrics, const Peer& peer, MetricsWriter::Labels labels) {
  Peer::Impl& impl = detail::Access::of(peer);
  labels.emplace_back("peer", impl.address().to_string());
  metrics.flag("rpc_client_connected", "Whether the peer is connected.", peer.is_connected(),
               labels);
  impl.counts().write(metrics, "client", labels);
}

}  // namespace piccolo::rpc
