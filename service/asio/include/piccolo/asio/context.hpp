#pragma once

// An execution context of Asio on an `Env`, and the ways between tasks and Asio's operations.

#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/handlers.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::bridge {
namespace detail {

// A `system_error` becomes the result, and other exceptions are rethrown.
inline std::error_code error_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const net::multiple_exceptions& all) {  // from `a || b`
    return error_of(all.first_exception());
  } catch (const boost::system::system_error& error) {
    return piccolo_error(error.code());
  }
}

template <class T>
struct Spawned final : Run, std::enable_shared_from_this<Spawned<T>> {
  explicit Spawned(Executor on) noexcept : executor(on) {}
  void cancel() override {
    executor.execute([self = this->shared_from_this()] {
      if (!self->has_ended) self->signal.emit(net::cancellation_type::terminal);
    });
  }

  Executor executor;
  net::cancellation_signal signal;
  std::exception_ptr thrown;
  Result<T> result = failure(std::errc::operation_canceled);
};

template <class T>
net::awaitable<void> keep_value(net::awaitable<T> work, std::shared_ptr<Spawned<T>> spawned) {
  if constexpr (std::is_void_v<T>) {
    co_await std::move(work);
    spawned->result = Result<T>();
  } else {
    T value = co_await std::move(work);
    spawned->result.emplace(std::move(value));
  }
}

}  // namespace detail

// Use it where code has an `io_context`. It needs no thread or descriptor, and only its own thread
// may use it. Handlers run one at a time, in the order in which they became ready, and only while a
// task awaits `run`. Destroying it destroys the handlers that are left.
class Context : public boost::asio::execution_context {
 public:
  using executor_type = detail::Executor;

  explicit Context(Env& env) : loop_(env) {
    boost::asio::use_service<detail::LoopService>(*this).loop = &loop_;
  }
  ~Context() {
    loop_.clear();
    shutdown();
    loop_.clear();
    destroy();
  }
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  executor_type get_executor() noexcept { return {*this, loop_}; }

  // Runs a coroutine of Asio to its end. Several tasks may do so at once. Canceling the task, as
  // `with_timeout` does, cancels the coroutine and waits for it. A `system_error` of the coroutine
  // becomes the result. Its other exceptions are rethrown, and so are those of other
  // handlers, after the coroutine is canceled. If the task is destroyed, as by a crash, so are all
  // handlers of the context.
  template <class T>
  Task<Result<T>> run(boost::asio::awaitable<T> work) {
    const auto spawned = std::make_shared<detail::Spawned<T>>(get_executor());
    const auto ended = [spawned](const std::exception_ptr& thrown) {
      spawned->thrown = thrown;
      spawned->has_ended = true;
      spawned->changed.notify();
    };
    boost::asio::co_spawn(get_executor(), detail::keep_value(std::move(work), spawned),
                          boost::asio::bind_cancellation_slot(spawned->signal.slot(), ended));
    co_await loop_.call_handlers(spawned);
    if (spawned->thrown) co_return failure(detail::error_of(spawned->thrown));
    co_return std::move(spawned->result);
  }
  // For code with callbacks: calls handlers until the task is canceled, even if there are none.
  // While it runs, it gets the exceptions of handlers.
  Task<void> run() { return loop_.call_handlers(nullptr); }

 private:
  detail::Loop loop_;
};

// `Context::run` with a context of its own. The coroutine gets the executor with
// `co_await asio::this_coro::executor`.
template <class T>
Task<Result<T>> run(Env& env, boost::asio::awaitable<T> work) {
  Context context(env);
  co_return co_await context.run(std::move(work));
}

// The other way: a task or operation of Piccolo that gives a `Result<T>`, as an operation of Asio
// with the signature `void(error_code, T)`. It supports cancellation.
//
//   const auto reply = co_await bridge::async_run(executor, peer.call(get, 1s), use_awaitable);
template <class Awaitable, class Token>
auto async_run(const boost::asio::any_io_executor& executor, Awaitable work, Token&& token) {
  static_assert(
      requires { requires piccolo::detail::CanFail<piccolo::detail::Awaited<Awaitable>>; },
      "async_run needs a Task or operation that gives a Result: wrap others in `with_timeout`");
  using T = piccolo::detail::Awaited<Awaitable>::value_type;
  return detail::initiate_task<T>(executor, piccolo::detail::as_task(std::move(work)),
                                  std::forward<Token>(token));
}

}  // namespace piccolo::bridge
