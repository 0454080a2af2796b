#include "clients/stale_connections.hpp"

#include <chrono>
#include <utility>

namespace piccolo::store {
namespace {

// Longer than any pause of the accept loop.
constexpr Duration backlog_quiet_time = std::chrono::milliseconds(1);
// After the first, a connection may be accepted, but its task not have run.
constexpr int backlog_quiet_rounds = 2;
// TCP repeats a lost segment within this time, after the longest cut that a subscriber survives.
constexpr Duration write_ban_time = std::chrono::seconds(10);

}  // namespace

StaleConnections::Entry::Entry(StaleConnections& all, Fiber& fiber, std::function<bool()> is_spared)
    : all_(all), fiber_(fiber), is_spared_(std::move(is_spared)), number_(++all.accepted_) {
  if (!all_.is_enabled_) return;
  all_.database_.check_contact();
  if (number_ <= all_.stale_up_to_) {
    fiber.request_cancel();
  } else {
    all_.open_.emplace(number_, this);
  }
}

void StaleConnections::Entry::before_write() noexcept {
  if (spared_at_ && all_.clock_.now() - *spared_at_ < write_ban_time) fiber_.request_cancel();
}

StaleConnections::StaleConnections(Clock& clock, Database& database, bool is_enabled)
    : clock_(clock), database_(database), is_enabled_(is_enabled) {
  if (is_enabled_) database_.watch_contact([this] { close_all(); });
}

StaleConnections::~StaleConnections() {
  if (is_enabled_) database_.watch_contact(nullptr);
}

void StaleConnections::close_all() noexcept {
  std::erase_if(open_, [this](const auto& each) {
    Entry& entry = *each.second;
    if (entry.is_spared_()) {
      entry.spared_at_ = clock_.now();
      return false;
    }
    entry.fiber_.request_cancel();
    return true;
  });
  stale_up_to_ = accepted_ + 2 * static_cast<std::uint64_t>(ListenOptions().backlog);
  closed_.notify();
}

// The backlog is empty when the accept loop has had its turn, and has found nothing.
Task<void> StaleConnections::watch_backlog() {
  for (Result<void> waited; waited && is_enabled_;) {
    if (stale_up_to_ == 0) waited = co_await closed_.wait();
    for (int quiet = 0; waited && quiet < backlog_quiet_rounds && accepted_ < stale_up_to_;) {
      const std::pair before(accepted_, stale_up_to_);
      waited = co_await clock_.sleep_for(backlog_quiet_time);
      database_.check_contact();
      quiet = before == std::pair(accepted_, stale_up_to_) ? quiet + 1 : 0;
    }
    stale_up_to_ = 0;
  }
}

}  // namespace piccolo::store
