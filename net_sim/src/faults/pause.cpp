// A process stops, as with SIGSTOP, while its kernel continues: it completes handshakes up to the
// backlog, acknowledges data up to the window, and answers probes. Until the process is resumed, no
// operation of the program completes and none of its timers fires.

#include <utility>

#include "process_instance.hpp"

namespace piccolo {

InjectedFault Pause::apply(WorldImpl& world) const {
  Process& target = world.process(process);
  if (!target.alive || target.alive->has_pause) return {};
  target.alive->has_pause = true;
  target.alive->freeze();
  return world.lasting_fault(target, kind, [](ProcessInstance& alive) {
    alive.has_pause = false;
    alive.resume();
  });
}

InjectedFault detail::Stall::apply(WorldImpl& world) const {
  const Duration until = world.trace.since_origin(world.now).time_since_epoch() + longest;
  if (!world.process(process).alive ||
      !world.preemptions.stalls.try_emplace(process, nth, until).second)
    return {};
  return world.lasting_fault(kind, process, 0,
                             [&world, id = process] { world.preemptions.stalls.erase(id); });
}

void ProcessInstance::freeze() noexcept {
  paused = true;
  lateness.process_paused();
  executor.queue_next_resumption();
  clock.stop();
}

bool ProcessInstance::holds_back() noexcept {
  if (!paused) [[likely]]
    return false;
  world.took_effect(has_pause ? FaultKind::pause : FaultKind::suspend, {host.id});
  return true;
}

void ProcessInstance::ask_to_stop() noexcept {
  stop_asked = paused;  // signals, too, are only delivered after SIGCONT
  if (paused) return;
  executor.set_stopping(true);
  root->cancel();
}

void ProcessInstance::resume() {
  if (has_pause || host.suspended_at) return;
  paused = false;
  lateness.process_resumed();
  // During the pause, `became_runnable` did not tell the world.
  if (!executor.idle()) world.runnable.push_back(this);
  for (TcpEnd* const end : std::exchange(settled, {})) end->settle_connect();
  for (TcpEnd* const end : ends) end->serve_operations();
  for (SimListener* const listener : listeners) listener->serve_accept();
  for (SimDatagram* const socket : datagram_sockets) socket->serve_receive();
  if (clock.resume()) world.took_effect(FaultKind::pause, {host.id});
  if (stop_asked) ask_to_stop();
}

void SimClock::stop() noexcept {
  stopped_ = true;
  set_alarm();
}

bool SimClock::resume() {
  stopped_ = false;
  set_alarm();
  return !armed_.empty() && armed_.top_key().at < now();
}

void SimListener::serve_accept() {
  if (accepting() != nullptr && !waiting_.empty()) start_accept();
}

void SimDatagram::serve_receive() {
  if (receiving() != nullptr && !holder_->holds_back()) start_receive();
}

}  // namespace piccolo
