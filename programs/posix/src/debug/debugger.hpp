#pragma once

// Lets gdb see the threads of simulated programs, their registers and their files.
// sim/gdb/piccolo_programs.py is the other side.

namespace piccolo::posix {

class ProcessTree;

// While it exists, gdb can list the threads of the tree. Without gdb, it does nothing.
class DebuggedTree {
 public:
  explicit DebuggedTree(ProcessTree& tree);
  ~DebuggedTree();
  DebuggedTree(const DebuggedTree&) = delete;
  DebuggedTree& operator=(const DebuggedTree&) = delete;

 private:
  ProcessTree& tree_;
};

}  // namespace piccolo::posix
