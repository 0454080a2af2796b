#include "slow_tasks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <new>
#include <string_view>
#include <vector>

#include "piccolo/core/detail/task_name.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::real {
namespace {

// Prefers the program's own functions to those of Piccolo, which are part of nearly every task.
std::string describe_tasks(const std::vector<std::string_view>& functions) {
  constexpr std::size_t names_max = 5;
  std::vector<std::string> names;
  for (const std::string_view function : functions) {
    if (std::string name = piccolo::detail::task_name(function);
        std::ranges::count(names, name) == 0)
      names.push_back(std::move(name));
  }
  const auto is_own = piccolo::detail::is_library_task;
  if (!std::ranges::all_of(names, is_own)) std::erase_if(names, is_own);
  // The outermost one names the task, and the innermost ones are the likely places.
  if (names.size() > names_max) names.erase(names.begin() + 1, names.end() - (names_max - 1));
  return fmt::format("`{}`", fmt::join(names, "`, `"));
}

}  // namespace

void SlowTasks::warn(const Executor::Mark& mark, Duration time) {
  try {
    const std::string task = describe_tasks(executor_.functions_since(mark));
    RareLine& line = lines_.try_emplace(task, LogLevel::warn).first->second;
    const LogLevel level = line.count(clock_.now());
    log_.log(level,
             "A task held the event loop for {}, in {} (times so far: {}); move blocking calls and "
             "long computations to `offload`",
             in_words(std::chrono::floor<std::chrono::milliseconds>(time)), task, line.times());
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): only a warning is lost
  }
}

}  // namespace piccolo::real
