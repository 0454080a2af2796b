#pragma once

// A lock that is granted for a limited time, and the store that it protects (Gray and Cheriton,
// "Leases", SOSP 1989; Burrows, "The Chubby lock service", OSDI 2006). Each grant has a higher
// token than all previous ones. The store refuses writes with a lower token than one that it has
// seen, because a write may arrive long after it was sent.

#include <cstdint>

#include "locks/ledger.hpp"
#include "piccolo/piccolo.hpp"

namespace piccolo::zoo {

enum class LockMistake : std::uint8_t {
  none,
  // bugs of workers
  wall_clock,        // a lease ends by the wall clocks of both sides
  no_margin,         // ignores that the clocks of the worker and the service differ
  never_steps_down,  // keeps the lock even if no renewal succeeds
  writes_late,       // sends the last write after it released the lock
  // bugs of the store
  no_fencing,  // accepts every write
  // bugs of the lock service
  unconfirmed_grants,  // the time of a lease starts with its first renewal
  forgets_tokens,      // tokens start again with each process
  favours_holder,      // grants the lock to its last holder again while others wait
};

enum LockMessage : std::uint64_t {
  acquire,  // worker; answered by `grant` or `refusal`
  renew,    // worker, token; answered by `grant` or `refusal`
  release,  // worker, token; answered by `refusal`, as it no longer has the lock
  grant,    // token, remaining time in ns, end by the service's wall clock in ns
  refusal,
  write,  // worker, token; answered by `stored` or `refusal`
  stored,
};

// These survive the end of the process and a power loss: an assignment is a write to disk.
struct LockDisk {
  std::uint64_t holder = 0;  // workers are numbered from 1; 0 means nobody
  std::uint64_t token = 0;   // the last one
  bool confirmed = false;    // whether it was renewed since the grant
};
struct StoreDisk {
  std::uint64_t token = 0;
};

struct LockConfig {
  Endpoint at;
  Duration lease{0};
  LockDisk* disk = nullptr;
  LockLedger* ledger = nullptr;
  LockMistake mistake = LockMistake::none;
};
struct StoreConfig {
  Endpoint at;
  StoreDisk* disk = nullptr;
  LockLedger* ledger = nullptr;
  LockMistake mistake = LockMistake::none;
};

Task<void> lock_service(Env& env, LockConfig config);
Task<void> guarded_store(Env& env, StoreConfig config);

}  // namespace piccolo::zoo
