#pragma once

// The operations of the bridge, without their handlers, and so without Boost.

#include <bitset>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "piccolo/asio/detail/loop.hpp"
#include "piccolo/asio/detail/socket_state.hpp"
#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/detail/workers.hpp"

namespace piccolo::bridge::detail {

class TimerWait;

// Those of one timer or signal set.
struct TimerWaits : piccolo::detail::WaitList<Link<TimerWait>> {
  TimerWaits() noexcept = default;
  ~TimerWaits() { cancel(); }
  TimerWaits(const TimerWaits&) = delete;
  TimerWaits& operator=(const TimerWaits&) = delete;

  // Returns their number.
  std::size_t cancel(std::size_t most = SIZE_MAX) noexcept;
};

class TimerWait : public Completion, private Timer {
 public:
  using Completion::Completion;
  void start(TimerWaits& list);
  void end(std::error_code error, std::size_t number = 0) noexcept;
  void cancel() noexcept final { end(std::make_error_code(std::errc::operation_canceled)); }

 protected:
  ~TimerWait() override = default;
  void detach() noexcept final;

 private:
  // It has expired if that is not in the future.
  virtual TimePoint next_check() const { return TimePoint::max(); }
  void fire() noexcept final;

  TimerWaits* list_ = nullptr;  // null unless it waits
  Link<TimerWait> link_{this};
};

class SignalState final : public IoObject {
 public:
  using IoObject::IoObject;

  std::error_code set(int number, bool is_member);
  void clear() noexcept { members_.reset(); }
  // Throws as `Loop::refuse` if a wait could never end.
  void require_known_signal() const;
  void start(TimerWait& wait);
  void cancel() noexcept { waits_.cancel(); }
  void release() noexcept override;
  bool signal_stop() noexcept override;

 private:
  bool deliver(std::size_t number) noexcept;
  Task<void> forward_reloads(piccolo::detail::Reloads* reloads, std::uint64_t seen);

  std::bitset<NSIG> members_;
  std::bitset<NSIG> undelivered_;
  TimerWaits waits_;
  std::optional<piccolo::detail::FiberSet> forwarder_;
};

// What `bridge::Socket` adds to a socket: a deadline, and operations with several steps.
class TimedSocket final : public SocketState, private Timer {
 public:
  TimedSocket(Loop& in, Stream open) noexcept : SocketState(in) { stream = std::move(open); }
  ~TimedSocket() override { disarm(); }
  TimedSocket(const TimedSocket&) = delete;
  TimedSocket& operator=(const TimedSocket&) = delete;

  template <class Transfer>
  void start(Transfer& transfer) noexcept {
    has_expired_ ? transfer.finish(std::make_error_code(std::errc::timed_out)) : transfer.start();
  }
  void cancel_all(std::errc why = std::errc::operation_canceled) noexcept;
  void set_deadline(TimePoint at);
  // Runs a task that `cancel_all` and the deadline affect.
  static Task<Result<void>> use(std::shared_ptr<TimedSocket> socket, Task<Result<void>> task);
  Task<Result<void>> connect(std::string host, int port);
  // Closes the connection as RFC 6455 asks: the server first.
  Task<Result<void>> tear_down(bool is_server);

  void release() noexcept override;

 private:
  static Task<Result<void>> use_since(std::uint64_t cancellations,
                                      std::shared_ptr<TimedSocket> socket, Task<Result<void>> task);
  void disarm() noexcept;
  void fire() noexcept override;

  Fiber* user_ = nullptr;
  std::uint64_t cancellations_ = 0;
  bool has_expired_ = false;
};

// Runs a task in a fiber of its own.
class TaskRun : public Completion {
 public:
  using Completion::Completion;
  void cancel() noexcept final;

 protected:
  ~TaskRun() override = default;
  void start(Task<void> task);
  void detach() noexcept final;

 private:
  Task<void> run(Task<void> task);

  Fiber* fiber_ = nullptr;
};

// Whether a connection that ended with this error is no news: the peer has left.
bool is_usual_end(const std::error_code& error) noexcept;

}  // namespace piccolo::bridge::detail
