#include "files/file_locks.hpp"

#include <algorithm>
#include <iterator>

#include "files/file.hpp"

namespace piccolo::posix {
namespace {

bool locks_overlap(const Lock& one, const Lock& other) noexcept {
  return one.first <= other.last && other.first <= one.last;
}

// Of a lock that reaches further, the parts outside of the range stay.
std::vector<Lock> locks_outside(const std::vector<Lock>& locks, const Lock& range) {
  std::vector<Lock> kept;
  for (const Lock& each : locks) {
    if (!locks_overlap(each, range)) {
      kept.push_back(each);
      continue;
    }
    if (each.first < range.first) kept.emplace_back(each).last = range.first - 1;
    if (each.last > range.last) kept.emplace_back(each).first = range.last + 1;
  }
  return kept;
}

// Joins it with its neighbours if they are of the same type.
void insert_lock(std::vector<Lock>& locks, Lock added) {
  auto at = std::ranges::upper_bound(locks, added.first, {}, &Lock::first);
  if (at != locks.end() && at->is_exclusive == added.is_exclusive && at->first - 1 == added.last) {
    added.last = at->last;
    at = locks.erase(at);
  }
  if (at != locks.begin()) {
    Lock& before = *std::prev(at);
    if (before.is_exclusive == added.is_exclusive && before.last == added.first - 1) {
      before.last = added.last;
      return;
    }
  }
  locks.insert(at, added);
}

}  // namespace

LockTarget LockTarget::of(const File& file, LockKind kind) {
  struct stat status{};
  file.status(status);
  return {status.st_dev, status.st_ino, status.st_rdev, kind};
}

std::optional<FileLocks::Conflict> FileLocks::conflict(const LockOwner* owner,
                                                       const LockTarget& target,
                                                       const Lock& wanted) const noexcept {
  const auto found = holdings_.find(target);
  if (found == holdings_.end()) return std::nullopt;
  for (const Holding& holding : found->second) {
    if (holding.owner == owner) continue;
    for (const Lock& each : holding.locks) {
      if (locks_overlap(each, wanted) && (each.is_exclusive || wanted.is_exclusive))
        return Conflict{holding.owner, each};
    }
  }
  return std::nullopt;
}

bool FileLocks::holds(const LockOwner* owner, const LockTarget& target,
                      bool is_exclusive) const noexcept {
  const auto found = holdings_.find(target);
  return found != holdings_.end() && std::ranges::any_of(found->second, [&](const Holding& each) {
           return each.owner == owner && each.locks.front().is_exclusive == is_exclusive;
         });
}

bool FileLocks::begin_wait(const Watcher& thread, const LockOwner* owner, const LockTarget& target,
                           const Lock& wanted) {
  // A wait lasts as long as its thread watches `released`.
  std::erase_if(waits_, [&](const Wait& each) {
    return each.thread == &thread || std::ranges::count(released.all(), each.thread) == 0;
  });
  if (wanted.process < 0) return true;
  constexpr int longest_cycle = 12;  // that Linux finds
  std::optional<Conflict> next = conflict(owner, target, wanted);
  for (int length = 1; next && length <= longest_cycle; ++length) {
    if (next->owner == owner) return false;
    const auto wait = std::ranges::find(waits_, next->owner, &Wait::owner);
    if (wait == waits_.end()) break;
    next = conflict(wait->owner, wait->target, wait->wanted);
  }
  waits_.push_back({&thread, owner, target, wanted});
  return true;
}

bool FileLocks::replace(const LockOwner* owner, const LockTarget& target, const Lock& range,
                        bool unlocks) {
  std::vector<Holding>& holdings = holdings_[target];
  auto own = std::ranges::find(holdings, owner, &Holding::owner);
  if (own == holdings.end()) own = holdings.insert(own, {owner, {}});
  const bool frees = std::ranges::any_of(own->locks, [&](const Lock& each) {
    return locks_overlap(each, range) && (unlocks || (each.is_exclusive && !range.is_exclusive));
  });
  own->locks = locks_outside(own->locks, range);
  if (!unlocks) insert_lock(own->locks, range);
  const bool has_any = !own->locks.empty();
  if (!has_any) holdings.erase(own);
  if (holdings.empty()) holdings_.erase(target);
  if (frees) released.notify();
  return has_any;
}

LockOwner::~LockOwner() {
  for (const auto& [target, locks] : targets_) locks->replace(this, target, {}, true);
}

void LockOwner::lock(const std::shared_ptr<FileLocks>& among, const LockTarget& target,
                     const Lock& lock) {
  among->replace(this, target, lock, false);
  targets_.emplace(target, among);
}

void LockOwner::unlock(const LockTarget& target, const Lock& range) {
  const auto found = targets_.find(target);
  if (found != targets_.end() && !found->second->replace(this, target, range, true))
    targets_.erase(found);
}

}  // namespace piccolo::posix
