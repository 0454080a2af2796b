#include "piccolo/core/detail/peer_member.hpp"

#include <algorithm>

#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/detail/introduction.hpp"
#include "piccolo/core/detail/name_watch.hpp"
#include "piccolo/core/detail/peer_connection.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/with_grace.hpp"

namespace piccolo::detail {

bool is_entry_of(std::string_view identity, const HostPort& entry) {
  return !identity.empty() && (identity == entry.host || identity == entry.to_string());
}

PeerMember::~PeerMember() {
  leave();
  if (set_.list_.contains(host_)) return;
  set_.left_out_.erase(host_);
  set_.own_entries_.erase(host_);
  if (set_.introduction_) set_.introduction_->no_longer_leads_here(host_);
}

void PeerMember::leads_elsewhere() noexcept {
  has_led_elsewhere_ = true;
  if (set_.introduction_) set_.introduction_->no_longer_leads_here(host_);
}

void PeerMember::resolved(std::span<const Endpoint> /*addresses*/) {
  set_.left_out_.erase(host_);
  leads_elsewhere();
}

void PeerMember::left_out(bool is_self) {
  set_.left_out_.insert(host_);
  if (is_self) {
    set_.own_entries_.insert(host_);
    if (set_.introduction_) set_.introduction_->leads_here(host_, has_led_elsewhere_);
  } else {
    set_.own_entries_.erase(host_);
    leads_elsewhere();
  }
}

std::optional<HostPort> PeerMember::other_member(std::span<const std::string> names,
                                                 std::optional<std::uint64_t> instance) const {
  const auto is_named = [names](const HostPort& entry) {
    return std::ranges::any_of(
        names, [&entry](const std::string& each) { return is_entry_of(each, entry); });
  };
  if (names.empty() || is_named(host_)) return std::nullopt;
  // Behind tunnels or NAT, several nodes can list themselves under the same address. Such an entry
  // proves nothing, unless the server really is this node.
  const Introduction* const own = set_.introduction_.get();
  const bool is_other_node = own != nullptr && instance && *instance != own->instance();
  for (const HostPort& each : set_.hosts()) {
    if (is_named(each) && !(is_other_node && own->is_own(each))) return each;
  }
  return std::nullopt;
}

std::string PeerMember::cause_text(const std::error_code& error) const {
  if (is_canceled(error)) return set_.list_.contains(host_) ? "this node stops" : "it was removed";
  return error ? fmt::format("{}", in_words(error)) : "its session has ended";
}

void PeerMember::lookup_failed(const std::error_code& error) {
  if (error == Errc::host_not_found && set_.introduction_)
    set_.introduction_->no_longer_leads_here(host_);
  log_failure(error);
}

void PeerMember::connect_failed(const std::error_code& error) {
  set_.own_entries_.erase(host_);
  log_failure(error);
}

void PeerMember::log_failure(const std::error_code& error) {
  if (is_canceled(error) || std::exchange(last_error_, error) == error) return;
  const std::string group = name_ != host_.host ? " of the group " + name_ : "";
  env_.log.warn("Cannot reach peer [{}]{}: {}; trying again", host_, group, cause_text(error));
}

void PeerMember::hides_other_node(const Endpoint& other) {
  env_.log.warn(
      "[{}] is both this node and [{}]; if it stands for several nodes, move it from `hosts` to "
      "`groups`",
      host_, other);
}

void PeerMember::join() {
  set_.connected_.insert(host_);
  set_.own_entries_.erase(host_);
  if (set_.introduction_) set_.introduction_->has_joined(host_);
  has_joined_ = keeps_claim_ = true;
  last_error_.clear();
  ++set_.joins_;
  if (env_.workers != nullptr) env_.workers->peer_joined({local_.canonical(), remote_.canonical()});
  env_.log.info("Connected to peer [{}]", host_);
  set_.changed_.notify();
  if (set_.observer_) set_.observer_(host_, true);
}

void PeerMember::leave() noexcept {
  if (!std::exchange(has_joined_, false)) return;
  set_.connected_.erase(host_);
  if (env_.workers != nullptr) env_.workers->peer_lost({local_.canonical(), remote_.canonical()});
}

void PeerMember::report_loss(LogLevel level, std::string_view why) {
  leave();
  env_.log.log(level, "Lost peer [{}]: {}", host_, why);
  set_.changed_.notify();
  if (set_.observer_) set_.observer_(host_, false);
}

// A connection to the former owner of a name could stay healthy forever. Only an answer with the
// address family in use shows that, because any other one can come from a failed query.
Task<std::string_view> PeerMember::until_moved() {
  if (is_address_) {
    Changes never;
    co_await never.wait();
    co_return "";
  }
  const Endpoint remote = remote_.canonical();
  for (;;) {
    const auto slept = co_await env_.clock.sleep_for(families_.pause(env_.clock.now()));
    if (!slept) co_return "";
    const Answer found = co_await look_up(env_, host_, timing_);
    if (!found || !has_family(*found, remote.address.family())) continue;
    if (std::ranges::count(*found, remote, &Endpoint::canonical) == 0)
      co_return "its name has another address now";
    if (!renew_claim(*found, remote)) co_return "it is connected under another name";
  }
}

Task<Result<void>> PeerMember::use(Stream stream) {
  constexpr Duration closing_grace = std::chrono::milliseconds(500);
  const Fiber* const fiber = co_await this_fiber();
  local_ = stream.local_endpoint();
  remote_ = stream.remote_endpoint();
  // TCP connects a socket to itself if its ephemeral port is the one at which nobody listens.
  if (local_ == remote_) co_return failure(std::errc::connection_refused);
  if (set_.options_.wrap) {
    Task<Result<Stream>> handshake = set_.options_.wrap(std::move(stream), name_);
    auto secure = co_await with_timeout(env_.clock, timing_.connect_timeout, std::move(handshake));
    if (!secure) co_return failure(secure.error());
    stream = std::move(*secure);
  }
  RaceOutcome<std::error_code, std::string_view> end;
  try {
    end = co_await race(env_.executor, converse(stream), until_moved());
  } catch (...) {
    if (has_joined_) report_loss(LogLevel::warn, "an exception");
    throw;
  }
  if (fiber->cancel_requested()) end = std::make_error_code(std::errc::operation_canceled);
  const std::error_code* const why = std::get_if<std::error_code>(&end);
  if (!has_joined_) co_return why != nullptr ? failure(*why) : failure(std::errc::timed_out);
  report_loss(why == nullptr || is_planned(*why) ? LogLevel::info : LogLevel::warn,
              why != nullptr ? cause_text(*why) : std::string(std::get<std::string_view>(end)));
  if (stream.is_open())
    co_await with_grace(env_.clock, closing_grace,
                        close_gracefully(env_.clock, std::move(stream), timing_.reply_timeout));
  co_return Result<void>();
}

}  // namespace piccolo::detail
