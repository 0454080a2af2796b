#include "process_instance.hpp"

#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo {

WallTime SimClock::wall_now() const noexcept {
  if (host_.clock.wall_is_off()) world_.took_effect(FaultKind::clock_step, {host_.id});
  return host_.clock.wall(world_.now, world_.options.wall_start);
}

void SimClock::arm(Timer& timer, TimePoint at) {
  // A deadline in the past is due now.
  const TimePoint local = now();
  const std::uint64_t tie = world_.tie(mix64(draws_ + golden_gamma * ++times_armed_));
  armed_.push({at < local ? local : at, tie}, timer);
  if (&armed_.top() == &timer) set_alarm();
}

void SimClock::disarm(Timer& timer) noexcept {
  const bool first = &armed_.top() == &timer;
  armed_.erase(timer);
  if (first) set_alarm();
}

void SimClock::set_alarm() noexcept {
  if (armed_.empty() || stopped_) return EventQueue::call_off(*this);
  const TimerKey& first = armed_.top_key();
  if (first.at == TimePoint::max()) return EventQueue::call_off(*this);  // it has no limit
  const TimePoint at = host_.clock.reaches(first.at);
  world_.schedule(*this, at < world_.now ? world_.now : at, first.tie);
}

void SimClock::fire() noexcept {
  if (host_.clock.drifts()) world_.took_effect(FaultKind::clock_drift, {host_.id});
  Timer& due = armed_.pop();
  set_alarm();
  lateness_.timer_fired();
  due.fire();
}

SimLogger::SimLogger(WorldImpl& world, ProcessId process) noexcept
    : Logger(world.options.log_level), world_(world), process_(process) {}

void SimLogger::write(LogLevel level, std::string_view text) {
  world_.observe([&](Observer& observer) { observer.logged(process_, level, text); });
}

ProcessInstance::ProcessInstance(WorldImpl& in, Process& of, Host& on)
    : world(in),
      process(of),
      host(on),
      random(in.random.child("process", of.id).child("start", of.starts).seed(), &in.salt),
      lateness(*this, random.stream("lateness").next()),
      clock(in, on, lateness, random.stream("timer").next()),
      network(in, *this, clock, random.stream("network").next()),
      storage(*this, random.stream("storage").next()),
      log(in, of.id),
      probes(in, of.id, random.stream("probes").next()),
      executor(in.options.ready_order, random.stream("executor").next(), this),
      workers(executor, clock, random, in.options),
      env{executor, network, storage, clock, random, log, Probes(probes), nullptr, &workers},
      program(of.program) {
  root.emplace(executor);
}

ProcessInstance::~ProcessInstance() {
  root.reset();
  workers.clear();
  closers.clear();
  PICCOLO_ASSERT(open_descriptors() == 0,
                 "a stream, listener, datagram socket or file outlived its world");
}

namespace {

// This frame calls the program, so that the process also fails if the call itself throws.
Task<void> run_program(ProcessInstance* instance) {
  Task<void> task = instance->program(instance->env);
  co_await std::move(task);
}

}  // namespace

void ProcessInstance::run() { root->spawn(run_program(this)); }

// Random numbers of the program change with the world's salt.
void ProcessInstance::reseed() {
  const Random fresh = world.random.child("process", process.id).child("start", process.starts);
  lateness.reseed(fresh.stream("lateness").next());
  clock.reseed(fresh.stream("timer").next());
  storage.reseed(fresh.stream("storage").next());
  network.reseed(fresh.stream("network").next());
  probes.reseed(fresh.stream("probes").next());
  executor.reseed(fresh.stream("executor").next());
}

void ProcessInstance::spawned_task_ended(const PromiseBase& task) noexcept {
  auto found = std::ranges::find_if(ended_tasks, [&task](const auto& each) {
    return each.function == task.function && each.line == task.line;
  });
  if (found == ended_tasks.end()) found = ended_tasks.insert(found, {task.function, task.line});
  ++found->count;
  found->last_at = world.now;
}

void ProcessInstance::became_runnable(Executor&) noexcept {
  if (TraceSink* const sink = world.trace.sink()) [[unlikely]]
    sink->woke(process.id, executor);
  if (!paused) [[likely]]
    world.runnable.push_back(this);
}

void ProcessInstance::misused(std::string_view what) noexcept {
  world.observe([&](Observer& observer) { observer.misused(process.id, what); });
}

void ProcessInstance::scope_not_joined(std::string_view what) noexcept {
  world.observe([&](Observer& observer) { observer.scope_not_joined(process.id, what); });
}

}  // namespace piccolo
