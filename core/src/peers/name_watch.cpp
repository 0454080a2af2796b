#include "piccolo/core/detail/name_watch.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace piccolo::detail {
namespace {

// A name is gone after this many answers and lookup intervals, and no sooner than this time.
constexpr std::int64_t absent_intervals = 3;
constexpr Duration absent_time_min = std::chrono::seconds(3);
// The same for an address family whose peers are still connected.
constexpr std::int64_t partial_intervals = 30;
constexpr Duration partial_time_min = std::chrono::minutes(1);

}  // namespace

bool has_family(const std::vector<Endpoint>& addresses, Address::Family family) noexcept {
  return std::ranges::any_of(addresses, [family](const Endpoint& each) {
    return each.address.canonical().family() == family;
  });
}

void NameWatch::Series::add(TimePoint now) noexcept {
  if (answers++ == 0) since = now;
}

bool NameWatch::Series::has_lasted(TimePoint now, Duration interval, std::int64_t intervals,
                                   Duration at_least) const noexcept {
  const Duration time = now - since;
  return answers >= absent_intervals && time >= at_least && time / intervals >= interval;
}

NameWatch::Verdict NameWatch::judge(const Answer& answer, std::optional<Address::Family> in_use,
                                    bool is_connected, TimePoint now) noexcept {
  if (!answer) {
    if (answer.error() != Errc::host_not_found) return Verdict::uncertain;
    if (is_connected) denials_ = {};  // the time only runs while nothing works
    denials_.add(now);
    const bool is_gone = denials_.has_lasted(now, interval_, absent_intervals, absent_time_min);
    return is_gone ? Verdict::gone : Verdict::uncertain;
  }
  denials_ = {};
  if (in_use && !has_family(*answer, *in_use)) {
    partial_answers_.add(now);
    const bool is_final =
        is_connected
            ? partial_answers_.has_lasted(now, interval_, partial_intervals, partial_time_min)
            : partial_answers_.has_lasted(now, interval_, absent_intervals, absent_time_min);
    if (!is_final) return Verdict::uncertain;
  }
  partial_answers_ = {};
  return Verdict::current;
}

void FamilyWatch::add(const std::vector<Endpoint>& answer, TimePoint now) {
  std::optional<Address::Family> lacked;
  for (const Address::Family family : {Address::Family::v4, Address::Family::v6}) {
    if (!has_family(answer, family)) lacked = family;
  }
  if (std::exchange(lacked_, lacked) != lacked) since_ = now;
  const Duration time = now - since_;
  const bool is_final = time >= partial_time_min && time / partial_intervals >= interval_;
  // An answer without any of the earlier addresses is about another machine.
  if (!lacked || is_final || std::ranges::find_first_of(answer, addresses_) == answer.end()) {
    addresses_ = answer;
    return;
  }
  std::erase_if(addresses_, [lacked](const Endpoint& each) {
    return each.address.canonical().family() != lacked;
  });
  addresses_.insert(addresses_.begin(), answer.begin(), answer.end());
}

std::optional<Address::Family> FamilyWatch::missing(TimePoint now) const noexcept {
  return now < missing_until() ? lacked_ : std::nullopt;
}

TimePoint FamilyWatch::missing_until() const noexcept {
  return saturating_add(since_, partial_time_min);
}

Duration FamilyWatch::pause(TimePoint now) const noexcept {
  return missing(now) ? std::min(interval_, partial_time_min) : interval_;
}

}  // namespace piccolo::detail
