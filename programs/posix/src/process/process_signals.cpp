// How signals reach a process: who gets them, and stopping and continuing.

#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "process/process.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {

void Process::send_signal(int signal) noexcept { send_signal(kernel_signal(signal)); }

bool Process::send_signal(int signal, int thread) noexcept {
  return send_signal(own_signal(signal), thread) >= 0;
}

int Process::send_signal(const siginfo_t& info, int thread) noexcept {
  Thread* const target = thread == 0 ? nullptr : find_thread(thread);
  if (thread != 0 && target == nullptr) return -ESRCH;
  const int signal = info.si_signo;
  if (signal == 0 || has_ended() || threads_.empty()) return 0;
  const SignalSet bit = signal_set(signal);
  if ((bit & stop_signals) != 0) discard_signals(signal_set(SIGCONT));
  if (signal == SIGCONT) continue_after_stop();
  // The action of a blocked signal can change before it is delivered.
  const Thread& judge = target != nullptr ? *target : threads_.front();
  if (ignores(info) && (judge.blocked_signals & bit) == 0) return 0;

  SignalQueue& queue = target != nullptr ? target->pending : signals.pending;
  const bool is_pending = (queue.set() & bit) != 0;
  const bool is_real_time = signal >= first_real_time_signal;
  if (info.si_code != SI_TIMER) {  // each timer has a place of its own in the queue
    if (is_pending && !is_real_time) return 0;
    if (is_real_time && queued_signals() >= identity.limit(RLIMIT_SIGPENDING)) {
      if (info.si_code != SI_USER) return -EAGAIN;
      if (is_pending) return 0;
    }
  }
  Thread* const receiver = target != nullptr ? target : receiver_of(bit);
  if (is_fatal_at_once(signal, receiver) && !ignores(info)) {
    end(signal);
    return 0;
  }
  queue.add(info);
  if (receiver != nullptr && (receiver->accepted_signals() & bit) != 0) receiver->changed();
  const ThreadOfHost sender = std::exchange(table.caller, {this, target});
  table.signal_sent.notify();
  table.caller = sender;
  return 1;
}

// On Linux, PID 1 also ignores the SIGABRT of its own abort(3), which then ends it with a fault.
// That would hide the cause in the report.
bool Process::ignores(const siginfo_t& info) const noexcept {
  const int signal = info.si_signo;
  if (signals.is_ignored(signal)) return true;
  if (id != init_id || signals.action(signal).has_handler()) return false;
  const SignalSet bit = signal_set(signal);
  if ((bit & unblockable_signals) != 0) return sender_of(info) != 0;
  return (bit & crash_signals) == 0 || sender_of(info) != id;
}

// A crash waits for its delivery, because the report needs the thread.
bool Process::is_fatal_at_once(int signal, const Thread* receiver) const noexcept {
  if (signal == SIGKILL) return true;
  if (receiver == nullptr || is_stopping()) return false;
  const SignalSet not_now = signals_without_effect | stop_signals | crash_signals |
                            receiver->blocked_signals | receiver->awaited_signals;
  return signals.action(signal).handler == SignalAction::by_default &&
         (not_now & signal_set(signal)) == 0;
}

std::size_t Process::queued_signals() const noexcept {
  std::size_t count = signals.pending.size();
  for (const Thread& each : threads_) count += each.pending.size();
  return count;
}

// As on Linux, the main thread gets a signal of the process unless it blocks it.
Thread* Process::receiver_of(SignalSet signal) noexcept {
  const auto found = std::ranges::find_if(
      threads_, [signal](const Thread& each) { return (each.accepted_signals() & signal) != 0; });
  return found == threads_.end() ? nullptr : &*found;
}

SignalSet Process::share_of(const Thread& thread) const noexcept {
  SignalSet left = signals.pending.set() & ~thread.blocked_signals;
  for (auto each = threads_.begin(); left != 0 && &*each != &thread; ++each)
    left &= ~each->accepted_signals();
  return left;
}

void Process::wake_receivers() noexcept {
  SignalSet left = signals.pending.set();
  for (auto each = threads_.begin(); left != 0 && each != threads_.end(); ++each) {
    if ((left & each->accepted_signals()) != 0) each->changed();
    left &= ~each->accepted_signals();
  }
}

std::optional<siginfo_t> Process::take_signal(Thread& thread, SignalSet among) {
  std::optional<siginfo_t> info = dequeue(thread.pending, among);
  return info ? info : dequeue(signals.pending, among);
}

std::optional<siginfo_t> Process::next_signal(Thread& thread) {
  std::optional<siginfo_t> info = dequeue(thread.pending, ~thread.blocked_signals);
  return info ? info : dequeue(signals.pending, share_of(thread));
}

std::optional<siginfo_t> Process::dequeue(SignalQueue& queue, SignalSet among) {
  std::optional<siginfo_t> info = queue.take(among);
  if (info) timers.signal_taken(*info);
  return info;
}

void Process::discard_signals(SignalSet discarded) noexcept {
  const auto discard_from = [&](SignalQueue& queue) {
    // A timer may queue its next signal at once.
    for (std::size_t left = queue.size(); left > 0 && dequeue(queue, discarded);) --left;
  };
  discard_from(signals.pending);
  for (Thread& each : threads_) discard_from(each.pending);
}

// ---- stopping and continuing ----

void Process::stop(int signal) noexcept {
  stop_signal_ = signal;
  unreported_status.reset();
  for (Thread& each : threads_) each.changed();
}

void Process::check_stopped() noexcept {
  if (!is_stopping() || is_stopped_ || has_ended()) return;
  is_stopped_ = std::ranges::all_of(threads_, &Thread::is_stopped);
  if (is_stopped_) report_to_parent(W_STOPCODE(stop_signal_));
}

void Process::continue_after_stop() noexcept {
  constexpr int continued = 0xffff;
  discard_signals(stop_signals);
  if (std::exchange(stop_signal_, 0) == 0) return;
  is_stopped_ = false;
  for (Thread& each : threads_) each.changed();
  report_to_parent(continued);
}

void Process::report_to_parent(int new_status) noexcept {
  unreported_status = new_status;
  Process* const receiver = table.find(parent);
  if (receiver == nullptr) return;
  const SignalAction& action = receiver->signals.action(SIGCHLD);
  if (action.handler != SignalAction::ignore && !action.has(SA_NOCLDSTOP))
    receiver->send_signal(
        child_signal(id, credentials().user.real, new_status, timers.used_with_children()));
  receiver->children_changed.notify();
}

}  // namespace piccolo::posix
