#include "starts/saved_start.hpp"

#include <utility>

namespace piccolo::posix {

SavedThread::SavedThread(const Thread& thread)
    : name(thread.name),
      cpu(thread.cpu),
      blocked_signals(thread.blocked_after_call.value_or(thread.blocked_signals)),
      signal_stack(thread.signal_stack),
      clear_at_end(thread.clear_at_end),
      registered(thread.registered) {}

void SavedThread::restore(Thread& thread) const {
  thread.end_wait();
  thread.end_call();
  thread.begin_call();
  thread.held_files.clear();
  thread.name = name;
  thread.cpu = cpu;
  thread.blocked_signals = blocked_signals;
  thread.signal_stack = signal_stack;
  thread.clear_at_end = clear_at_end;
  thread.registered = registered;
}

SavedProcess::SavedProcess(std::shared_ptr<AddressSpace> snapshot) : memory(std::move(snapshot)) {
  ++memory->home()->saved_starts;
}

SavedProcess::~SavedProcess() { --memory->home()->saved_starts; }

}  // namespace piccolo::posix
