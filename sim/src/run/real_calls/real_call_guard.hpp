#pragma once

// Notices C++ programs that bypass their `Env`, and so all faults: they write a real file, use a
// real socket, or start a thread or a process. The calls still take effect, so the run is the same.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/detail/program_code.hpp"
#include "piccolo/sim/run_result.hpp"
#include "run/real_calls/real_call.hpp"

namespace piccolo::sim {

class RealCallGuard final : private CallTrap::Listener {
 public:
  RealCallGuard() noexcept { remember_standard_streams(); }

  void allow(RealCall::Kind kind) noexcept { allowed_[static_cast<std::size_t>(kind)] = true; }
  // The world must exist until `stop`, or as long as this.
  void start(const World& world) noexcept;
  void stop() noexcept { trap_.reset(); }

  // Calls `action`, which may fork, and returns its result; or true, if programs may have used the
  // real machine. A fork would then share their files and sockets, and lack their threads.
  bool without_real_calls(const std::function<bool()>& action);

  // Adds a warning with the stack for the first call of each kind, or says why the guard was off.
  void add_warnings(const World& world, std::uint64_t seed, std::vector<RunWarning>& to) const;

 private:
  struct Noticed {
    RealCall call;
    ProcessId process = 0;
    std::array<void*, 64> frames{};
    std::size_t frame_count = 0;
  };

  void trapped(const TrappedCall& call) noexcept override;

  std::array<bool, RealCall::kinds> allowed_{};
  std::array<std::optional<Noticed>, RealCall::kinds> noticed_;
  piccolo::detail::ProgramCode* code_ = nullptr;
  std::string_view obstacle_;
  std::optional<CallTrap> trap_;
};

}  // namespace piccolo::sim
