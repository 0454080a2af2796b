// Functions that programs wrote for themselves before Piccolo had such overloads. Theirs must win.

#include <concepts>
#include <utility>

#include "piccolo/core/race.hpp"
#include "piccolo/core/with_timeout.hpp"

using namespace piccolo;

struct Own {};
Executor& executor();
Clock& some_clock();
Task<int> number();
Task<void> nothing();

template <class T>
constexpr bool can_dereference = requires(T value) { *value; };
template <class T>
constexpr bool can_negate = requires(T value) { !value; };
static_assert(!can_dereference<Task<Result<int>>> && !can_negate<Task<Result<int>>>);
static_assert(!std::constructible_from<bool, Task<void>>);

namespace own_operators {
template <class T>
Own operator*(const Task<T>&);
template <class T>
Own operator!(const Task<T>&);
static_assert(std::same_as<decltype(*number()), Own> && std::same_as<decltype(!number()), Own>);
}  // namespace own_operators

namespace many_tasks {
template <class... T>
Own race(Executor&, Task<T>...);
static_assert(std::same_as<decltype(race(executor(), number(), number(), number())), Own>);
static_assert(!std::same_as<decltype(race(executor(), number(), number())), Own>);
}  // namespace many_tasks

namespace two_operations {
template <class A, class B>
Own race(Executor&, A, B);
static_assert(std::same_as<decltype(race(executor(), number(), some_clock().sleep_for({}))), Own>);
static_assert(!std::same_as<decltype(race(executor(), number(), number())), Own>);
}  // namespace two_operations

namespace anything {
template <class... Racer>
  requires(sizeof...(Racer) > 2)
Own race(Executor&, Racer&&...);
static_assert(std::same_as<decltype(race(executor(), number(), number(), number())), Own>);
}  // namespace anything

namespace constrained {
template <std::same_as<Task<void>> Awaitable>
Own with_timeout(Clock&, Duration, Awaitable);
static_assert(std::same_as<decltype(with_timeout(some_clock(), Duration(), nothing())), Own>);
}  // namespace constrained
