#pragma once

// The limits of an image, which docs/reference/compose.md lists, and the usual errors.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/image/error.hpp"

namespace piccolo::image {

// All layers count together, with what later ones remove.
inline constexpr std::uint64_t image_bytes_max = std::uint64_t{16} << 30U;
inline constexpr std::uint64_t file_bytes_max = std::uint64_t{4} << 30U;
inline constexpr std::uint64_t names_max = 500'000;
inline constexpr std::uint64_t name_bytes_max = std::uint64_t{32} << 20U;  // with targets of links
inline constexpr std::size_t path_bytes_max = 4095;
inline constexpr std::size_t layers_max = 256;
inline constexpr std::size_t json_bytes_max = std::size_t{4} << 20U;

// What another copy of the image may not have.
class DamagedImage : public ImageError {
 public:
  explicit DamagedImage(const std::string& why);
  std::string why() const;
};

// `what` follows "it has": "more than 256 layers".
[[noreturn]] void refuse_size(const std::string& what);

// Text from an image, in backquotes and safe to print.
std::string shown(std::string_view text);

}  // namespace piccolo::image
