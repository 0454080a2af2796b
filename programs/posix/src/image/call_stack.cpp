#include "image/call_stack.hpp"

#include <elfutils/libdwfl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>

#include "image/goroutines.hpp"
#include "machine/code_origin.hpp"
#include "machine/guard.hpp"
#include "piccolo/core/function_name.hpp"
#include "piccolo/os/symbolizer.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t most_functions = 40;

std::string_view file_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

// ---- the thread, for libdwfl ----

struct Target {
  AddressSpace& memory;
  const CpuState& cpu;
};

pid_t next_thread(Dwfl*, void* target, void** thread) {
  if (*thread != nullptr) return 0;
  *thread = target;
  return 1;
}

bool set_registers(Dwfl_Thread* thread, void* target) {
  const CpuState& cpu = static_cast<Target*>(target)->cpu;
  // With the numbers that DWARF gives them. rcx and r11 are lost in system calls.
  const std::array<Dwarf_Word, 17> registers{cpu.rax, cpu.rdx, 0,       cpu.rbx, cpu.rsi, cpu.rdi,
                                             cpu.rbp, cpu.rsp, cpu.r8,  cpu.r9,  cpu.r10, 0,
                                             cpu.r12, cpu.r13, cpu.r14, cpu.r15, cpu.rip};
  return dwfl_thread_state_registers(thread, 0, registers.size(), registers.data());
}

bool read_memory(Dwfl*, Dwarf_Addr address, Dwarf_Word* result, void* target) {
  const AddressSpace& memory = static_cast<Target*>(target)->memory;
  return memory.contains(address, sizeof *result) &&
         copy_from_program(std::as_writable_bytes(std::span(result, 1)), address);
}

constexpr Dwfl_Thread_Callbacks thread_callbacks{&next_thread,   nullptr, &read_memory,
                                                 &set_registers, nullptr, nullptr};

// The files need not exist under their names on the real machine.
os::Symbolizer symbolizer_of(AddressSpace& memory) {
  return {memory.describe(), [&memory](const char* /*name*/, std::uint64_t begin) {
            const auto* const found = std::as_const(memory).areas().find(begin);
            return found == nullptr || found->second.object == nullptr
                       ? -1
                       : found->second.object->open();
          }};
}

// ---- functions ----

// "qsort", or "+0x1234" if the address belongs to no symbol.
std::string symbol_of(const os::Location& location) {
  return location.symbol.empty() ? fmt::format("+{:#x}", location.offset) : location.symbol;
}

// A library, or a header whose functions are inlined.
bool is_of_system(std::string_view path) {
  const bool is_of_toolchain = path.contains("/include/c++/") || path.contains("/libstdc++.so") ||
                               path.contains("/libc++.so") || path.contains("/libc++abi.so") ||
                               path.contains("/libgcc_s.so");
  return path.starts_with("/usr/lib/") || path.starts_with("/lib") ||
         path.starts_with("/usr/include/") || is_of_toolchain;
}

// clang++ links the code of a sanitizer into the program.
bool is_of_sanitizer(std::string_view function) {
  constexpr std::array<std::string_view, 6> prefixes{
      "__sanitizer", "__asan", "__tsan", "__ubsan", "__interceptor_", "___interceptor_"};
  return std::ranges::any_of(prefixes,
                             [&](std::string_view each) { return function.starts_with(each); });
}

class StackReader {
 public:
  explicit StackReader(const os::Symbolizer& symbolizer) noexcept : symbolizer_(symbolizer) {}
  CallStack take() && { return std::move(stack_); }

  // Returns whether there is room for more.
  bool add(Dwarf_Addr address) {
    const os::Location location =
        symbolizer_.locate(address, [](std::string_view file) { return !is_of_system(file); });
    const bool of_system = is_of_system(location.file);
    if (location.file.empty()) {
      add_function(fmt::format("{:#x}", address), false);
    } else if (of_system || location.frames.empty()) {
      add_function(fmt::format("{} ({})", symbol_of(location), file_name(location.file)),
                   of_system);
    } else {
      for (const os::SourceFrame& frame : location.frames) add_line(frame);
    }
    const std::string& last = stack_.functions.back();
    const bool is_main = last.starts_with("main at ") || last.starts_with("main (");
    return !is_main && stack_.functions.size() < most_functions;
  }

 private:
  void add_function(std::string text, bool of_system) {
    if (stack_.place.empty() && !of_system && !is_of_sanitizer(text)) stack_.place = text;
    stack_.functions.push_back(std::move(text));
  }

  // The C++ library calls each function of a program through many of its own, which are left out.
  void add_line(const os::SourceFrame& frame) {
    const bool of_system = is_of_system(frame.path);
    if (of_system && !stack_.functions.empty()) return;
    add_function(fmt::format("{} at {}:{}", frame.function, file_name(frame.path), frame.line),
                 of_system);
    const bool is_of_rust =
        frame.path.starts_with("/rustc/") || frame.path.starts_with("/usr/src/rustc");
    const bool is_of_go = (frame.path.ends_with(".go") || frame.path.ends_with("_amd64.s")) &&
                          origin_of_go_function(frame.function) != CodeOrigin::own;
    if (stack_.source_line.empty() && !of_system && !is_of_rust && !is_of_go)
      stack_.source_line = stack_.functions.back();
  }

  const os::Symbolizer& symbolizer_;
  CallStack stack_;
};

int add_frame(Dwfl_Frame* frame, void* reader) {
  Dwarf_Addr address = 0;
  bool is_innermost = false;
  if (!dwfl_frame_pc(frame, &address, &is_innermost)) return DWARF_CB_ABORT;
  // The others are where calls return to, which may be in another function.
  if (!is_innermost) --address;
  return static_cast<StackReader*>(reader)->add(address) ? DWARF_CB_OK : DWARF_CB_ABORT;
}

}  // namespace

CallStack call_stack(AddressSpace& memory, const CpuState& cpu) {
  const os::Symbolizer symbolizer = symbolizer_of(memory);
  Dwfl* const session = symbolizer.session();
  StackReader reader(symbolizer);
  CpuState start = cpu;
  if (dwfl_addrmodule(session, cpu.rip) == nullptr) {
    // Probably a call of a wrong address. The functions before it are still known.
    reader.add(cpu.rip);
    if (!memory.contains(cpu.rsp, sizeof start.rip) ||
        !copy_from_program(std::as_writable_bytes(std::span(&start.rip, 1)), cpu.rsp))
      return std::move(reader).take();
    --start.rip;
    start.rsp += sizeof start.rip;
  }
  Target target{memory, start};
  constexpr pid_t thread = 1;
  if (dwfl_attach_state(session, nullptr, thread, &thread_callbacks, &target))
    dwfl_getthread_frames(session, thread, &add_frame, &reader);
  return std::move(reader).take();
}

std::optional<std::uint64_t> offset_of_goroutine_id(AddressSpace& memory, std::uint64_t address) {
  return offset_of_goroutine_id(symbolizer_of(memory), address);
}

std::string name_of_data(AddressSpace& memory, std::uint64_t address) {
  const os::Symbolizer symbolizer = symbolizer_of(memory);
  const os::Location location = symbolizer.locate(address);
  if (!location.file.empty()) return symbol_of(location);
  // Variables that begin as zeros are in the mapping after those of their file.
  const std::uint64_t before =
      memory.is_mapped(address) ? memory.areas().mapping_around(address).begin - 1 : 0;
  GElf_Off offset = 0;
  GElf_Sym symbol{};
  const char* const name =
      dwfl_module_addrinfo(dwfl_addrmodule(symbolizer.session(), before), address, &offset, &symbol,
                           nullptr, nullptr, nullptr);
  if (name == nullptr || offset >= symbol.st_size) return fmt::format("{:#x}", address);
  return std::string_view(name).starts_with("_Z") ? short_function_name(name) : name;
}

}  // namespace piccolo::posix
