#pragma once

// `asio::steady_timer` on `Env::clock`, because Asio's own would start a thread that waits for the
// real clock. `ssl::stream` and Beast's WebSocket contain one. With the executor of an
// `io_context`, it forwards to Asio's own.

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/handlers.hpp"

namespace piccolo::bridge {

// The clock of `asio::steady_timer`: in a handler of a bridge, that of its `Env`.
struct Clock : std::chrono::steady_clock {
  static time_point now() noexcept {
    const detail::Loop* const loop = detail::Loop::current();
    return loop != nullptr ? time_point(loop->env.clock.now().time_since_epoch())
                           : steady_clock::now();
  }
};

namespace detail {

// Selects Asio's own template.
struct RealWaitTraits : net::wait_traits<std::chrono::steady_clock> {};

}  // namespace detail
}  // namespace piccolo::bridge

template <class Executor>
class boost::asio::basic_waitable_timer<
    std::chrono::steady_clock, boost::asio::wait_traits<std::chrono::steady_clock>, Executor> {
 public:
  using executor_type = Executor;
  using clock_type = piccolo::bridge::Clock;
  using duration = clock_type::duration;
  using time_point = clock_type::time_point;
  using traits_type = wait_traits<std::chrono::steady_clock>;
  template <class Other>
  struct rebind_executor {  // NOLINT(readability-identifier-naming): Asio's name
    using other = basic_waitable_timer<std::chrono::steady_clock, traits_type, Other>;
  };

  explicit basic_waitable_timer(const executor_type& executor)
      : executor_(executor), loop_(piccolo::bridge::detail::loop_of(executor)) {
    if (loop_ == nullptr) real_.emplace(executor);
  }
  basic_waitable_timer(const executor_type& executor, const time_point& at)
      : basic_waitable_timer(executor) {
    expires_at(at);
  }
  basic_waitable_timer(const executor_type& executor, const duration& after)
      : basic_waitable_timer(executor) {
    expires_after(after);
  }
  template <std::derived_from<execution_context> Context, class... Expiry>
  explicit basic_waitable_timer(Context& context, const Expiry&... expiry)
      : basic_waitable_timer(executor_type(context.get_executor()), expiry...) {}

  basic_waitable_timer(basic_waitable_timer&&) noexcept = default;
  template <std::convertible_to<Executor> Other>
  // NOLINTNEXTLINE(google-explicit-constructor): as Asio's, for `as_default_on`
  basic_waitable_timer(basic_waitable_timer<std::chrono::steady_clock, traits_type, Other>&& other)
      : executor_(std::move(other.executor_)),
        loop_(other.loop_),
        expiry_(other.expiry_),
        waits_(std::move(other.waits_)) {
    if (other.real_) real_.emplace(std::move(*other.real_));
  }
  basic_waitable_timer& operator=(basic_waitable_timer&& other) noexcept {
    if (this == &other) return *this;
    std::destroy_at(this);
    return *std::construct_at(this, std::move(other));
  }
  basic_waitable_timer(const basic_waitable_timer&) = delete;
  basic_waitable_timer& operator=(const basic_waitable_timer&) = delete;
  ~basic_waitable_timer() { cancel_waits(SIZE_MAX); }

  const executor_type& get_executor() const noexcept { return executor_; }
  time_point expiry() const { return real_ ? real_->expiry() : expiry_; }
  std::size_t expires_at(const time_point& at) {
    expiry_ = at;
    return real_ ? real_->expires_at(at) : cancel();
  }
  std::size_t expires_after(const duration& after) {
    if (real_) return real_->expires_after(after);
    return expires_at(
        time_point(piccolo::saturating_add(loop_->env.clock.now(), after).time_since_epoch()));
  }
  std::size_t cancel() { return real_ ? real_->cancel() : cancel_waits(SIZE_MAX); }
  std::size_t cancel_one() { return real_ ? real_->cancel_one() : cancel_waits(1); }
#if BOOST_VERSION < 108700  // which has removed these
  std::size_t expires_from_now(const duration& after) { return expires_after(after); }
  std::size_t cancel(boost::system::error_code& error) {
    error.clear();
    return cancel();
  }
#endif

  void wait() {
    PICCOLO_ASSERT(real_, "a timer of piccolo::bridge cannot block: use `async_wait`");
    real_->wait();
  }
  void wait(boost::system::error_code& error) {
    error.clear();
    wait();
  }
  template <class Token = default_completion_token<Executor>::type>
  auto async_wait(Token&& token = Token()) {
    namespace own = piccolo::bridge::detail;
    const auto start = [this]<class Handler>(const Executor& executor, Handler handler) {
      if (real_) return static_cast<void>(real_->async_wait(std::move(handler)));
      if (!waits_) waits_ = std::make_shared<own::TimerWait::List>();
      auto* const added =
          new own::Handled<own::TimerWait, Handler, Executor>(*loop_, std::move(handler), executor);
      added->start(waits_, piccolo::TimePoint(expiry_.time_since_epoch()));
    };
    return own::initiate<void(boost::system::error_code)>(executor_, start,
                                                          std::forward<Token>(token));
  }

 private:
  template <class, class, class>
  friend class basic_waitable_timer;
  using Real = basic_waitable_timer<std::chrono::steady_clock,
                                    piccolo::bridge::detail::RealWaitTraits, Executor>;

  std::size_t cancel_waits(std::size_t most) noexcept {
    std::size_t count = 0;
    for (; count < most && waits_ && waits_->front() != nullptr; ++count)
      waits_->front()->operation->cancel();
    return count;
  }

  executor_type executor_;
  piccolo::bridge::detail::Loop* loop_;
  std::optional<Real> real_;
  time_point expiry_;
  std::shared_ptr<piccolo::bridge::detail::TimerWait::List> waits_;
};
