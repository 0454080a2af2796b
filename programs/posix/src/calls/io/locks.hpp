#pragma once

#include <fcntl.h>

#include "calls/call.hpp"

namespace piccolo::posix {

// F_GETLK, F_SETLK, F_SETLKW and their OFD variants. `file` is that of `fd`.
SysResult control_record_lock(const Call& call, Fd fd, File& file, int command,
                              GuestPtr<struct flock> argument);

}  // namespace piccolo::posix
