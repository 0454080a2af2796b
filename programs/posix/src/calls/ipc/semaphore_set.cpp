#include "calls/ipc/semaphore_set.hpp"

#include <algorithm>
#include <cerrno>

namespace piccolo::posix {

// All operations or none. False if the request must wait.
bool SemaphoreSet::attempt(SemaphoreRequest& request) {
  std::map<std::size_t, int> values;
  std::map<std::size_t, int> adjustments;
  for (std::size_t i = 0; i < request.operations.size(); ++i) {
    const sembuf& operation = request.operations[i];
    const std::size_t number = operation.sem_num;
    int& value = values.try_emplace(number, semaphores[number].value).first->second;
    if (operation.sem_op == 0 ? value != 0 : value + operation.sem_op < 0) {
      request.blocked_at = i;
      if ((operation.sem_flg & IPC_NOWAIT) != 0) request.result = -EAGAIN;
      return request.result.has_value();
    }
    value += operation.sem_op;
    int adjustment = 0;
    if ((operation.sem_flg & SEM_UNDO) != 0) {
      const int before = adjustments_[{request.pid, number}];
      adjustment = adjustments.try_emplace(number, before).first->second -= operation.sem_op;
    }
    if (value > highest_value || adjustment > highest_value || adjustment < -highest_value - 1) {
      request.result = -ERANGE;
      return true;
    }
  }
  for (const auto& [number, value] : values) semaphores[number] = {value, request.pid};
  for (const auto& [number, adjustment] : adjustments)
    adjustments_[{request.pid, number}] = adjustment;
  request.result = 0;
  return true;
}

void SemaphoreSet::submit(const std::shared_ptr<SemaphoreRequest>& request) {
  if (!attempt(*request)) waiting_.push_back(request);
  serve();
}

void SemaphoreSet::set(std::size_t number, int value, int pid) {
  semaphores[number] = {value, pid};
  std::erase_if(adjustments_, [number](const auto& each) { return each.first.second == number; });
}

void SemaphoreSet::serve() {
  std::erase_if(waiting_, [](const auto& each) { return each.expired(); });
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto request = next->lock();
    if (!attempt(*request)) {
      ++next;
      continue;
    }
    request->done.notify();
    waiting_.erase(next);
    next = waiting_.begin();  // it may have helped an earlier one
  }
}

void SemaphoreSet::undo(int pid) {
  auto next = adjustments_.lower_bound({pid, 0});
  for (; next != adjustments_.end() && next->first.first == pid; next = adjustments_.erase(next)) {
    Semaphore& semaphore = semaphores[next->first.second];
    if (next->second != 0)
      semaphore = {std::clamp(semaphore.value + next->second, 0, highest_value), pid};
  }
  serve();
}

int SemaphoreSet::waiters(std::size_t number, bool for_zero) const {
  return static_cast<int>(std::ranges::count_if(waiting_, [&](const auto& each) {
    const auto request = each.lock();
    if (request == nullptr) return false;
    const sembuf& blocked = request->operations[request->blocked_at];
    return blocked.sem_num == number && (blocked.sem_op == 0) == for_zero;
  }));
}

void SemaphoreSet::fail_waiters() {
  for (const auto& each : std::exchange(waiting_, {})) {
    const auto request = each.lock();
    if (request == nullptr) continue;
    request->result = -EIDRM;
    request->done.notify();
  }
}

}  // namespace piccolo::posix
