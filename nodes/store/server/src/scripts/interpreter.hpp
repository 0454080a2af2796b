#pragma once

// Runs the scripts of data version 3, with a garbage collector, and through Lua's public API only.
// The state stays from one script to the next, which can change nothing in it: all globals are
// read-only.

#include <cstddef>
#include <cstdint>
#include <string>

#include "keyspace/executor.hpp"
#include "scripts/frozen/globals.hpp"

namespace piccolo::store::lua {

class Interpreter final : public Sandbox {
 public:
  explicit Interpreter(ScriptHost& host) noexcept : host_(host) {}
  ~Interpreter() { close(); }
  Interpreter(const Interpreter&) = delete;
  Interpreter& operator=(const Interpreter&) = delete;

  // `effects`: into which the executor records. Returns false if the script has met a limit, and
  // its writes must be dropped. `run` then has its steps.
  bool perform(Job& job, const Effects& effects);

  // For the libraries.
  static Interpreter& of(lua_State* state) noexcept {
    return static_cast<Interpreter&>(sandbox_of(state));
  }
  ScriptHost& host() const noexcept { return host_; }
  // Stops the script if its last command, with this reply, has taken it to a limit.
  void check_command(std::string_view reply);

  void check() override;
  void refuse(std::string_view error) override;
  std::size_t used_bytes() const noexcept override { return bytes_; }

 private:
  static void* allocate(void* owner, void* block, std::size_t old_bytes,
                        std::size_t bytes) noexcept;
  static void count(lua_State* state, lua_Debug* frame);
  static int load_and_call(lua_State* state);

  void open();
  void close() noexcept;
  void count_every(int instructions) noexcept;
  void plan_check() noexcept;
  [[noreturn]] void exceed(std::string_view limit);
  std::string error_of(const Job& job);

  ScriptHost& host_;
  std::size_t bytes_ = 0;

  // Of the running script.
  const Effects* effects_ = nullptr;
  std::uint64_t used_bytes_before_ = 0;  // of the keyspace
  Duration began_{};
  std::uint64_t reported_steps_ = 0;
  std::string limit_;  // the error, after `Stop::host`
};

}  // namespace piccolo::store::lua
