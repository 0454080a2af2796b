#include "piccolo/net_sim/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

std::string tell_process(const World& world, const Process& process) {
  if (!process.alive) return fmt::format("  process {}: not running\n", process.name);
  std::string text = fmt::format("  process {}: {}, {} sockets, {} fibers", process.name,
                                 process.alive->paused ? "paused" : "running",
                                 world.open_sockets(process.id), world.live_fibers(process.id));
  if (process.last_port != 0) text += fmt::format(", listens or listened on {}", process.last_port);
  text += "\n";
  const std::string tree = process.alive->executor.task_tree();
  std::string_view rest = tree;
  while (!rest.empty()) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    text += fmt::format("    {}\n", rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return text;
}

std::string tell_machine(const Host& host) {
  std::string text = fmt::format("{}: {}, {} {}", host.name, host.up ? "has power" : "has no power",
                                 host.v4.to_string(), host.v6.to_string());
  if (host.refusing > 0) text += ", refuses connects";
  if (host.short_io > 0) text += ", short reads and writes";
  for (const auto& [port, times] : host.taken_ports) {
    if (times > 0) text += fmt::format(", port {} is used by another program", port);
  }
  if (host.suspended_at) text += ", suspended";
  if (!host.filters.empty()) text += ", some of its packets are filtered";
  if (!host.dead_networks.empty()) text += ", its name has dead addresses";
  if (host.name_trouble) text += ", lookups of its name fail";
  return text + "\n";
}

}  // namespace

World::World(std::uint64_t seed, const WorldOptions& options)
    : impl_(std::allocate_shared<WorldImpl>(block_pool::Allocator<WorldImpl>(), seed, options)) {}

World::~World() = default;

detail::ProcessTasks detail::ProcessTasks::of(const World& world, ProcessId process) {
  const auto& instance = world.impl_->process(process).alive;
  if (!instance || !instance->is_cxx) return {};
  return {instance->executor.innermost_tasks(), instance->ended_tasks};
}

detail::ProgramCode& detail::ProgramCode::of(const World& world) noexcept {
  return world.impl_->code;
}

HostId World::add_host(std::string name) {
  const auto id = static_cast<HostId>(impl_->hosts.size());
  PICCOLO_ASSERT(id < 65000, "a world can have at most 65,000 hosts");
  PICCOLO_ASSERT(!impl_->host_by_name.contains(name) && !impl_->shared_names.contains(name),
                 "two hosts have the same name; give each its own, and use World::add_name");
  Host& host = impl_->hosts.emplace_back();
  host.id = id;
  host.name = std::move(name);
  host.tcp = impl_->options.tcp;
  host.ephemeral_ports = impl_->options.ephemeral_ports;
  host.disk = impl_->options.disk;
  host.flows = impl_->random.stream("flows", id).next();
  host.v4 = Host::v4_of(id);
  host.v6 = Host::v6_of(id);
  if (impl_->fixed_addresses.contains(host.v4)) impl_->move_to_next_network(host);
  impl_->host_by_name[host.name] = id;
  return id;
}

void World::add_name(std::string name, std::vector<HostId> hosts) {
  PICCOLO_ASSERT(!impl_->host_by_name.contains(name) && !impl_->shared_names.contains(name),
                 "this name is already in use");
  PICCOLO_ASSERT(!hosts.empty(), "a name needs at least one host");
  for (const HostId host : hosts) impl_->host(host);  // must exist
  impl_->shared_names[std::move(name)] = std::move(hosts);
}

void World::set_hosts_of_name(std::string_view name, std::vector<HostId> hosts) {
  const auto known = impl_->shared_names.find(name);
  PICCOLO_ASSERT(known != impl_->shared_names.end(), "create the name with `add_name` first");
  for (const HostId host : hosts) impl_->host(host);  // must exist
  known->second = std::move(hosts);
}

bool World::has_shared_names() const noexcept { return !impl_->shared_names.empty(); }

std::optional<HostId> World::host_at(const Address& address) const {
  const HostId id = impl_->host_of(address, nowhere);
  if (id == nowhere || host_address(id, address.family()) != address) return std::nullopt;
  return id;
}

const std::string& World::host_name(HostId host) const { return impl_->host(host).name; }

Address World::host_address(HostId host, Address::Family family) const {
  const Host& of = impl_->host(host);
  return family == Address::Family::v4 ? of.v4 : of.v6;
}

void World::fix_address(HostId host, Address address) {
  PICCOLO_ASSERT(address.is_v4() && !address.is_loopback(), "not an IPv4 address of a network");
  PICCOLO_ASSERT(!has_fixed_address(host), "the host already has a fixed address");
  const bool is_new = impl_->fixed_addresses.emplace(address, host).second;
  PICCOLO_ASSERT(is_new, "two hosts have the same fixed address");
  for (Host& other : impl_->hosts) {
    if (other.id != host && other.v4 == address) impl_->move_to_next_network(other);
  }
  impl_->host(host).v4 = address;
}

bool World::has_fixed_address(HostId host) const {
  return impl_->fixed_addresses.contains(impl_->host(host).v4);
}

void World::allow_recreation(HostId host, const std::vector<std::string>& volumes) {
  std::unique_ptr<Recreation>& recreation = impl_->host(host).recreation;
  if (recreation == nullptr) recreation = std::make_unique<Recreation>();
  recreation->volumes.insert(recreation->volumes.end(), volumes.begin(), volumes.end());
}

bool World::allows_recreation(HostId host) const { return impl_->host(host).recreation != nullptr; }

void World::make_stateless(ProcessId process) {
  Process& target = impl_->process(process);
  PICCOLO_ASSERT(allows_recreation(target.host), "call `allow_recreation` for its host first");
  target.is_stateless = true;
}

std::size_t World::host_count() const noexcept { return impl_->hosts.size(); }

ProcessId World::add_process(HostId host, std::string name, Program program) {
  PICCOLO_ASSERT(host < impl_->hosts.size(), "a process was put on a host that does not exist");
  PICCOLO_ASSERT(program != nullptr, "a process needs a program");
  Process& process = impl_->processes.emplace_back();
  process.id = static_cast<ProcessId>(impl_->processes.size() - 1);
  process.host = host;
  process.name = std::move(name);
  process.program = std::move(program);
  impl_->host(host).processes.emplace_back(process);
  return process.id;
}

const std::string& World::process_name(ProcessId process) const {
  return impl_->process(process).name;
}

const detail::PublishedState& World::state_of(ProcessId process) const {
  return impl_->process(process).state;
}

HostId World::process_host(ProcessId process) const { return impl_->process(process).host; }

std::size_t World::process_count() const noexcept { return impl_->processes.size(); }

std::optional<ProcessId> World::current_process() const noexcept {
  for (const Process& process : impl_->processes) {
    if (process.alive && process.alive->executor.current() != nullptr) return process.id;
  }
  return std::nullopt;
}

void World::add_observer(Observer& observer) { impl_->observers.push_back(&observer); }

void World::start(ProcessId process) { impl_->start(impl_->process(process)); }

void World::disable_autostart(ProcessId process) { impl_->process(process).autostarts = false; }

void World::stop(ProcessId process) {
  Process& of = impl_->process(process);
  if (!of.alive) return;
  impl_->observe([process](Observer& observer) { observer.process_asked_to_stop(process); });
  of.alive->ask_to_stop();
}

void World::reload(ProcessId process) {
  ProcessInstance* const alive = impl_->process(process).alive.get();
  if (alive == nullptr) return;
  PICCOLO_ASSERT(
      alive->is_cxx,
      "`reload` is for C++ programs; give an unchanged program an action that runs `kill -HUP`");
  alive->workers.hang_up(alive->log, [this, process] { stop(process); });
}

bool World::has_joined(ProcessId process, ProcessId peer) const {
  if (!running(process) || !running(peer)) return false;
  if (impl_->process(process).alive->workers.is_reloading())
    return false;  // that may remove the peer
  const auto& connections = impl_->process(process).alive->workers.peer_connections;
  const auto& ends = impl_->process(peer).alive->ends;
  return std::any_of(ends.begin(), ends.end(), [&](const TcpEnd* end) {
    if (end->state() != TcpEnd::State::established || end->connection().forgotten ||
        end->connection().severed)
      return false;
    // The session of `process` may not have noticed that its own end has failed.
    if (end->connection().client.state() != TcpEnd::State::established) return false;
    const Endpoint from = end->remote_endpoint().canonical();
    return connections.contains({from, end->local_endpoint().canonical()}) &&
           (!from.address.is_loopback() || process_host(process) == process_host(peer));
  });
}

void World::reached(ProcessId process, std::string_view probe) {
  impl_->observe([&](Observer& observer) { observer.reached(process, probe); });
}

void World::restart(ProcessId process) {
  terminate(process);
  start(process);
}

void World::terminate(ProcessId process) {
  Process& of = impl_->process(process);
  if (of.alive) impl_->end(of, true);
}

void World::kill(ProcessId process) { Crash{process}.apply(*impl_).detach(); }

bool World::running(ProcessId process) const { return impl_->process(process).alive != nullptr; }

bool World::is_draining(ProcessId process) const {
  return running(process) && impl_->process(process).alive->executor.is_draining();
}

bool World::is_late(ProcessId process) const {
  return running(process) && impl_->process(process).alive->lateness.is_late();
}

Duration World::time_late(ProcessId process) const {
  return running(process) ? impl_->process(process).alive->lateness.total() : Duration(0);
}

bool World::catch_up() {
  bool has_late = false;
  for (const Process& process : impl_->processes) {
    if (!is_late(process.id) || process.alive->paused || process.alive->executor.idle()) continue;
    process.alive->lateness.catch_up();
    has_late = true;
  }
  return has_late;
}

bool World::has_frozen_tasks() const {
  return std::ranges::any_of(impl_->processes, [](const Process& process) {
    return process.alive && process.alive->lateness.is_frozen();
  });
}

void World::end_programs() noexcept { impl_->end_programs(); }

void World::power_off(HostId host) { PowerLoss{host}.apply(*impl_).detach(); }

void World::power_on(HostId host) { impl_->power_on(impl_->host(host)); }

bool World::powered(HostId host) const { return impl_->host(host).up; }

std::uint16_t World::last_port(ProcessId process) const {
  return impl_->process(process).last_port;
}

std::vector<std::uint16_t> World::service_ports(HostId host) const {
  const Host& of = impl_->host(host);
  std::set<std::uint16_t> ports;
  for (const auto& [port, listener] : of.listeners) {
    if (listener->listens()) ports.insert(port);
  }
  for (const auto& [port, socket] : of.datagram_sockets) {
    if (port < of.ephemeral_ports.first || port > of.ephemeral_ports.last) ports.insert(port);
  }
  return {ports.begin(), ports.end()};
}

std::size_t World::open_sockets(ProcessId process) const {
  const auto& alive = impl_->process(process).alive;
  return alive ? alive->open_sockets() : 0;
}

std::size_t World::live_fibers(ProcessId process) const {
  const auto& alive = impl_->process(process).alive;
  return alive ? alive->executor.live_fibers() : 0;
}

std::size_t World::ports_in_use(HostId host) const {
  const Host& of = impl_->host(host);
  // Accepted streams share the port of their listener.
  std::set<std::uint16_t> tcp;
  for (const auto& [port, listener] : of.listeners) tcp.insert(port);
  for (const auto& [key, end] : of.streams) tcp.insert(key.local_port);
  std::set<std::uint16_t> udp;
  for (const auto& [port, socket] : of.datagram_sockets) udp.insert(port);
  return tcp.size() + udp.size();
}

InjectedFault World::inject(const LastingFault& fault) {
  return std::visit([this](const auto& each) { return each.apply(*impl_); }, fault);
}

void World::inject(const InstantFault& fault) {
  std::visit([this](const auto& each) { each.apply(*impl_); }, fault);
}

InjectedFault World::inject(const detail::LaterFault& fault) {
  return std::visit([this](const auto& each) { return each.apply(*impl_); }, fault);
}

void World::inject(const detail::Action& fault) { fault.apply(*impl_); }

const FaultCounts& World::fault_counts() const noexcept { return impl_->faults; }

void World::set_link(HostId from, HostId to, const LinkOptions& options) {
  WorldImpl::check(options);
  impl_->link(from, to).model.set_options(options);
}

void World::set_workers(unsigned workers, Duration longest_job) {
  PICCOLO_ASSERT(workers > 0, "`workers` must be at least 1");
  impl_->options.workers = workers;
  impl_->options.longest_job = longest_job;
  impl_->options.shortens_queued_jobs = false;
}

void World::set_tcp(HostId host, const TcpOptions& options) {
  WorldImpl::check(options);
  impl_->host(host).tcp = options;
}

void World::set_ephemeral_ports(HostId host, PortRange ports) {
  WorldImpl::check(ports);
  impl_->host(host).ephemeral_ports = ports;
}

void World::set_disk(HostId host, const DiskOptions& options) {
  WorldImpl::check(options);
  impl_->host(host).disk = options;
}

TimePoint World::now() const noexcept { return impl_->trace.since_origin(impl_->now); }

void World::at(TimePoint when, std::function<void()> action) {
  impl_->at_since_origin(when, std::move(action));
}

bool World::run_until(TimePoint until) {
  PICCOLO_ASSERT(!impl_->is_setting_up(), "setup must run first");
  return impl_->run_until(until + impl_->trace.origin().time_since_epoch(), false);
}

bool World::run_until_idle() { return impl_->run_until(TimePoint(), true); }

void World::interrupt() noexcept { impl_->interrupted = true; }

void World::begin_set_up() {
  PICCOLO_ASSERT(impl_->events == 0 && impl_->script.empty(), "setup must come first");
  impl_->trace.set_origin(TimePoint::max());
}

Duration World::run_set_up(Duration limit) { return impl_->run_set_up(limit); }

void World::report_failure(std::string_view rule, std::string detail) {
  impl_->fail({.process = current_process()}, rule, std::move(detail));
}

const detail::FailureSource& detail::FailureSource::of(const World& world) noexcept {
  return world.impl_->failure_source;
}

void detail::FailureSource::report(World& world, std::string_view rule, std::string detail) const {
  world.impl_->fail(*this, rule, std::move(detail));
}

void World::reseed(std::uint64_t seed) { impl_->reseed(seed); }

const std::optional<WorldFailure>& World::failure() const noexcept { return impl_->failure; }

WallTime World::wall_start() const noexcept { return impl_->options.wall_start; }

const Trace& World::trace() const noexcept { return impl_->trace; }

void World::watch_trace(TraceSink* sink) noexcept {
  impl_->outside_sink.sink = sink;
  impl_->trace.set_sink(sink != nullptr ? &impl_->outside_sink : nullptr);
}

void World::tap_packets(PacketTap* tap) noexcept { impl_->tap = tap; }

std::uint64_t World::events() const noexcept { return impl_->events; }

const std::map<std::string, ProbeCount, std::less<>>& World::probe_counts() const noexcept {
  return impl_->probe_counts;
}

const std::vector<std::string>& World::posix_only_losses() const noexcept {
  return impl_->posix_only_losses;
}

std::size_t World::live_connections() const noexcept { return impl_->connections.size(); }

std::string World::task_tree() const { return impl_->tasks(); }

std::string World::tell_host(HostId id) const {
  const Host& host = impl_->host(id);
  std::string text = tell_machine(host);
  for (const Process& process : host.processes) text += tell_process(*this, process);
  for (const TcpEnd* const end : host.ends) text += fmt::format("  stream {}\n", end->tell());
  return text;
}

std::uint64_t World::seed() const noexcept { return impl_->seed; }

}  // namespace piccolo
