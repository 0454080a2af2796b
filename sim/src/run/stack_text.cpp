#include "run/stack_text.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <sys/auxv.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "piccolo/os/symbolizer.hpp"
#include "run/real_calls/call_trap.hpp"

namespace piccolo::sim {
namespace {

// "f at file.cpp:12", or "f" if the line is unknown.
std::vector<std::string> functions_in(const os::Location& location) {
  std::vector<std::string> functions;
  for (const os::SourceFrame& frame : location.frames) {
    const std::string_view file = std::string_view(frame.path).substr(frame.path.rfind('/') + 1);
    functions.push_back(frame.line == 0
                            ? frame.function
                            : fmt::format("{} at {}:{}", frame.function, file, frame.line));
  }
  if (functions.empty() && !location.symbol.empty()) functions.push_back(location.symbol);
  return functions;
}

// The outer part of the stack belongs to the simulator and is the same for all programs.
bool is_of_simulator(std::string_view function) {
  return function.starts_with("piccolo::Executor::") ||
         function.starts_with("piccolo::WorldImpl::");
}

bool is_assertion_handler(std::string_view function) {
  return function.starts_with("piccolo::assertion_failed");
}

// The exported name of a function of the C library, or an empty one. Its debug information only
// adds internal names, and takes a second to read.
std::optional<std::string> name_in_c_library(const void* return_address) {
  Dl_info code{};
  if (dladdr(static_cast<const char*>(return_address) - 1, &code) == 0 ||
      !std::string_view(code.dli_fname).contains("/libc.so"))
    return std::nullopt;
  return code.dli_sname != nullptr ? code.dli_sname : "";
}

}  // namespace

std::vector<std::string> stack_text(std::span<void* const> frames, LibraryFrames libraries) {
  if (frames.empty()) return {};
  const os::Symbolizer symbolizer;
  const std::string program = symbolizer.locate(getauxval(AT_ENTRY)).file;
  std::vector<std::string> stack;
  for (const void* const frame : frames) {
    if (is_code_of_call_trap(frame)) continue;
    if (auto name = libraries == LibraryFrames::shown ? name_in_c_library(frame) : std::nullopt) {
      if (!name->empty()) stack.push_back(std::move(*name));
      continue;
    }
    const os::Location location = symbolizer.locate(reinterpret_cast<std::uintptr_t>(frame) - 1);
    if (libraries == LibraryFrames::skipped && stack.empty() && location.file != program) continue;
    for (std::string& function : functions_in(location)) {
      if (is_of_simulator(function) && !stack.empty()) return stack;
      if (!stack.empty() || !is_assertion_handler(function)) stack.push_back(std::move(function));
    }
  }
  return stack;
}

}  // namespace piccolo::sim
