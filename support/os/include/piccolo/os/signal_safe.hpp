#pragma once

// For functions that run in signal handlers. These interrupt programs, whose thread-local storage
// is not ours, so they use neither the C library nor anything else that needs it.
#define PICCOLO_SIGNAL_SAFE \
  __attribute__((no_stack_protector, no_sanitize("address", "undefined", "thread")))
