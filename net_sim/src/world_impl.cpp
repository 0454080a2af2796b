#include "world_impl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <typeinfo>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/detail/node_clock.hpp"
#include "piccolo/core/detail/thread_role.hpp"
#include "piccolo/core/function_name.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

void enter_program(detail::ProgramCode& code, const ProcessInstance& instance) noexcept {
  code.process = instance.process.id;
  code.is_running = static_cast<char>(instance.is_cxx);
}

// Runs the destructors in its coroutine frames. Another program may have killed it.
void destroy_tasks(detail::ProgramCode& code, ProcessInstance& instance) noexcept {
  const detail::OutsideProgram of_killer(code);
  const ProcessId killer = code.process;
  enter_program(code, instance);
  const detail::NodeClock clock(instance.is_cxx ? &instance.clock : nullptr);
  instance.root.reset();
  instance.workers.clear();
  instance.closers.clear();
  code.process = killer;
}

}  // namespace

void SinkOutsideProgram::recorded(std::uint64_t number, const TraceEvent& event) noexcept {
  const detail::OutsideProgram outside(code);
  sink->recorded(number, event);
}

void SinkOutsideProgram::woke(std::uint32_t process, const Executor& executor) noexcept {
  const detail::OutsideProgram outside(code);
  sink->woke(process, executor);
}

void ScriptedAction::fire() noexcept {
  world->stirred = true;
  try {
    action();
  } catch (const std::exception& error) {
    world->fail_as_exception(fmt::format("a scripted action threw: {}", error.what()));
  } catch (...) {
    world->fail_as_exception("a scripted action threw something that is not a std::exception");
  }
}

WorldImpl::WorldImpl(std::uint64_t with, const WorldOptions& how)
    : seed(with), options(how), random(with), sites(with) {
  check(options.link);
  check(options.loopback);
  check(options.tcp);
  check(options.ephemeral_ports);
  check(options.disk);
}

void WorldImpl::check(const TcpOptions& tcp) {
  PICCOLO_ASSERT(tcp.send_buffer > 0 && tcp.receive_buffer > 0 && tcp.segment_bytes_max > 0,
                 "buffers and segments need at least one byte");
  PICCOLO_ASSERT(tcp.retransmit_initial.count() > 0 && tcp.retransmit_min.count() > 0,
                 "the retransmission timeout must be above 0");
  PICCOLO_ASSERT(tcp.retransmit_max >= tcp.retransmit_min,
                 "the longest retransmission timeout is below the shortest");
  PICCOLO_ASSERT(tcp.timer_tick.count() > 0, "the timer tick must be above 0");
  PICCOLO_ASSERT(tcp.ack_delay.count() >= 0, "the delay of acknowledgements cannot be negative");
  PICCOLO_ASSERT(tcp.wake_delay_max.count() >= 0, "the wake-up delay cannot be negative");
}

void WorldImpl::check(PortRange ports) {
  PICCOLO_ASSERT(ports.first > 0 && ports.first <= ports.last,
                 "the range of ephemeral ports is empty");
}

void WorldImpl::check(const DiskOptions& disk) {
  PICCOLO_ASSERT(disk.call.count() > 0 && disk.sync.count() > 0 && disk.bytes_per_second > 0,
                 "a disk needs time for each operation, and a speed above 0");
}

void WorldImpl::check(const LinkOptions& options) {
  const std::string_view complaint = complaint_about(options);
  if (!complaint.empty()) assertion_failed(__FILE__, __LINE__, complaint.data());
}

Host& WorldImpl::host(HostId id) {
  PICCOLO_ASSERT(id < hosts.size(), "no such host in this world");
  return hosts[id];
}

Process& WorldImpl::process(ProcessId id) {
  PICCOLO_ASSERT(id < processes.size(), "no such process in this world");
  return processes[id];
}

// Sends nothing. The coroutine frames are destroyed first, because their destructors unregister
// from everything else.
void WorldImpl::end_programs() noexcept {
  programs_ended = true;
  observers.clear();
  for (Host& host : hosts) {
    while (!host.ends.empty()) host.ends.back().lose_power();
  }
  for (Process& process : processes) {
    if (!process.alive) continue;
    for (SimListener* const listener : process.alive->listeners) listener->close(true);
    for (SimDatagram* const socket : process.alive->datagram_sockets) socket->close();
    process.alive->sockets_closed = true;
    destroy_tasks(code, *process.alive);
  }
}

WorldImpl::~WorldImpl() {
  end_programs();
  for (Process& process : processes) process.alive.reset();
  survivors.clear();
  while (!connections.empty()) {
    Connection* const connection = &connections.back();
    connections.erase(*connection);
    delete connection;
  }
}

std::uint64_t WorldImpl::tie(std::uint64_t coordinate) noexcept {
  return ordinary_tie(options.ready_order == ReadyOrder::fifo ? ++sequence : coordinate);
}

void WorldImpl::fail(detail::FailureSource source, std::string_view rule, std::string text,
                     std::string cause) {
  if (failure) return;
  failure_source = source;
  failure =
      WorldFailure{std::string(rule), std::move(text), trace.since_origin(now), std::move(cause)};
  observe([](Observer& observer) { observer.run_failed(); });
}

void WorldImpl::fail_as_exception(std::string text, std::optional<ProcessId> process) {
  fail({detail::FailureOrigin::exception, process}, "exception", std::move(text));
}

void WorldImpl::observer_threw(const Observer& observer) {
  const std::string name = short_function_name(typeid(observer).name());
  try {
    throw;
  } catch (const RuleFailed& error) {
    fail({error.origin()}, error.rule, error.what(), error.cause);
  } catch (const std::exception& error) {
    fail_as_exception(fmt::format("the observer `{}` threw: {}", name, error.what()));
  } catch (...) {
    fail_as_exception(
        fmt::format("the observer `{}` threw something that is not a std::exception", name));
  }
}

void WorldImpl::at(TimePoint when, std::function<void()> action) {
  PICCOLO_ASSERT(action != nullptr, "an action is missing");
  auto scripted_action = std::make_unique<ScriptedAction>();
  scripted_action->world = this;
  scripted_action->action = std::move(action);
  // At its time, it comes before all other events, in the order of the calls.
  schedule(*scripted_action, std::max(when, now), ++scripted);
  script.push_back(std::move(scripted_action));
}

bool WorldImpl::run_until(TimePoint until, bool to_the_end) {
  const detail::ThreadRole::Simulating simulating;
  interrupted = false;
  drain();
  while (!failure && !interrupted) {
    Event* const next = queue.next();
    if (next == nullptr) break;
    const TimerKey key = next->due();
    if (!to_the_end && key.at > until) break;
    if (key.at > now) resumed = 0;
    now = key.at;
    if (++events == options.events_max) {
      fail_as_endless();
      break;
    }
    record(EventKind::event, key.tie);
    queue.take(*next);
    const bool prefetches = queue.is_large();
    if (prefetches) queue.prefetch_next();
    next->fire();
    if (prefetches) queue.prefetch_read_by_next();
    drain();
  }
  if (!failure && !interrupted && !to_the_end) now = std::max(now, until);
  return !failure;
}

void WorldImpl::fail_as_endless() {
  fail({detail::FailureOrigin::iteration_limit}, "endless",
       fmt::format("the run did not end after {} iterations\n{}", events, tasks()));
}

void WorldImpl::fail_as_spinning(const ProcessInstance& instance) {
  fail({.process = instance.process.id}, "spin",
       fmt::format("{} resumed tasks {} times without waiting\n{}", instance.process.name,
                   options.spin_limit, instance.executor.task_tree()));
}

std::string WorldImpl::tasks() const {
  std::string text;
  for (const Process& process : processes) {
    if (process.alive) {
      text += fmt::format("{}:\n{}", process.name, process.alive->executor.task_tree());
    }
  }
  return text;
}

// How many resumptions the executor may do before the next check of `spin_limit`. At most one more
// than the limit.
std::uint64_t WorldImpl::turns_left() const noexcept {
  constexpr std::uint64_t most = 64;
  const std::uint64_t left = options.spin_limit - resumed;
  return left < most ? left + 1 : most;
}

void WorldImpl::drain() {
  do {
    while (!runnable.empty() && !failure) {
      ProcessInstance& instance = *runnable.back();
      runnable.pop_back();
      if (!instance.lateness.is_late() && !run_tasks(instance)) return;
    }
    if (!maybe_finished.empty()) [[unlikely]]
      reap();
    if (stirred) settle();
  } while (!runnable.empty() && !failure);
}

bool WorldImpl::run_tasks(ProcessInstance& instance) {
  stirred = true;
  enter_program(code, instance);
  const detail::NodeClock clock(instance.is_cxx ? &instance.clock : nullptr);
  Lateness& lateness = instance.lateness;
  while (!instance.paused && !instance.executor.idle()) {
    if (lateness.resumptions_left() == 0) [[unlikely]] {
      lateness.begin();
      if (lateness.is_late()) break;
    }
    const std::uint64_t ran =
        instance.executor.run(std::min(turns_left(), lateness.resumptions_left()));
    lateness.count(ran);
    resumed += ran;
    if (resumed <= options.spin_limit) [[likely]]
      continue;
    code.is_running = 0;
    fail_as_spinning(instance);
    return false;
  }
  lateness.caught_up();
  code.is_running = 0;
  if (instance.root->empty()) [[unlikely]] {
    if (instance.root->exception() || instance.closers.may_exit()) end(instance.process, false);
  }
  return true;
}

void WorldImpl::settle() {
  stirred = false;
  observe([](Observer& observer) { observer.settled(); });
}

void WorldImpl::power_on(Host& host) {
  if (host.up) return;
  host.up = true;
  host.review_faults();
  host.suspended_since_boot = Duration(0);
  ++host.boots;
  host.booted_at = host.clock.local(now);
  record(EventKind::host_up, host.id);
}

void WorldImpl::switch_off(Host& host, FaultKind why) {
  host.up = false;
  host.off_by = why;
  host.review_faults();
  record(EventKind::host_down, host.id);
  while (!host.ends.empty()) host.ends.back().lose_power();
  for (Process& process : host.processes) {
    if (!process.alive) continue;
    for (SimListener* const listener : process.alive->listeners) listener->close(true);
    for (SimDatagram* const socket : process.alive->datagram_sockets) socket->close();
    end(process, true);
  }
  host.states.clear();
  wake(host);
}

void WorldImpl::boot(Host& host) {
  power_on(host);
  for (Process& process : host.processes) {
    if (process.autostarts) start(process);
  }
}

void WorldImpl::start(Process& process) {
  Host& host = hosts[process.host];
  if (process.alive || !host.up) return;
  if (host.recreation != nullptr) prepare_files_for_start(process);
  ++process.starts;
  if (std::exchange(process.awaits_upgrade, false)) took_effect(FaultKind::upgrade, {host.id});
  record(EventKind::process_started, process.id, process.starts);
  process.alive = std::make_unique<ProcessInstance>(*this, process, host);
  observe([&](Observer& observer) { observer.process_started(process.id); });
  if (host.suspended_at) process.alive->freeze();
  process.alive->run();
}

void WorldImpl::end(Process& process, bool killed) {
  ProcessInstance& instance = *process.alive;
  PICCOLO_ASSERT(instance.executor.current() == nullptr, "a program cannot end its own process");
  // Closes that have run out of time are no leak of the program, so observers must not see them.
  if (!killed) instance.closers.clear();
  instance.lateness.process_ends();
  record(EventKind::process_ended, process.id, killed ? 1 : 0);
  if (const std::exception_ptr exception = instance.root->exception()) {
    try {
      std::rethrow_exception(exception);
    } catch (const RuleFailed& error) {
      fail({error.origin(), process.id}, error.rule,
           fmt::format("{}: {}", process.name, error.what()), error.cause);
    } catch (const std::exception& error) {
      fail_as_exception(fmt::format("{} threw: {}", process.name, error.what()), process.id);
    } catch (...) {
      fail_as_exception(process.name + " threw something that is not a std::exception", process.id);
    }
  }
  observe([&](Observer& observer) { observer.process_ended(process.id, killed); });
  close_sockets(process);
  std::unique_ptr<ProcessInstance> dying = std::move(process.alive);
  process.state = {};
  stirred = true;
  destroy_tasks(code, *dying);
  // A destructor may have made another fiber of the process ready.
  std::erase(runnable, dying.get());
  if (const std::size_t open = dying->open_descriptors(); open > 0) {
    fail({.process = process.id}, "no_leak",
         fmt::format("{} has ended, but something outside it still holds {} of its sockets",
                     process.name, open));
    survivors.push_back(std::move(dying));
  }
}

// The kernel does this for a process that has ended.
void WorldImpl::close_sockets(Process& process) {
  ProcessInstance& instance = *process.alive;
  instance.sockets_closed = true;
  for (SimListener* const listener : instance.listeners) listener->close(false);
  for (TcpEnd* const end : instance.ends) end->close_by_kernel();
  for (SimDatagram* const socket : instance.datagram_sockets) socket->close();
}

void WorldImpl::reseed(std::uint64_t with) {
  seed = with;
  random = Random(with);
  salt = random.stream("salt").next();
  for (Link* const link : all_links)
    link->reseed(random.stream("link", link_id(link->from, link->to)).next());
  for (Connection* const connection : connections) {
    connection->client.reseed();
    connection->server.reseed();
  }
  datagrams.reseed(with);
  for (Process& process : processes) {
    if (process.alive) process.alive->reseed();
  }
}

void WorldImpl::fault_begins(FaultKind kind, std::uint64_t subject, std::int64_t amount) noexcept {
  ++faults[kind].injected;
  record(EventKind::fault, subject, 2 * static_cast<std::uint64_t>(kind) + 1,
         static_cast<std::uint64_t>(amount));
}

void WorldImpl::fault_ends(FaultKind kind, std::uint64_t subject, std::int64_t amount) noexcept {
  record(EventKind::fault, subject, 2 * static_cast<std::uint64_t>(kind),
         static_cast<std::uint64_t>(amount));
}

HostId WorldImpl::host_of(const Address& address, HostId seen_from) const {
  if (address.is_loopback()) return seen_from;
  if (!fixed_addresses.empty()) {
    const auto fixed = fixed_addresses.find(address);
    if (fixed != fixed_addresses.end()) return fixed->second;
  }
  const std::size_t number = Host::number_in(address);
  if (number == 0 || number > hosts.size()) return nowhere;
  const Host& host = hosts[number - 1];
  const bool leads_there = address == host.v4 || address == host.v6 || host.was_reached_at(address);
  return leads_there ? host.id : nowhere;
}

Connection& WorldImpl::new_connection(ConnectionId id) {
  auto* const connection = new Connection(*this, id);
  connections.insert(*connection);
  return *connection;
}

Segment& WorldImpl::new_segment(Connection& connection) {
  if (free_segments == nullptr) add_free_segment();
  Segment& segment = *std::exchange(free_segments, free_segments->next_free);
  segment.connection = &connection;
  segment.subject = connection.id;
  ++connection.in_flight;
  return segment;
}

void WorldImpl::add_free_segment() {
  segments.push_back(std::make_unique<Segment>());
  free_segments = segments.back().get();
}

void WorldImpl::recycle(Segment& segment) noexcept {
  --segment.connection->in_flight;
  note_reapable(*segment.connection);
  segment.next_free = std::exchange(free_segments, &segment);
}

bool WorldImpl::is_refused(HostId from, HostId to, const Connection& connection) const {
  const auto between = connects.find(link_id(from, to));
  return between != connects.end() && between->second.refused.contains(connection.ordinal);
}

void WorldImpl::answer_syn(TcpEnd& server, const Segment& syn) {
  Host& host = hosts[syn.link->to];
  const Endpoint target = server.connection().target;
  const Endpoint client = server.connection().client.local_endpoint();
  const auto before = host.streams.find({target.port, client, target.address});
  // A connection from a socket to itself finds itself here, which is no conflict.
  if (before != host.streams.end() && before->second != &server.connection().client &&
      before->second->blocks_new_connection()) {
    return;
  }
  SimListener* const listener = host.listener_for(target, client);
  const bool refused =
      host.refusing > 0 || is_refused(syn.link->from, host.id, server.connection());
  if (refused && listener != nullptr) took_effect(FaultKind::refuse, {host.id, syn.link->from});
  if (listener == nullptr || refused) {
    server.refuse(link(host.id, syn.link->from), syn);
    return;
  }
  if (listener->full()) return;  // drops the SYN; the client will retry it
  server.open_passively(*listener, host, target, client);
}

void WorldImpl::note_reapable(Connection& connection) {
  if (!connection.reap_listed && connection.finished()) list_for_reaping(connection);
}

void WorldImpl::list_for_reaping(Connection& connection) {
  connection.reap_listed = true;
  maybe_finished.push_back(&connection);
}

void WorldImpl::reap() {
  for (Connection* const connection : maybe_finished) {
    connection->reap_listed = false;
    if (!connection->finished()) continue;
    connections.erase(*connection);
    delete connection;
  }
  maybe_finished.clear();
}

}  // namespace piccolo
