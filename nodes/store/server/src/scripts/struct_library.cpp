// The table `struct` of Redis, which packs numbers and strings into bytes. Redisson's rate limiter
// and semaphores use it.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "scripts/libraries.hpp"

namespace piccolo::store::lua {
namespace {

struct PackedField {
  char kind = 0;
  std::size_t size = 0;     // 0 for `s` and `c0`
  std::size_t padding = 0;  // in front of it
  bool is_big_endian = false;

  bool is_text() const noexcept { return kind == 'c' || kind == 's'; }
  bool is_signed() const noexcept { return kind >= 'a'; }
};

// Reads the format, which is the first argument.
class PackFormat {
 public:
  explicit PackFormat(lua_State* state) : state_(state), rest_(check_text(state, 1)) {}

  // The field after `offset` bytes, or nothing at the end.
  std::optional<PackedField> next(std::size_t offset) {
    while (!rest_.empty()) {
      spend(state_, 8);
      const char kind = rest_.front();
      rest_.remove_prefix(1);
      if (kind == '<' || kind == '>' || kind == '=') {
        is_big_endian_ = kind == '>';
      } else if (kind == '!') {
        alignment_ = take_size(8);
        if (!std::has_single_bit(alignment_)) raise(state_, "alignment is not a power of 2");
      } else if (kind != ' ') {
        PackedField field{kind, size_of(kind), 0, is_big_endian_};
        const std::size_t unit = field.is_text() ? 1 : std::min(field.size, alignment_);
        field.padding = (unit - offset % unit) % unit;
        return field;
      }
    }
    return std::nullopt;
  }

 private:
  std::size_t take_size(std::size_t otherwise) {
    const std::size_t digits = std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    if (digits > 9) raise(state_, "integral size overflow");
    const std::size_t size =
        digits == 0 ? otherwise : std::stoul(std::string(rest_.substr(0, digits)));
    rest_.remove_prefix(digits);
    return size;
  }

  std::size_t size_of(char kind) {
    const auto is_among = [kind](std::string_view kinds) { return kinds.contains(kind); };
    if (is_among("bBx")) return 1;
    if (is_among("hH")) return 2;
    if (is_among("lLTd")) return 8;
    if (kind == 'f') return 4;
    if (kind == 's') return 0;
    if (kind == 'c') return take_size(1);
    if (!is_among("iI")) raise(state_, fmt::format("invalid format option '{}'", kind));
    const std::size_t size = take_size(4);
    if (size == 0 || size > 8) raise(state_, "an integral size is from 1 to 8");
    return size;
  }

  lua_State* state_;
  std::string_view rest_;
  std::size_t alignment_ = 1;
  bool is_big_endian_ = false;
};

std::size_t shift_of(const PackedField& field, std::size_t byte) noexcept {
  return 8 * (field.is_big_endian ? field.size - 1 - byte : byte);
}

std::uint64_t bits_of(const PackedField& field, lua_Number number) noexcept {
  if (field.kind == 'd') return std::bit_cast<std::uint64_t>(number);
  if (field.kind == 'f') return std::bit_cast<std::uint32_t>(static_cast<float>(number));
  if (number >= 0x1p63 && number < 0x1p64) return static_cast<std::uint64_t>(number);
  return static_cast<std::uint64_t>(to_integer(number));
}

lua_Number number_in(const PackedField& field, std::string_view bytes) noexcept {
  std::uint64_t bits = 0;
  for (std::size_t byte = 0; byte < field.size; ++byte) {
    bits |= std::uint64_t{static_cast<unsigned char>(bytes[byte])} << shift_of(field, byte);
  }
  if (field.kind == 'd') return std::bit_cast<double>(bits);
  if (field.kind == 'f')
    return static_cast<double>(std::bit_cast<float>(static_cast<std::uint32_t>(bits)));
  if (!field.is_signed()) return static_cast<lua_Number>(bits);
  const std::size_t unused = 64 - 8 * field.size;
  return static_cast<lua_Number>(static_cast<std::int64_t>(bits << unused) >> unused);
}

int struct_pack(lua_State* state) {
  PackFormat format(state);
  std::string packed;
  int argument = 2;
  while (const std::optional<PackedField> field = format.next(packed.size())) {
    use_buffer(state, 16);
    packed.append(field->padding + (field->kind == 'x' ? 1 : 0), '\0');
    if (field->is_text()) {
      const std::string_view text = check_text(state, argument++);
      if (text.size() < field->size) luaL_argerror(state, argument, "string too short");
      use_buffer(state, text.size());
      packed += field->size == 0 ? text : text.substr(0, field->size);
      if (field->kind == 's') packed += '\0';
    } else if (field->kind != 'x') {
      const std::uint64_t bits = bits_of(*field, luaL_checknumber(state, argument++));
      for (std::size_t byte = 0; byte < field->size; ++byte) {
        packed += static_cast<char>(bits >> shift_of(*field, byte));
      }
    }
  }
  push_text(state, packed);
  return 1;
}

// Of `s`, with its zero byte, and of `c0`, which takes it from the previous result.
std::size_t size_of_text(lua_State* state, const PackedField& field, std::string_view rest) {
  if (field.kind == 's') {
    if (!rest.contains('\0')) raise(state, "unfinished string in data");
    return rest.find('\0') + 1;
  }
  if (lua_gettop(state) == 3 || lua_isnumber(state, -1) == 0) {
    raise(state, "format 'c0' needs a previous size");
  }
  const std::int64_t size = to_integer(lua_tonumber(state, -1));
  lua_pop(state, 1);
  return static_cast<std::size_t>(size);
}

// Returns the values, and the position after them.
int struct_unpack(lua_State* state) {
  PackFormat format(state);
  const std::string_view data = check_text(state, 2);
  auto at = static_cast<std::size_t>(to_integer(luaL_optnumber(state, 3, 1))) - 1;
  if (at > data.size()) luaL_argerror(state, 3, "offset must be 1 or greater");
  lua_settop(state, 3);
  while (const std::optional<PackedField> field = format.next(at)) {
    at += field->padding;
    const std::string_view rest = data.substr(std::min(at, data.size()));
    const std::size_t size = field->size != 0 ? field->size : size_of_text(state, *field, rest);
    if (size > rest.size()) luaL_argerror(state, 2, "data string too short");
    luaL_checkstack(state, 2, "too many results");
    if (field->is_text()) {
      push_text(state, rest.substr(0, size - (field->kind == 's' ? 1 : 0)));
    } else if (field->kind != 'x') {
      lua_pushnumber(state, number_in(*field, rest));
    }
    at += size;
  }
  lua_pushnumber(state, static_cast<lua_Number>(at + 1));
  return lua_gettop(state) - 3;
}

int struct_size(lua_State* state) {
  PackFormat format(state);
  std::size_t size = 0;
  while (const std::optional<PackedField> field = format.next(size)) {
    if (field->size == 0) luaL_argerror(state, 1, "options 'c0' and 's' have no fixed size");
    size += field->padding + field->size;
  }
  lua_pushnumber(state, static_cast<lua_Number>(size));
  return 1;
}

constexpr std::array struct_functions{
    Function{"pack", struct_pack, 20, 16},
    Function{"size", struct_size},
    Function{"unpack", struct_unpack, 20},
};

}  // namespace

void push_struct_library(lua_State* state) { push_library(state, struct_functions, nullptr); }

}  // namespace piccolo::store::lua
