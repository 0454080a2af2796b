#include "store/locks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "store/reference/reference_scripts.hpp"

namespace piccolo::sim {

CommandWords LockUser::next_request(Draws& draws, TimePoint now) {
  const std::string key = "lock";
  const std::string lease = std::to_string(lock_.lease / std::chrono::milliseconds(1));
  const std::string number = std::to_string(++requests_);  // makes the request unique
  const auto eval = [&](KnownScript script) {
    return CommandWords{"EVAL", std::string(script_text(script)), "1", key, token_, lease, number};
  };
  const bool uses_script = draws.chance(1, 2);
  sent_at_ = now;
  fence_before_ = lock_.highest_fence;
  // Some forget the lock, and leave it to expire.
  if (!believes_to_hold_ || draws.chance(1, 4)) {
    believes_to_hold_ = false;
    token_ = fmt::format("{}:{}", name_, number);
    step_ = uses_script ? Step::acquire_with_fence : Step::acquire;
    return uses_script ? eval(KnownScript::acquire)
                       : CommandWords{"SET", key, token_, "NX", "PX", lease};
  }
  if (draws.chance(1, 2)) {
    step_ = Step::extend;
    return uses_script ? eval(KnownScript::extend)
                       : CommandWords{"SET", key, token_, "IFEQ", token_, "PX", lease};
  }
  step_ = Step::release;
  believes_to_hold_ = false;
  if (lock_.holder == token_) lock_.holder.clear();
  return uses_script ? eval(KnownScript::release) : CommandWords{"DELEX", key, "IFEQ", token_};
}

std::string LockUser::take(const store::ReplyValue& reply, TimePoint now) {
  if (step_ == Step::release || reply.type == store::ReplyValue::Type::error) return {};
  believes_to_hold_ = reply.text == "OK" || reply.integer > 0;
  if (!believes_to_hold_) return {};
  if (step_ != Step::extend) ++lock_.acquisitions;
  if (step_ == Step::acquire_with_fence) {
    if (reply.integer <= fence_before_) {
      return fmt::format("{} gets the lock with the fencing number {}, after another one had {}",
                         name_, reply.integer, fence_before_);
    }
    lock_.highest_fence = std::max(lock_.highest_fence, reply.integer);
  }
  // A clock may have begun to drift since the holder got its reply.
  const Duration life = lock_.shortest_life(lock_.lease);
  if (sent_at_ + life <= now) return {};
  if (!lock_.holder.empty() && lock_.holder != token_ && lock_.renewed_at + life > now) {
    return fmt::format("{} gets the lock, while the lease `{}` lasts for another {}", name_,
                       lock_.holder, format_duration(lock_.renewed_at + life - now));
  }
  lock_.holder = token_;
  lock_.renewed_at = sent_at_;
  return {};
}

}  // namespace piccolo::sim
