#include "clients/logins.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "piccolo/node/connection_table.hpp"

namespace piccolo::store {
namespace {

constexpr Duration failure_memory = std::chrono::seconds(1);
constexpr std::int64_t free_failures = 5;
constexpr std::int64_t remembered_failures = 15;
constexpr Duration first_login_delay = std::chrono::milliseconds(10);

}  // namespace

Duration Logins::delay(const Address& from, TimePoint now) const {
  const auto found = forgotten_at_.find(ConnectionTable::source_of(from));
  const TimePoint end = found != forgotten_at_.end() ? found->second : others_forgotten_at_;
  if (end <= now) return Duration::zero();
  const std::int64_t failures = (end - now + failure_memory - Duration(1)) / failure_memory;
  if (failures < free_failures) return Duration::zero();
  return std::min<Duration>(longest_delay, first_login_delay * (1 << (failures - free_failures)));
}

void Logins::failed(const Address& from, TimePoint now) {
  const Address source = ConnectionTable::source_of(from);
  if (forgotten_at_.size() == addresses_max && !forgotten_at_.contains(source)) {
    std::erase_if(forgotten_at_, [now](const auto& each) { return each.second <= now; });
  }
  const bool is_listed = forgotten_at_.size() < addresses_max || forgotten_at_.contains(source);
  TimePoint& end = is_listed ? forgotten_at_[source] : others_forgotten_at_;
  end = std::min(std::max(end, now) + failure_memory, now + failure_memory * remembered_failures);
}

}  // namespace piccolo::store
