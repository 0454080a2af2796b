#include "protocol/forward_mark.hpp"

#include <array>
#include <bit>
#include <cstring>

#include "piccolo/consensus/detail/little_endian.hpp"

namespace piccolo::store {

void append_forward_mark(std::string& to, const ForwardMark& mark) {
  const std::array numbers{consensus::link::little_endian(mark.origin),
                           consensus::link::little_endian(mark.number),
                           consensus::link::little_endian(mark.term)};
  const auto bytes = std::bit_cast<std::array<char, sizeof numbers>>(numbers);
  to.append(forward_mark_head).append(bytes.data(), bytes.size()).append("\r\n");
}

std::optional<ForwardMark> forward_mark_of(std::string_view requests) noexcept {
  if (!has_forward_mark(requests)) return std::nullopt;
  std::array<std::uint64_t, 3> numbers{};
  std::memcpy(numbers.data(), &requests[forward_mark_head.size()], sizeof numbers);
  return ForwardMark{consensus::link::little_endian(numbers[0]),
                     consensus::link::little_endian(numbers[1]),
                     consensus::link::little_endian(numbers[2])};
}

}  // namespace piccolo::store
