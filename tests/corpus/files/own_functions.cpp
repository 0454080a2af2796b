// A program of 0.3.0 has its own `race` for what that release lacks. Its calls must stay
// unambiguous.
#include <piccolo/core/env.hpp>
#include <piccolo/core/race.hpp>

using namespace piccolo;

template <class... T>
  requires(sizeof...(T) > 2)
Task<int> race(Executor& executor, Task<T>... tasks);

Task<int> work();
Task<int> race_of_three(Executor& executor) { return race(executor, work(), work(), work()); }
auto race_of_two(Executor& executor) { return race(executor, work(), work()); }
