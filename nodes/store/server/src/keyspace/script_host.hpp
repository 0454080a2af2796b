#pragma once

// What a script of data version 3 gets from whoever runs it. It runs once, so none of this is part
// of the stored format. This base class has no clock, and never pauses.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "piccolo/core/time.hpp"

namespace piccolo::store {

namespace lua {
class Interpreter;
}

// Of one script. Once the scripts of an entry have together reached one of them, no other starts.
struct ScriptLimits {
  // A step is one instruction of Lua, or other work that takes about as long.
  std::uint64_t steps = 20'000'000;
  Duration time = Duration::max();
  std::size_t memory_bytes = std::size_t{64} << 20U;
  // Every member applies the writes of a script in one step.
  std::size_t write_bytes = std::size_t{16} << 20U;
  std::uint64_t write_work = std::uint64_t{192} << 20U;  // see `Keyspace::work`
};

class ScriptHost {
 public:
  ScriptHost() = default;
  virtual ~ScriptHost() = default;
  ScriptHost(const ScriptHost&) = delete;
  ScriptHost& operator=(const ScriptHost&) = delete;

  // Called every few microseconds, with the steps since the last call. It may return only after
  // other tasks have run. False: the script must end, and its result will be dropped.
  virtual bool keep_running(std::uint64_t /*steps*/) { return true; }
  // Of the scripts of this entry, without pauses, up to the last `keep_running`.
  virtual Duration running_time() const noexcept { return Duration::zero(); }
  // `redis.log`; `level` is from 0, for debugging, to 3, a warning.
  virtual void log(int /*level*/, std::string_view /*text*/) {}

  ScriptLimits limits;
  std::shared_ptr<lua::Interpreter> interpreter;  // created by the first script
};

}  // namespace piccolo::store
