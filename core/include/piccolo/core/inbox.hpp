#pragma once

// Inbox<T>: a bounded FIFO channel on which any thread or loop can send to a node.
//
//   Inbox<Event> events(100);
//   std::jthread watcher([sender = events.sender()] { sender.send_blocking(next_event()); });
//   const Result<Event> event = co_await events.receive(env);
//
// All functions are thread-safe, and `env` is always that of the calling task. Once the inbox is
// closed or destroyed, sends fail with `mailbox_closed`; `receive` still returns the values sent
// before, and then fails in the same way. A send that fails or is canceled has sent nothing.
//
// Declare a thread that sends in a loop before its inbox, or close the inbox before the thread is
// joined. Otherwise the thread can stay blocked.
//
// In a simulation, tasks and offloaded work can send, and the seed delays each wake-up. Offloaded
// work cannot pause there, so its `send_blocking` accepts a value at once, even if the inbox is
// full. The value arrives in order, but `offload` does not finish until there has been room for it.

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "piccolo/core/detail/inbox_state.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo {

// A bounded queue through which other threads send messages to a node.
template <class T>
class Inbox {
  struct State : detail::InboxState {
    using InboxState::InboxState;
    Move pushing(T& value) {
      if (!may_hold_back()) return [this, &value] { values.push_back(std::move(value)); };
      return [this, kept = std::make_shared<std::optional<T>>(std::move(value))] {
        values.push_back(std::move(**kept));
      };
    }
    std::deque<T> values;
  };

 public:
  // The end of an `Inbox` that other threads use.
  // Can be copied, and can outlive the inbox and its world.
  class Sender {
   public:
    // For a task: waits while the inbox is full.
    Task<Result<void>> send(Env& env, T value) const {
      return push(state_, env, std::make_optional<T>(std::move(value)));
    }
    // For a thread that runs no loop: blocks while it is full.
    Result<void> send_blocking(T value) const {
      return state_->send_blocking(state_->pushing(value));
    }
    // Fails with `operation_would_block` if it is full.
    Result<void> try_send(T value) const { return state_->try_send(state_->pushing(value)); }

   private:
    friend class Inbox;
    explicit Sender(std::shared_ptr<State> state) noexcept : state_(std::move(state)) {}
    std::shared_ptr<State> state_;
  };

  explicit Inbox(std::size_t capacity) : state_(std::make_shared<State>(capacity)) {}
  ~Inbox() { close(); }
  Inbox(const Inbox&) = delete;
  Inbox& operator=(const Inbox&) = delete;

  Sender sender() const noexcept { return Sender(state_); }
  Task<Result<T>> receive(Env& env) { return pop(state_, env); }
  void close() noexcept { state_->close(); }

 private:
  // The value is wrapped because a coroutine cannot take every aggregate: see task.hpp.
  static Task<Result<void>> push(std::shared_ptr<State> state, Env& env, std::optional<T> value) {
    const detail::InboxState::Move move = state->pushing(*value);
    co_return co_await state->transfer(env, State::Side::sender, move);
  }
  static Task<Result<T>> pop(std::shared_ptr<State> state, Env& env) {
    std::optional<T> value;
    const detail::InboxState::Move move = [&] {
      value.emplace(std::move(state->values.front()));
      state->values.pop_front();
    };
    const Result<void> received = co_await state->transfer(env, State::Side::receiver, move);
    if (!received) co_return failure(received.error());
    co_return Result<T>(std::in_place, std::move(*value));
  }

  const std::shared_ptr<State> state_;
};

}  // namespace piccolo
