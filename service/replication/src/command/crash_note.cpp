#include "command/crash_note.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace piccolo::replication::detail {
namespace {

const CrashNote* active_note = nullptr;  // NOLINT(*-avoid-non-const-global-variables)

}  // namespace

CrashNote::CrashNote(const UserCalls& calls) : calls_(calls), thread_(::gettid()) {
  stack_t stack{};
  if (::sigaltstack(nullptr, &stack) == 0 && stack.ss_flags == SS_DISABLE) {
    stack_.resize(std::size_t{64} << 10U);
    stack = {.ss_sp = stack_.data(), .ss_flags = 0, .ss_size = stack_.size()};
    ::sigaltstack(&stack, nullptr);
  }
  active_note = this;
  struct sigaction action{};
  action.sa_sigaction = &handle;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (std::size_t index = 0; index < signals.size(); ++index)
    ::sigaction(signals.at(index), &action, &earlier_.at(index));
}

CrashNote::~CrashNote() {
  restore_handlers();
  active_note = nullptr;
  const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
  if (!stack_.empty()) ::sigaltstack(&none, nullptr);
}

void CrashNote::restore_handlers() const noexcept {
  for (std::size_t index = 0; index < signals.size(); ++index)
    ::sigaction(signals.at(index), &earlier_.at(index), nullptr);
}

// It formats into a buffer on the stack, so it neither allocates nor takes a lock.
// NOLINTNEXTLINE(bugprone-exception-escape): formatting strings and integers does not throw
void CrashNote::handle(int signal, siginfo_t* cause, void* /*context*/) noexcept {
  const UserCalls::Call& call = active_note->calls_.running();
  if (::gettid() == active_note->thread_ && !call.function.empty()) {
    std::array<char, 640> line{};
    char* end =
        fmt::format_to(line.data(), "The state machine has crashed with signal {} in `{}({})`",
                       signal, call.function, call.request);
    if (call.entry != 0)
      end = fmt::format_to(end,
                           ", at entry {} of the log. Nothing is lost. Correct the state machine, "
                           "and start the member again",
                           call.entry);
    *end++ = '\n';
    [[maybe_unused]] const ssize_t written =
        ::write(STDERR_FILENO, line.data(), static_cast<std::size_t>(end - line.data()));
  }
  active_note->restore_handlers();
  // A fault happens again when this returns, but a signal that was sent does not.
  if (cause->si_code <= 0 || signal == SIGTRAP) static_cast<void>(::raise(signal));
}

}  // namespace piccolo::replication::detail
