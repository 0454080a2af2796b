#pragma once

// The steps that every program has without asking, as names in a `Moment`. `Activity` detects them.

#include <array>
#include <string_view>

namespace piccolo::steps {

inline constexpr std::string_view request = "request";  // a node has read one, and not answered
inline constexpr std::string_view reply = "reply";      // a node answers a request
// A node or a client writes to a stream that it has opened to another host.
inline constexpr std::string_view call = "call";
inline constexpr std::string_view acknowledgement = "acknowledgement";  // a reply to a client
inline constexpr std::string_view unsynced_send = "unsynced send";  // after a write, before a sync
// To a client, while any node has written and not synced.
inline constexpr std::string_view unsynced_acknowledgement = "unsynced acknowledgement";
inline constexpr std::string_view reconnection = "reconnection";  // after a stream was lost
inline constexpr std::string_view recovery = "recovery";          // a restarted node changes a file
// A node begins a write of several pages, which is much larger than its usual ones.
inline constexpr std::string_view large_write = "large write";
inline constexpr std::string_view disk_error = "disk error";  // a node gets EIO or ENOSPC

inline constexpr std::array automatic{
    request,      reply,    acknowledgement, unsynced_send, unsynced_acknowledgement,
    reconnection, recovery, large_write,     disk_error,    call};

}  // namespace piccolo::steps
