#pragma once

// Lets functions that take bytes also take text, such as the result of `rpc::Codec::encode`.
//
// The overloads for text are templates, so that they never compete for an argument that already
// converts to bytes, or for a braced list.

#include <concepts>
#include <cstddef>
#include <span>
#include <string_view>

namespace piccolo::detail {

template <class T>
concept OnlyText = std::convertible_to<const T&, std::string_view> &&
                   !std::convertible_to<T&, std::span<const std::byte>> &&
                   !std::convertible_to<T, std::span<const std::byte>>;

inline std::span<const std::byte> bytes_of_text(std::string_view text) noexcept {
  return std::as_bytes(std::span(text));
}

}  // namespace piccolo::detail
