// Released permits go straight to the first waiter, so a task that comes later cannot take them
// before that one runs.

#include "piccolo/core/semaphore.hpp"

#include "piccolo/core/changes.hpp"

namespace piccolo {

struct Semaphore::State {
  explicit State(std::size_t permits) noexcept : total(permits), available(permits) {}

  bool try_take(std::size_t count) noexcept {
    if (waiters.front() != nullptr || count > available) return false;
    available -= count;
    return true;
  }
  void give_back(std::size_t count) noexcept;

  const std::size_t total;
  std::size_t available;
  detail::WaitList<Waiter> waiters;
};

// A place in the line. It gives its permits back if its task ends before it has taken them.
class Semaphore::Waiter {
 public:
  enum class Phase : std::uint8_t { waiting, granted, taken };

  Waiter(State& state, std::size_t permits) noexcept : count(permits), state_(state) {
    state_.waiters.push(*this);
  }
  ~Waiter() {
    if (phase == Phase::waiting) state_.waiters.erase(*this);
    state_.give_back(phase == Phase::granted ? count : 0);  // the next one may need fewer
  }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  const std::size_t count;
  Phase phase = Phase::waiting;
  Changes turn;
  Waiter* previous = nullptr;
  Waiter* next = nullptr;

 private:
  State& state_;
};

void Semaphore::State::give_back(std::size_t count) noexcept {
  available += count;
  PICCOLO_ASSERT(available <= total, "a permit was released twice");
  while (waiters.front() != nullptr && waiters.front()->count <= available) {
    Waiter& first = *waiters.pop();
    available -= first.count;
    first.phase = Waiter::Phase::granted;
    first.turn.notify();
  }
}

Semaphore::Permit::Permit(std::shared_ptr<State> state, std::size_t count) noexcept
    : state_(std::move(state)), count_(count) {}

Semaphore::Permit::Permit(Permit&& other) noexcept = default;

Semaphore::Permit& Semaphore::Permit::operator=(Permit&& other) noexcept {
  if (this == &other) return *this;
  release();
  state_ = std::move(other.state_);
  count_ = other.count_;
  return *this;
}

Semaphore::Permit::~Permit() { release(); }

void Semaphore::Permit::release() noexcept {
  if (const std::shared_ptr<State> state = std::exchange(state_, nullptr)) state->give_back(count_);
}

Semaphore::Semaphore(std::size_t permits) : state_(std::make_shared<State>(permits)) {}

Semaphore::~Semaphore() = default;

Task<Result<Semaphore::Permit>> Semaphore::acquire(std::size_t count) {
  return wait_for(state_, count);
}

Task<Result<Semaphore::Permit>> Semaphore::wait_for(std::shared_ptr<State> state,
                                                    std::size_t count) {
  Fiber* const fiber = co_await this_fiber();
  if (fiber->gives_up()) co_return failure(std::errc::operation_canceled);
  if (count > state->total) co_return failure(std::errc::invalid_argument);
  if (!state->try_take(count)) {
    Waiter waiter(*state, count);
    const Result<void> waited = co_await waiter.turn.wait();
    if (!waited) co_return failure(waited.error());
    waiter.phase = Waiter::Phase::taken;
  }
  std::optional<Permit> permit = Permit(state, count);
  if (fiber->is_held()) {
    const Result<void> turn = co_await detail::Turn(permit);
    if (!turn) co_return failure(turn.error());
  }
  fiber->took_effect();
  co_return std::move(*permit);
}

std::optional<Semaphore::Permit> Semaphore::try_acquire(std::size_t count) noexcept {
  if (!state_->try_take(count)) return std::nullopt;
  return Permit(state_, count);
}

std::size_t Semaphore::available() const noexcept { return state_->available; }

}  // namespace piccolo
