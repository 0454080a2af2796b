#pragma once

#include <cstdint>

namespace piccolo::detail {

// With this `Hup::InsideMessage::pick`, no byte of the segment arrives.
inline constexpr std::uint64_t cut_before_message = UINT64_MAX;

}  // namespace piccolo::detail
