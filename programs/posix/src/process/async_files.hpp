#pragma once

// The contexts of io_setup(2).

#include <cstdint>
#include <map>
#include <memory>
#include <set>

#include "files/watch_list.hpp"

namespace piccolo::posix {

class Process;

// As on Linux, completed requests go to a ring in the program's memory. Libraries read it without a
// system call.
struct AsyncQueue {
  AsyncQueue(Process& of, std::uint64_t address, std::uint32_t count) noexcept
      : process(of), ring(address), slots(count) {}

  Process& process;
  const std::uint64_t ring;
  const std::uint32_t slots;  // one of them stays empty
  std::uint32_t tail = 0;     // the slot of the next completion
  std::uint32_t in_progress = 0;
  std::multiset<std::uint64_t> polls;  // the addresses of those that still wait
  WatchList watchers;
};

// By the address of their ring. Requests in progress do not keep a context.
using AsyncQueues = std::map<std::uint64_t, std::shared_ptr<AsyncQueue>>;

}  // namespace piccolo::posix
