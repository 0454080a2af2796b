// The table `redis`.

#include <fmt/format.h>

#include <array>
#include <stdexcept>
#include <string>
#include <utility>

#include "piccolo/node/store/commands.hpp"
#include "scripts/frozen/conversions.hpp"
#include "scripts/frozen/libraries.hpp"
#include "scripts/sha1.hpp"

namespace piccolo::store::lua {
namespace {

// The errors of the others can reach the data, so later commands must stay unknown.
bool is_of_version_2(const Command* command) noexcept {
  return command != nullptr && command->version <= 2;
}

}  // namespace

void raise_reply(lua_State* state, std::string_view error) {
  push_wrapped(state, "err", error);
  raise_top(state);
}

const char* arguments_error(lua_State* state) {
  const int count = lua_gettop(state);
  if (count == 0) return "ERR Please specify at least one argument for this redis lib call";
  std::size_t bytes = 0;
  for (int index = 1; index <= count; ++index) {
    if (lua_isstring(state, index) == 0) {
      return "ERR Lua redis lib command arguments must be strings or integers";
    }
    if (lua_type(state, index) == LUA_TSTRING) bytes += lua_objlen(state, index);
  }
  return bytes > RequestLimits().bytes ? command_too_long : nullptr;
}

const char* arity_error(const Command& command, int count) noexcept {
  const bool fits = command.arity < 0 ? count >= -command.arity : count == command.arity;
  return fits ? nullptr : "ERR Wrong number of args calling Redis command from script";
}

std::string request_of_arguments(lua_State* state) {
  std::string request;
  Reply encoder(request);
  encoder.array(static_cast<std::size_t>(lua_gettop(state)));
  for (int index = 1; index <= lua_gettop(state); ++index) {
    spend(state, 20);
    if (lua_type(state, index) == LUA_TNUMBER) {
      encoder.bulk(exact_text(lua_tonumber(state, index)));
    } else {
      encoder.bulk(text_at(state, index));
    }
  }
  return request;
}

namespace {

const char* command_error(lua_State* state) {
  if (const char* const error = arguments_error(state)) return error;
  const Command* const command = find_command(text_at(state, 1));
  if (!is_of_version_2(command)) return "ERR Unknown Redis command called from script";
  return arity_error(*command, lua_gettop(state));
}

// Pushes the reply. Returns false if it is an error.
bool execute_command(lua_State* state) {
  if (const char* const error = command_error(state)) {
    push_wrapped(state, "err", error);
    return false;
  }
  const Run& run = run_of(state);
  const Call& call = *run.call;
  const std::uint64_t work_before = call.content.work();
  std::string bytes;
  Reply encoder(bytes);
  call.execute(request_of_arguments(state), encoder, run.origin);
  spend(state, (call.content.work() - work_before) / 16);
  ReplyValue reply;
  const Result<std::size_t> length = parse_reply(bytes, reply);
  if (!length || *length == 0) throw std::logic_error("a command gave a script no valid reply");
  push_reply(state, reply);
  return reply.type != ReplyValue::Type::error;
}

int redis_call(lua_State* state) {
  if (!execute_command(state)) raise_top(state);
  return 1;
}

int redis_pcall(lua_State* state) {
  execute_command(state);
  return 1;
}

bool has_one_text(lua_State* state) {
  if (lua_gettop(state) == 1 && lua_type(state, 1) == LUA_TSTRING) return true;
  push_wrapped(state, "err", "ERR wrong number or type of arguments");
  return false;
}

int redis_error_reply(lua_State* state) {
  if (!has_one_text(state)) return 1;
  std::string_view text = text_at(state, 1);
  if (text.starts_with('-')) text.remove_prefix(1);
  while (text.ends_with('\r') || text.ends_with('\n')) text.remove_suffix(1);
  push_wrapped(state, "err", fmt::format("{}{}", text.contains(' ') ? "" : "ERR ", text));
  return 1;
}

int redis_status_reply(lua_State* state) {
  if (has_one_text(state)) push_wrapped(state, "ok", text_at(state, 1));
  return 1;
}

int redis_sha1hex(lua_State* state) {
  if (lua_gettop(state) != 1) raise_reply(state, "ERR wrong number of arguments");
  push_text(state, sha1_hex(text_at(state, 1)));
  return 1;
}

int redis_setresp(lua_State* state) {
  if (lua_gettop(state) != 1) raise_reply(state, "ERR redis.setresp() requires one argument.");
  const std::int64_t protocol = to_integer(lua_tonumber(state, 1));
  if (protocol != 2 && protocol != 3) raise_reply(state, "ERR RESP version must be 2 or 3.");
  run_of(state).protocol = static_cast<int>(protocol);
  return 0;
}

// The message is dropped. Every member would log it, and again whenever it replays its log.
int redis_log(lua_State* state) {
  if (lua_gettop(state) < 2) raise_reply(state, "ERR redis.log() requires two arguments or more.");
  if (lua_isnumber(state, 1) == 0) {
    raise_reply(state, "ERR First argument must be a number (log level).");
  }
  const std::int64_t level = to_integer(lua_tonumber(state, 1));
  if (level < 0 || level > 3) raise_reply(state, "ERR Invalid debug level.");
  return 0;
}

int redis_replicate_commands(lua_State* state) {
  lua_pushboolean(state, 1);
  return 1;
}

constexpr int replicate_to_all = 3;

int redis_set_repl(lua_State* state) {
  if (lua_gettop(state) != 1) raise_reply(state, "ERR redis.set_repl() requires two arguments.");
  if (to_integer(lua_tonumber(state, 1)) != replicate_to_all) {
    raise_reply(state, "ERR Invalid replication flags. Use REPL_ALL: all members get every write.");
  }
  return 0;
}

constexpr std::array redis_functions{
    Function{"call", redis_call, 60, 64},
    Function{"error_reply", redis_error_reply, 20, 4},
    Function{"log", redis_log},
    Function{"pcall", redis_pcall, 60, 64},
    Function{"replicate_commands", redis_replicate_commands},
    Function{"set_repl", redis_set_repl},
    Function{"setresp", redis_setresp},
    Function{"sha1hex", redis_sha1hex, 150, 4},
    Function{"status_reply", redis_status_reply},
};

constexpr std::array<std::pair<const char*, int>, 10> redis_constants{{
    {"LOG_DEBUG", 0},
    {"LOG_VERBOSE", 1},
    {"LOG_NOTICE", 2},
    {"LOG_WARNING", 3},
    {"REPL_NONE", 0},
    {"REPL_AOF", 1},
    {"REPL_SLAVE", 2},
    {"REPL_REPLICA", 2},
    {"REPL_ALL", replicate_to_all},
    {"REDIS_VERSION_NUM", 0x070000},
}};

}  // namespace

void push_redis_library(lua_State* state) {
  push_library(state, redis_functions, nullptr);
  for (const auto& [name, value] : redis_constants) {
    lua_pushinteger(state, value);
    lua_setfield(state, -2, name);
  }
  lua_pushliteral(state, "7.0.0");
  lua_setfield(state, -2, "REDIS_VERSION");
}

}  // namespace piccolo::store::lua
