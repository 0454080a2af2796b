#include "piccolo/asio/detail/operations.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace piccolo::bridge::detail {

// ---- timers ----

// NOLINTNEXTLINE(readability-make-member-function-const): the waits leave it
std::size_t TimerWaits::cancel(std::size_t most) noexcept {
  std::size_t count = 0;
  for (; count < most && front() != nullptr; ++count) front()->operation->cancel();
  return count;
}

void TimerWait::start(TimerWaits& list) {
  // `ssl::stream` uses waits without an end as locks. Those must not keep a simulation running.
  if (const TimePoint until = next_check(); until != TimePoint::max())
    loop_.env.clock.arm(*this, std::max(until, loop_.env.clock.now()));
  list_ = &list;
  list.push(link_);
}

void TimerWait::detach() noexcept {
  if (queued()) loop_.env.clock.disarm(*this);
  if (list_ != nullptr) std::exchange(list_, nullptr)->erase(link_);
}

void TimerWait::end(std::error_code error, std::size_t number) noexcept {
  if (list_ == nullptr) return;
  detach();
  finish(error, number);
}

void TimerWait::fire() noexcept {
  const TimePoint now = loop_.env.clock.now();
  const TimePoint until = next_check();
  if (until > now) return loop_.env.clock.arm(*this, until);
  // As in Asio, all waits of a timer end together, oldest first.
  const TimerWaits& all = *list_;
  while (const auto* const first = all.front()) first->operation->end({});
}

// ---- signals ----

std::error_code SignalState::set(int number, bool is_member) {
  if (number <= 0 || number >= NSIG || (is_member && (number == SIGKILL || number == SIGSTOP)))
    return std::make_error_code(std::errc::invalid_argument);
  members_[static_cast<std::size_t>(number)] = is_member;
  if (members_[SIGHUP] && !forwarder_ && loop.env.workers != nullptr) {
    piccolo::detail::Reloads& reloads = loop.env.workers->ask_for_reloads();
    forwarder_.emplace(loop.env.executor, site_hash("signals"))
        .spawn(forward_reloads(&reloads, reloads.count));
  }
  return {};
}

Task<void> SignalState::forward_reloads(piccolo::detail::Reloads* reloads, std::uint64_t seen) {
  for (Result<void> waited; waited;) {
    if (std::exchange(seen, reloads->count) != reloads->count) deliver(SIGHUP);
    waited = co_await reloads->arrived.wait();
  }
}

void SignalState::require_known_signal() const {
  if (members_.any() && !members_[SIGTERM] && !members_[SIGINT] && !members_[SIGHUP])
    loop.refuse("get other signals than SIGTERM, SIGINT and SIGHUP", "remove this `signal_set`");
}

void SignalState::start(TimerWait& wait) {
  wait.start(waits_);
  for (std::size_t number = 1; number < undelivered_.size(); ++number) {
    if (!undelivered_[number]) continue;
    undelivered_[number] = false;
    return wait.end({}, number);
  }
}

void SignalState::release() noexcept {
  cancel();
  forwarder_.reset();
}

bool SignalState::deliver(std::size_t number) noexcept {
  if (!members_[number]) return false;
  if (waits_.front() == nullptr) undelivered_[number] = true;
  while (const auto* const first = waits_.front()) first->operation->end({}, number);
  return true;
}

bool SignalState::signal_stop() noexcept { return deliver(SIGTERM) || deliver(SIGINT); }

// ---- sockets ----

void TimedSocket::disarm() noexcept {
  if (queued()) loop.env.clock.disarm(*this);
}

void TimedSocket::release() noexcept {
  disarm();
  SocketState::release();
}

void TimedSocket::cancel_all(std::errc why) noexcept {
  cancel(why);
  ++cancellations_;
  if (user_ != nullptr) user_->request_cancel();
}

void TimedSocket::set_deadline(TimePoint at) {
  disarm();
  has_expired_ = false;
  if (at != TimePoint::max()) loop.env.clock.arm(*this, at);
}

void TimedSocket::fire() noexcept {
  has_expired_ = true;
  cancel_all(std::errc::timed_out);
}

Task<Result<void>> TimedSocket::use(std::shared_ptr<TimedSocket> socket, Task<Result<void>> task) {
  const std::uint64_t so_far = socket->cancellations_;
  return use_since(so_far, std::move(socket), std::move(task));
}

Task<Result<void>> TimedSocket::use_since(std::uint64_t cancellations,
                                          std::shared_ptr<TimedSocket> socket,
                                          Task<Result<void>> task) {
  if (socket->user_ != nullptr) co_return failure(std::errc::connection_already_in_progress);
  if (socket->has_expired_) co_return failure(std::errc::timed_out);
  if (socket->cancellations_ != cancellations) co_return failure(std::errc::operation_canceled);
  const auto forget = [](TimedSocket* state) { state->user_ = nullptr; };
  const std::unique_ptr<TimedSocket, decltype(forget)> in_use(socket.get());
  socket->user_ = co_await this_fiber();
  const Result<void> done = co_await std::move(task);
  if (!done && socket->has_expired_) co_return failure(std::errc::timed_out);
  co_return done;
}

Task<Result<void>> TimedSocket::connect(std::string host, int port) {
  Result<Stream> connected = co_await loop.env.network.connect(host, port);
  if (!connected) co_return failure(connected.error());
  if (user_->gives_up()) co_return failure(std::errc::operation_canceled);
  stream = std::move(*connected);
  co_return Result<void>();
}

Task<Result<void>> TimedSocket::tear_down(bool is_server) {
  if (is_server) static_cast<void>(stream.shutdown_send());  // the read finds an error too
  std::array<std::byte, 1024> ignored{};
  Result<std::size_t> got = 1;
  while (got && *got > 0) got = co_await stream.read_some(ignored);
  stream.close();
  if (!got) co_return failure(got.error());
  co_return Result<void>();
}

// ---- tasks ----

void TaskRun::start(Task<void> task) { fiber_ = &loop_.fibers.spawn(run(std::move(task))); }

Task<void> TaskRun::run(Task<void> task) {
  std::error_code error;
  try {
    co_await std::move(task);
  } catch (...) {
    error = loop_.store_exception();
  }
  fiber_ = nullptr;
  finish(error);
}

void TaskRun::cancel() noexcept {
  if (fiber_ != nullptr) fiber_->request_cancel();
}

void TaskRun::detach() noexcept {
  if (fiber_ != nullptr) loop_.fibers.destroy(*std::exchange(fiber_, nullptr));
}

// In each of these libraries, error 1 is the end of the stream.
bool is_usual_end(const std::error_code& error) noexcept {
  const std::string_view library = error.category().name();
  const bool is_of_library =
      library == "beast.http" || library == "boost.beast.websocket" || library == "asio.ssl.stream";
  return (is_of_library && error.value() == 1) || error == Errc::end_of_stream ||
         is_canceled(error) || error == std::errc::connection_reset ||
         error == std::errc::broken_pipe || error == std::errc::timed_out;
}

}  // namespace piccolo::bridge::detail
