// Writes what could depend on the runs before this one. The argument says what.

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <bit>
#include <cfenv>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <map>

#include "history_library.hpp"
#include "subject.hpp"

namespace {

constexpr std::size_t page = 4096;

alignas(page) std::array<char, page> data{'d'};
alignas(page) const std::array<char, 2 * page> constants{'c'};

void show_number() { std::printf("%lu\n", from_constructor().number); }

void show_maps() {
  const int maps = open("/proc/self/maps", O_RDONLY);
  for (std::string part = read_all(maps); !part.empty(); part = read_all(maps))
    std::fputs(part.c_str(), stdout);
}

void count_calls() {
  long calls = 0;
  for (const std::clock_t first = std::clock(); std::clock() == first;) ++calls;
  show("calls until a pause", calls);
}

void count_used_stack() {
  const auto* const frame = static_cast<volatile std::uint8_t*>(__builtin_frame_address(0));
  long used = 0;
  for (std::size_t below = 16 << 10; below < 32 << 10; ++below) used += *(frame - below);
  show("used", used);
}

void show_rounding() {
  usleep(1);
  const volatile long double third = 1.0L / static_cast<long double>(getpid() - 997);
  std::printf("%x %x %La\n", std::fegetround(), std::fetestexcept(FE_DIVBYZERO), third);
}

void change_rounding() {
  std::fesetround(FE_TOWARDZERO);
  const volatile long double zero = 0;
  [[maybe_unused]] const volatile long double infinite = 1 / zero;
  show_rounding();
}

void discard_data() {
  madvise(data.data(), page, MADV_DONTNEED);
  show("data", *static_cast<volatile char*>(data.data()));
}

void free_memory() {
  void* const memory =
      mmap(nullptr, page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  *static_cast<volatile char*>(memory) = 1;
  madvise(memory, page, MADV_FREE);
  show("freed", *static_cast<volatile char*>(memory));
}

void protect_constants() {
  show_maps();
  show("mprotect", mprotect(std::bit_cast<void*>(constants.data()), page, PROT_NONE));
}

void map_file() {
  const int file = open("/mapped", O_RDWR | O_CREAT, 0600);
  show("mapped", mmap(nullptr, page, PROT_READ, MAP_SHARED, file, 0) != MAP_FAILED ? 1 : 0);
  show_maps();
}

void fork_many() {
  long children = 0;
  for (; children < 100; ++children) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the child has one thread
    if (fork() == 0) _exit(static_cast<int>(sleep(1)));
  }
  show("children", children);
}

void show_limit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  show("limit", static_cast<long>(limit.rlim_cur));
}

const std::map<std::string_view, void (*)()> subjects{
    {"addresses",
     [] { std::printf("%p %p\n", __builtin_frame_address(0), static_cast<void*>(&data)); }},
    {"calls", &count_calls},
    {"change rounding", &change_rounding},
    {"discard", &discard_data},
    {"fork", &fork_many},
    {"free", &free_memory},
    {"input", &show_number},
    {"limit", &show_number},
    {"map", &map_file},
    {"marker", &show_number},
    {"open", [] { show("seek", lseek(from_constructor().descriptor, 0, SEEK_SET)); }},
    {"protect", &protect_constants},
    {"random", &show_number},
    {"rounding", &show_rounding},
    {"set limit", &show_limit},
    {"shared", [] { show("count", ++*from_constructor().shared); }},
    {"stack", &count_used_stack},
    {"variable", [] { show("mtx_lock", *static_cast<long*>(dlsym(RTLD_DEFAULT, "mtx_lock"))); }},
};

}  // namespace

int main(int count, char** words) {
  if (count < 2) return 1;
  subjects.at(words[1])();
  return 0;
}
