// Descriptors, their flags and their owners.

#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include "io_support.hpp"

using namespace io_test;

CASE(duplicates_of_descriptors) {
  const int file = file_with("a", "abcd");
  const rlimit limit{64, 64};
  setrlimit(RLIMIT_NOFILE, &limit);
  const int copy = dup(file);
  SHOW(take(file, 1) + take(copy, 1));
  close(copy);
  SHOW(close(copy));
  SHOW(dup(file) == copy);
  SHOW(dup(-1));
  SHOW(dup2(file, file) == file);
  SHOW(dup2(50, 50));
  SHOW(dup2(file, 64));
  SHOW(dup3(50, 50, 0));
  SHOW(dup3(file, 50, O_NONBLOCK));
  SHOW(dup3(file, 50, O_CLOEXEC));
  SHOW(fcntl(50, F_GETFD));
  SHOW(dup2(file, 50));
  SHOW(fcntl(50, F_GETFD));
  SHOW(fcntl(file, F_DUPFD_CLOEXEC, 50));
  SHOW(fcntl(51, F_GETFD));
  SHOW(fcntl(file, F_DUPFD, 63));
  SHOW(fcntl(file, F_DUPFD, 63));
  SHOW(fcntl(file, F_DUPFD, 64));
  SHOW(fcntl(file, F_DUPFD, -1));
}

CASE(ranges_of_descriptors) {
  for (int each = 40; each < 44; ++each) dup2(1, each);
  SHOW(syscall(SYS_close_range, 41, 40, 0));
  SHOW(syscall(SYS_close_range, 40, 41, 1));
  SHOW(syscall(SYS_close_range, 42, ~0U, CLOSE_RANGE_UNSHARE));
  SHOW(fcntl(41, F_GETFD));
  SHOW(fcntl(43, F_GETFD));
}

CASE(status_flags_of_files) {
  const int file = file_with("a", "abc");
  const Pipe pipe;
  SHOW(fcntl(file, F_SETFL, O_APPEND | O_NONBLOCK | O_WRONLY | O_SYNC | O_ASYNC));
  SHOW(fcntl(file, F_GETFL) & (O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_ASYNC));
  put(file, "d");
  SHOW(content(file));
  SHOW(fcntl(pipe.writer, F_SETFL, O_DIRECT | O_ASYNC));
  SHOW(fcntl(pipe.writer, F_GETFL));
  SHOW(fcntl(pipe.reader, F_GETFL));
  SHOW(fcntl(eventfd(0, 0), F_SETFL, O_DIRECT));
  SHOW(fcntl(file, 9999));
  SHOW(fcntl(file, F_GETLEASE));
  SHOW(fcntl(pipe.reader, F_SETLEASE, F_RDLCK));
  SHOW(fcntl(pipe.reader, F_GET_SEALS));
  SHOW(fcntl(file, F_GETPIPE_SZ));
  const int path = open("a", O_PATH);
  SHOW(fcntl(path, F_GETFL));
  SHOW(fcntl(path, F_SETFL, 0));
  std::uint64_t hint = RWH_WRITE_LIFE_SHORT;
  SHOW(fcntl(file, F_SET_RW_HINT, &hint));
  hint = 0;
  SHOW(fcntl(open("a", O_RDONLY), F_GET_RW_HINT, &hint));
  SHOW(hint);
}

CASE(requests_of_all_files) {
  const int file = file_with("a", "abcde");
  const Pipe pipe;
  int number = 1;
  SHOW(ioctl(pipe.reader, FIONBIO, &number));
  SHOW(take(pipe.reader));
  SHOW(ioctl(pipe.reader, FIONBIO, nullptr));
  SHOW(ioctl(file, FIOASYNC, &number));
  SHOW(ioctl(file, FIOCLEX) + fcntl(file, F_GETFD));
  SHOW(ioctl(file, FIONCLEX) + fcntl(file, F_GETFD));
  take(file, 2);
  SHOW(ioctl(file, FIONREAD, &number));
  SHOW(number);
  put(pipe.writer, "ab");
  SHOW(ioctl(pipe.writer, FIONREAD, &number));
  SHOW(number);
  SHOW(ioctl(eventfd(0, 0), FIONREAD, &number));
  SHOW(isatty(file) == 0 && errno == ENOTTY);
  SHOW(ioctl(open("a", O_PATH), FIOCLEX));
}

CASE(owners_of_files) {
  const Pipe pipe;
  f_owner_ex owner{};
  SHOW(fcntl(pipe.reader, F_GETOWN));
  SHOW(fcntl(pipe.reader, F_SETOWN, 0x3fff'ffff));
  SHOW(fcntl(pipe.reader, F_SETOWN, -getpgrp()));
  SHOW(fcntl(pipe.reader, F_GETOWN_EX, &owner));
  SHOW(owner.type == F_OWNER_PGRP && owner.pid == getpgrp());
  owner = {F_OWNER_TID, gettid()};
  SHOW(fcntl(pipe.reader, F_SETOWN_EX, &owner));
  SHOW(fcntl(pipe.reader, F_GETOWN) == gettid());
  const std::array invalid{7, 0};
  SHOW(fcntl(pipe.reader, F_SETOWN_EX, invalid.data()));
  SHOW(fcntl(pipe.reader, F_SETSIG, 65));
  const int socket = ::socket(AF_UNIX, SOCK_STREAM, 0);
  int id = getpid();
  SHOW(ioctl(socket, FIOSETOWN, &id));
  id = 0;
  SHOW(ioctl(socket, SIOCGPGRP, &id));
  SHOW(id == getpid());
}

CASE(signal_driven_input) {
  const Pipe pipe;
  block(SIGIO);
  block(SIGRTMIN);
  fcntl(pipe.reader, F_SETOWN, getpid());
  put(pipe.writer, "a");
  SHOW(received(SIGIO).si_signo);
  fcntl(pipe.reader, F_SETFL, O_ASYNC);
  put(pipe.writer, "b");
  SHOW(received(SIGIO).si_code);
  take(pipe.reader);
  SHOW(received(SIGIO).si_signo);
  fcntl(pipe.reader, F_SETSIG, SIGRTMIN);
  SHOW(fcntl(pipe.reader, F_GETSIG) == SIGRTMIN);
  put(pipe.writer, "c");
  const siginfo_t info = received(SIGRTMIN);
  SHOW(info.si_code);
  SHOW(info.si_band);
  SHOW(info.si_fd == pipe.reader);
  SHOW(received(SIGIO).si_signo);
}

CASE(event_counters) {
  const int counter = static_cast<int>(syscall(SYS_eventfd, 2));
  std::uint64_t value = 0;
  SHOW(eventfd(0, 4));
  SHOW(read(counter, &value, 4));
  SHOW(eventfd_write(counter, UINT64_MAX));
  SHOW(eventfd_write(counter, 3));
  SHOW(eventfd_read(counter, &value));
  SHOW(value);
  SHOW(events(counter));
  SHOW(lseek(counter, 5, SEEK_SET));
  const int semaphore = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
  SHOW(eventfd_write(semaphore, UINT64_MAX - 2));
  SHOW(eventfd_write(semaphore, UINT64_MAX - 3));
  SHOW(events(semaphore));
  SHOW(eventfd_read(semaphore, &value));
  SHOW(value);
  SHOW(events(semaphore));
}
