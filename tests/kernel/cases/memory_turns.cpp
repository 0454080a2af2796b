// Forked processes have the same addresses, and each must keep its own memory there.

#include <fcntl.h>

#include <algorithm>
#include <cstring>
#include <random>
#include <span>
#include <vector>

#include "memory.hpp"

using namespace memory_test;

namespace {

std::array<char, 3 * page> in_bss;

// One byte of each page of some memory, and what it must be.
struct Marks {
  Marks(char* at, std::size_t pages) : first(at), expected(pages) {
    for (std::size_t index = 0; index < pages; ++index) first[index * page] = 0;
  }
  bool check_and_change(std::minstd_rand& random) {
    const std::size_t index = random() % expected.size();
    const bool is_right = first[index * page] == expected[index];
    first[index * page] = expected[index] = static_cast<char>(random());
    return is_right;
  }

  char* first;
  std::vector<char> expected;
};

// Uses some memory in each turn, and other memory seldom. Now and then, its mappings change.
bool take_turn(std::vector<Marks>& all, std::minstd_rand& random) {
  bool is_right = true;
  for (std::size_t index = 0; index < all.size(); ++index) {
    if (random() % (1 + index * index) == 0) is_right &= all[index].check_and_change(random);
  }
  const Marks& any = all[random() % all.size()];
  char* const whole_page = any.first + (page - reinterpret_cast<std::size_t>(any.first) % page);
  if (random() % 40 == 0 && any.expected.size() > 3 && &any != &all.back()) {
    is_right &= mprotect(whole_page, page, PROT_READ) == 0;
    is_right &= std::strcmp(access_to(whole_page), "r") == 0;
    is_right &= mprotect(whole_page, page, read_write) == 0;
  }
  if (random() % 100 == 0) all.emplace(all.begin() + 1, map(2), 2);
  if (random() % 100 == 0) {
    const pid_t child = fork();
    if (child == 0) {
      const auto is_copied = [&random](Marks& each) { return each.check_and_change(random); };
      _exit(std::ranges::all_of(all, is_copied) ? 0 : 1);
    }
    int status = -1;
    is_right &= waitpid(child, &status, 0) == child && status == 0;
  }
  return is_right;
}

// Changes a page that has been the same in all processes for many turns.
bool change_quiet_page(char* at, char& expected, std::size_t way) {
  const int zeros = way == 1 ? open("/dev/zero", O_RDONLY) : -1;
  expected = way == 0 || way == 4 ? 'w' : char{0};
  switch (way) {
    case 0:
      *at = expected;
      return true;
    case 1:
      return read(zeros, at, 1) == 1 && close(zeros) == 0;
    case 2:
      return madvise(at, page, MADV_DONTNEED) == 0;
    case 3:
      return mmap(at, page, read_write, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == at;
    default:
      return mprotect(at, page, PROT_READ) == 0 && std::strcmp(access_to(at), "r") == 0 &&
             mprotect(at, page, read_write) == 0 && change_quiet_page(at, expected, 0);
  }
}

char* heap_end() { return static_cast<char*>(sbrk(0)); }

// Uses the addresses at the end of the heap in one of several ways.
bool change_heap_end(std::size_t way) {
  constexpr long size = 3 * page;
  constexpr int fixed = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  char* const end = heap_end();
  char* const beyond = end + size;
  switch (way) {
    case 0:
    case 1:  // the same pages again
      if (sbrk(size) != end || end[page] != 0) return false;
      end[page] = 'h';
      return way == 1 || sbrk(-size) == beyond;
    case 2:
      return mmap(beyond, page, read_write, fixed, -1, 0) == beyond && (*beyond = 'm') != 0 &&
             munmap(beyond, page) == 0;
    case 3:
      return mremap(map(1), page, page, MREMAP_MAYMOVE | MREMAP_FIXED, beyond) == beyond &&
             (*beyond = 'r') != 0;  // stays, for the next turns
    case 4:
      return *beyond == 'r' && munmap(beyond, page) == 0;
    case 5:
      return mprotect(end - page, page, PROT_READ) == 0 &&
             std::strcmp(access_to(end - page), "r") == 0 &&
             mprotect(end - page, page, read_write) == 0;
    default:
      int status = -1;
      if (fork() == 0) _exit(change_heap_end(1) && change_heap_end(2) ? 0 : 1);
      return wait(&status) > 0 && status == 0;
  }
}

// A byte goes round a ring of new processes. Returns how many of them have found wrong memory.
template <class Member>
int wrong_in_ring(int members, int rounds, Member make_member) {
  std::vector<std::array<int, 2>> pipes(static_cast<std::size_t>(members));
  for (auto& each : pipes) pipe(each.data());
  for (std::size_t own_pipe = 0; own_pipe < pipes.size(); ++own_pipe) {
    if (fork() != 0) continue;
    auto turn = make_member(own_pipe);
    bool is_right = true;
    char token = 0;
    for (int round = 0; round < rounds && read(pipes[own_pipe][0], &token, 1) == 1; ++round) {
      is_right &= turn();
      write(pipes[(own_pipe + 1) % pipes.size()][1], &token, 1);
    }
    _exit(is_right ? 0 : 1);
  }
  write(pipes[0][1], "", 1);
  int wrong = 0;
  for (int status = 0; wait(&status) > 0;) wrong += status != 0 ? 1 : 0;
  return wrong;
}

}  // namespace

CASE(siblings_keep_their_memory) {
  std::vector<Marks> all;
  for (const std::size_t pages : {1U, 20U, 300U, 2U, 70U, 1000U})
    all.emplace_back(map(pages), pages);
  all.emplace_back(in_bss.data(), 3);
  all.emplace_back(static_cast<char*>(sbrk(40 * page)), 40);
  for (std::size_t generation = 1; generation <= 2; ++generation) {
    SHOW(wrong_in_ring(3, 400, [&](std::size_t member) {
      return [all, random = std::minstd_rand(10 * generation + member)]() mutable {
        return take_turn(all, random);
      };
    }));
  }
}

// The simulator maps more than the heap of a process that takes many turns.
CASE(siblings_cannot_reach_beyond_their_heaps) {
  constexpr std::size_t pages = 300;
  constexpr std::size_t quiet_rounds = 250;
  SHOW(wrong_in_ring(3, 7 * quiet_rounds + 20, [](std::size_t member) {
    Marks marks(nullptr, 0);
    marks.expected.resize(pages);
    sbrk(static_cast<long>(page - reinterpret_cast<std::size_t>(heap_end()) % page));
    marks.first = static_cast<char*>(sbrk(static_cast<long>((pages + member) * page)));
    return [marks = std::move(marks), random = std::minstd_rand(member + 1),
            round = std::size_t{0}]() mutable {
      ++round;
      if (round % quiet_rounds == 0 && !change_heap_end(round / quiet_rounds - 1)) return false;
      return marks.check_and_change(random) && std::strcmp(access_to(heap_end()), "none") == 0;
    };
  }));
}

CASE(siblings_map_where_their_heaps_have_been) {
  constexpr long size = 5 << 20;
  SHOW(wrong_in_ring(2, 500, [](std::size_t /*member*/) {
    char* const far = heap_end() + size - page - reinterpret_cast<std::size_t>(heap_end()) % page;
    sbrk(size);
    return [far, round = 0]() mutable {
      if (++round < 480) return (far[0] = 'h') != 0;
      if (round > 480) return far[0] == 'm' && heap_end()[-1]++ >= 0;
      constexpr int fixed = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
      sbrk(static_cast<long>(page) - size);
      return mmap(far, page, read_write, fixed, -1, 0) == far && (far[0] = 'm') != 0;
    };
  }));
}

// The simulator stops comparing the pages that nobody writes.
CASE(siblings_keep_memory_that_they_seldom_write) {
  constexpr std::size_t pages = 60;
  constexpr std::size_t quiet_rounds = 100;
  char* const first = map(pages + 2, PROT_NONE) + page;
  mprotect(first, pages * page, read_write);
  std::memset(first, 'q', pages * page);
  std::array<int, 2> wake{};
  std::array<int, 2> answer{};
  pipe(wake.data());
  pipe(answer.data());
  // This one differs in a page, and sleeps while the others take turns.
  if (fork() == 0) {
    char* const last_page = first + (pages - 1) * page;
    *last_page = 's';
    for (char more = 1; more != 0 && read(wake[0], &more, 1) == 1;) write(answer[1], last_page, 1);
    _exit(0);
  }
  SHOW(wrong_in_ring(3, 10 * quiet_rounds + 1, [&](std::size_t member) {
    return [=, expected = std::vector<char>(pages, 'q'), round = std::size_t{0}]() mutable {
      bool is_right = true;
      for (std::size_t i = 0; i < pages; ++i) is_right &= first[i * page] == expected[i];
      *first = expected[0] = static_cast<char>(member + ++round);
      const std::size_t step = round / quiet_rounds;
      if (round % quiet_rounds != 0 || member != step % 3) return is_right;
      char byte = step < 10 ? 1 : 0;
      is_right &= write(wake[1], &byte, 1) == 1 && read(answer[0], &byte, 1) == 1 && byte == 's';
      return change_quiet_page(first + step * page, expected[step], step % 5) && is_right;
    };
  }));
}

CASE(parents_keep_their_deep_stacks) {
  const auto is_kept_during = [](std::size_t member, auto wait_for_turn) {
    std::array<char, 100 * page> deep{};
    deep.fill(static_cast<char>(member));
    wait_for_turn();
    return std::ranges::count(deep, static_cast<char>(member)) == std::ssize(deep);
  };
  SHOW(wrong_in_ring(3, 3, [&](std::size_t member) {
    return [=] {
      return is_kept_during(member + 1, [&] { in_child([&] { is_kept_during(9, [] {}); }); });
    };
  }));
}

CASE(siblings_keep_their_views_of_files) {
  const std::array files{memfd_create("even", 0), memfd_create("odd", 0)};
  for (const int each : files) ftruncate(each, 2 * page);
  // Two have the same view, one another offset, and one another file.
  SHOW(wrong_in_ring(4, 30, [&](std::size_t member) {
    const int file = files[member == 3 ? 1 : 0];
    const off_t offset = member == 2 ? page : 0;
    return [=, view = map(1, read_write, MAP_SHARED, file, offset)] {
      char in_file = 0;
      ++view[member];
      return pread(file, &in_file, 1, offset + static_cast<off_t>(member)) == 1 && in_file != 0 &&
             in_file == view[member];
    };
  }));
}
