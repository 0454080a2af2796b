#include "image/first_stack.hpp"

#include <elf.h>
#include <sys/mman.h>

#include <array>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "image/late_strings.hpp"
#include "machine/guard.hpp"
#include "machine/processor.hpp"

namespace piccolo::posix {
namespace {

struct StackAddresses {
  std::uint64_t random = 0;
  std::uint64_t platform = 0;
  std::uint64_t path = 0;
};

// No AT_SYSINFO_EHDR: that is the real kernel's code for clocks.
std::vector<std::uint64_t> auxiliary_vector(const StartInfo& info, const LoadedProgram& program,
                                            const StackAddresses& at) {
  constexpr std::uint64_t smallest_signal_stack = 3376;
  // clang-format off
  return {
      AT_MINSIGSTKSZ, smallest_signal_stack,
      AT_HWCAP, simulated_cpuid(1, 0).edx,
      AT_PAGESZ, page_bytes,
      AT_CLKTCK, 100,
      AT_PHDR, program.headers,
      AT_PHENT, sizeof(Elf64_Phdr),
      AT_PHNUM, program.header_count,
      AT_BASE, program.interpreter_base,
      AT_FLAGS, 0,
      AT_ENTRY, program.entry,
      AT_UID, info.ids[0],
      AT_EUID, info.ids[1],
      AT_GID, info.ids[2],
      AT_EGID, info.ids[3],
      AT_SECURE, info.is_secure ? 1U : 0U,
      AT_RANDOM, at.random,
      AT_HWCAP2, 0,
      AT_EXECFN, at.path,
      AT_PLATFORM, at.platform,
      AT_NULL, 0,
  };
  // clang-format on
}

Extent map_stack(AddressSpace& space, bool is_executable) {
  const std::uint64_t begin = space.find_room(space.stack_bytes, AddressSpace::Room::anywhere);
  const Mapping stack{.protection = PROT_READ | PROT_WRITE | (is_executable ? PROT_EXEC : 0),
                      .grows_down = true,
                      .label = "[stack]"};
  if (begin == 0 || space.map({begin, begin + space.stack_bytes}, stack) < 0)
    throw std::runtime_error("no memory for the stack of a program");
  return {begin, begin + space.stack_bytes};
}

}  // namespace

FirstStack create_first_stack(AddressSpace& space, const StartInfo& info,
                              const LoadedProgram& program) {
  const Extent stack = map_stack(space, program.has_executable_stack);
  const auto put = [&](std::uint64_t to, std::span<const std::byte> bytes) {
    if (!stack.contains(to) || !copy_to_program(to, bytes))
      throw std::runtime_error("the arguments of a program are too long");
  };
  const std::vector<std::string> environment = without_late_values(info.environment);
  // In ascending order and without other gaps, because programs overwrite them to set their title.
  std::string strings;
  std::vector<std::uint64_t> words{info.arguments.size()};
  for (const auto* const list : {&info.arguments, &environment}) {
    for (const std::string& each : *list) {
      words.push_back(strings.size());
      strings.append(each).push_back('\0');
    }
    words.push_back(0);
    if (list == &info.arguments) space.arguments = {0, strings.size()};
  }
  const std::uint64_t before_path = strings.size();
  strings.append(info.path).push_back('\0');
  // With a gap above them, the addresses below do not depend on the lengths of paths.
  constexpr std::uint64_t step = 32 << 10;
  const std::uint64_t first = stack.end - (strings.size() / step + 1) * step;
  put(first, std::as_bytes(std::span(strings)));
  space.arguments = {first, first + space.arguments.end};
  for (std::size_t i = 1; i + 1 < words.size(); ++i) {
    if (i != info.arguments.size() + 1) words[i] += first;
  }

  constexpr std::string_view platform = "x86_64";
  constexpr std::array<std::uint64_t, 2> random{0x243f'6a88'85a3'08d3U, 0x1319'8a2e'0370'7344U};
  const StackAddresses at{first - 32, first - 16, first + before_path};
  put(at.platform, std::as_bytes(std::span(platform)));
  put(at.random, std::as_bytes(std::span(random)));
  const std::vector<std::uint64_t> auxiliary = auxiliary_vector(info, program, at);
  const auto auxiliary_bytes = std::as_bytes(std::span(auxiliary));
  space.auxiliary_vector.assign(auxiliary_bytes.begin(), auxiliary_bytes.end());
  words.insert(words.end(), auxiliary.begin(), auxiliary.end());
  const std::uint64_t pointer = (at.random - std::span(words).size_bytes()) / 16 * 16;
  put(pointer, std::as_bytes(std::span(words)));
  return {pointer, at.random};
}

}  // namespace piccolo::posix
