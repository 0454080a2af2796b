#pragma once

// Runs an executable in a world of its own, and collects what it writes.

#include <string>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"
#include "run_to_end.hpp"

namespace piccolo::posix {

struct Ended {
  std::string output;   // and warnings, one line each
  std::string failure;  // of the world, or "still running: ..."
  Duration took{0};     // in virtual time
  std::uint64_t hash = 0;
};

class LogReader final : public Observer {
 public:
  explicit LogReader(std::string& to) noexcept : to_(to) {}
  void logged(ProcessId, LogLevel, std::string_view text) override { to_.append(text) += '\n'; }

 private:
  std::string& to_;
};

inline Ended run(Executable what, std::uint64_t seed = 1) {
  Ended ended;
  LogReader reader(ended.output);
  WorldOptions options;
  options.log_level = LogLevel::info;
  World world(seed, options);
  world.add_observer(reader);
  world.start(world.add_process(world.add_host("machine"), "program", executable(std::move(what))));
  ended.failure = test::run_to_end(world);
  ended.took = world.now().time_since_epoch();
  ended.hash = world.trace().hash();
  return ended;
}

inline Ended run(const std::string& path, std::vector<std::string> arguments = {},
                 std::uint64_t seed = 1) {
  Executable what;
  what.path = path;
  what.arguments = std::move(arguments);
  return run(std::move(what), seed);
}

}  // namespace piccolo::posix
