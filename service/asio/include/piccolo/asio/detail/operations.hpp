#pragma once

// The operations of the bridge, without their handlers, and so without Boost.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "piccolo/asio/detail/loop.hpp"
#include "piccolo/core/byte_buffer.hpp"

namespace piccolo::bridge::detail {

// Its place among the operations of one I/O object, oldest first.
template <class T>
struct Link {
  T* operation;
  Link* previous = nullptr;
  Link* next = nullptr;
};

class TimerWait : public Completion, private Timer {
 public:
  using List = piccolo::detail::WaitList<Link<TimerWait>>;  // those of one timer

  using Completion::Completion;
  void start(std::shared_ptr<List> list, TimePoint until);
  void cancel() noexcept final;

 protected:
  ~TimerWait() override = default;
  void detach() noexcept final;

 private:
  void fire() noexcept final;

  std::shared_ptr<List> list_;  // null unless it waits
  Link<TimerWait> link_{this};
};

class Transfer;

// A stream with one fiber for reads and one for writes, so that an operation needs no task.
class SocketState final : private Timer {
 public:
  struct Direction {
    piccolo::detail::WaitList<Link<Transfer>> transfers;
    Fiber* fiber = nullptr;
    Changes has_transfer;
  };

  SocketState(Loop& in, Stream open) noexcept : loop(in), stream(std::move(open)) {}
  ~SocketState();
  SocketState(const SocketState&) = delete;
  SocketState& operator=(const SocketState&) = delete;

  void start(Transfer& transfer, bool is_write);
  void cancel(std::errc why = std::errc::operation_canceled) noexcept;
  void set_deadline(TimePoint at);
  // Runs a task that `cancel` and the deadline affect.
  static Task<Result<void>> use(std::shared_ptr<SocketState> socket, Task<Result<void>> task);
  Task<Result<void>> connect(std::string host, int port);
  // Closes the connection as RFC 6455 asks: the server first.
  Task<Result<void>> tear_down(bool is_server);

  Loop& loop;
  Stream stream;

 private:
  static Task<Result<void>> use_since(std::uint64_t cancellations,
                                      std::shared_ptr<SocketState> socket, Task<Result<void>> task);
  Task<void> serve(Direction* direction);
  void fire() noexcept override;

  Direction reading_;
  Direction writing_;
  Fiber* user_ = nullptr;
  std::uint64_t cancellations_ = 0;
  bool has_expired_ = false;
};

class Transfer : public Completion {
 public:
  using Completion::Completion;
  void cancel() noexcept final { abort(std::errc::operation_canceled); }

  std::span<std::byte> into;
  std::span<const std::byte> from;
  ByteBuffer gathered;  // for `from`, if the write has several buffers

 protected:
  ~Transfer() override = default;
  void detach() noexcept final;

 private:
  friend class SocketState;
  void abort(std::errc why) noexcept;
  void leave() noexcept { std::exchange(direction_, nullptr)->transfers.erase(link_); }

  Link<Transfer> link_{this};
  SocketState::Direction* direction_ = nullptr;  // null unless it is pending
  std::optional<std::errc> aborted_;
  bool has_begun_ = false;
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

Task<Result<Stream>> accept(std::shared_ptr<Listener> listener);

// Whether a connection that ended with this error is no news: the peer has left.
bool is_usual_end(const std::error_code& error) noexcept;

}  // namespace piccolo::bridge::detail
