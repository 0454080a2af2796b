#pragma once

// Lets a process that has not run yet make calls in a `StartWorld`, and undoes them at its end.

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "process/call_tape.hpp"
#include "starts/saved_start.hpp"

namespace piccolo::posix {

class StartTransaction {
 public:
  // The process has one thread, and must outlive this.
  StartTransaction(Process& process, const StartWorld& world);
  ~StartTransaction();
  StartTransaction(const StartTransaction&) = delete;
  StartTransaction& operator=(const StartTransaction&) = delete;

  // Makes the call that is in the thread's registers. `call_continues` if it ends the start.
  SysResult make(Thread& thread);
  // Makes the call again, without the program's memory. False if the program would see a change.
  bool replay(const RecordedCall& call);
  // Keeps the effects of the calls.
  void commit() noexcept { is_committed_ = true; }

  // Whether the descriptor refers to a file that other processes may have.
  bool is_inherited(std::uint64_t descriptor) const noexcept;

  CallTape tape;

 private:
  struct Descriptor {
    int number;
    FilePtr file;
    int flags;
    bool close_on_exec;
  };

  void roll_back();

  Process& process_;
  Thread& first_;
  const SavedThread first_before_;
  TimeSlice* const time_slice_;
  const std::uint64_t clones_;
  const std::shared_ptr<AddressSpace> memory_;
  std::vector<Descriptor> descriptors_;
  const int descriptors_max_;
  const Signals signals_;
  const Identity identity_;
  const FsContext file_system_;
  const Clocks clocks_;
  const int last_id_;
  const ino_t last_pipe_;
  bool is_committed_ = false;
};

}  // namespace piccolo::posix
