#pragma once

// Notices C++ programs that bypass their `Env`, and so all faults: they write a real file, use a
// real socket, or start a thread or a process. The calls still take effect, unless they would send
// packets beyond the loopback: a simulated address can be that of a real machine.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/detail/program_code.hpp"
#include "piccolo/sim/run_result.hpp"
#include "run/real_calls/outbound_call.hpp"
#include "run/real_calls/real_call.hpp"

namespace piccolo::sim {

class RealCallGuard final : private CallTrap::Listener {
 public:
  RealCallGuard() noexcept { remember_standard_streams(); }

  void allow(RealCall::Kind kind) noexcept { allowed_[static_cast<std::size_t>(kind)] = true; }
  // The world must exist until `stop`, or as long as this.
  void start(const World& world) noexcept;
  void stop() noexcept;

  // Calls `action`, which may fork, and returns its result; or true, if programs may have used the
  // real machine. A fork would then share their files and sockets, and lack their threads.
  bool without_real_calls(const std::function<bool()>& action);

  struct Refusal {
    std::string text;  // with the stack
    std::optional<ProcessId> process;
  };
  // The first call that was refused. Unless it is taken, it becomes a warning.
  std::optional<Refusal> take_refusal(const World& world);

  // Adds a warning with the stack for the first call of each kind, or says why the guard was off.
  void add_warnings(const World& world, std::uint64_t seed, std::vector<RunWarning>& to) const;

 private:
  struct Noticed {
    RealCall call;
    ProcessId process = 0;
    std::array<void*, 64> frames{};
    std::size_t frame_count = 0;
  };

  CallTrap::Decision trapped(const TrappedCall& call) noexcept override;

  std::string refusal_text(const World& world, const OutboundCall& call) const;

  std::array<bool, RealCall::kinds> allowed_{};
  std::optional<OutboundCall> refused_;
  std::optional<ProcessId> refused_in_;  // nothing for another thread
  std::array<std::optional<Noticed>, RealCall::kinds> noticed_;
  piccolo::detail::ProgramCode* code_ = nullptr;
  std::string_view obstacle_;
  std::optional<CallTrap> trap_;
};

}  // namespace piccolo::sim
