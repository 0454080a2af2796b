#include "piccolo/consensus/detail/side_stack.hpp"

#include <sys/mman.h>

#include <bit>
#include <cstdint>
#include <new>
#include <utility>

// They exist if the program has that sanitizer.
// NOLINTBEGIN(*-reserved-identifier, *-identifier-naming)
extern "C" {
[[gnu::weak]] void __sanitizer_start_switch_fiber(void**, const void*, std::size_t);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void*, const void**, std::size_t*);
[[gnu::weak]] void __asan_unpoison_memory_region(const volatile void*, std::size_t);
[[gnu::weak]] void* __tsan_get_current_fiber();
[[gnu::weak]] void* __tsan_create_fiber(unsigned);
[[gnu::weak]] void __tsan_destroy_fiber(void*);
[[gnu::weak]] void __tsan_switch_to_fiber(void*, unsigned);
}
// NOLINTEND(*-reserved-identifier, *-identifier-naming)

namespace piccolo::consensus {
namespace {

constexpr std::size_t guard_bytes = 64 << 10;

std::byte* map_stack(std::size_t bytes) {
  void* const memory = mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
  if (memory == MAP_FAILED) throw std::bad_alloc();
  mprotect(memory, guard_bytes, PROT_NONE);
  return static_cast<std::byte*>(memory);
}

}  // namespace

SideStack::SideStack(std::size_t bytes) : bytes_(bytes), memory_(map_stack(bytes)) {
  inside_.bottom = memory_;
  inside_.bytes = bytes_;
  if (__tsan_create_fiber != nullptr) inside_.fiber = __tsan_create_fiber(0);
  getcontext(&inside_.registers);
  inside_.registers.uc_stack = {.ss_sp = memory_, .ss_flags = 0, .ss_size = bytes_};
  // The arguments must be of the size of `int`.
  const auto self = std::bit_cast<std::uintptr_t>(this);
  makecontext(&inside_.registers, std::bit_cast<void (*)()>(&enter), 2,
              static_cast<unsigned>(self >> 32U), static_cast<unsigned>(self));
}

SideStack::~SideStack() {
  if (__tsan_destroy_fiber != nullptr) __tsan_destroy_fiber(inside_.fiber);
  // The frame of `enter` never ends.
  if (__asan_unpoison_memory_region != nullptr) __asan_unpoison_memory_region(memory_, bytes_);
  munmap(memory_, bytes_);
}

void SideStack::enter(unsigned high, unsigned low) noexcept {
  SideStack& self = *std::bit_cast<SideStack*>(std::uintptr_t{high} << 32U | low);
  if (__sanitizer_finish_switch_fiber != nullptr) {
    __sanitizer_finish_switch_fiber(nullptr, &self.outside_.bottom, &self.outside_.bytes);
  }
  for (;;) {
    try {
      self.function_();
    } catch (...) {
      self.exception_ = std::current_exception();
    }
    self.function_ = nullptr;
    self.pause();
  }
}

// Not with `swapcontext`, at which AddressSanitizer prints a warning.
[[gnu::noinline]] void SideStack::switch_between(Context& from, Context& to) noexcept {
  void* fake_stack = nullptr;
  volatile bool has_left = false;
  if (__sanitizer_start_switch_fiber != nullptr) {
    __sanitizer_start_switch_fiber(&fake_stack, to.bottom, to.bytes);
  }
  getcontext(&from.registers);
  if (!has_left) {
    has_left = true;
    if (__tsan_switch_to_fiber != nullptr) {
      from.fiber = __tsan_get_current_fiber();
      __tsan_switch_to_fiber(to.fiber, 0);
    }
    setcontext(&to.registers);
  }
  if (__sanitizer_finish_switch_fiber != nullptr) {
    __sanitizer_finish_switch_fiber(fake_stack, &to.bottom, &to.bytes);
  }
}

void SideStack::start(std::function<void()> function) {
  function_ = std::move(function);
  resume();
}

void SideStack::resume() {
  switch_between(outside_, inside_);
  if (exception_) std::rethrow_exception(std::exchange(exception_, nullptr));
}

void SideStack::pause() noexcept { switch_between(inside_, outside_); }

}  // namespace piccolo::consensus
