#pragma once

// Puts an executable into the memory of a process, with its interpreter: the dynamic linker, which
// then loads the libraries.

#include <array>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "memory/address_space.hpp"

namespace piccolo::posix {

// An open file, real or simulated.
struct ProgramFile {
  MappedObject::Name name;
  int descriptor = -1;          // of the simulator
  std::string host_path;        // see `MappedObject::private_file`
  std::shared_ptr<void> owner;  // keeps the descriptor open
};

struct ProgramFiles {
  ProgramFile executable;
  // Gets the path of the interpreter. Empty if that cannot be executed.
  std::function<std::optional<ProgramFile>(const std::string&)> open;
};

// The interpreter that an executable names, or "" if it is static. The error says why the file
// cannot be run.
std::expected<std::string, std::string_view> interpreter_of(int descriptor);

struct StartInfo {
  std::string path;
  std::vector<std::string> arguments;    // the first one is the name of the program
  std::vector<std::string> environment;  // "NAME=value"
  // For the auxiliary vector: the real and the effective user, the same two groups, and AT_SECURE.
  std::array<std::uint32_t, 4> ids = {};
  bool is_secure = false;
};

struct StartState {
  std::uint64_t instruction = 0;
  std::uint64_t stack = 0;
  std::uint64_t random_at = 0;  // 16 bytes for its stack protector and hash tables (AT_RANDOM)
  // For glibc's dynamic linker, whose entry calls a function that loads and relocates all files.
  // `instruction` is then that function, and returns to the system call `end_of_linking`. The code
  // at `after_linking` runs the constructors, and takes the program's `entry` in rax.
  std::uint64_t after_linking = 0;
  std::uint64_t entry = 0;
};

// A system call that Linux does not have.
inline constexpr std::uint32_t end_of_linking = 510;

// Loads both files, and creates the first stack, of `space.stack_bytes`. Throws std::runtime_error
// with the reason if the program cannot be run in a simulation.
StartState load_program(AddressSpace& space, const StartInfo& info, const ProgramFiles& files);

}  // namespace piccolo::posix
