#include "scripts/frozen/instruction_costs.hpp"

#include <cstddef>
#include <cstring>

namespace piccolo::store::lua {
namespace {

// The API does not show instructions and constants. These are from lstate.h, lobject.h and
// lopcodes.h.
static_assert(LUA_VERSION_NUM == 501 && sizeof(void*) == 8);
constexpr std::size_t state_savedpc = 48;
constexpr std::size_t closure_proto = 32;
constexpr std::size_t proto_constants = 16;
constexpr std::size_t tagged_value_bytes = 16;
constexpr std::size_t tagged_value_type = 8;
constexpr std::size_t string_size = 16;
constexpr int first_constant = 256;  // lower operands are registers
constexpr unsigned op_gettable = 6;
constexpr unsigned op_settable = 9;
constexpr unsigned op_self = 11;
constexpr unsigned op_add = 12;
constexpr unsigned op_pow = 17;
constexpr unsigned op_unm = 18;
constexpr unsigned op_concat = 21;
constexpr unsigned op_forprep = 32;

constexpr std::uint64_t conversion_steps = 40;

template <class Field>
Field field_at(const void* object, std::size_t offset) noexcept {
  Field field{};
  std::memcpy(static_cast<void*>(&field), static_cast<const char*>(object) + offset, sizeof field);
  return field;
}

// Of an operand that is used as a number.
std::uint64_t parsing_steps(lua_State* state, lua_Debug& frame, int operand) {
  if (operand < first_constant) {
    const bool is_text = lua_type(state, operand + 1) == LUA_TSTRING;
    return is_text ? conversion_steps + lua_objlen(state, operand + 1) / 2 : 0;
  }
  lua_getinfo(state, "f", &frame);
  const void* const proto = field_at<const void*>(lua_topointer(state, -1), closure_proto);
  lua_pop(state, 1);
  const void* const constants = field_at<const void*>(proto, proto_constants);
  const std::size_t at = static_cast<std::size_t>(operand - first_constant) * tagged_value_bytes;
  if (field_at<int>(constants, at + tagged_value_type) != LUA_TSTRING) return 0;
  const void* const text = field_at<const void*>(constants, at);
  return conversion_steps + field_at<std::size_t>(text, string_size) / 2;
}

std::uint64_t concatenation_steps(lua_State* state, int first, int last) {
  std::uint64_t steps = 0;
  for (int operand = first; operand <= last; ++operand) {
    if (lua_type(state, operand + 1) == LUA_TNUMBER) steps += conversion_steps;
  }
  return steps;
}

// One for each table after the first that the access can be passed on to.
std::uint64_t metatable_steps(lua_State* state, int operand, const char* event) {
  constexpr std::uint64_t longest_chain = 100;
  std::uint64_t links = 0;
  lua_pushvalue(state, operand + 1);
  for (; links < longest_chain && luaL_getmetafield(state, -1, event) != 0; ++links) {
    lua_remove(state, -2);
  }
  lua_pop(state, 1);
  return links > 0 ? links - 1 : 0;
}

}  // namespace

std::uint64_t hidden_steps(lua_State* state, lua_Debug& frame) {
  const std::uint32_t instruction = field_at<const std::uint32_t*>(state, state_savedpc)[-1];
  const unsigned code = instruction & 63U;
  const auto a = static_cast<int>(instruction >> 6U & 255U);
  const auto c = static_cast<int>(instruction >> 14U & 511U);
  const auto b = static_cast<int>(instruction >> 23U);

  if (code >= op_add && code <= op_pow) {
    return parsing_steps(state, frame, b) + parsing_steps(state, frame, c);
  }
  switch (code) {
    case op_unm:
      return parsing_steps(state, frame, b);
    case op_forprep:
      return parsing_steps(state, frame, a) + parsing_steps(state, frame, a + 1) +
             parsing_steps(state, frame, a + 2);
    case op_concat:
      return concatenation_steps(state, b, c);
    case op_gettable:
    case op_self:
      return metatable_steps(state, b, "__index");
    case op_settable:
      return metatable_steps(state, a, "__newindex");
    default:
      // Only `...` and the results of a call can take the stack beyond the registers.
      const int values = lua_gettop(state);
      return values > first_constant ? static_cast<std::uint64_t>(values) / 8 : 0;
  }
}

}  // namespace piccolo::store::lua
