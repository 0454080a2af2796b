#pragma once

// The scripts of the workload. The reference has each of them in C++, too.

#include <cstdint>
#include <string>
#include <string_view>

#include "store/reference/reference.hpp"

namespace piccolo::sim {

// Each takes keys, a value and a time in milliseconds, and ignores what it does not need.
enum class KnownScript : std::uint8_t {
  acquire,      // returns the fencing number, or 0
  acquire_all,  // all keys or none, as redlock does
  extend,       // this and `release` return 1 if the key has the value, as those of redis-py do
  release,
  count,  // a rate limiter
  read_all,
  fail_halfway,
  exceed_memory,
  exceed_steps,
  set_random,  // not in a transaction
  reenter,     // a lock in a hash, as Redisson's
  admit,       // a semaphore in a sorted set
};

std::string_view script_text(KnownScript script);
std::string_view script_sha(KnownScript script);

// EVAL, its relatives, and SCRIPT.
std::string expect_script_command(const ReferenceWrite& write, const CommandWords& words);

}  // namespace piccolo::sim
