#pragma once

// The memory limit of a host, and its OOM killer.
//
// As on Linux, a page counts once it is written. A process is killed before the first system call
// that finds the host above its limit. Computing takes no virtual time, so a kill in the middle of
// the computation before that call gives the same run.
//
// Counting pages takes milliseconds. It is skipped while an upper bound proves that the host is
// below its limit, so the run does not depend on when it happens:
//   * At first, the bound is the size of the writable mappings.
//   * Once these exceed a quarter of the limit, the account becomes *exact*: processes no longer
//     reuse pages of earlier runs, so each new page is a real page fault. The bound is then the
//     last count plus the faults since. Real time, which is faster to read, bounds those in turn.

#include <cstdint>

namespace piccolo::posix {

class Process;

class HostMemory {
 public:
  // For a process that is new or has changed its mappings, before it runs.
  void update(Process& process);
  // After a thread of the process has run. Can end any process of the host.
  void enforce(Process& running) {
    if (is_exact_) enforce_exactly(running);
  }

 private:
  void count_mappings(Process& process);
  void enforce_exactly(Process& running);
  bool may_be_full() noexcept;
  // True if it has killed a process.
  bool count_pages(Process& running);

  bool is_exact_ = false;
  std::uint64_t limit_ = 0;
  std::int64_t headroom_ = 0;  // bytes; the next count is due when it is negative
  std::int64_t faults_ = 0;    // of this real thread, that `headroom_` includes
  int real_process_ = 0;       // of that thread
  std::uint64_t cycles_ = 0;   // the time stamp counter when `faults_` was read
};

}  // namespace piccolo::posix
