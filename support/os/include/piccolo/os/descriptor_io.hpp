#pragma once

// Blocking reads and writes that a signal does not cut short. Failures throw std::system_error.

#include <cerrno>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::os {

// Repeats a system call while it fails with EINTR.
template <class Call>
auto again_if_interrupted(Call call) {
  auto result = call();
  while (result == -1 && errno == EINTR) result = call();
  return result;
}

// Throws `errno` as a std::system_error.
[[noreturn]] void throw_errno(const std::string& what);

// Both ends are closed on exec.
struct Pipe {
  FileDescriptor reader;
  FileDescriptor writer;
};
Pipe make_pipe();

// Closes the writer, and reads until all other processes have closed theirs.
std::string drain(Pipe& pipe);
std::string read_to_end(int descriptor);
// Fills the buffer, unless the file ends before. Returns the number of bytes.
std::size_t read_at(int descriptor, std::uint64_t offset, std::span<char> into);
void write_all(int descriptor, std::string_view bytes);

}  // namespace piccolo::os
