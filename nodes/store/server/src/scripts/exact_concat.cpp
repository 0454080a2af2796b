#include "scripts/exact_concat.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::store::lua {
namespace {

constexpr const char* concat_helper = "..";  // a global that no name in a script can refer to
constexpr std::uint32_t register_base = 256;

// Its argument has the first and the last register of the caller. Temporaries count as locals.
int prepare_concat(lua_State* state) {
  const auto registers = static_cast<std::uint16_t>(to_integer(lua_tonumber(state, 1)));
  const auto first = static_cast<int>(registers / register_base) + 1;
  run_of(state).added_instructions += 3;
  lua_Debug caller{};
  if (lua_getstack(state, 1, &caller) == 0) return 0;
  const auto last = static_cast<int>(registers % register_base) + 1;
  const auto push_operand = [&](int local) {
    const char* const name = lua_getlocal(state, &caller, local);
    return name != nullptr && name[0] == '(' && name[1] == '*';
  };
  for (int local = first; local <= last && push_operand(local); ++local) {
    // If the other operand is no text, a metamethod gets the number.
    const int other = local < last ? local + 1 : local - 1;
    if (make_exact(state, -1) && push_operand(other) && lua_isstring(state, -1) != 0) {
      lua_pop(state, 1);
      lua_setlocal(state, &caller, local);
    }
    lua_settop(state, 0);
  }
  return 0;
}

// An instruction has an operation in 6 bits, A in 8, C in 9 and B in 9. Bx is B and C together.
struct Instruction {
  enum Operation : std::uint8_t {
    load_constant = 1,
    get_global = 5,
    concat = 21,
    jump = 22,
    call = 28,
    for_loop = 31,
    for_prepare = 32,
    set_list = 34,
  };
  static constexpr std::uint32_t bx_max = (1U << 18U) - 1;
  static constexpr std::uint32_t jump_bias = bx_max / 2;

  static Instruction of(std::uint32_t operation, std::uint32_t a, std::uint32_t bx) noexcept {
    return {operation | a << 6U | bx << 14U};
  }
  std::uint32_t operation() const noexcept { return bits & 63U; }
  std::uint32_t a() const noexcept { return bits >> 6U & 255U; }
  std::uint32_t b() const noexcept { return bits >> 23U; }
  std::uint32_t c() const noexcept { return bits >> 14U & 511U; }
  std::uint32_t bx() const noexcept { return bits >> 14U; }
  bool is_jump() const noexcept {
    return operation() == jump || operation() == for_loop || operation() == for_prepare;
  }
  // Its operand is the next word.
  bool is_long() const noexcept { return operation() == set_list && c() == 0; }

  std::uint32_t bits;
};

// The code of one function, with the calls.
struct EditedCode {
  static constexpr std::uint32_t registers_max = 250;

  // `constants`: how many the function has. The helper's name follows them, and then `arguments`.
  EditedCode(const std::vector<Instruction>& old, std::uint32_t constants) {
    std::vector<std::uint32_t> jumps;
    bool is_operand = false;
    for (const Instruction each : old) {
      if (!is_operand && each.is_jump()) jumps.push_back(static_cast<std::uint32_t>(moved.size()));
      moved.push_back(static_cast<std::uint32_t>(code.size()));
      if (!is_operand && each.operation() == Instruction::concat) add_call(each, constants);
      code.push_back(each);
      is_operand = !is_operand && each.is_long();
    }
    moved.push_back(static_cast<std::uint32_t>(code.size()));
    for (const std::uint32_t from : jumps) {
      const std::uint32_t to = from + 1 + old[from].bx() - Instruction::jump_bias;
      const std::uint32_t bx = moved.at(to) - moved[from] - 1 + Instruction::jump_bias;
      fits = fits && bx <= Instruction::bx_max;
      code[moved[from]] = Instruction::of(old[from].operation(), old[from].a(), bx);
    }
  }

  // The operands are the last registers in use.
  void add_call(Instruction concat, std::uint32_t constants) {
    constexpr std::uint32_t one_argument_no_result = 2U << 9U | 1U;
    arguments.push_back(concat.b() * register_base + concat.c());
    const std::uint32_t free = concat.c() + 1;
    const auto argument = static_cast<std::uint32_t>(constants + arguments.size());
    code.push_back(Instruction::of(Instruction::get_global, free, constants));
    code.push_back(Instruction::of(Instruction::load_constant, free + 1, argument));
    code.push_back(Instruction::of(Instruction::call, free, one_argument_no_result));
    registers = std::max(registers, free + 2);
    fits = fits && registers <= registers_max && argument <= Instruction::bx_max;
  }

  std::vector<Instruction> code;
  std::vector<std::uint32_t> moved;  // the new position for each old one, and for the end
  std::vector<lua_Number> arguments;
  std::uint32_t registers = 0;
  bool fits = true;  // into the limits of Lua
};

// Lua has just written the chunk, so it is valid, and has the types of this machine.
class ChunkEditor {
 public:
  explicit ChunkEditor(std::string_view chunk) : rest_(chunk) {
    constexpr std::size_t header_bytes = 12;
    copy(header_bytes);
    edit_function();
  }

  std::string edited;
  bool fits = true;

 private:
  template <class T = std::uint32_t>
  T take() noexcept {
    T value{};
    std::memcpy(&value, rest_.data(), sizeof value);
    rest_.remove_prefix(sizeof value);
    return value;
  }
  template <class T>
  T put(T value) {
    edited.append(reinterpret_cast<const char*>(&value), sizeof value);
    return value;
  }
  void put_count(std::size_t count) { put(static_cast<std::uint32_t>(count)); }
  void copy(std::size_t bytes) {
    edited += rest_.substr(0, bytes);
    rest_.remove_prefix(bytes);
  }
  void copy_text() { copy(put(take<std::size_t>())); }

  void edit_function() {
    copy_text();                // the name of the source
    copy(2 * sizeof(int) + 3);  // two lines; upvalues, parameters and `...`
    const std::uint32_t registers = take<std::uint8_t>();
    std::vector<Instruction> old(take());
    for (Instruction& each : old) each.bits = take();
    const std::uint32_t constants = take();
    const EditedCode function(old, constants);
    fits = fits && function.fits;
    put(static_cast<std::uint8_t>(std::max(registers, function.registers)));
    put_count(function.code.size());
    for (const Instruction each : function.code) put(each.bits);
    edit_constants(constants, function);
    for (std::uint32_t inner = put(take()); inner > 0; --inner) edit_function();
    edit_debug_information(function);
  }

  void edit_constants(std::uint32_t count, const EditedCode& function) {
    put_count(count + 1 + function.arguments.size());
    for (; count > 0; --count) {
      const auto type = put(take<std::uint8_t>());
      if (type == LUA_TBOOLEAN) copy(1);
      if (type == LUA_TNUMBER) copy(sizeof(lua_Number));
      if (type == LUA_TSTRING) copy_text();
    }
    put(std::uint8_t{LUA_TSTRING});
    const std::size_t bytes = put(std::strlen(concat_helper) + 1);
    edited.append(concat_helper, bytes);
    for (const lua_Number argument : function.arguments) {
      put(std::uint8_t{LUA_TNUMBER});
      put(argument);
    }
  }

  // The line of each instruction, the range of each local, and the names of the upvalues.
  void edit_debug_information(const EditedCode& function) {
    const std::vector<std::uint32_t>& moved = function.moved;
    const std::uint32_t lines = take();
    put_count(function.code.size());
    for (std::uint32_t old = 0; old < lines; ++old) {
      const std::uint32_t line = take();
      for (std::uint32_t at = moved[old]; at < moved[old + 1]; ++at) put(line);
    }
    for (std::uint32_t locals = put(take()); locals > 0; --locals) {
      copy_text();
      put(moved.at(take()));
      put(moved.at(take()));
    }
    for (std::uint32_t upvalues = put(take()); upvalues > 0; --upvalues) copy_text();
  }

  std::string_view rest_;
};

int append_to_chunk(lua_State* /*state*/, const void* bytes, std::size_t size, void* chunk) {
  static_cast<std::string*>(chunk)->append(static_cast<const char*>(bytes), size);
  return 0;
}

}  // namespace

void install_exact_concat(lua_State* state) {
  luaL_getmetafield(state, LUA_GLOBALSINDEX, "__index");
  lua_pushcfunction(state, prepare_concat);
  lua_setfield(state, -2, concat_helper);
  lua_pop(state, 1);
}

void use_exact_concat(lua_State* state) {
  std::string chunk;
  lua_dump(state, append_to_chunk, &chunk);
  const ChunkEditor editor(chunk);
  if (!editor.fits) raise(state, "user_script:1: function or expression too complex");
  if (luaL_loadbuffer(state, editor.edited.data(), editor.edited.size(), "@user_script") != 0)
    raise_top(state);
  lua_replace(state, -2);
}

}  // namespace piccolo::store::lua
