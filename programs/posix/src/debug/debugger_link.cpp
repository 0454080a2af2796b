#include "debug/debugger_link.hpp"

#include "piccolo/os/signal_safe.hpp"

namespace piccolo::posix {
namespace {

// gdb writes to it before the first instruction of this process.
constinit DebuggerLink link_to_debugger;

}  // namespace

DebuggerLink& debugger_link() noexcept { return link_to_debugger; }

void tell_debugger(DebugEvent event, std::uint64_t begin, std::uint64_t end) noexcept {
  link_to_debugger.event = static_cast<std::uint64_t>(event);
  link_to_debugger.begin = begin;
  link_to_debugger.end = end;
  piccolo_posix_debug_event();
}

}  // namespace piccolo::posix

void* piccolo_posix_debug_link() noexcept { return &piccolo::posix::link_to_debugger; }

[[gnu::noinline]] void piccolo_posix_debug_event() noexcept {
  asm volatile("" : : "r"(&piccolo::posix::link_to_debugger) : "memory");
}

PICCOLO_SIGNAL_SAFE void piccolo_posix_debug_call(void (*function)(std::int64_t),
                                                  std::int64_t argument) {
  constexpr std::uint32_t x87_to_avx512 = 0xe7;
  alignas(64) static std::array<std::byte, 4096> saved;
  asm volatile("xsave64 %0" : "+m"(saved) : "a"(x87_to_avx512), "d"(0));
  function(argument);
  asm volatile("xrstor64 %0" : : "m"(saved), "a"(x87_to_avx512), "d"(0));
}
