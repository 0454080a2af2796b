#pragma once

// Signal-driven I/O (fcntl(2)): with O_ASYNC, the owner of a file gets a signal for each event. The
// owner of a socket also gets SIGURG for urgent data.

#include <fcntl.h>

#include "calls/call.hpp"

namespace piccolo::posix {

// As struct f_owner_ex.
struct FileOwnerId {
  int type = F_OWNER_TID;
  int id = 0;  // 0: nobody
};

// 0, -EINVAL or -ESRCH. A number is a process, or a group if it is negative.
SysResult set_file_owner(const Call& call, File& file, FileOwnerId owner);
SysResult set_file_owner(const Call& call, File& file, int number);
// An owner that has ended reads as 0.
FileOwnerId file_owner(const Call& call, const File& file);
int file_owner_number(const Call& call, const File& file);

// 0 stands for a SIGIO that does not say what has happened.
void set_owner_signal(const Call& call, File& file, int signal);
int owner_signal(const File& file) noexcept;

// Changes O_ASYNC. False if the file does not have that mode.
bool set_signal_driven(const Call& call, Fd fd, File& file, bool on);

}  // namespace piccolo::posix
