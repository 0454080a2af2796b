#pragma once

// Asio's `signal_set` for the stop and the reloads of a node. The functions are those of Asio's
// service.

#include <tuple>

#include "piccolo/asio/detail/handlers.hpp"

namespace piccolo::bridge::detail {

class EnvSignals : private LazyState<SignalState> {
 public:
  using LazyState::LazyState;

  void add(int number, ErrorCode& error) { error = asio_error(state().set(number, true)); }
  // The flags concern system calls, and no such call of a node is interrupted.
  template <class Flags>
  void add(int number, Flags /*flags*/, ErrorCode& error) {
    add(number, error);
  }
  void remove(int number, ErrorCode& error) { error = asio_error(state().set(number, false)); }
  void clear(ErrorCode& error) {
    error.clear();
    state().clear();
  }
  void cancel(ErrorCode& error) {
    error.clear();
    state().cancel();
  }
  template <class Handler, class Executor>
  void async_wait(Handler& handler, const Executor& executor) {
    state().require_known_signal();
    const auto number = [](const Completion& wait) {
      return std::tuple(static_cast<int>(wait.value()));
    };
    state().start(make_handled<TimerWait>(loop(), handler, executor, number));
  }
};

}  // namespace piccolo::bridge::detail
