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

bool has_python_variable(const std::vector<std::string>& environment) {
  return std::ranges::any_of(
      environment, [](const std::string& each) { return each.starts_with("PYTHONUNBUFFERED="); });
}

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
  if (!has_python_variable(environment)) environment.emplace_back("PYTHONUNBUFFERED=1");
  // Perl turns `-Mtext` into `use text;`, and `use 5` loads nothing.
  add_to_variable(environment, "PERL5OPT=", "-M5;BEGIN{$|=!-f(STDOUT)}");
  add_to_variable(environment, "RUBYOPT=", std::string("-r").append(ruby_prelude_path));
}

void unbuffer_isolated_python(StartInfo& program) {
  const std::string_view name = std::string_view(program.path).substr(program.path.rfind('/') + 1);
  if (name.substr(0, name.find_last_not_of("0123456789.") + 1) != "python") return;
  std::vector<std::string>& words = program.arguments;
  bool is_isolated = !has_python_variable(program.environment);
  for (std::size_t at = 1; at < words.size() && words[at].starts_with('-'); ++at)
    is_isolated = is_isolated || words[at].find_first_of("IE") != std::string::npos;
  if (is_isolated) words.insert(words.begin() + 1, "-u");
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
