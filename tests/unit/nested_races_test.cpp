// Random trees of `race`, `with_timeout` and `with_grace`. However they are nested, a value that a
// single call has taken reaches the root.

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "catch.hpp"
#include "manual_world.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::test::nested_races {
namespace {

using namespace std::chrono_literals;

// Each task returns the value that it has received, or 0.
Task<int> receive(Mailbox<int>& box) {
  const Result<int> value = co_await box.receive();
  co_return value.value_or(0);
}

Task<int> receive_later(Clock& clock, Duration delay, Mailbox<int>& box) {
  const Result<void> slept = co_await clock.sleep_for(delay);
  if (!slept) co_return 0;
  co_return co_await receive(box);
}

Task<int> sleep(Clock& clock, Duration delay) {
  co_await clock.sleep_for(delay);
  co_return 0;
}

Task<int> discard_all(Mailbox<int>& box) {
  for (;;) {
    const Result<int> value = co_await box.receive();
    if (!value) co_return 0;
  }
}

Task<int> either(Executor& executor, Task<int> first, Task<int> second) {
  const auto won = co_await race(executor, std::move(first), std::move(second));
  co_return std::visit([](int value) { return value; }, won);
}

Task<int> value_or_zero(Task<Result<int>> task) {
  const Result<int> value = co_await std::move(task);
  co_return value.value_or(0);
}

class Trial {
 public:
  explicit Trial(std::uint64_t seed) : random_(seed), world_(ReadyOrder::random, seed) {}

  void run() {
    std::optional<int> result;
    world_.spawn(test::detail::keep_result(make_race(3), &result));
    // Several things can happen before any task runs, as on a busy event loop.
    while (sent_ < boxes_.size()) {
      switch (random_.below(4)) {
        case 0:
          send();
          break;
        case 1:
          world_.executor.run_one();
          break;
        case 2:
          world_.settle();
          break;
        default:
          if (world_.clock.armed() > 0) world_.clock.fire_next();
      }
    }
    world_.settle();
    noise_.close();
    world_.drain();
    INFO(text_);
    REQUIRE(result.has_value());
    for (int value = 1; const Mailbox<int>& box : boxes_) {
      INFO("the value " << value << ", and the result " << *result);
      REQUIRE((box.size() == 0) == (value == *result));
      ++value;
    }
  }

 private:
  void send() {
    if (random_.chance(1, 2)) {
      noise_.try_send(0);
    } else {
      boxes_[sent_].try_send(static_cast<int>(sent_ + 1));
      ++sent_;
    }
  }

  Duration delay() {
    const std::uint64_t seconds = random_.below(4);
    text_ += std::to_string(seconds) + "s ";
    return std::chrono::seconds(seconds);
  }

  Task<int> make_race(int depth) {
    text_ += "race ";
    Task<int> first = make(depth - 1);
    return either(world_.executor, std::move(first), make(depth - 1));
  }

  Task<int> make(int depth) {
    switch (random_.below(depth < 0 ? 4 : 10)) {
      case 0:
        text_ += "receive ";
        return receive(boxes_.emplace_back(1));
      case 1:
        text_ += "receive_later ";
        return receive_later(world_.clock, delay(), boxes_.emplace_back(1));
      case 2:
        text_ += "sleep ";
        return sleep(world_.clock, delay());
      case 3:
        text_ += "discard_all ";
        return discard_all(noise_);
      case 4: {
        text_ += "with_timeout ";
        const Duration limit = delay();
        return value_or_zero(with_timeout(world_.clock, limit, make(depth - 1)));
      }
      case 5:
      case 6: {
        text_ += "with_grace ";
        const Duration grace = delay();
        return value_or_zero(with_grace(world_.clock, grace, make(depth - 1)));
      }
      default:
        return make_race(depth);
    }
  }

  Draws random_;
  std::deque<Mailbox<int>> boxes_;  // each gets one value: its position, counted from 1
  std::size_t sent_ = 0;
  Mailbox<int> noise_{1};
  std::string text_;  // the tree, in prefix notation
  ManualWorld world_;
};

TEST_CASE("race: in any nesting, the value of a single call reaches the root or stays") {
  for (std::uint64_t seed = 1; seed <= 10'000; ++seed) {
    INFO("seed " << seed);
    Trial(seed).run();
  }
}

}  // namespace
}  // namespace piccolo::test::nested_races
