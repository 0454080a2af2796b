#pragma once

// Tells a campaign which thread of a simulated program uses up the time limit of a run.
//
// The campaign ends such a run with a signal, whose handler cannot read debug information. So it
// asks earlier, through memory that it shares with its worker. The simulated kernel then counts the
// ticks of its timer for each thread, and describes the thread that has the most.

#include <array>
#include <atomic>
#include <cstdint>

namespace piccolo::os {

struct BusyThread {
  std::atomic<bool> is_wanted{false};
  std::uint64_t ticks = 0;  // of that thread, when it was described; 0 if none was
  bool is_polling = false;
  // "thread 1000 of `server` in close at server.cpp:12", and the stack on further lines. Ends with
  // a NUL.
  std::array<char, 4096> text{};

  static inline BusyThread* of_worker = nullptr;  // null in other processes
};

}  // namespace piccolo::os
