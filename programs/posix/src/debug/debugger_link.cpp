#include "debug/debugger_link.hpp"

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
