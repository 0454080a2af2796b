#pragma once

// Clients compete for one lock with a lease. They know only their replies and the true time:
//   locks   no two clients hold it at the same time, and each gets a higher fencing number than all
//           who had it before

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/node/store/resp.hpp"
#include "store/reference/reference_data.hpp"

namespace piccolo::sim {

struct SharedLock {
  Duration lease{0};  // 0: nobody uses the lock
  // How long a key with this TTL certainly lives, from when its request was sent.
  std::function<Duration(Duration)> shortest_life = [](Duration life) { return life; };

  std::string holder;    // its token; empty: none
  TimePoint renewed_at;  // when its request was sent
  std::int64_t highest_fence = 0;
  std::uint64_t acquisitions = 0;
};

class LockUser {
 public:
  LockUser(SharedLock& lock, std::string name) : lock_(lock), name_(std::move(name)) {}

  // Acquires, extends or releases the lock.
  CommandWords next_request(Draws& draws, TimePoint now);
  // The reply to that request, if it arrives. Returns what is wrong, or an empty string.
  std::string take(const store::ReplyValue& reply, TimePoint now);

 private:
  enum class Step : std::uint8_t { acquire, acquire_with_fence, extend, release };

  SharedLock& lock_;
  const std::string name_;
  std::uint64_t requests_ = 0;
  std::string token_;
  bool believes_to_hold_ = false;
  // Of the last request:
  Step step_ = Step::release;
  TimePoint sent_at_;
  std::int64_t fence_before_ = 0;
};

}  // namespace piccolo::sim
