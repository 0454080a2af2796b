#include "piccolo/asio/detail/operations.hpp"

#include <algorithm>
#include <array>
#include <new>
#include <string_view>
#include <utility>

namespace piccolo::bridge::detail {

// ---- timers ----

void TimerWait::start(std::shared_ptr<List> list, TimePoint until) {
  // `ssl::stream` uses waits without an end as locks. Those must not keep a simulation running.
  if (until != TimePoint::max()) loop_.env.clock.arm(*this, std::max(until, loop_.env.clock.now()));
  list_ = std::move(list);
  list_->push(link_);
}

void TimerWait::detach() noexcept {
  if (queued()) loop_.env.clock.disarm(*this);
  if (list_) std::exchange(list_, nullptr)->erase(link_);
}

void TimerWait::cancel() noexcept {
  if (!list_) return;
  detach();
  finish(std::make_error_code(std::errc::operation_canceled));
}

void TimerWait::fire() noexcept {
  detach();
  finish();
}

// ---- sockets ----

SocketState::~SocketState() {
  if (queued()) loop.env.clock.disarm(*this);
  for (Direction* const direction : {&reading_, &writing_}) {
    if (direction->fiber != nullptr) loop.fibers.destroy(*direction->fiber);
    while (const auto* const first = direction->transfers.front()) {
      first->operation->leave();
      first->operation->finish(std::make_error_code(std::errc::operation_canceled));
    }
  }
}

void SocketState::start(Transfer& transfer, bool is_write) {
  Direction& direction = is_write ? writing_ : reading_;
  if (has_expired_) return transfer.finish(std::make_error_code(std::errc::timed_out));
  if (transfer.into.empty() && transfer.from.empty()) return transfer.finish();
  if (direction.fiber == nullptr) direction.fiber = &loop.fibers.spawn(serve(&direction));
  direction.transfers.push(transfer.link_);
  transfer.direction_ = &direction;
  direction.has_transfer.notify();
}

Task<void> SocketState::serve(Direction* direction) {
  for (;;) {
    while (direction->transfers.front() == nullptr) co_await direction->has_transfer.wait();
    Transfer& transfer = *direction->transfers.front()->operation;
    transfer.has_begun_ = true;
    Result<std::size_t> done;
    try {
      if (direction == &writing_) {
        done = co_await stream.write_some(transfer.from);
      } else {
        done = co_await stream.read_some(transfer.into);
      }
    } catch (const std::bad_alloc&) {
      done = failure(std::errc::not_enough_memory);
    }
    if (transfer.aborted_) direction->fiber->retract_cancel();
    if (done && *done == 0) done = failure(Errc::end_of_stream);
    if (!done && transfer.aborted_ && is_canceled(done.error())) done = failure(*transfer.aborted_);
    transfer.leave();
    transfer.finish(done ? std::error_code() : done.error(), done.value_or(0));
  }
}

void SocketState::cancel(std::errc why) noexcept {
  for (const Direction* const direction : {&reading_, &writing_}) {
    for (const auto* each = direction->transfers.front(); each != nullptr;)
      std::exchange(each, each->next)->operation->abort(why);
  }
  ++cancellations_;
  if (user_ != nullptr) user_->request_cancel();
}

void SocketState::set_deadline(TimePoint at) {
  if (queued()) loop.env.clock.disarm(*this);
  has_expired_ = false;
  if (at != TimePoint::max()) loop.env.clock.arm(*this, at);
}

void SocketState::fire() noexcept {
  has_expired_ = true;
  cancel(std::errc::timed_out);
}

Task<Result<void>> SocketState::use(std::shared_ptr<SocketState> socket, Task<Result<void>> task) {
  const std::uint64_t so_far = socket->cancellations_;
  return use_since(so_far, std::move(socket), std::move(task));
}

Task<Result<void>> SocketState::use_since(std::uint64_t cancellations,
                                          std::shared_ptr<SocketState> socket,
                                          Task<Result<void>> task) {
  if (socket->user_ != nullptr) co_return failure(std::errc::connection_already_in_progress);
  if (socket->has_expired_) co_return failure(std::errc::timed_out);
  if (socket->cancellations_ != cancellations) co_return failure(std::errc::operation_canceled);
  const auto forget = [](SocketState* state) { state->user_ = nullptr; };
  const std::unique_ptr<SocketState, decltype(forget)> in_use(socket.get());
  socket->user_ = co_await this_fiber();
  const Result<void> done = co_await std::move(task);
  if (!done && socket->has_expired_) co_return failure(std::errc::timed_out);
  co_return done;
}

Task<Result<void>> SocketState::connect(std::string host, int port) {
  Result<Stream> connected = co_await loop.env.network.connect(host, port);
  if (!connected) co_return failure(connected.error());
  if (user_->cancel_requested()) co_return failure(std::errc::operation_canceled);
  stream = std::move(*connected);
  co_return Result<void>();
}

Task<Result<void>> SocketState::tear_down(bool is_server) {
  if (is_server) static_cast<void>(stream.shutdown_send());  // the read finds an error too
  std::array<std::byte, 1024> ignored{};
  Result<std::size_t> got = 1;
  while (got && *got > 0) got = co_await stream.read_some(ignored);
  stream.close();
  if (!got) co_return failure(got.error());
  co_return Result<void>();
}

// Bytes that the stream has transferred already are still reported.
void Transfer::abort(std::errc why) noexcept {
  if (direction_ == nullptr || aborted_) return;
  if (has_begun_) {
    aborted_ = why;
    return direction_->fiber->request_cancel();
  }
  leave();
  finish(std::make_error_code(why));
}

void Transfer::detach() noexcept {
  if (direction_ == nullptr) return;
  if (has_begun_) loop_.fibers.destroy(*std::exchange(direction_->fiber, nullptr));
  leave();
}

// ---- tasks ----

void TaskRun::start(Task<void> task) { fiber_ = &loop_.fibers.spawn(run(std::move(task))); }

Task<void> TaskRun::run(Task<void> task) {
  std::error_code error;
  try {
    co_await std::move(task);
  } catch (...) {
    loop_.fail(std::current_exception());
    error = std::make_error_code(std::errc::operation_canceled);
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

Task<Result<Stream>> accept(std::shared_ptr<Listener> listener) {
  co_return co_await listener->accept();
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
