// Compiled by tests, never linked. Must not compile with FOREIGN or NAMED.

#include "piccolo/core/task.hpp"

piccolo::Task<void> parent([[maybe_unused]] piccolo::Task<void> child) {
#ifdef FOREIGN
  co_await std::suspend_always();
#elif defined(NAMED)
  co_await child;
#endif
  co_return;
}
