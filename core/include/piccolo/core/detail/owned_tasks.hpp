#pragma once

// Makes it safe to destroy an object, such as a server or a client, before the tasks that it has
// returned. That happens if the `Scope` of `run` is declared first, and the node is killed.
//
// The object passes each task through `own`, which wraps it in a second task. Only the inner one
// refers to the object. When the object is destroyed, it destroys the inner tasks where they wait,
// as a `Scope` does with its children, and their wrappers then return to their callers.

#include <coroutine>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "piccolo/core/logger.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::detail {

class OwnedTasks;

// Owns the frame of an inner task. It is a parameter of the wrapper, so the object also knows the
// tasks that have not started.
class OwnedTask {
 public:
  OwnedTask(OwnedTasks& owner, PromiseBase& inner) noexcept;
  OwnedTask(OwnedTask&& other) noexcept;
  OwnedTask& operator=(OwnedTask&&) = delete;
  ~OwnedTask();

  // Runs the inner task, unless it has been destroyed.
  struct Enter {
    using operation_type = Enter;
    bool await_ready() const noexcept { return task->inner_ == nullptr; }
    template <class Promise>
    std::coroutine_handle<> await_suspend(std::coroutine_handle<Promise> at) const noexcept {
      return task->enter(at.promise());
    }
    void await_resume() const noexcept {}
    OwnedTask* task;
  };

  // Ends the wrapper with the outcome of the inner task. Unlike `co_return`, it does not go through
  // the ready queue again, so a wrapper does not change the order in which calls complete.
  struct Return {
    using operation_type = Return;
    bool await_ready() const noexcept { return false; }
    template <class T>
    std::coroutine_handle<> await_suspend(std::coroutine_handle<TaskPromise<T>> at) const {
      TaskPromise<T>& wrapper = at.promise();
      auto* const inner = static_cast<TaskPromise<T>*>(task->inner_);
      if (inner != nullptr && inner->exception) {
        wrapper.exception = inner->exception;
      } else if constexpr (std::is_void_v<T>) {
        if (inner == nullptr) task->warn(*wrapper.fiber);
      } else if (inner == nullptr) {
        wrapper.value.emplace(failure(std::errc::operation_canceled));
      } else {
        wrapper.value.emplace(inner->take());
      }
      return task->leave(wrapper);
    }
    void await_resume() const noexcept {}
    OwnedTask* task;
  };

 private:
  friend class OwnedTasks;
  static std::coroutine_handle<> continue_in(PromiseBase& task) noexcept;
  std::coroutine_handle<> enter(PromiseBase& wrapper) noexcept;
  std::coroutine_handle<> leave(PromiseBase& wrapper) noexcept;
  void warn(const Fiber& fiber) const;
  void link(OwnedTask** place) noexcept;
  void unlink() noexcept;
  void end() noexcept;

  // The pointer to this task in the owner's list. It is null once the object is destroyed, or the
  // wrapper has returned.
  OwnedTask** place_ = nullptr;
  OwnedTask* older_ = nullptr;
  PromiseBase* inner_;  // null once the object has destroyed it
  Logger& log_;
  const char* class_name_;
};

// The tasks that an object has returned. They must end before the rest of the object is destroyed,
// so declare this member last, or call `end_all` first in the destructor.
class OwnedTasks {
 public:
  OwnedTasks(Logger& log, const char* class_name) noexcept : log_(log), class_name_(class_name) {}
  ~OwnedTasks();
  OwnedTasks(const OwnedTasks&) = delete;
  OwnedTasks& operator=(const OwnedTasks&) = delete;

  // `T` is a `Result` or `void`. If `end_all` destroys the task, the result is
  // `operation_canceled`. A task without a result cannot say so, and logs a warning instead.
  template <class T>
  Task<T> own(Task<T> task) {
    return await_owned<T>(OwnedTask(*this, task.release().promise()));
  }
  // Destroys the tasks that have not ended, newest first. It must not be called from within one of
  // them.
  void end_all() noexcept;

 private:
  friend class OwnedTask;
  static constexpr std::uint32_t alive = 0x4f776e73;  // unlikely in memory that has been reused

  template <class T>
  static Task<T> await_owned(OwnedTask task) {
    const OwnedTask::Enter enter{&task};
    co_await enter;
    const OwnedTask::Return outcome{&task};
    co_await outcome;
    std::unreachable();
  }

  // This is no `WaitList`, because released headers that include this one must not gain `Mailbox`.
  OwnedTask* newest_ = nullptr;
  Logger& log_;
  const char* const class_name_;
  // The destructor clears it, to catch most calls of a destroyed object. Without `volatile`, the
  // compiler would remove that store.
  volatile std::uint32_t mark_ = alive;
};

}  // namespace piccolo::detail
