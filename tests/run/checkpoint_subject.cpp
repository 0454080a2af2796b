// Keeps changing each kind of memory that `fork` does not copy, from threads and child processes,
// and prints what it finds there.

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdio>
#include <string_view>
#include <thread>

namespace {

constexpr std::size_t pages = 64;
constexpr std::size_t page = 4096;
constexpr std::size_t size = pages * page;

unsigned char* map(int flags, int file) {
  return static_cast<unsigned char*>(mmap(nullptr, size, PROT_READ | PROT_WRITE, flags, file, 0));
}

int file_of_size(const char* name) {
  const int file = open(name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (ftruncate(file, size) != 0) _exit(1);
  return file;
}

void change(unsigned char* memory) {
  std::array<unsigned char, 2> random{};
  if (getrandom(random.data(), random.size(), 0) < 0) _exit(1);
  memory[random[0] % pages * page] += random[1];
}

unsigned sum(const unsigned char* memory) {
  unsigned all = 0;
  for (std::size_t at = 0; at < size; at += page) all = 31 * all + memory[at];
  return all;
}

void touch(std::size_t mebibytes, bool writes) {
  const std::size_t bytes = mebibytes << 20U;
  auto* const memory = static_cast<volatile unsigned char*>(
      mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  madvise(const_cast<unsigned char*>(memory), bytes, MADV_DONTFORK);
  for (std::size_t at = 0; at < bytes; at += page) {
    if (memory[at] == 0 && writes) memory[at] = 1;
  }
}

}  // namespace

// After 2.5 s, `truncate` truncates a file of which it has private pages. `read` and `write` touch
// 40 MiB at the start, and 70 MiB then.
int main(int count, char** arguments) {
  const std::string_view deed = count > 1 ? arguments[1] : "";
  const int copied = file_of_size("private");
  const std::array memories{
      map(MAP_SHARED | MAP_ANONYMOUS, -1), map(MAP_SHARED, file_of_size("shared")),
      static_cast<unsigned char*>(shmat(shmget(IPC_PRIVATE, size, 0600), nullptr, 0)),
      map(MAP_PRIVATE, copied)};
  for (int round = 0;; ++round) {
    const pid_t child = fork();
    if (child == 0) {
      for (unsigned char* const each : memories) change(each);
      _exit(0);
    }
    waitpid(child, nullptr, 0);
    for (unsigned char* const each : memories) std::jthread(&change, each).join();
    if ((round == 0 || round == 25) && (deed == "read" || deed == "write"))
      touch(round == 0 ? 40 : 70, deed == "write");
    if (deed == "truncate" && round == 25 &&
        (ftruncate(copied, 0) != 0 || ftruncate(copied, size) != 0))
      return 1;
    for (const unsigned char* const each : memories) std::printf("%u ", sum(each));
    std::puts("");
    static_cast<void>(std::fflush(stdout));
    usleep(100'000);
  }
}
