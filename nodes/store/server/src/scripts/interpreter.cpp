#include "scripts/interpreter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <exception>
#include <new>
#include <utility>

#include "scripts/exact_concat.hpp"
#include "scripts/frozen/libraries.hpp"
#include "scripts/libraries.hpp"

namespace piccolo::store::lua {
namespace {

constexpr int compiled_slot = 3;  // in the registry: the compiled scripts, by their SHA-1
constexpr int longest_hook_period = 200;
// Lua compares strings of zeros byte by byte, which takes 10 ms for this many.
constexpr std::size_t bytes_between_checks = std::size_t{1} << 20U;
constexpr std::size_t malloc_overhead = 16;
// After a script, a larger state is closed. That frees its garbage and the compiled scripts.
constexpr std::size_t kept_state_bytes_max = std::size_t{2} << 20U;

constexpr std::array<Library, 7> current_libraries{{
    {"bit", push_bit_library},
    {"cjson", push_json_library},
    {"math", push_current_math_library},
    {"redis", push_current_redis_library},
    {"string", push_string_library},
    {"struct", push_struct_library},
    {"table", push_current_table_library},
}};

std::string in_mebibytes(std::size_t bytes) {
  return fmt::format("{:.3g} MiB", static_cast<double>(bytes) / (1U << 20U));
}

std::string limit_error(std::string_view limit) {
  return fmt::format("ERR the script exceeded the limit of {}. It has had no effect.", limit);
}

}  // namespace

void* Interpreter::allocate(void* owner, void* block, std::size_t old_bytes,
                            std::size_t bytes) noexcept {
  auto& self = static_cast<Interpreter&>(*static_cast<Sandbox*>(owner));
  const auto counted = [](std::size_t size) { return size == 0 ? 0 : size + malloc_overhead; };
  const std::size_t others = self.bytes_ - counted(old_bytes);
  if (bytes == 0) {
    std::free(block);  // NOLINT(*-no-malloc): Lua's interface is that of realloc
    self.bytes_ = others;
    return nullptr;
  }
  const std::size_t limit = self.host_.limits.memory_bytes;
  const bool fits = bytes <= old_bytes || (bytes <= limit && others <= limit - bytes);
  void* const moved = fits ? std::realloc(block, bytes) : nullptr;  // NOLINT(*-no-malloc)
  if (moved == nullptr) {
    if (self.run.stop == Stop::none) self.run.stop = Stop::memory;
    return nullptr;
  }
  self.bytes_ = others + counted(bytes);
  self.run.steps += 8 + bytes / 32;
  // One instruction can compare or search all of it.
  if (bytes > self.run.largest_block) {
    self.run.largest_block = bytes;
    const auto period = static_cast<int>(std::max<std::size_t>(bytes_between_checks / bytes, 1));
    if (period < self.run.hook_period) self.count_every(period);
  }
  return moved;
}

void Interpreter::count_every(int instructions) noexcept {
  run.hook_period = instructions;
  plan_check();
  lua_sethook(state, count, LUA_MASKCOUNT, instructions);
}

void Interpreter::count(lua_State* state, lua_Debug* /*frame*/) {
  Run& run = run_of(state);
  const auto period = static_cast<std::uint64_t>(run.hook_period);
  // Never all, because a script can call the helper of `..` by itself.
  const std::uint64_t added = std::min(run.added_instructions, period * 3 / 4);
  run.added_instructions -= added;
  spend(state, (period - added) * instruction_steps(run));
}

void Interpreter::exceed(std::string_view limit) {
  limit_ = limit_error(limit);
  stop(state, Stop::host);
}

void Interpreter::refuse(std::string_view error) {
  const bool has_code = error.front() >= 'A' && error.front() <= 'Z';
  limit_ = fmt::format("{}{}{} The script has had no effect.", has_code ? "" : "ERR ", error,
                       error.ends_with('.') ? "" : ".");
  stop(state, Stop::host);
}

void Interpreter::check() {
  if (run.steps > run.steps_max) stop(state, Stop::steps);
  if (!host_.keep_running(run.steps - std::exchange(reported_steps_, run.steps)))
    exceed("its term");
  if (host_.running_time() - began_ > host_.limits.time) exceed(format_duration(host_.limits.time));
  plan_check();
}

void Interpreter::plan_check() noexcept {
  const std::uint64_t steps = static_cast<std::uint64_t>(run.hook_period) * instruction_steps(run);
  run.unchecked_steps = std::min(run.steps + 2 * steps, run.steps_max);
}

void Interpreter::check_command(std::string_view reply) {
  const ScriptLimits& limits = host_.limits;
  // Before the first write, a script can catch OOM, as in Redis.
  const bool is_cut_by_quota = reply.starts_with("-OOM") && !effects_->writes.empty();
  if (run.call->executor.take_refusal() || is_cut_by_quota)
    refuse(reply.substr(1, reply.find('\r') - 1));
  const std::uint64_t used = run.call->content.used_bytes();
  const std::uint64_t growth = used - std::min(used, used_bytes_before_);
  if (std::max<std::uint64_t>(effects_->writes.size(), growth) > limits.write_bytes) {
    exceed(in_mebibytes(limits.write_bytes) + " of writes");
  }
  if (effects_->work > limits.write_work)
    exceed(in_mebibytes(limits.write_work) + " of work for its writes");
}

void Interpreter::open() {
  run = {};
  state = lua_newstate(allocate, static_cast<Sandbox*>(this));
  const lua_CFunction install = [](lua_State* fresh) {
    install_globals(fresh, current_libraries);
    install_exact_concat(fresh);
    lua_newtable(fresh);
    lua_rawseti(fresh, LUA_REGISTRYINDEX, compiled_slot);
    return 0;
  };
  if (state != nullptr && lua_cpcall(state, install, nullptr) == 0) return;
  close();
  throw std::bad_alloc();
}

void Interpreter::close() noexcept {
  if (state != nullptr) lua_close(std::exchange(state, nullptr));
}

int Interpreter::load_and_call(lua_State* state) {
  Job& job = *static_cast<Job*>(lua_touserdata(state, 1));
  lua_rawgeti(state, LUA_REGISTRYINDEX, compiled_slot);  // 2
  push_text(state, job.script.sha);                      // 3
  lua_pushcfunction(state, note_error_line);
  lua_pushvalue(state, 3);
  lua_rawget(state, 2);
  if (lua_isnil(state, -1)) {
    compile(state, job.script.code);
    if (job.script.code.contains("..")) use_exact_concat(state);
    lua_pushvalue(state, 3);
    lua_pushvalue(state, -2);
    lua_rawset(state, 2);
  }
  job.has_compiled = true;
  if (job.keys) call_script(state, job.call, *job.keys);
  return 0;
}

std::string Interpreter::error_of(const Job& job) {
  std::string text = error_on_stack(state);
  if (run.stop == Stop::steps) {
    text = limit_error(fmt::format("{} steps", run.steps_max));
  } else if (run.stop == Stop::memory) {
    text = limit_error(in_mebibytes(host_.limits.memory_bytes) + " of memory");
  } else if (run.stop == Stop::host) {
    text = limit_;
  } else if (run.has_returned) {
    text += ". It has had no effect.";
  }
  return error_reply(run, job, std::move(text));
}

bool Interpreter::perform(Job& job, const Effects& effects) {
  if (state == nullptr) open();
  run = {.call = &job.call,
         .origin = job.script.origin,
         .has_exact_integers = true,
         .steps_max = host_.limits.steps,
         .buffer_bytes_max = host_.limits.memory_bytes / 2};
  job.call.executor.take_refusal();
  effects_ = &effects;
  used_bytes_before_ = job.call.content.used_bytes();
  began_ = host_.running_time();
  reported_steps_ = 0;
  count_every(longest_hook_period);

  Reply& replies = job.call.replies;
  const std::size_t begin = replies.bytes().size();
  const bool has_failed = lua_cpcall(state, load_and_call, &job) != 0;
  // A reply that is too large is a limit of the store, too.
  const bool is_unanswerable = has_failed && run.has_returned;
  if (has_failed && !run.exception) {
    replies.truncate(begin);
    replies.error(error_of(job));
  }
  lua_settop(state, 0);
  if (bytes_ > kept_state_bytes_max) close();
  if (run.exception) std::rethrow_exception(run.exception);
  return run.stop == Stop::none && !is_unanswerable;
}

}  // namespace piccolo::store::lua
