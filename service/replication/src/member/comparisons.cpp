// Hashes the state at the entries that ask for it, so that the members can compare their digests.

#include <fmt/format.h>

#include <algorithm>

#include "member/replica.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {
namespace {

// A restart repeats the comparisons since the last snapshot, so they bring the next one closer.
std::uint64_t work_of_comparison(std::uint64_t state_bytes) noexcept {
  constexpr std::uint64_t work_per_byte = 8;
  return work_per_byte * std::max<std::uint64_t>(state_bytes, 4096);
}

}  // namespace

bool Replica::is_comparison_due() const {
  const bool is_needed =
      state_->has_changed_since_comparison() || answered_doubts_ != driver_.digests().doubts();
  return is_needed && !snapshot_ && !hashing_ && env_.clock.now() >= next_comparison_;
}

void Replica::compare(raft::Position at, const raft::Entry& entry) {
  const auto hash = std::make_shared<StateHash>();
  const TimePoint began = env_.clock.now();
  std::string place = fmt::format("entry {} of the log", at.index);
  if (!state_->has_views()) {
    // The entry only counts as applied when its digest is known.
    return work_apart(
        std::move(place), [state = state_, hash] { *hash = state->hash(); },
        [this, hash, at, entry, began] {
          end_comparison(hash->value, began);
          driver_.applied(at, entry, work_of_comparison(hash->bytes));
        });
  }
  // The user's code only needs to provide one view at a time. Rather than hold up commands until
  // there is room for another, this member leaves out a comparison.
  hashing_.reset();
  if (is_snapshot_wanted_) return driver_.applied(at, entry, 0);
  work_apart(
      std::move(place), [state = state_, hash] { *hash = state->begin_hash(); },
      [this, hash, at, entry, began] {
        hashing_ = std::make_shared<StateHash>(std::move(*hash));
        driver_.applied(at, entry, work_of_comparison(driver_.snapshots().bytes()));
        driver_.spawn(hash_view(hashing_, at.index, began));
      });
}

// It runs on the loop, like the slices of a snapshot, because a view need not be safe for a thread
// that runs beside `apply`.
Task<void> Replica::hash_view(std::weak_ptr<StateHash> hashing, raft::Index index,
                              TimePoint began) {
  for (bool has_more = true; has_more;) {
    const Result<void> slept = co_await env_.clock.sleep_for(std::chrono::microseconds(1));
    if (!slept || hashing.expired() || has_stopped_) co_return;
    const std::uint64_t enough = hashing_->bytes + sizes_.slice_bytes;
    try {
      do {
        const ObservedCall call(&calls_, "snapshot");
        has_more = hashing_->add_slice();
      } while (has_more && hashing_->bytes < enough &&
               calls_.time_of_turn() < std::chrono::milliseconds(1));
    } catch (...) {
      static_cast<void>(stop(fmt::format("entry {} of the log", index)));
      co_return;
    }
    calls_.end_turn();
  }
  end_comparison(std::exchange(hashing_, nullptr)->value, began);
  driver_.digest_found();
  state_changed_.notify();
}

void Replica::end_comparison(std::uint64_t hash, TimePoint began) {
  constexpr int time_between_in_comparisons = 100;
  const TimePoint now = env_.clock.now();
  const Duration pause = (now - began) * time_between_in_comparisons;
  next_comparison_ = saturating_add(now, std::max(options_.compare_interval, pause));
  state_->compared(hash);
  env_.probes.reached("states compared");
}

}  // namespace piccolo::replication::detail
