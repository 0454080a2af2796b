#pragma once

// Signal handlers of a worker process. If it crashes or is told to end, it first writes its stack
// and the position of its run into its record.

#include "workers/worker_record.hpp"

namespace piccolo::sim {

// Makes a worker write its record and end.
extern const int worker_quit_signal;

// Replaces the signal handlers inherited from the parent process. Both arguments must exist until
// the worker ends. If a sanitizer reports a crash, the record has no stack.
void install_worker_signals(WorkerRecord& record, RunWatch& watch);

}  // namespace piccolo::sim
