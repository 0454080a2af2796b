#pragma once

// A signal can interrupt a simulated program, whose thread-local storage is not that of this
// process. The C library and the sanitizers crash with it.

#include "piccolo/os/signal_safe.hpp"

namespace piccolo::os {

// Lets the functions that a signal handler calls use the storage of this process.
class HostThreadStorage {
 public:
  // Returns false if no program runs on this thread.
  using Switch = bool (*)(bool to_host) noexcept;
  static void set_switch(Switch function) noexcept {
    __atomic_store_n(&switch_function, function, __ATOMIC_RELAXED);
  }

  PICCOLO_SIGNAL_SAFE HostThreadStorage() noexcept
      : switch_(__atomic_load_n(&switch_function, __ATOMIC_RELAXED)),
        has_switched_(switch_ != nullptr && switch_(true)) {}
  PICCOLO_SIGNAL_SAFE ~HostThreadStorage() {
    if (has_switched_) switch_(false);
  }
  HostThreadStorage(const HostThreadStorage&) = delete;
  HostThreadStorage& operator=(const HostThreadStorage&) = delete;

 private:
  static inline Switch switch_function = nullptr;  // `std::atomic` would be instrumented
  const Switch switch_;
  const bool has_switched_;
};

}  // namespace piccolo::os
