#include "scripts/frozen/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <exception>
#include <memory>
#include <new>
#include <utility>

#include "keyspace/hash.hpp"
#include "scripts/frozen/arena.hpp"
#include "scripts/frozen/instruction_costs.hpp"
#include "scripts/frozen/libraries.hpp"
#include "scripts/frozen/string_costs.hpp"

namespace piccolo::store::lua {
namespace {

constexpr int default_hook_period = 100;

constexpr std::array<Library, 6> libraries_of_version_2{{
    {"bit", push_bit_library},
    {"cjson", push_json_library},
    {"math", push_math_library},
    {"redis", push_redis_library},
    {"string", push_string_library},
    {"table", push_table_library},
}};

// Its state lives in the arena, and owns nothing else.
class ArenaSandbox final : public Sandbox {
 public:
  ArenaSandbox();

  void check() override { stop(state, Stop::steps); }
  void refuse(std::string_view error) override { raise(state, error); }
  std::size_t used_bytes() const noexcept override { return arena.used(); }
  // Forgets the last script, and begins to count the steps of the next.
  void reset() noexcept;

  Arena arena;
};

void count_instructions(lua_State* state, lua_Debug* frame);

void set_hook_period(Sandbox& sandbox, int instructions) noexcept {
  sandbox.run.hook_period = instructions;
  lua_sethook(sandbox.state, count_instructions, LUA_MASKCOUNT, instructions);
}

void weigh_newest_block(Sandbox& sandbox) noexcept {
  Run& run = sandbox.run;
  const StringCosts costs = costs_of_string(run.newest_block, std::exchange(run.newest_bytes, 0));
  run.steps += costs.lookup_steps;
  run.longest_lookup = std::max(run.longest_lookup, costs.lookup_steps);
  run.longest_text = std::max(run.longest_text, costs.weighted_bytes);
  if (run.hook_period > 1 && instruction_steps(run) > 16) set_hook_period(sandbox, 1);
}

// The next instruction is a sample of those since the last call. The period varies, so that a loop
// cannot keep step with it.
void count_instructions(lua_State* state, lua_Debug* frame) {
  Sandbox& sandbox = sandbox_of(state);
  const auto instructions = static_cast<std::uint64_t>(sandbox.run.hook_period);
  weigh_newest_block(sandbox);
  spend(state, instructions * (instruction_steps(sandbox.run) + hidden_steps(state, *frame)));
  if (sandbox.run.hook_period == 1) return;
  const auto spread = static_cast<int>(mixed(sandbox.run.steps, 0) % default_hook_period);
  set_hook_period(sandbox, default_hook_period / 2 + spread);
}

void* reallocate(void* owner, void* block, std::size_t old_bytes, std::size_t bytes) noexcept {
  if (bytes <= old_bytes) return bytes == 0 ? nullptr : block;
  auto& sandbox = static_cast<ArenaSandbox&>(*static_cast<Sandbox*>(owner));
  Run& run = sandbox.run;
  void* const larger = sandbox.arena.allocate(bytes);
  if (larger == nullptr) {
    if (run.stop == Stop::none) run.stop = Stop::memory;
    return nullptr;
  }
  run.steps += 8 + bytes / 32;
  run.largest_block = std::max(run.largest_block, bytes);
  weigh_newest_block(sandbox);
  if (old_bytes != 0) return std::memcpy(larger, block, old_bytes);
  clear_header(larger, bytes);
  run.newest_block = larger;
  run.newest_bytes = bytes;
  return larger;
}

ArenaSandbox::ArenaSandbox() {
  state = lua_newstate(reallocate, static_cast<Sandbox*>(this));
  if (state == nullptr) throw std::bad_alloc();
  lua_gc(state, LUA_GCSTOP, 0);
  // Allocates the buffer of `..`. As a new block, a script could make it look like a string.
  lua_pushliteral(state, "a");
  lua_pushliteral(state, "b");
  lua_concat(state, 2);
  lua_pop(state, 1);
  const lua_CFunction install = [](lua_State* fresh) {
    install_globals(fresh, libraries_of_version_2);
    return 0;
  };
  if (lua_cpcall(state, install, nullptr) != 0) throw std::bad_alloc();
  arena.save();
  reset();
}

void ArenaSandbox::reset() noexcept {
  arena.rewind();
  run = {};
  set_hook_period(*this, default_hook_period);
}

int compile_and_replay(lua_State* state) {
  Job& job = *static_cast<Job*>(lua_touserdata(state, 1));
  compile(state, job.script.code);
  job.has_compiled = true;
  if (job.keys) call_script(state, job.call, *job.keys);
  return 0;
}

std::string error_of_replay(const Sandbox& sandbox) {
  std::string text = error_on_stack(sandbox.state);
  if (sandbox.run.stop == Stop::steps) {
    text = fmt::format("ERR the script exceeded the limit of {} steps", script_steps_max);
  } else if (sandbox.run.stop == Stop::memory) {
    text = fmt::format("ERR the script exceeded the limit of {} MiB of memory",
                       memory_bytes_max >> 20U);
  }
  return text;
}

}  // namespace

std::uint64_t replay(Job& job) {
  thread_local ArenaSandbox sandbox;
  // Afterwards rather than before, so that the memory of a large script is returned at once.
  const std::unique_ptr<ArenaSandbox, void (*)(ArenaSandbox*)> resets(
      &sandbox, [](ArenaSandbox* used) { used->reset(); });
  sandbox.run.call = &job.call;
  sandbox.run.origin = job.script.origin;
  Reply& replies = job.call.replies;
  const std::size_t begin = replies.bytes().size();
  const bool has_failed = lua_cpcall(sandbox.state, compile_and_replay, &job) != 0;
  // Other members have the memory, so an error of the script would change the data.
  if (sandbox.arena.has_failed()) throw std::bad_alloc();
  if (sandbox.run.exception) std::rethrow_exception(sandbox.run.exception);
  if (has_failed) {
    replies.truncate(begin);
    replies.error(error_reply(sandbox.run, job, error_of_replay(sandbox)));
  }
  return sandbox.run.steps;
}

}  // namespace piccolo::store::lua
