#pragma once

// Errors on the wire and in the log.

#include <optional>
#include <string_view>
#include <system_error>

#include "piccolo/rpc/detail/wire.hpp"
#include "piccolo/rpc/error.hpp"
#include "piccolo/rpc/streams.hpp"

namespace piccolo::rpc::detail {

// Why a peer set refuses a server. No call ever fails with these.
inline constexpr auto wrong_member = static_cast<Error>(15);  // it has another member's identity
inline constexpr auto own_identity = static_cast<Error>(16);  // it is this node

Frame error_frame(std::uint64_t id, const std::error_code& of_rpc) noexcept;
// Nothing if the caller would misunderstand this error of a handler.
std::optional<Frame> handler_error_frame(std::uint64_t id, const std::error_code& error) noexcept;
std::error_code error_of(const Frame& frame) noexcept;
// The same for a stream, which an error must not make look complete.
std::error_code stream_error_of(const Frame& frame) noexcept;
// Why a request could not be decoded.
std::string_view why_undecodable(const DecodeBudget& budget) noexcept;

// What it means that a connection was closed with this error, and the fix. Empty, or begins with a
// space.
std::string_view explanation_of(const std::error_code& error) noexcept;

}  // namespace piccolo::rpc::detail
