#pragma once

// close_gracefully(clock, stream, timeout): closes a stream without losing what was written to it.
//
// Linux resets a connection that is closed with unread input, or that gets input afterwards, and
// drops the output that it has not sent yet. So this sends the rest and a FIN, and discards input
// until the peer has closed too. It gives up when the peer has acknowledged nothing new for
// `timeout`. Linux opens a window in large steps, so allow a very slow reader several seconds. For
// a limit in total, use `with_timeout`.
//
// Success means that the peer's host has acknowledged all bytes, and has then closed or fallen
// silent. Only a reply can prove that its program has used them. Otherwise bytes may be lost, and
// it fails with `timed_out`, `connection_reset`, `operation_canceled` or the error of a read.
//
// No read or write may be pending. The stream is closed in every case. A `StreamBackend` of your
// own must forward `progress`, or all its bytes count as acknowledged.

#include "piccolo/core/clock.hpp"
#include "piccolo/core/stream.hpp"

namespace piccolo {

// Closes a stream after the peer has received everything that was written to it.
Task<Result<void>> close_gracefully(Clock& clock, Stream stream, SaturatedDuration timeout);

}  // namespace piccolo
