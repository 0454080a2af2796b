#include "process/crash.hpp"

#include <fmt/format.h>

#include <csignal>
#include <cstring>
#include <stdexcept>
#include <string>

#include "image/call_stack.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process/program_name.hpp"

namespace piccolo::posix {
namespace {

// " in insert at cache.cpp:12". A program in /usr/lib has only functions of the system.
std::string place_of(const CallStack& stack) {
  if (!stack.place.empty()) return " in " + stack.place;
  for (const std::string& function : stack.functions) {
    if (!function.ends_with("(libc.so.6)")) return " in " + function;
  }
  return {};
}

std::string lines_of(const CallStack& stack) {
  std::string text = stack.functions.empty() ? "" : "\nstack:";
  for (const std::string& function : stack.functions) text.append("\n  ").append(function);
  return text;
}

}  // namespace

void report_crash(Process& process, const Thread& thread, int signal,
                  std::optional<std::uint64_t> address) {
  const CallStack stack = call_stack(*process.memory, thread.cpu);
  const std::string name = program_name(process.started_with);
  const std::string what =
      signal == SIGABRT ? fmt::format("`{}` aborted (SIGABRT)", name)
                        : fmt::format("`{}` crashed with SIG{}", name, ::sigabbrev_np(signal));
  const std::string at = address ? fmt::format(" at address {:#x}", *address) : "";
  const std::string place = place_of(stack);
  throw RuleFailed("crash", what + at + place + lines_of(stack), what + place);
}

void report_with_stack(Process& process, const Thread& thread, std::string_view what) {
  const CallStack stack = call_stack(*process.memory, thread.cpu);
  throw std::runtime_error(fmt::format("`{}` {}{}{}", process.started_with.path, what,
                                       place_of(stack), lines_of(stack)));
}

}  // namespace piccolo::posix
