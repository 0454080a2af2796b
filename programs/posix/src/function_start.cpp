#include "function_start.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <string>
#include <string_view>

#include "piccolo/os/unsupported_build.hpp"

namespace piccolo::posix {

// Each is only defined if its sanitizer is linked, which this library need not be compiled with.
// None is a function like `__tsan_init`, by which tools recognise a sanitized program.
[[gnu::weak]] void of_address_sanitizer() asm("__asan_get_shadow_mapping");
[[gnu::weak]] void of_thread_sanitizer() asm("__tsan_get_current_report");
[[gnu::weak]] void of_memory_sanitizer() asm("__msan_get_track_origins");
[[gnu::weak]] void of_hardware_sanitizer() asm("__hwasan_print_shadow");
[[gnu::weak]] void of_leak_sanitizer() asm("__lsan_do_recoverable_leak_check");

namespace {

constexpr const char* refusal = "a function cannot run as a process if its program is built with";
constexpr const char* reason_and_cure =
    "because the simulator already uses that sanitizer's memory; build the world without the "
    "sanitizer, and put the code under test into a separate executable with -fsanitize=address or "
    "-fsanitize=thread, which you pass as `posix::Executable`";

// Empty if there is none. The others can include LeakSanitizer, so it comes last.
std::string_view own_sanitizer() noexcept {
  if (&of_address_sanitizer != nullptr) return "AddressSanitizer";
  if (&of_thread_sanitizer != nullptr) return "ThreadSanitizer";
  if (&of_hardware_sanitizer != nullptr) return "HWAddressSanitizer";
  return &of_leak_sanitizer != nullptr ? "LeakSanitizer" : "";
}

}  // namespace

void refuse_sanitized_function(const Executable& what) {
  const std::string_view sanitizer = own_sanitizer();
  const auto names_function = [](const std::string& variable) {
    return variable.starts_with(std::string(function_variable) + '=');
  };
  if (sanitizer.empty() || std::ranges::none_of(what.environment, names_function)) return;
  throw os::UnsupportedBuild(fmt::format("{} {}, {}", refusal, sanitizer, reason_and_cure));
}

void exit_under_memory_sanitizer() noexcept {
  constexpr int exit_usage = 2;
  if (&of_memory_sanitizer == nullptr) return;
  dprintf(STDERR_FILENO, "%s: %s MemorySanitizer, %s\n", program_invocation_short_name, refusal,
          reason_and_cure);
  _exit(exit_usage);
}

}  // namespace piccolo::posix
