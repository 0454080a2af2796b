#include "scripts/frozen/string_costs.hpp"

#include <algorithm>
#include <cstring>
#include <lua5.1/lua.hpp>
#include <string_view>

namespace piccolo::store::lua {
namespace {

// `TString` of Lua 5.1. The text and a zero byte follow.
struct StringHeader {
  const void* next_in_bucket;
  std::uint8_t type;
  std::uint8_t colour;  // never zero, unlike the same byte of an array of values
  std::uint32_t hash;
  std::size_t size;
};
static_assert(LUA_VERSION_NUM == 501 && sizeof(StringHeader) == 24);

StringHeader header_at(const void* block) noexcept {
  StringHeader header{};
  std::memcpy(&header, block, sizeof header);
  return header;
}

}  // namespace

void clear_header(void* block, std::size_t bytes) noexcept {
  if (bytes > sizeof(StringHeader)) std::memset(block, 0, sizeof(StringHeader));
}

StringCosts costs_of_string(const void* block, std::size_t bytes) noexcept {
  if (bytes <= sizeof(StringHeader)) return {};
  const StringHeader header = header_at(block);
  const bool is_string =
      header.type == LUA_TSTRING && header.colour != 0 && header.size == bytes - sizeof header - 1;
  if (!is_string) return {};

  StringCosts costs;
  for (const void* next = header.next_in_bucket; next != nullptr;) {
    const StringHeader other = header_at(next);
    costs.lookup_steps += 2 + (other.size == header.size ? header.size / 64 : 0);
    next = other.next_in_bucket;
  }
  // `<` calls `strcoll` once more for each zero byte.
  const std::string_view text(static_cast<const char*>(block) + sizeof header, header.size);
  costs.weighted_bytes = text.size() + 8 * static_cast<std::size_t>(std::ranges::count(text, '\0'));
  return costs;
}

}  // namespace piccolo::store::lua
