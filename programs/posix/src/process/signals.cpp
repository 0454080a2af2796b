#include "process/signals.hpp"

#include <algorithm>
#include <bit>

namespace piccolo::posix {

void SignalQueue::add(const siginfo_t& info) {
  queued_.push_back(info);
  set_ |= signal_set(info.si_signo);
}

std::optional<siginfo_t> SignalQueue::take(SignalSet among) noexcept {
  among &= set_;
  if (among == 0) return std::nullopt;
  if ((among & fault_signal_set) != 0) among &= fault_signal_set;
  const int signal = std::countr_zero(among) + 1;
  const auto found = std::ranges::find(queued_, signal, &siginfo_t::si_signo);
  const siginfo_t info = *found;
  const auto rest = queued_.erase(found);
  if (std::ranges::find(rest, queued_.end(), signal, &siginfo_t::si_signo) == queued_.end())
    set_ &= ~signal_set(signal);
  return info;
}

bool Signals::is_ignored(int signal) const noexcept {
  const std::uint64_t handler = action(signal).handler;
  if (handler != SignalAction::by_default) return handler == SignalAction::ignore;
  return (signals_without_effect & signal_set(signal)) != 0;
}

SignalSet Signals::caught() const noexcept {
  SignalSet found = 0;
  for (int signal = 1; signal <= last_signal; ++signal) {
    if (action(signal).has_handler()) found |= signal_set(signal);
  }
  return found;
}

SignalSet Signals::ignored() const noexcept {
  SignalSet found = 0;
  for (int signal = 1; signal <= last_signal; ++signal) {
    if (action(signal).handler == SignalAction::ignore) found |= signal_set(signal);
  }
  return found;
}

Signals Signals::inherited(bool shares_actions) const {
  Signals copy;
  if (shares_actions) {
    copy.actions_ = actions_;
  } else {
    *copy.actions_ = *actions_;
  }
  return copy;
}

void Signals::forget_handlers() {
  if (actions_.use_count() > 1) actions_ = std::make_shared<Actions>(*actions_);
  for (SignalAction& each : *actions_)
    each = {each.has_handler() ? SignalAction::by_default : each.handler};
}

}  // namespace piccolo::posix
