#pragma once

// The ring of an `AsyncQueue`.

#include <linux/aio_abi.h>

#include <cstdint>
#include <memory>

#include "calls/call.hpp"

namespace piccolo::posix {

// Null if the process has no such context.
std::shared_ptr<AsyncQueue> find_aio_queue(const Call& call, Address context);
// Whether another request would find a slot when it completes.
bool has_aio_slot(const Call& call, const AsyncQueue& queue);
// For a request that is counted in `in_progress`.
void add_aio_event(AsyncQueue& queue, const io_event& event);

}  // namespace piccolo::posix
