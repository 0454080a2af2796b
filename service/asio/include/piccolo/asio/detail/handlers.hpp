#pragma once

// The executor of the bridge, and its operations together with Asio's handlers.

#include <memory>
#include <system_error>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/boost.hpp"
#include "piccolo/asio/detail/operations.hpp"

namespace piccolo::bridge::detail {

namespace net = boost::asio;
using ErrorCode = boost::system::error_code;
using DefaultToken = net::default_completion_token<net::any_io_executor>::type;

inline ErrorCode asio_error(const std::error_code& code) {
  if (!code) return {};
  if (code == Errc::end_of_stream) return net::error::eof;
  if (code == Errc::host_not_found) return net::error::host_not_found;
  if (code.category() == std::generic_category())
    return {code.value(), boost::system::system_category()};
  return code;
}

inline std::error_code piccolo_error(const ErrorCode& code) {
  if (code == net::error::eof) return Errc::end_of_stream;
  if (code == net::error::host_not_found) return Errc::host_not_found;
  if (code.category() == boost::system::system_category())
    return {code.value(), std::generic_category()};
  return code;
}

// Tells the context of a bridge from others.
class LoopService final : public net::execution_context::service {
 public:
  using key_type = LoopService;
  static inline net::execution_context::id id;  // NOLINT(det-static): only its address counts

  explicit LoopService(net::execution_context& context) : service(context) {}

  Loop* loop = nullptr;

 private:
  void shutdown() override {}
};

// Null unless the executor is that of a bridge, or a strand on it.
template <class Executor>
Loop* loop_of(const Executor& executor) {
  net::execution_context& context = net::query(executor, net::execution::context);
  return net::has_service<LoopService>(context) ? net::use_service<LoopService>(context).loop
                                                : nullptr;
}

inline Loop& required_loop(const net::any_io_executor& executor) {
  Loop* const loop = loop_of(executor);
  PICCOLO_ASSERT(loop != nullptr, "this needs the executor of a piccolo::bridge::Context");
  return *loop;
}

template <class Function>
class Posted final : public Completion {
 public:
  Posted(Loop& loop, Function function) : Completion(loop), function_(std::move(function)) {}
  void complete() override {
    std::unique_ptr<Posted> self(this);
    Function function = std::move(function_);
    self.reset();
    function();
  }

 private:
  Function function_;
};

class Executor {
 public:
  Executor(net::execution_context& context, Loop& loop) noexcept
      : context_(&context), loop_(&loop) {}

  net::execution_context& query(net::execution::context_t) const noexcept { return *context_; }
  static constexpr auto query(net::execution::blocking_t) noexcept {
    return net::execution::blocking_t::never;
  }
  Executor require(net::execution::blocking_t::never_t) const noexcept { return *this; }
  template <class Function>
  void execute(Function function) const {
    (new Posted<Function>(*loop_, std::move(function)))->finish();
  }
  bool operator==(const Executor&) const noexcept = default;

 private:
  net::execution_context* context_;
  Loop* loop_;
};

// Calls the handler on its executor: at once, unless that is a strand or foreign.
template <class Handler, class IoExecutor, class... Results>
void deliver(Handler handler, const IoExecutor& fallback, Results... results) {
  const auto executor = net::get_associated_executor(handler, fallback);
  bool is_own = std::is_same_v<decltype(executor), const Executor>;
  if constexpr (requires { executor.target_type(); })
    is_own = executor.target_type() == typeid(Executor);
  if (is_own) return static_cast<void>(std::move(handler)(std::move(results)...));
  net::dispatch(executor, [called = std::move(handler), ... each = std::move(results)]() mutable {
    std::move(called)(std::move(each)...);
  });
}

// An operation with a handler. `Base` is a `TimerWait` or a `Transfer`.
template <class Base, class Handler, class IoExecutor>
class Handled final : public Base {
 public:
  Handled(Loop& loop, Handler handler, IoExecutor executor)
      : Base(loop), handler_(std::move(handler)), executor_(std::move(executor)) {
    auto slot = net::get_associated_cancellation_slot(handler_);
    if (slot.is_connected()) slot.template emplace<Canceler>(*this);
  }
  ~Handled() override { this->detach(); }
  Handled(const Handled&) = delete;
  Handled& operator=(const Handled&) = delete;

  void complete() override {
    std::unique_ptr<Handled> self(this);
    const ErrorCode error = asio_error(this->error_);
    [[maybe_unused]] const std::size_t bytes = this->bytes_;
    Handler handler = std::move(handler_);
    const IoExecutor executor = std::move(executor_);
    self.reset();
    if constexpr (std::is_same_v<Base, Transfer>) {
      detail::deliver(std::move(handler), executor, error, bytes);
    } else {
      detail::deliver(std::move(handler), executor, error);
    }
  }

 private:
  Handler handler_;
  IoExecutor executor_;
};

// `Value` is what the handler gets besides the error: `T`, or something made of the executor and
// it.
template <class T, class Value, class Handler>
class HandledTask final : public TaskRun {
 public:
  HandledTask(Loop& loop, Handler handler, net::any_io_executor executor, Task<Result<T>> task)
      : TaskRun(loop), handler_(std::move(handler)), executor_(std::move(executor)) {
    auto slot = net::get_associated_cancellation_slot(handler_);
    if (slot.is_connected()) slot.template emplace<Canceler>(*this);
    start(keep(std::move(task)));
  }
  ~HandledTask() override { detach(); }
  HandledTask(const HandledTask&) = delete;
  HandledTask& operator=(const HandledTask&) = delete;

  void complete() override {
    std::unique_ptr<HandledTask> self(this);
    Result<T> result = std::move(result_);
    Handler handler = std::move(handler_);
    const net::any_io_executor executor = std::move(executor_);
    self.reset();
    const ErrorCode error = result ? ErrorCode() : asio_error(result.error());
    if constexpr (std::is_void_v<T>) {
      detail::deliver(std::move(handler), executor, error);
    } else if constexpr (std::is_same_v<T, Value>) {
      detail::deliver(std::move(handler), executor, error, result ? std::move(*result) : T());
    } else {
      detail::deliver(std::move(handler), executor, error,
                      Value(executor, result ? std::move(*result) : T()));
    }
  }

 private:
  Task<void> keep(Task<Result<T>> task) { result_ = co_await std::move(task); }

  Handler handler_;
  net::any_io_executor executor_;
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

template <class Value, class T, class Token>
auto initiate_task(const net::any_io_executor& executor, Task<Result<T>> task, Token&& token) {
  const auto start = []<class Handler>(const net::any_io_executor& on, Handler handler,
                                       Task<Result<T>> work) {
    new HandledTask<T, Value, Handler>(required_loop(on), std::move(handler), on, std::move(work));
  };
  return detail::initiate<typename SignatureOf<Value>::type>(
      executor, start, std::forward<Token>(token), std::move(task));
}

}  // namespace piccolo::bridge::detail
