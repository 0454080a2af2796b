#pragma once

// What the parts of `subject` have in common.

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <string>
#include <string_view>

// "read: 5", or "read: -1 EBADF".
inline long show(const char* what, long result) {
  const int error = errno;
  std::printf("%s: %ld%s%s\n", what, result, result < 0 ? " " : "",
              result < 0 ? strerrorname_np(error) : "");
  return result;
}

inline void show(const char* what, std::string_view text) {
  std::printf("%s: %.*s\n", what, static_cast<int>(text.size()), text.data());
}

inline std::string read_all(int from) {
  std::array<char, 100> buffer{};
  const ssize_t got = read(from, buffer.data(), buffer.size());
  return got < 0 ? strerrorname_np(errno)
                 : std::string(buffer.data(), static_cast<std::size_t>(got));
}

// Events that are reported once (EPOLLET).
void edges();
// Processes that are started, and how they end.
void processes();
// Questions about network interfaces: netdevice(7), rtnetlink(7).
void interfaces();
// Sockets with names in the file system: unix(7).
void unix_sockets();
// Options of sockets, and flags of their messages.
void socket_options();
// Locks of files between processes: fcntl(2).
void locks();
// Two programs that talk to each other.
void unix_server();
void unix_client();
// Files on the disk of the program.
void files();
void mappings();
void placed_writes();
void async_files();
// Instructions whose results differ from run to run, and constants that have the same bytes.
void time_stamps();
void processor_number();
void random_numbers();
void constants();
// Asks the kernel past the C library.
void call_kernel();
