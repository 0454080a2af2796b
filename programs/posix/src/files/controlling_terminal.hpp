#pragma once

// What a process knows of its controlling terminal (credentials(7)). A child inherits it, and
// setsid(2) drops it.

#include <sys/types.h>

namespace piccolo::posix {

class Process;

class ControllingTerminal {
 public:
  // The session that it controls, or 0. It is no longer the terminal of a process of another one.
  virtual int session() const noexcept = 0;
  virtual int foreground_group() const noexcept = 0;
  virtual dev_t device() const noexcept = 0;
  // Sends SIGHUP to the foreground group, and frees the terminal, if this process leads its
  // session.
  virtual void process_ends(Process& process) = 0;

 protected:
  ~ControllingTerminal() = default;
};

}  // namespace piccolo::posix
