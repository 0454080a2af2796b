#pragma once

// The pseudo-terminals of a host, as /dev shows them.

#include <memory>
#include <vector>

#include "files/file.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::posix {

class Process;
class Terminal;

// `flags` are those of open(2), with O_NOCTTY.
OrErrno<FilePtr> open_terminal_master(Process& process, int flags);             // /dev/ptmx
OrErrno<FilePtr> open_terminal_slave(Process& process, int number, int flags);  // /dev/pts/N
OrErrno<FilePtr> open_controlling_terminal(Process& process, int flags);        // /dev/tty

// Those whose master is open, by their numbers.
std::vector<std::shared_ptr<Terminal>> list_terminals(Env& env);

}  // namespace piccolo::posix
