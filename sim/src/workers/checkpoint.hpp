#pragma once

// A worker process that stands still in the middle of a run, and forks a process for each run that
// continues from there. Only one of these processes runs at a time. So they share the worker's
// socket, and this class saves and restores all else that `fork` does not copy.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/os/shared_pages.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// The checkpoints from which this process descends.
struct Ancestors {
  unsigned count = 0;
  std::uint64_t bytes = 0;  // at most, of memory
  Duration cpu_time{0};     // until this process was forked
  int pipe = -1;            // to the latest one
};

class Checkpoint {
 public:
  // False if the process has other threads or memory that cannot be saved, or if it and all of its
  // checkpoints could take more than `bytes_max`.
  static bool is_possible(const Ancestors& ancestors, std::uint64_t bytes_max);

  // Both must outlive this. Throws `std::system_error` or `std::bad_alloc`.
  Checkpoint(WorkerRecord& record, Ancestors& ancestors);

  // In the new process, it returns nothing. In this one, it waits, and returns the argument of that
  // process's `leave`; if that ends in any other way, this one ends in the same way. Throws
  // `std::system_error` if it cannot fork.
  std::optional<std::string> fork();
  // Call it before the next `fork`. False if that is not possible.
  bool restore() const;

  // Ends a process that has ancestors. `input` are the requests that it has not taken.
  [[noreturn]] static void leave(const Ancestors& ancestors, std::string_view input) noexcept;

 private:
  WorkerRecord& record_;
  Ancestors& ancestors_;
  const os::SavedPages pages_;
  const std::string log_;                                    // of the record
  const std::string errors_;                                 // standard error
  const std::vector<std::pair<int, std::int64_t>> offsets_;  // of real files that the world reads
};

}  // namespace piccolo::sim
