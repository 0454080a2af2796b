#pragma once

// From data version 2 on, writes that a member has forwarded follow a mark in their entry, by which
// that member recognises them. It is the request `_FROM` with one binary argument. It has no effect
// on the data, and no reply.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::store {

struct ForwardMark {
  std::uint64_t origin = 0;  // random for each start of a member
  std::uint64_t number = 0;
  std::uint64_t term = 0;  // only its leader may append the writes
};

inline constexpr std::string_view forward_mark_head = "*2\r\n$5\r\n_FROM\r\n$24\r\n";
inline constexpr std::size_t forward_mark_bytes = forward_mark_head.size() + 24 + 2;
// All marks of one origin begin with the same so many bytes.
inline constexpr std::size_t forward_origin_bytes = forward_mark_head.size() + 8;

inline bool has_forward_mark(std::string_view requests) noexcept {
  return requests.size() >= forward_mark_bytes && requests.starts_with(forward_mark_head);
}

void append_forward_mark(std::string& to, const ForwardMark& mark);
// The one at the start of `requests`.
std::optional<ForwardMark> forward_mark_of(std::string_view requests) noexcept;

}  // namespace piccolo::store
