#pragma once

// Errors on the wire and in the log.

#include <optional>
#include <string_view>
#include <system_error>

#include "piccolo/rpc/detail/wire.hpp"
#include "piccolo/rpc/error.hpp"

namespace piccolo::rpc::detail {

Frame error_frame(std::uint64_t id, Error error) noexcept;
// Nothing if the caller would misunderstand this error of a handler.
std::optional<Frame> handler_error_frame(std::uint64_t id, const std::error_code& error) noexcept;
std::error_code error_of(const Frame& frame) noexcept;

// What it means that a connection was closed with this error, and the fix. Empty, or begins with a
// space.
std::string_view explanation_of(const std::error_code& error) noexcept;

}  // namespace piccolo::rpc::detail
