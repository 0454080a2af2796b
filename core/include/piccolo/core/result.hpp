#pragma once

// Failures of the network are values. Exceptions are for bugs and for configuration.

#include <expected>
#include <system_error>
#include <type_traits>
#include <utility>

namespace piccolo {

// The value of an operation, or the `std::error_code` with which it failed.
template <class T = void>
using Result = std::expected<T, std::error_code>;

inline std::unexpected<std::error_code> failure(std::errc code) noexcept {
  return std::unexpected(std::make_error_code(code));
}

inline std::unexpected<std::error_code> failure(std::error_code code) noexcept {
  return std::unexpected(code);
}

namespace detail {

template <class T>
T move_out(T& value) {
  return std::move(value);
}

// Moves only the part that is in use. Copying the whole result would read recent small writes with
// large loads, which must wait for them.
template <class T>
Result<T> move_out(Result<T>& result) {
  if (!result.has_value()) [[unlikely]]
    return std::unexpected(result.error());
  if constexpr (std::is_void_v<T>) {
    return {};
  } else {
    return Result<T>(std::in_place, std::move(*result));
  }
}

}  // namespace detail

}  // namespace piccolo
