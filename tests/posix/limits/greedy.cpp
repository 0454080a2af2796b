// Uses much of a resource, or holds back its output. Each way is bounded, in case a limit fails.

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <string_view>

namespace {

constexpr std::size_t mebibyte = std::size_t{1} << 20U;
constexpr std::size_t most = 128 * mebibyte;

char* map(std::size_t size, int flags = MAP_PRIVATE | MAP_ANONYMOUS, int file = -1) {
  return static_cast<char*>(
      ::mmap(nullptr, size, PROT_READ | PROT_WRITE, flags | MAP_NORESERVE, file, 0));
}

char* map_file(int file) {
  return ::ftruncate(file, most) == 0 ? map(most, MAP_SHARED, file) : nullptr;
}

// Prints how many mebibytes it has filled.
void leak(std::string_view way) {
  char* all = nullptr;
  if (way == "reservation") all = map(1024 * most);
  if (way == "shared") all = map(most, MAP_SHARED | MAP_ANONYMOUS);
  if (way == "memfd") all = map_file(::memfd_create("leak", 0));
  if (way == "file") all = map_file(::open("leak", O_CREAT | O_RDWR, 0600));
  for (std::size_t at = 0; at < most; at += mebibyte) {
    void* part = way == "brk" ? ::sbrk(mebibyte) : all != nullptr ? all + at : map(mebibyte);
    std::memset(part, way == "reservation" ? 0 : 1, mebibyte);
    ::dprintf(STDOUT_FILENO, "%zu\n", at / mebibyte + 1);
  }
}

void start_children(int count) {
  int started = 0;
  for (; started < count; ++started) {
    const pid_t child = ::fork();
    if (child < 0) break;
    if (child == 0) ::_exit(::usleep(1000));
  }
  std::printf("%d children%s\n", started, errno == EAGAIN ? ", EAGAIN" : "");
}

void hold_back(std::string_view way) {
  if (way != "stdio") std::ios::sync_with_stdio(false);
  std::cout << "@rises n 1\n";
  ::usleep(1000);
  std::cout << "@rises n 2\n";
  if (way == "flushed") std::cout.flush();
  ::pause();
}

}  // namespace

int main(int count, char** words) {
  const std::string_view what = count > 1 ? words[1] : "";
  const std::string_view way = count > 2 ? words[2] : "";
  if (what == "leak") leak(way);
  if (what == "hold") hold_back(way);
  if (what == "fill") std::memset(map(most), 1, most);
  if (what == "read") return std::memchr(map(most), 1, most) == nullptr ? 0 : 1;
  if (what == "keep" || what == "fork") std::memset(map(most), 1, 40 * mebibyte);
  if (what == "keep") ::pause();
  if (what == "fork") start_children(3);
  if (what == "bomb") start_children(100);
  return 0;
}
