#pragma once

// Describes a system call as strace(1) does, for observers that ask for it (`--detail syscalls`).

#include <cstdint>
#include <string>
#include <vector>

#include "calls/call.hpp"
#include "calls/row.hpp"

namespace piccolo::posix {

class CallTrace {
 public:
  // Reads the inputs of the call in the thread's registers, before it is made.
  CallTrace(Process& process, Thread& thread);

  // The call waits. Only the first time is reported.
  void blocked();
  // `call_waits` if a signal or the end of the process has interrupted the call.
  void finished(SysResult result);

 private:
  void report(const std::string& outcome) const;

  Call call_;
  std::uint64_t number_;
  Registers registers_;
  const Row* row_;
  std::vector<std::string> arguments_;
  bool was_blocked_ = false;
};

}  // namespace piccolo::posix
