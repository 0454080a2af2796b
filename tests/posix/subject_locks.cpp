#include <fcntl.h>
#include <sys/wait.h>

#include <array>
#include <csignal>

#include "subject.hpp"

namespace {

long lock(int file, int command, short type, off_t begin, off_t size) {
  struct flock range{};
  range.l_type = type;
  range.l_whence = SEEK_SET;
  range.l_start = begin;
  range.l_len = size;
  return fcntl(file, command, &range);
}

void show_obstacle(int file, short type, off_t begin, off_t size) {
  struct flock range{};
  range.l_type = type;
  range.l_start = begin;
  range.l_len = size;
  show("F_GETLK", fcntl(file, F_GETLK, &range));
  show("type", range.l_type);
  if (range.l_type == F_UNLCK) return;
  show("begin", range.l_start);
  show("size", range.l_len);
  show("of the parent", range.l_pid == getppid());
}

// In another process.
void in_child(void (*what)(int), int file) {
  std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    what(file);
    std::fflush(stdout);
    _exit(0);
  }
  waitpid(child, nullptr, 0);
}

void try_locks(int file) {
  show("the locked part", lock(file, F_SETLK, F_WRLCK, 5, 1));
  show("a free part", lock(file, F_SETLK, F_WRLCK, 20, 5));
  show("a shared part", lock(file, F_SETLK, F_RDLCK, 100, 1));
  show("a shared part for writing", lock(file, F_SETLK, F_WRLCK, 100, 1));
  show_obstacle(file, F_WRLCK, 0, 0);
  show_obstacle(file, F_WRLCK, 30, 5);
  show_obstacle(file, F_RDLCK, 100, 1);
}

// Returns when another process has the lock. The result is the same if that process ends early.
pid_t lock_in_child(int file) {
  std::array<int, 2> locked{};
  show("pipe", pipe(locked.data()));
  std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    show("lock", lock(file, F_SETLK, F_WRLCK, 0, 0));
    std::fflush(stdout);
    close(locked[1]);
    usleep(20'000);
    _exit(0);  // releases the lock
  }
  close(locked[1]);
  char byte = 0;
  show("the child has the lock", read(locked[0], &byte, 1));
  close(locked[0]);
  return child;
}

}  // namespace

void locks() {
  const int file = open("locked", O_RDWR | O_CREAT, 0600);
  show("lock", lock(file, F_SETLK, F_WRLCK, 0, 10));
  show("lock a part again", lock(file, F_SETLK, F_RDLCK, 0, 3));
  show("give a part back", lock(file, F_SETLK, F_UNLCK, 3, 1));
  show("a shared lock", lock(file, F_SETLK, F_RDLCK, 100, 10));
  in_child(&try_locks, file);
  const int other = open("locked", O_RDONLY);
  show("an exclusive lock of a file open for reading", lock(other, F_SETLK, F_WRLCK, 50, 1));
  close(other);  // ends all locks of the process
  in_child(&try_locks, file);
  const pid_t child = lock_in_child(file);
  show("wait for the lock", lock(file, F_SETLKW, F_WRLCK, 0, 0));
  waitpid(child, nullptr, 0);
  show("a lock of the open file", lock(file, F_OFD_SETLK, F_WRLCK, 0, 0));
  lock(file, F_SETLK, F_UNLCK, 0, 0);
  const int again = open("locked", O_RDWR);
  show("the first one", lock(file, F_OFD_SETLK, F_WRLCK, 0, 0));
  show("another one", lock(again, F_OFD_SETLK, F_WRLCK, 0, 0));
  close(file);
  show("after close", lock(again, F_OFD_SETLK, F_WRLCK, 0, 0));
  unlink("locked");
}
