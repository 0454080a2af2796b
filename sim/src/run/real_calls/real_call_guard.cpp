#include "run/real_calls/real_call_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "piccolo/config/printable.hpp"
#include "run/stack_text.hpp"

namespace piccolo::sim {
namespace {

struct RealCallWords {
  std::string_view deed;
  std::string_view advice;
};

// In the order of `RealCall::Kind`.
constexpr std::array<RealCallWords, RealCall::kinds> real_call_words{{
    {"wrote a real file",
     "no fault reaches it; use `env.storage`, or call `sim.allow_real_files()`"},
    {"used a real socket",
     "no fault reaches it; use `env.network`, or call `sim.allow_real_sockets()`"},
    {"started a real thread or process",
     "no seed controls it; spawn a task in a `Scope`, or call `sim.allow_real_threads()`"},
}};

// Finding the functions takes far longer than a run, and most seeds have the same stack.
const std::string& stack_lines(std::span<void* const> frames) {
  thread_local std::map<std::vector<void*>, std::string> known;
  const auto [found, is_new] = known.try_emplace({frames.begin(), frames.end()});
  if (!is_new) return found->second;
  for (const std::string& function : stack_text(frames, LibraryFrames::shown))
    found->second.append("\n    ").append(one_line(function));
  return found->second;
}

}  // namespace

void RealCallGuard::start(const World& world) noexcept {
  if (std::ranges::count(allowed_, false) == 0) return;
  piccolo::detail::ProgramCode& code = piccolo::detail::ProgramCode::of(world);
  code_ = &code;
  obstacle_ = trap_.emplace(code.is_running, static_cast<Listener&>(*this)).obstacle();
}

bool RealCallGuard::without_real_calls(const std::function<bool()>& action) {
  const auto has_value = [](const std::optional<Noticed>& each) { return each.has_value(); };
  if (!obstacle_.empty() || std::ranges::count(allowed_, true) > 0 ||
      std::ranges::any_of(noticed_, has_value))
    return true;
  // A forked process does not inherit the trap.
  stop();
  const bool result = action();
  if (code_ != nullptr) trap_.emplace(code_->is_running, static_cast<Listener&>(*this));
  return result;
}

void RealCallGuard::trapped(const TrappedCall& call) noexcept {
  const std::optional<RealCall> real = real_call_in(call);
  if (!real) return;
  const auto kind = static_cast<std::size_t>(real->kind);
  if (allowed_[kind] || noticed_[kind]) return;
  Noticed& noticed = noticed_[kind].emplace(Noticed{*real, code_->process});
  noticed.frame_count = call.unwind(noticed.frames);
}

void RealCallGuard::add_warnings(const World& world, std::uint64_t seed,
                                 std::vector<RunWarning>& to) const {
  if (!obstacle_.empty())
    to.push_back({.text = fmt::format(
                      "real files, sockets and threads of nodes cannot be noticed {}", obstacle_),
                  .runs = 1,
                  .is_expected = true,
                  .kind = RunWarning::Kind::guard_off});
  for (const std::optional<Noticed>& each : noticed_) {
    if (!each) continue;
    const RealCallWords& words = real_call_words[static_cast<std::size_t>(each->call.kind)];
    const std::string path = one_line(each->call.path.data());
    to.push_back(
        {.text = fmt::format("{} {}: {}({})\n  {}\n  stack of {}:{}",
                             world.process_name(each->process), words.deed, each->call.name,
                             path.empty() ? "..." : '"' + path + '"', words.advice, each->call.name,
                             stack_lines({each->frames.data(), each->frame_count})),
         .runs = 1,
         .is_refusal = true,
         .seed = seed});
  }
}

}  // namespace piccolo::sim
