#pragma once

// Waits for files, times and other events, one fiber at a time.

#include <optional>
#include <vector>

#include "files/watch_list.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo::posix {

class ParkOperation;

class Waiter : public Watcher {
 public:
  struct Park {
    using operation_type = ParkOperation;
    Waiter* waiter;
  };

  explicit Waiter(Clock& clock) noexcept : clock_(clock) {}
  virtual ~Waiter() { end_wait(); }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  void wait_for(WatchList& list);
  void wait_until(TimePoint at);
  // Waits for any of the above, or until `changed` is called.
  [[nodiscard]] Park park() noexcept { return {this}; }
  bool is_parked() const noexcept { return parked_ != nullptr; }
  bool has_wake_time() const noexcept { return wake_at_.has_value(); }
  void end_wait() noexcept;
  void changed() noexcept override;
  void ended(WatchList& list) noexcept override;

 protected:
  Clock& clock() const noexcept { return clock_; }

 private:
  friend class ParkOperation;
  Clock& clock_;
  std::vector<WatchList*> lists_;
  std::optional<TimePoint> wake_at_;
  bool woken_ = false;
  ParkOperation* parked_ = nullptr;
};

class ParkOperation final : public BasicOperation<ParkOperation, void>, private Timer {
 public:
  explicit ParkOperation(const Waiter::Park& description) noexcept : waiter_(*description.waiter) {}
  ~ParkOperation() { abandon(); }

  void start();
  void forget() noexcept;

 private:
  friend class Waiter;
  void fire() noexcept override;
  void wake() noexcept;

  Waiter& waiter_;
  bool armed_ = false;
};

}  // namespace piccolo::posix
