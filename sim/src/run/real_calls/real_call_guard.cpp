#include "run/real_calls/real_call_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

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
  allow_outbound_calls_of_threads(allowed_[static_cast<std::size_t>(RealCall::Kind::socket)]);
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

void RealCallGuard::stop() noexcept {
  if (trap_ && !refused_) refused_ = take_outbound_call_of_threads();
  trap_.reset();
}

CallTrap::Decision RealCallGuard::trapped(const TrappedCall& call) noexcept {
  if (const std::optional<RealCall> real = real_call_in(call)) {
    const auto kind = static_cast<std::size_t>(real->kind);
    if (!allowed_[kind] && !noticed_[kind]) {
      Noticed& noticed = noticed_[kind].emplace(Noticed{*real, code_->process});
      noticed.frame_count = call.unwind(noticed.frames);
    }
  }
  if (allowed_[static_cast<std::size_t>(RealCall::Kind::socket)]) return {};
  const std::optional<OutboundCall> outbound = outbound_call_in(call);
  if (outbound && !refused_) {
    refused_ = outbound;
    refused_in_ = code_->process;
  }
  return {.is_refused = outbound.has_value(), .of_new_thread = &guard_of_threads()};
}

std::string RealCallGuard::refusal_text(const World& world, const OutboundCall& call) const {
  return fmt::format(
      "{} tried to reach {} with a real socket, which was refused\n  use `env.network`, a "
      "`bridge::Context` or a `posix::function_node`, or call `sim.allow_real_sockets()`\n  stack "
      "of {}:{}",
      refused_in_ ? world.process_name(*refused_in_) : "a real thread of this or an earlier seed",
      call.to ? call.to->to_string() : "the network", call.name,
      stack_lines({call.frames.data(), call.frame_count}));
}

std::optional<RealCallGuard::Refusal> RealCallGuard::take_refusal(const World& world) {
  const std::optional<OutboundCall> call = std::exchange(refused_, std::nullopt);
  if (!call) return std::nullopt;
  return Refusal{refusal_text(world, *call), refused_in_};
}

void RealCallGuard::add_warnings(const World& world, std::uint64_t seed,
                                 std::vector<RunWarning>& to) const {
  if (!obstacle_.empty())
    to.push_back({.text = fmt::format(
                      "real files, sockets and threads of nodes cannot be noticed {}", obstacle_),
                  .runs = 1,
                  .is_expected = true,
                  .kind = RunWarning::Kind::guard_off});
  if (refused_)
    to.push_back(
        {.text = refusal_text(world, *refused_), .runs = 1, .is_refusal = true, .seed = seed});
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
