// `math` and `bit`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <limits>
#include <string>

#include "scripts/frozen/libraries.hpp"

namespace piccolo::store::lua {
namespace {

// An argument can be a string, which is then converted.
constexpr unsigned digits_per_step = 1;

constexpr Function of_numbers(const char* name, lua_CFunction body = nullptr) {
  return {.name = name, .body = body, .bytes_per_step = digits_per_step};
}

// The generator is that of lrand48, so a seed gives the numbers that it gives in Redis.
int math_random(lua_State* state) {
  Run& run = run_of(state);
  if (!run.random_state) run.random_state = run.call->random();
  run.random_state = (*run.random_state * 0x5DEECE66DU + 11) % (std::uint64_t{1} << 48U);
  constexpr std::uint64_t range = std::numeric_limits<std::int32_t>::max();
  const lua_Number fraction = static_cast<lua_Number>((*run.random_state >> 17U) % range) / range;
  const int arguments = lua_gettop(state);
  if (arguments == 0) {
    lua_pushnumber(state, fraction);
    return 1;
  }
  if (arguments > 2) raise(state, "wrong number of arguments");
  const std::int64_t low = arguments == 2 ? luaL_checkint(state, 1) : 1;
  const std::int64_t high = luaL_checkint(state, arguments);
  if (low > high) return luaL_argerror(state, arguments, "interval is empty");
  lua_pushinteger(state, low + to_integer(fraction * static_cast<lua_Number>(high - low + 1)));
  return 1;
}

int math_randomseed(lua_State* state) {
  const std::uint64_t seed = static_cast<std::uint32_t>(luaL_checkint(state, 1));
  run_of(state).random_state = seed << 16U | 0x330EU;
  return 0;
}

// No logarithms and no trigonometry: their last digits differ between machines.
constexpr std::array math_functions{
    of_numbers("abs"),
    of_numbers("ceil"),
    of_numbers("floor"),
    Function{"fmod", nullptr, 200, digits_per_step},
    of_numbers("frexp"),
    of_numbers("ldexp"),
    of_numbers("max"),
    of_numbers("min"),
    of_numbers("modf"),
    of_numbers("pow"),
    of_numbers("random", math_random),
    of_numbers("randomseed", math_randomseed),
    of_numbers("sqrt"),
};

// Rounds to the nearest integer, which the sum has in its low bits.
std::uint32_t bits_at(lua_State* state, int index) {
  const lua_Number sum = luaL_checknumber(state, index) + 0x1.8p52;
  return static_cast<std::uint32_t>(std::bit_cast<std::uint64_t>(sum));
}

int return_bits(lua_State* state, std::uint32_t bits) {
  lua_pushinteger(state, static_cast<std::int32_t>(bits));
  return 1;
}

template <typename Operation>
int combine_bits(lua_State* state) {
  std::uint32_t bits = bits_at(state, 1);
  for (int index = 2; index <= lua_gettop(state); ++index) {
    bits = Operation()(bits, bits_at(state, index));
  }
  return return_bits(state, bits);
}

template <auto shifted>
int shift_bits(lua_State* state) {
  const std::uint32_t bits = bits_at(state, 1);
  return return_bits(state, shifted(bits, static_cast<int>(bits_at(state, 2) % 32)));
}

std::uint32_t shifted_left(std::uint32_t bits, int by) { return bits << by; }
std::uint32_t shifted_right(std::uint32_t bits, int by) { return bits >> by; }
std::uint32_t shifted_with_sign(std::uint32_t bits, int by) {
  return static_cast<std::uint32_t>(static_cast<std::int32_t>(bits) >> by);
}
std::uint32_t rotated_left(std::uint32_t bits, int by) { return std::rotl(bits, by); }
std::uint32_t rotated_right(std::uint32_t bits, int by) { return std::rotr(bits, by); }

int bit_tobit(lua_State* state) { return return_bits(state, bits_at(state, 1)); }
int bit_bnot(lua_State* state) { return return_bits(state, ~bits_at(state, 1)); }
int bit_bswap(lua_State* state) { return return_bits(state, std::byteswap(bits_at(state, 1))); }

int bit_tohex(lua_State* state) {
  const std::uint32_t bits = bits_at(state, 1);
  const std::int64_t width =
      lua_isnone(state, 2) ? 8 : static_cast<std::int32_t>(bits_at(state, 2));
  const std::string digits = width < 0 ? fmt::format("{:08X}", bits) : fmt::format("{:08x}", bits);
  const auto shown = static_cast<std::size_t>(std::min<std::int64_t>(std::abs(width), 8));
  push_text(state, std::string_view(digits).substr(8 - shown));
  return 1;
}

constexpr std::array bit_functions{
    of_numbers("arshift", shift_bits<shifted_with_sign>),
    of_numbers("band", combine_bits<std::bit_and<>>),
    of_numbers("bnot", bit_bnot),
    of_numbers("bor", combine_bits<std::bit_or<>>),
    of_numbers("bswap", bit_bswap),
    of_numbers("bxor", combine_bits<std::bit_xor<>>),
    of_numbers("lshift", shift_bits<shifted_left>),
    of_numbers("rol", shift_bits<rotated_left>),
    of_numbers("ror", shift_bits<rotated_right>),
    of_numbers("rshift", shift_bits<shifted_right>),
    of_numbers("tobit", bit_tobit),
    Function{"tohex", bit_tohex, 20, digits_per_step},
};

}  // namespace

void push_math_library(lua_State* state) {
  push_library(state, math_functions, "math");
  lua_getglobal(state, "math");
  for (const char* const name : {"huge", "pi"}) {
    lua_getfield(state, -1, name);
    lua_setfield(state, -3, name);
  }
  lua_pop(state, 1);
}

void push_bit_library(lua_State* state) { push_library(state, bit_functions, nullptr); }

}  // namespace piccolo::store::lua
