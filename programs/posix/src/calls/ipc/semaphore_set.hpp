#pragma once

// A set of System V semaphores. As on Linux, whoever changes a value also carries out the requests
// that have waited for it, so nobody overtakes them or makes them miss a zero.

#include <sys/sem.h>

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "calls/ipc/ipc_table.hpp"
#include "files/watch_list.hpp"

namespace piccolo::posix {

// One call of semop(2). Its thread keeps it while it waits.
struct SemaphoreRequest {
  std::vector<sembuf> operations;
  int pid = 0;
  std::size_t blocked_at = 0;  // the operation that cannot proceed
  std::optional<SysResult> result;
  WatchList done;
};

class SemaphoreSet : public IpcObject {
 public:
  static constexpr int highest_value = 32'767;

  struct Semaphore {
    int value = 0;
    int last_pid = 0;
  };

  // Gives the request its result now, or later and with a notification.
  void submit(const std::shared_ptr<SemaphoreRequest>& request);
  // SETVAL: also forgets what processes would undo. Call `serve` afterwards.
  void set(std::size_t number, int value, int pid);
  // Carries out the requests that can proceed.
  void serve();
  // For the end of a process: SEM_UNDO.
  void undo(int pid);
  // GETZCNT and GETNCNT.
  int waiters(std::size_t number, bool for_zero) const;
  // Before IPC_RMID.
  void fail_waiters();

  std::vector<Semaphore> semaphores;
  time_t operated_at = 0;

 private:
  bool attempt(SemaphoreRequest& request);

  std::vector<std::weak_ptr<SemaphoreRequest>> waiting_;
  std::map<std::pair<int, std::size_t>, int> adjustments_;  // by process and semaphore
};

}  // namespace piccolo::posix
