#pragma once

// A library that is compiled without the bridge.

#include <utility>
// Boost 1.81 forgets that.
#include <boost/asio/io_context.hpp>

namespace unbridged {

// With an `io_context` of its own.
bool stream_times_out();
void start_timer(boost::asio::io_context& io);

}  // namespace unbridged
