#include "piccolo/os/descriptor_io.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <system_error>

namespace piccolo::os {

void throw_errno(const std::string& what) {
  throw std::system_error(errno, std::generic_category(), what);
}

Pipe make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw_errno("pipe");
  return {FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

std::string drain(Pipe& pipe) {
  pipe.writer = {};
  return read_to_end(pipe.reader.get());
}

std::string read_to_end(int descriptor) {
  std::string text;
  std::array<char, std::size_t{32} * 1024> buffer{};
  for (;;) {
    const ssize_t got =
        again_if_interrupted([&] { return ::read(descriptor, buffer.data(), buffer.size()); });
    if (got < 0) throw_errno("read");
    if (got == 0) return text;
    text.append(buffer.data(), static_cast<std::size_t>(got));
  }
}

std::size_t read_at(int descriptor, std::uint64_t offset, std::span<char> into) {
  std::size_t done = 0;
  while (done < into.size()) {
    const ssize_t got = again_if_interrupted([&] {
      return ::pread(descriptor, &into[done], into.size() - done,
                     static_cast<off_t>(offset + done));
    });
    if (got < 0) throw_errno("pread");
    if (got == 0) break;
    done += static_cast<std::size_t>(got);
  }
  return done;
}

void write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written =
        again_if_interrupted([&] { return ::write(descriptor, bytes.data(), bytes.size()); });
    if (written < 0) throw_errno("write");
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace piccolo::os
