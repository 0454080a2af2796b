#include "launch/watchdog.hpp"

#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <stop_token>
#include <utility>

namespace piccolo::programs {

Watchdog::Watchdog(Duration limit, int exit_code, std::string message)
    : thread_([limit, exit_code, text = std::move(message)](const std::stop_token& stop) {
        std::mutex mutex;
        std::unique_lock lock(mutex);
        std::condition_variable_any().wait_for(lock, stop, limit, [] { return false; });
        if (stop.stop_requested()) return;
        static_cast<void>(std::fputs(text.c_str(), stderr));
        std::_Exit(exit_code);
      }) {}

}  // namespace piccolo::programs
