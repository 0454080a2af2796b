// A library of `history`. Its constructor runs before `main`.

#include "history_library.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

namespace {

Remembered remembered;

std::uint64_t read_number(int from) {
  std::uint64_t number = 0;
  return read(from, &number, sizeof number) < 0 ? 0 : number;
}

[[gnu::noinline]] void leave_traces_on_stack() {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): the loop writes every byte
  std::array<volatile std::uint8_t, 32 << 10> bytes;
  for (auto& each : bytes) each = 1;
}

[[gnu::constructor]] void start(int count, char** words) {
  if (count == 3) {
    remembered.word = words[2];
    return;
  }
  const std::string_view name = count > 1 ? words[1] : "";
  if (name == "letter") remembered.number = static_cast<unsigned char>(words[2][0]++);
  if (name == "letter") std::swap(words[2], words[3]);
  if (name == "path") remembered.number = access(words[2], F_OK) == 0 ? 1 : 0;
  if (name == "open") remembered.descriptor = open("/etc/passwd", O_RDONLY);
  if (name == "input") remembered.number = read_number(0);
  if (name == "marker") remembered.number = access("/marker", F_OK) == 0 ? 1 : 0;
  if (name == "stack") leave_traces_on_stack();
  if (name == "random") {
    const int device = open("/dev/urandom", O_RDONLY);
    remembered.number = read_number(device);
    close(device);
  }
  rlimit limit{100, 100};
  if (name == "set limit") setrlimit(RLIMIT_NOFILE, &limit);
  if (name == "limit" && getrlimit(RLIMIT_NOFILE, &limit) == 0) remembered.number = limit.rlim_cur;
  if (name == "shared") {
    remembered.shared = static_cast<int*>(
        mmap(nullptr, sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  }
}

}  // namespace

Remembered& from_constructor() { return remembered; }

// It has the name of a lock function.
extern "C" {
long mtx_lock = 42;
}
