#pragma once

// Runs operations of an `Env` without a task. As in Asio, they begin within the call that starts
// them, and have ended when the call that cancels them returns.

#include <cstddef>
#include <optional>
#include <system_error>
#include <utility>
#include <variant>

#include "piccolo/asio/detail/loop.hpp"

namespace piccolo::bridge::detail {

class Lane;

class Request : public Completion {
 public:
  using Completion::Completion;
  void cancel() noexcept final { abort(std::errc::operation_canceled); }
  // Finishes it now. A result that the `Env` has already is still reported.
  void abort(std::errc why) noexcept;

 protected:
  ~Request() override = default;
  void detach() noexcept final;
  // Stores the result, and returns true.
  bool end(std::error_code error, std::size_t value = 0) noexcept;
  bool end(std::errc error) noexcept { return end(std::make_error_code(error)); }

 private:
  friend class Lane;
  // Called while it is the first of its lane. Returns false to wait, or the result of `end`.
  virtual bool advance(Lane& lane) = 0;
  bool try_to_advance() noexcept;

  Link<Request> link_{this};
  Lane* lane_ = nullptr;  // null unless it is pending
};

// For a call that does not wait.
template <class Base>
class Immediate final : public Base {
 public:
  using Base::Base;
  ~Immediate() override { this->detach(); }
  Immediate(const Immediate&) = delete;
  Immediate& operator=(const Immediate&) = delete;
  void complete() override {}
};

// Requests that take turns, such as the reads of one socket.
class Lane {
 public:
  explicit Lane(Loop& loop) noexcept : loop_(loop) {}
  ~Lane() { release(); }
  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  void add(Request& request) noexcept;
  // Finishes the requests that need not wait any more.
  void advance() noexcept;
  void cancel(std::errc why = std::errc::operation_canceled) noexcept;
  // Also lets go of the loop.
  void release() noexcept;

  // Whether `poll` has started an operation, and has not returned its result.
  bool is_busy() const noexcept { return operation_.index() != 0; }
  // Starts the operation unless it is busy, and returns its result if there is one. If it may not
  // wait, there always is: `operation_canceled` at least.
  template <class Description>
  auto poll(Description description, bool may_wait = true) {
    using Started = Description::operation_type;
    if (!is_busy()) start(operation_.emplace<Started>(std::move(description)));
    auto& operation = std::get<Started>(operation_);
    if (operation.pending() && (!may_wait || is_aborting_)) operation.cancel();
    std::optional<decltype(operation.await_resume())> result;
    if (operation.pending()) return result;
    result.emplace(operation.await_resume());
    operation_.emplace<0>();
    return result;
  }

 private:
  friend class Request;

  template <class Started>
  void start(Started& operation) {
    try {
      set_waiter(operation, &fiber());
      operation.start();
    } catch (...) {
      set_waiter(operation, nullptr);
      throw;
    }
  }
  static void set_waiter(Operation& operation, Fiber* waiter) noexcept;
  Fiber& fiber();
  Task<void> advance_when_woken();

  Loop& loop_;
  piccolo::detail::WaitList<Link<Request>> requests_;
  std::variant<std::monostate, ReadOperation, WriteOperation, AcceptOperation, ConnectOperation,
               DatagramReceiveOperation, DatagramSendOperation, ResolveOperation, SleepOperation>
      operation_;
  Fiber* fiber_ = nullptr;
  bool is_aborting_ = false;
};

}  // namespace piccolo::bridge::detail
