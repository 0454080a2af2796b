#include "launch/watchdog.hpp"

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <mutex>
#include <stop_token>
#include <utility>

namespace piccolo::programs {
namespace {

Duration cpu_time_so_far() noexcept {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

}  // namespace

Watchdog::Watchdog(Duration limit, int exit_code, std::string message)
    : thread_([deadline = cpu_time_so_far() + limit, exit_code,
               text = std::move(message)](const std::stop_token& stop) {
        std::mutex mutex;
        std::unique_lock lock(mutex);
        std::condition_variable_any stopped;
        while (!stop.stop_requested() && cpu_time_so_far() < deadline)
          stopped.wait_for(lock, stop, deadline - cpu_time_so_far(), [] { return false; });
        if (stop.stop_requested()) return;
        static_cast<void>(std::fputs(text.c_str(), stderr));
        std::_Exit(exit_code);
      }) {}

}  // namespace piccolo::programs
