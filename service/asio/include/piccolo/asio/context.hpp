#pragma once

// An `io_context` on an `Env`, and the ways between tasks and Asio's operations.

#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/handlers.hpp"
#include "piccolo/asio/detail/internals/io_objects.hpp"
#include "piccolo/core/detail/owned_tasks.hpp"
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
concept OtherIoContext = !std::is_base_of_v<net::io_context, T> && requires(T& context) {
  typename T::executor_type;
  context.poll_one();
  context.restart();
};

template <class T>
struct Spawned final : Run {
  void cancel() override { signal.emit(net::cancellation_type::terminal); }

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

// An `io_context` whose sockets, resolvers, timers and signal sets are those of an `Env`. It needs
// no thread or descriptor, and only its own thread may use it. Handlers run one at a time, in the
// order in which they became ready, and only while a task awaits one of the functions below.
// Destroying it ends those tasks, destroys the handlers that are left, and closes all its sockets.
//
// What an `Env` cannot do, such as a blocking read, throws a `logic_error` that names the cure, and
// `run` rethrows that too. The `run` and `poll` of the base class abort with a message. Unix and
// raw sockets, descriptors and pipes work in production, where a thread waits for them, but a
// simulation refuses them in that way.
//
// If all tasks that run it are canceled, and a `signal_set` has SIGTERM or SIGINT, it gets that
// signal instead. The tasks then go on until their work ends. `stop()` ends them at once.
class Context : public boost::asio::io_context {
 public:
  explicit Context(Env& env)
      : loop_(detail::LoopService::add_to(*this, env)), tasks_(env.log, "bridge::Context") {}
  ~Context() {
    tasks_.end_all();
    loop_.close();
  }
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  // Runs a coroutine of Asio to its end. Several tasks may do so at once. Canceling the task, as
  // `with_timeout` does, cancels the coroutine, and waits for it. If it catches that, it has two
  // seconds to clean up, and is then canceled again until it ends. A `system_error` of the
  // coroutine becomes the result. Its other exceptions are rethrown, and so are those of other
  // handlers, after the coroutine is canceled. If the task is destroyed, as by a crash, or the
  // context is stopped, all handlers of the context are destroyed.
  template <class T>
  Task<Result<T>> run(boost::asio::awaitable<T> coroutine) {
    return tasks_.own(run_coroutine(std::move(coroutine)));
  }
  // For code with callbacks: calls handlers until the task is canceled, even if there are none.
  // While it runs, it gets the exceptions of handlers.
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): that one cannot work
  Task<void> run() { return tasks_.own(loop_.call_handlers(nullptr)); }
  // The same, but it also ends when there is no more work, as `io_context::run` does.
  Task<void> run_until_done() { return tasks_.own(loop_.call_handlers(nullptr, true)); }

  // This conversion only explains why the `io_context` of standalone Asio does not fit.
  template <detail::OtherIoContext Other>
  operator Other&() {  // NOLINT(google-explicit-constructor)
    static_assert(sizeof(Other) == 0,
                  "the bridge needs Boost.Asio: run code for standalone Asio unchanged as a "
                  "`posix::function_node`, which docs/start/threaded-server.md explains");
    std::unreachable();
  }

 private:
  template <class T>
  Task<Result<T>> run_coroutine(boost::asio::awaitable<T> coroutine) {
    const auto spawned = std::make_shared<detail::Spawned<T>>();
    // If the start of an operation throws, Asio destroys this handler without calling it.
    const auto end = [spawned](detail::Run* /*same*/) {
      spawned->has_ended = true;
      spawned->changed.notify();
    };
    auto ended = [guard = std::shared_ptr<detail::Spawned<T>>(spawned.get(), end)](
                     const std::exception_ptr& thrown) { guard->thrown = thrown; };
    boost::asio::co_spawn(
        get_executor(), detail::keep_value(std::move(coroutine), spawned),
        boost::asio::bind_cancellation_slot(spawned->signal.slot(), std::move(ended)));
    co_await loop_.call_handlers(spawned);
    if (spawned->thrown) {
      spawned->result = failure(detail::error_of(spawned->thrown));
      loop_.rethrow_if_stored(spawned->result.error());
    }
    loop_.rethrow_if_ignored();
    co_return std::move(spawned->result);
  }

  detail::Loop& loop_;
  piccolo::detail::OwnedTasks tasks_;
};

// `Context::run` with a context of its own. The coroutine gets the executor with
// `co_await asio::this_coro::executor`.
template <class T>
Task<Result<T>> run(Env& env, boost::asio::awaitable<T> work) {
  Context context(env);
  co_return co_await context.run(std::move(work));
}

// The other way: a task or operation of Piccolo that gives a `Result<T>`, as an operation of Asio
// with the signature `void(error_code, T)`. It supports cancellation. If the task throws, the
// handler gets an error code. `Context::run()` rethrows the exception; without one, it is logged,
// and rethrown by the `run` of a coroutine that ends with that code, or else by the last `run` to
// end.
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
