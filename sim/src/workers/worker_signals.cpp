#include "workers/worker_signals.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <cstdlib>

#include "piccolo/os/host_thread_storage.hpp"

#if __has_include(<execinfo.h>)
#include <execinfo.h>
#endif

// Only defined if a sanitizer is linked. It calls the callback before it ends the process.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*callback)());

namespace piccolo::sim {

const int worker_quit_signal = SIGQUIT;

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool sanitizer_reports = true;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
constexpr bool sanitizer_reports = true;
#else
constexpr bool sanitizer_reports = false;
#endif
#else
constexpr bool sanitizer_reports = false;
#endif

constexpr std::array crash_signals{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
// The frames of the handler and the signal trampoline, and one more with a sanitizer.
constexpr int frames_of_handler = sanitizer_reports ? 3 : 2;
// Seconds after which the process is killed if writing the record blocks, for example on a lock.
constexpr unsigned alarm_after = 2;

// Set once, before the handlers are installed.
WorkerRecord* record_of_worker = nullptr;
RunWatch* watch_of_worker = nullptr;

void note_place() { watch_of_worker->note_place(); }

void by_default(int signal) { static_cast<void>(std::signal(signal, SIG_DFL)); }

// SA_RESETHAND has already restored the default action of the signal.
PICCOLO_SIGNAL_SAFE void on_end(int signal) {
  const os::HostThreadStorage storage;
  alarm(alarm_after);
  note_place();  // first: the rest can fail on the stack of an existing program
#if __has_include(<execinfo.h>)
  auto& frames = record_of_worker->frames;
  const int count = backtrace(frames.data(), static_cast<int>(frames.size()));
  if (count > frames_of_handler) {
    std::copy(frames.begin() + frames_of_handler, frames.begin() + count, frames.begin());
    record_of_worker->frame_count = static_cast<std::size_t>(count - frames_of_handler);
  }
#endif
  if (signal == worker_quit_signal) {
    // Ends the process, with a core dump if enabled.
    signal = SIGABRT;
    by_default(signal);
  }
  static_cast<void>(raise(signal));
}

void handle_end(int signal) {
  struct sigaction action{};
  action.sa_handler = &on_end;
  action.sa_flags = SA_ONSTACK | static_cast<int>(SA_RESETHAND);
  sigemptyset(&action.sa_mask);
  sigaction(signal, &action, nullptr);
}

// A sanitizer handles some signals, but not all: for example, not SIGABRT.
bool is_unhandled(int signal) {
  struct sigaction action{};
  sigaction(signal, nullptr, &action);
  return (action.sa_flags & SA_SIGINFO) == 0 && action.sa_handler == SIG_DFL;
}

// After a stack overflow, handlers can only run on a separate stack.
void make_signal_stack() {
  static std::array<std::byte, std::size_t{64} * 1024> memory;
  stack_t stack{};
  sigaltstack(nullptr, &stack);
  if ((stack.ss_flags & SS_DISABLE) == 0) return;
  stack.ss_sp = memory.data();
  stack.ss_size = memory.size();
  stack.ss_flags = 0;
  sigaltstack(&stack, nullptr);
}

}  // namespace

void install_worker_signals(WorkerRecord& record, RunWatch& watch) {
  record_of_worker = &record;
  watch_of_worker = &watch;
  make_signal_stack();
  handle_end(worker_quit_signal);
  for (const int signal : crash_signals) {
    if (!sanitizer_reports || is_unhandled(signal)) handle_end(signal);
  }
  if (__sanitizer_set_death_callback != nullptr) __sanitizer_set_death_callback(&note_place);
  static_cast<void>(std::atexit(&note_place));  // a program may call `exit`
  for (const int signal : {SIGALRM, SIGCHLD, SIGPIPE, SIGXCPU}) by_default(signal);
  // Ctrl-C, `timeout` and job schedulers signal the whole process group, but the campaign decides
  // when its workers end.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP})
    static_cast<void>(std::signal(signal, SIG_IGN));
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);  // NOLINT(concurrency-mt-unsafe): single-threaded
}

}  // namespace piccolo::sim
