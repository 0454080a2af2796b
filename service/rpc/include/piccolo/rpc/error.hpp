#pragma once

// The errors of calls, and what they say about the request.

#include <cstdint>
#include <system_error>

namespace piccolo::rpc {

enum class Error : std::uint8_t {
  unknown_request = 1,  // the server has no handler with this name
  bad_request,          // the server cannot decode it: the types differ, or it is too large or deep
  overloaded,           // the server is at its `requests_max`
  shutting_down,
  handler_failed,  // it threw, or returned an error that cannot be sent; the server logs which
  reply_too_long,  // for the client's `message_bytes_max`
  request_too_long,
  bad_reply,  // the client cannot decode it
  // Why a connection was closed. These are logged, and calls get `connection_reset`.
  bad_protocol,
  other_version,
  peer_silent,
  peer_not_reading,
};

std::error_code make_error_code(Error error) noexcept;

// False if it is certain that no handler has seen the request of a failed `Peer::call`: for
// `not_connected`, `unknown_request`, `bad_request`, `overloaded`, `shutting_down` and
// `request_too_long`; of a stream, also for `streams_not_supported`. A server never passes these on
// from a handler.
bool may_have_been_executed(const std::error_code& code) noexcept;

}  // namespace piccolo::rpc

template <>
struct std::is_error_code_enum<piccolo::rpc::Error> : std::true_type {};
