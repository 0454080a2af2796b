#pragma once

// What calls on a terminal do that depends on the calling thread.

#include <cstdint>

#include "calls/call.hpp"

namespace piccolo::posix {

enum class TerminalUse : std::uint8_t { read, write, change };

// Job control. 0 if the call may go on, which it may for any file but the controlling terminal.
// Otherwise -EIO, or `call_waits` after SIGTTIN or SIGTTOU was sent to the caller's group.
SysResult check_foreground(const Call& call, File& file, TerminalUse use);

// After a read has waited until its timeout. True if the file is a terminal, whose next read then
// gives what it has (VTIME).
bool time_out_terminal(File& file) noexcept;

// TIOCGPTPEER.
SysResult open_terminal_peer(const Call& call, File& file, int flags);

}  // namespace piccolo::posix
