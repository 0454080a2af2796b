#pragma once

// Task<T>: a coroutine of a node. It is lazy, move-only, and has the size of one pointer. It is
// awaited once, as an rvalue, and runs in the fiber and the environment of the task that awaits it.
// A task that is never awaited silently does nothing, so discarding one is a compile-time error in
// this project's build.
//
// Parameters are passed by value, except the environment and its parts, which outlive all tasks. A
// capturing lambda must not be a coroutine.
//
// Every function of Piccolo that takes a callable keeps it, with its captures, until each task that
// it has returned has been destroyed. So such a task may refer to the captures.

// The libraries need GCC 16's runtime, and g++ 12 would miscompile coroutines without a warning.
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 16
#error "Piccolo needs g++ 16 or later. With CMake, choose it in a new build directory."
#endif

#include <coroutine>
#include <exception>
#include <optional>
#include <source_location>
#include <type_traits>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/executor.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/frame_pool.hpp"
#include "piccolo/core/result.hpp"

namespace piccolo {

template <class T>
class Task;

// The awaitable that returns the current fiber.
// `Fiber* const fiber = co_await this_fiber();`. Used to implement deadlines, for example.
struct ThisFiber {};
inline ThisFiber this_fiber() noexcept { return {}; }

// A description of an operation, for example the result of `stream.read_some(buffer)`. It is cheap
// to copy; `co_await` creates the operation itself in the awaiting frame.
template <class D>
concept OperationDescription = requires { typename D::operation_type; };

template <class T>
class TaskAwaiter;

namespace detail {

struct FinalAwaiter {
  bool await_ready() const noexcept { return false; }
  template <class Promise>
  std::coroutine_handle<> await_suspend(std::coroutine_handle<Promise> at) const noexcept {
    return at.promise().finished();
  }
  void await_resume() const noexcept {}
};

struct ThisFiberAwaiter {
  bool await_ready() const noexcept { return true; }
  void await_suspend(std::coroutine_handle<>) const noexcept {}
  Fiber* await_resume() const noexcept { return fiber; }
  Fiber* fiber;
};

// What a task can await, and the type of the result. No `type` for anything else.
template <class Awaitable>
struct AwaitedResult {};
template <OperationDescription D>
struct AwaitedResult<D> {
  using type = decltype(std::declval<typename D::operation_type&>().await_resume());
};
template <class T>
struct AwaitedResult<Task<T>> {
  using type = T;
};

template <class Awaitable>
using Awaited = typename AwaitedResult<Awaitable>::type;

// Anything converts to it, so it is the last choice of `await_transform`.
struct NotAwaitable {
  template <class U>
  constexpr NotAwaitable(const U&) noexcept {  // NOLINT(google-explicit-constructor)
    constexpr bool is_task = requires { typename Awaited<U>; };
    static_assert(!is_task, "a task is awaited only once: write `co_await std::move(task)`");
    static_assert(is_task,
                  "a piccolo::Task can only await a Task or an operation of Piccolo, not those of "
                  "another library: use the sockets, files and clock of `Env`");
  }
};

struct TaskPromiseBase : PromiseBase {
  explicit TaskPromiseBase(std::source_location where) noexcept {
    function = where.function_name();
    line = where.line();
  }

  std::suspend_always initial_suspend() const noexcept { return {}; }
  FinalAwaiter final_suspend() const noexcept { return {}; }
  void unhandled_exception() noexcept { exception = std::current_exception(); }

  template <class U>
  TaskAwaiter<U> await_transform(
      Task<U>&& task, std::source_location where = std::source_location::current()) noexcept {
    line = where.line();
    return TaskAwaiter<U>(std::move(task));
  }

  template <OperationDescription D>
  typename D::operation_type await_transform(
      D description, std::source_location where = std::source_location::current()) noexcept {
    line = where.line();
    return typename D::operation_type(std::move(description));
  }

  ThisFiberAwaiter await_transform(ThisFiber) const noexcept { return ThisFiberAwaiter{fiber}; }

  std::suspend_never await_transform(NotAwaitable) const noexcept { return {}; }

  static void* operator new(std::size_t bytes) { return frame_pool::allocate(bytes); }
  static void operator delete(void* memory, std::size_t bytes) noexcept {
    frame_pool::deallocate(memory, bytes);
  }
};

template <class T>
struct TaskPromise : TaskPromiseBase {
  explicit TaskPromise(std::source_location where = std::source_location::current()) noexcept
      : TaskPromiseBase(where) {}
  Task<T> get_return_object() noexcept;
  template <class U = T>
    requires std::is_convertible_v<U&&, T>
  void return_value(U&& result) {
    value.emplace(std::forward<U>(result));
  }
  template <class U>
    requires(!std::is_convertible_v<U &&, T> && std::is_convertible_v<U &&, std::error_code>)
  void return_value(U&& /*error*/) {
    static_assert(sizeof(U) == 0, "an error is not a `Result`: write `co_return failure(error)`");
  }
  T take() {
    if (exception) std::rethrow_exception(exception);
    return detail::move_out(*value);
  }
  std::optional<T> value;
};

template <>
struct TaskPromise<void> : TaskPromiseBase {
  explicit TaskPromise(std::source_location where = std::source_location::current()) noexcept
      : TaskPromiseBase(where) {}
  Task<void> get_return_object() noexcept;
  void return_void() const noexcept {}
  void take() const {
    if (exception) std::rethrow_exception(exception);
  }
};

}  // namespace detail

// A coroutine that starts when it is awaited, and returns a `T`.
template <class T = void>
class [[nodiscard("a task that is not awaited never runs")]] Task {
 public:
  using promise_type = detail::TaskPromise<T>;
  using value_type = T;

  Task(Task&& other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
  Task& operator=(Task&& other) noexcept {
    if (this != &other) {
      destroy();
      frame_ = std::exchange(other.frame_, nullptr);
    }
    return *this;
  }
  ~Task() { destroy(); }

  // The compiler quotes these lines when a `co_await` is missing. They are deleted, so that generic
  // code does not take a task for a result, and `volatile`, so that a program's own operators win.
  explicit operator bool() const volatile = delete;  // put `co_await` before the call
  void operator*() const volatile = delete;          // put `co_await` before the call

  // Releases the frame; the caller must destroy it. For fibers and awaiters.
  std::coroutine_handle<promise_type> release() noexcept { return std::exchange(frame_, nullptr); }

 private:
  friend promise_type;
  explicit Task(std::coroutine_handle<promise_type> frame) noexcept : frame_(frame) {}
  void destroy() noexcept {
    if (frame_) frame_.destroy();
  }

  std::coroutine_handle<promise_type> frame_;
};

// What `co_await` makes of a task.
// Runs the child in the parent's fiber. It owns the child's frame, so destroying the parent's frame
// destroys the whole chain.
template <class T>
class TaskAwaiter {
 public:
  explicit TaskAwaiter(Task<T>&& task) noexcept : child_(task.release()) {}
  TaskAwaiter(const TaskAwaiter&) = delete;
  TaskAwaiter& operator=(const TaskAwaiter&) = delete;
  ~TaskAwaiter() {
    if (child_) child_.destroy();
  }

  bool await_ready() const noexcept {
    PICCOLO_ASSERT(child_, "a task was awaited twice, or after it was moved from");
    return false;
  }

  template <class Promise>
  std::coroutine_handle<> await_suspend(std::coroutine_handle<Promise> parent) noexcept {
    PromiseBase& promise = child_.promise();
    promise.parent = &parent.promise();
    promise.fiber = parent.promise().fiber;
    promise.fiber->innermost_ = &promise;
    return child_;
  }

  T await_resume() { return child_.promise().take(); }

 private:
  std::coroutine_handle<detail::TaskPromise<T>> child_;
};

template <class T>
Task<T> detail::TaskPromise<T>::get_return_object() noexcept {
  const auto frame = std::coroutine_handle<TaskPromise>::from_promise(*this);
  self = frame;
  return Task<T>(frame);
}

inline Task<void> detail::TaskPromise<void>::get_return_object() noexcept {
  const auto frame = std::coroutine_handle<TaskPromise>::from_promise(*this);
  self = frame;
  return Task<void>(frame);
}

}  // namespace piccolo
