#pragma once

// What the statements of miscompiled_test.py call. Calls, waits and the lifetimes of objects are
// logged, with one line for each statement. `+task` does what `co_await task` does, but without
// suspending, and so shows what the log must be.

#include <array>
#include <coroutine>
#include <cstdio>
#include <utility>

inline const bool flag = true;
inline std::coroutine_handle<> suspended;

inline int log_event(const char* event, int value) {
  std::printf("%s(%d) ", event, value);
  return value;
}
inline int say(int value) { return log_event("say", value); }

struct Object {
  // NOLINTNEXTLINE(google-explicit-constructor): the statements need hidden temporaries
  Object(int from) : value(log_event("create", from)) {}
  Object(const Object&) = delete;
  Object& operator=(const Object&) = delete;
  ~Object() { log_event("destroy", value); }
  const Object& operator<<(int more) const {
    say(more);
    return *this;
  }

  int value;
};
inline int read(const Object& object) { return say(object.value); }

struct Pair {
  int first;
  Object second;
};

struct Failure {};

// Like Piccolo's tasks, it is lazy, and has a destructor. A negative value makes it throw.
template <class T>
struct Lazy {
  struct Awaiter {
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> coroutine) const {
      log_event("wait", value);
      suspended = coroutine;
    }
    T await_resume() const {
      if (value < 0) throw Failure();
      return T{value};
    }

    int value;
  };

  Awaiter operator co_await() const { return {state.value}; }
  T operator+() const { return Awaiter{log_event("wait", state.value)}.await_resume(); }
  Lazy operator||(const Lazy& other) const { return {state.value + other.state.value}; }

  Object state;
};

inline Lazy<int> task(int value) { return {value}; }
inline Lazy<Object> object(int value) { return {value}; }
inline Lazy<std::array<int, 1>> range() { return {1}; }
inline Lazy<std::array<int, 1>> failing_range() { return {-1}; }
inline Lazy<int> send(const Pair& pair) { return {pair.first}; }
inline Lazy<int> call(const auto& function) { return {function()}; }

struct Coroutine {
  struct promise_type {
    Coroutine get_return_object() const { return {}; }
    std::suspend_never initial_suspend() const { return {}; }
    std::suspend_never final_suspend() const noexcept { return {}; }
    void return_value(int value) const { log_event("return", value); }
    void unhandled_exception() const { log_event("exception", 0); }
  };
};

inline void run(Coroutine (*coroutine)()) {
  coroutine();
  while (suspended) std::exchange(suspended, nullptr).resume();
  std::puts("");
}
