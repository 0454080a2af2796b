#include "piccolo/core/detail/racer.hpp"

#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo::detail {

Race::Race(Fiber& opener) noexcept : outer_(opener.racer_) {
  if (outer_ != nullptr) outer_->inner_ = this;
}

Race::~Race() {
  PICCOLO_ASSERT(racers_ == nullptr, "a race was destroyed before its racers");
  if (outer_ == nullptr) return;
  outer_->inner_ = nullptr;
  if (has_ended_racer_with_effect_) ++outer_->effects_;
}

// An operation that is tried again may complete and take the claim. The later ones are then held
// again.
void Race::retry_held() const noexcept {
  for (const Racer* racer = racers_; racer != nullptr; racer = racer->next_) {
    Operation* const pending = racer->fiber_->pending_;
    if (racer->inner_ != nullptr) {
      racer->inner_->retry_held();
    } else if (pending != nullptr) {
      pending->retry();
    }
  }
}

Racer::Racer(Race& race, Fiber& fiber) noexcept : race_(race), own_fiber_(fiber), fiber_(&fiber) {
  fiber.racer_ = this;
  Racer** last = &race.racers_;
  while (*last != nullptr) last = &(*last)->next_;
  *last = this;
}

Racer::~Racer() {
  if (race_.claimant_ == this) race_.has_claimant_ended_ = true;
  if (effects_ > 0) race_.has_ended_racer_with_effect_ = true;
  fiber_->racer_ = nullptr;
  Racer** place = &race_.racers_;
  while (*place != this) place = &(*place)->next_;
  *place = next_;
}

Racer::Deputy::Deputy(Racer* racer, Fiber& fiber) noexcept : racer_(racer) {
  if (racer == nullptr) return;
  principal_ = std::exchange(racer->fiber_, &fiber);
  fiber.racer_ = racer;
}

Racer::Deputy::~Deputy() {
  if (racer_ != nullptr) std::exchange(racer_->fiber_, principal_)->racer_ = nullptr;
}

bool Racer::is_held() noexcept {
  std::uint64_t steps = 0;  // that have led from the start of `racer` to this call
  for (const Racer* racer = this; racer != nullptr; racer = racer->race_.outer_) {
    steps += racer->effects_;
    const Race& race = racer->race_;
    if (race.has_claimant_ended_ && (fiber_->cancel_requested() || loser() != nullptr)) return true;
    if (race.has_claimant_ended_ || race.claimant_ == nullptr || race.claimant_ == racer) continue;
    // A task of several steps cannot be withdrawn anyway, so two long loops need not take turns.
    if (steps > 0) continue;
    // A TLS write has its effect before it completes. It must not keep the others waiting for a
    // peer, and it succeeds if it is canceled.
    const Racer* claimant = race.claimant_;
    while (claimant->inner_ != nullptr && claimant->inner_->claimant_ != nullptr &&
           !claimant->inner_->has_claimant_ended_) {
      claimant = claimant->inner_->claimant_;
    }
    Operation* const pending = claimant->fiber_->pending_;
    if (pending != nullptr && pending->is_committed_) pending->cancel();
    return true;
  }
  return false;
}

const Racer* Racer::loser() const noexcept {
  for (const Racer* racer = this; racer != nullptr; racer = racer->race_.outer_) {
    const Fiber& fiber = racer->own_fiber_;
    if (fiber.was_interrupted() || racer->effects_ > 0 || racer->has_begun_work_) break;
    if (racer->race_.has_claimant_ended_ && fiber.cancel_requested()) return racer;
  }
  return nullptr;
}

bool Racer::has_begun() const noexcept {
  if (effects_ > 0 || has_begun_work_) return true;
  if (inner_ == nullptr) return false;
  const Racer* inner = inner_->racers_;
  while (inner != nullptr && !inner->has_begun()) inner = inner->next_;
  return inner != nullptr || inner_->has_ended_racer_with_effect_;
}

// Work that has begun beside this call keeps its grace period. The call then stays held.
void Racer::cancel_if_lost() noexcept {
  const Racer* const lost = loser();
  if (lost == nullptr) return;
  const Racer* last = nullptr;
  for (const Racer* racer = this; racer != lost->race_.outer_ && !racer->has_begun();
       racer = racer->race_.outer_) {
    if (racer->own_fiber_.cancel_requested()) last = racer;
  }
  if (last == nullptr) return;
  for (const Racer* racer = this; racer != last->race_.outer_; racer = racer->race_.outer_) {
    if (!racer->fiber_->cancel_requested()) racer->fiber_->request_cancel();
  }
}

bool Racer::can_claim() const noexcept {
  return !race_.has_claimant_ended_ && (race_.claimant_ == nullptr || race_.claimant_ == this);
}

void Racer::claim() noexcept {
  for (Racer* racer = this; racer != nullptr && racer->can_claim(); racer = racer->race_.outer_)
    racer->race_.claimant_ = racer;
}

void Racer::release() noexcept {
  const Race* outermost = nullptr;
  for (Racer* racer = this; racer != nullptr; racer = racer->race_.outer_) {
    Race& race = racer->race_;
    if (race.claimant_ != racer || race.has_claimant_ended_) break;
    race.claimant_ = nullptr;
    outermost = &race;
  }
  if (outermost != nullptr) outermost->retry_held();
}

void Racer::took_effect() noexcept {
  claim();
  ++effects_;
}

void Racer::undo_effect() noexcept {
  PICCOLO_ASSERT(effects_ > 0, "a racer has no effect to undo");
  --effects_;
}

bool Racer::end() noexcept {
  using Rank = Race::Rank;
  const bool has_claim = race_.claimant_ == this && !race_.has_claimant_ended_;
  const Rank own = has_claim ? Rank::claimant : Rank::complete;
  // The race reports only the winner's cancellation to the task that awaits it.
  const Rank rank = fiber_->forget_canceled_operations() ? Rank::interrupted : own;
  if (has_claim) race_.has_claimant_ended_ = true;
  // Even without the claim: a call that has lost may have stayed held only for this racer's sake.
  race_.retry_held();
  if (rank <= race_.best_) return false;
  race_.best_ = rank;
  return true;
}

}  // namespace piccolo::detail
