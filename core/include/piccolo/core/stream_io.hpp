#pragma once

// Reads and writes of whole buffers. The stream and the buffer must outlive the task.

#include <cstddef>
#include <span>

#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Fills the buffer. Fails with `end_of_stream` if the peer closes its direction earlier, and like
// `read_some`. After a failure or a timeout, the bytes that had arrived are still in the stream.
Task<Result<void>> read_exactly(Stream& stream, std::span<std::byte> buffer);

// Writes all data. Fails like `write_some`; some of the data may have been sent by then.
Task<Result<void>> write_all(Stream& stream, std::span<const std::byte> data);

}  // namespace piccolo
