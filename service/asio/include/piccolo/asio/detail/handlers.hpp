#pragma once

// The operations of the bridge together with Asio's handlers.

#include <memory>
#include <system_error>
#include <tuple>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/boost.hpp"
#include "piccolo/asio/detail/internals/scheduler.hpp"
#include "piccolo/asio/detail/operations.hpp"

namespace piccolo::bridge::detail {

using ErrorCode = boost::system::error_code;
using DefaultToken = net::default_completion_token<net::any_io_executor>::type;

inline ErrorCode asio_error(const std::error_code& code) {
  if (!code) return {};
  if (code == Errc::end_of_stream) return net::error::eof;
  if (code == Errc::host_not_found) return net::error::host_not_found;
  if (code == Errc::resolve_again) return net::error::host_not_found_try_again;
  if (code.category() == std::generic_category())
    return {code.value(), boost::system::system_category()};
  return code;
}

inline std::error_code piccolo_error(const ErrorCode& code) {
  if (code == net::error::eof) return Errc::end_of_stream;
  if (code == net::error::host_not_found) return Errc::host_not_found;
  if (code == net::error::host_not_found_try_again) return Errc::resolve_again;
  if (code.category() == boost::system::system_category())
    return {code.value(), std::generic_category()};
  return code;
}

template <class Executor>
net::execution_context& context_of(const Executor& executor) {
  if constexpr (net::execution::is_executor<Executor>::value) {
    return net::query(executor, net::execution::context);
  } else {
    return executor.context();
  }
}

// Null unless it is the context of a bridge.
inline Loop* loop_in(net::execution_context& context) {
  return net::has_service<LoopService>(context) ? &net::use_service<LoopService>(context) : nullptr;
}

inline Loop& required_loop(const net::any_io_executor& executor) {
  Loop* const loop = loop_in(context_of(executor));
  PICCOLO_ASSERT(loop != nullptr, "this needs the executor of a piccolo::bridge::Context");
  return *loop;
}

// What a handler gets after the error code.
struct NoValue {
  std::tuple<> operator()(const Completion& /*of*/) const noexcept { return {}; }
};
struct ByteCount {
  std::tuple<std::size_t> operator()(const Completion& of) const noexcept { return of.value(); }
};

template <class Handler, class Values>
struct HandlerCall {
  void operator()() { call(std::make_index_sequence<std::tuple_size_v<Values>>()); }
  template <std::size_t... index>
  void call(std::index_sequence<index...> /*all*/) {
    std::move(handler)(ErrorCode(error), std::move(std::get<index>(values))...);
  }

  Handler handler;
  ErrorCode error;
  Values values;
};

// An operation with a handler. `Base` is a `Completion`, and `GetValues` is like `NoValue`.
template <class Base, class Handler, class IoExecutor, class GetValues>
class Handled final : public Base {
 public:
  template <class Owner>
  Handled(Owner& owner, Handler& handler, const IoExecutor& executor, GetValues get_values)
      : Base(owner),
        get_values_(std::move(get_values)),
        handler_(std::move(handler)),
        work_(handler_, executor) {
    auto slot = net::get_associated_cancellation_slot(handler_);
    if (slot.is_connected()) slot.template emplace<Canceler>(*this);
  }
  ~Handled() override { this->detach(); }
  Handled(const Handled&) = delete;
  Handled& operator=(const Handled&) = delete;

  void complete() override {
    std::unique_ptr<Handled> self(this);
    auto values = get_values_(static_cast<Base&>(*this));
    HandlerWork<Handler, IoExecutor> work(std::move(work_));
    HandlerCall<Handler, decltype(values)> call{std::move(handler_), asio_error(this->error()),
                                                std::move(values)};
    self.reset();
    work.complete(call, call.handler);
  }

 private:
  GetValues get_values_;
  Handler handler_;
  HandlerWork<Handler, IoExecutor> work_;
};

// Moves from `handler`. The loop owns the result.
template <class Base, class Owner, class Handler, class IoExecutor, class GetValues>
Base& make_handled(Owner& owner, Handler& handler, const IoExecutor& executor, GetValues values) {
  return *new Handled<Base, Handler, IoExecutor, GetValues>(owner, handler, executor,
                                                            std::move(values));
}

template <class T>
class TaskWithResult : public TaskRun {
 public:
  using TaskRun::TaskRun;

  void start_with(Task<Result<T>> task) { start(keep(std::move(task))); }
  static auto take_value(TaskWithResult& of) {
    if (!of.error_ && !of.result_) of.error_ = of.result_.error();
    if constexpr (std::is_void_v<T>) {
      return std::tuple<>();
    } else {
      return std::tuple<T>(of.result_ ? std::move(*of.result_) : T());
    }
  }

 private:
  Task<void> keep(Task<Result<T>> task) { result_ = co_await std::move(task); }

  Result<T> result_ = failure(std::errc::operation_canceled);
};

// Tokens such as `cancel_after` ask an initiation for its executor.
template <class IoExecutor, class Start>
struct Initiation {
  using executor_type = IoExecutor;
  const executor_type& get_executor() const noexcept { return executor; }
  template <class... Arguments>
  void operator()(Arguments&&... arguments) const {
    start(executor, std::forward<Arguments>(arguments)...);
  }

  IoExecutor executor;
  Start start;
};

template <class Signature, class IoExecutor, class Start, class Token, class... Arguments>
auto initiate(const IoExecutor& executor, Start start, Token&& token, Arguments&&... arguments) {
  return net::async_initiate<Token, Signature>(
      Initiation<IoExecutor, Start>{executor, std::move(start)}, token,
      std::forward<Arguments>(arguments)...);
}

template <class Value>
struct SignatureOf {
  using type = void(ErrorCode, Value);
};
template <>
struct SignatureOf<void> {
  using type = void(ErrorCode);
};

template <class T, class Token>
auto initiate_task(const net::any_io_executor& executor, Task<Result<T>> task, Token&& token) {
  const auto start = []<class Handler>(const net::any_io_executor& on, Handler handler,
                                       Task<Result<T>> work) {
    make_handled<TaskWithResult<T>>(required_loop(on), handler, on, &TaskWithResult<T>::take_value)
        .start_with(std::move(work));
  };
  return detail::initiate<typename SignatureOf<T>::type>(
      executor, start, std::forward<Token>(token), std::move(task));
}

}  // namespace piccolo::bridge::detail
