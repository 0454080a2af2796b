#include "process/line_buffering.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace piccolo::posix {
namespace {

// The first members of its `FILE`.
struct MuslFile {
  bool is_writing() const noexcept {
    return buffer != 0 && write_base == buffer && write_end == buffer + buffer_size;
  }

  std::array<std::uint64_t, 4> flags_and_input;
  std::uint64_t write_end;
  std::uint64_t write_position;
  std::uint64_t zero;
  std::uint64_t write_base;
  std::array<std::uint64_t, 3> functions;
  std::uint64_t buffer;
  std::uint64_t buffer_size;
  std::array<std::uint64_t, 2> neighbours;
  std::int32_t descriptor;
};

void add_to_variable(std::vector<std::string>& environment, const std::string& prefix,
                     const std::string& option) {
  const auto found = std::ranges::find_if(
      environment, [&prefix](const std::string& each) { return each.starts_with(prefix); });
  if (found == environment.end()) {
    environment.push_back(prefix + option);
  } else {
    found->append(" ").append(option);
  }
}

// `__stdout_write` first tests whether setvbuf(3) was called: `testb $F_SVB, (%register)`.
bool follows_setvbuf_test(Process& process, std::uint64_t instruction) {
  using Code = std::array<std::uint8_t, 128>;
  const auto code = process.read_value<Code>(instruction - sizeof(Code));
  for (std::size_t at = 0; code && at + 2 < code->size(); ++at) {
    if ((*code)[at] == 0xf6 && (*code)[at + 1] < 8 && (*code)[at + 2] == 0x40) return true;
  }
  return false;
}

}  // namespace

void add_unbuffered_variables(std::vector<std::string>& environment) {
  const auto is_python = [](const std::string& each) {
    return each.starts_with("PYTHONUNBUFFERED=");
  };
  if (std::ranges::none_of(environment, is_python)) environment.emplace_back("PYTHONUNBUFFERED=1");
  // Perl turns `-Mtext` into `use text;`, and `use 5` loads nothing.
  add_to_variable(environment, "PERL5OPT=", "-M5;BEGIN{$|=!-f(STDOUT)}");
  add_to_variable(environment, "RUBYOPT=", std::string("-r").append(ruby_prelude_path));
}

void unbuffer_isolated_python(StartInfo& program) {
  if (!std::string_view(program.path).substr(program.path.rfind('/') + 1).starts_with("python"))
    return;
  std::vector<std::string>& words = program.arguments;
  for (std::size_t at = 1; at < words.size() && words[at].starts_with('-'); ++at) {
    // After the other letters comes a value.
    const std::size_t letter = words[at].find_first_of("IEcmWX-", 1);
    if (letter == std::string::npos || (words[at][letter] != 'I' && words[at][letter] != 'E'))
      continue;
    words[at].insert(letter, 1, 'u');
    return;
  }
}

bool is_musl_choosing_buffering(Process& process, const CpuState& cpu) {
  const auto is_stdout = [&process](std::uint64_t address) {
    if (!process.memory->is_mapped(address)) return false;
    const auto file = process.read_value<MuslFile>(address);
    return file && file->is_writing() && file->descriptor == STDOUT_FILENO;
  };
  const std::array kept{cpu.r8,  cpu.r9,  cpu.r10, cpu.rbx, cpu.rbp,
                        cpu.r12, cpu.r13, cpu.r14, cpu.r15};
  return follows_setvbuf_test(process, cpu.rip) && std::ranges::any_of(kept, is_stdout);
}

}  // namespace piccolo::posix
