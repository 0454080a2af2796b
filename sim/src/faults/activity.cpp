#include "faults/activity.hpp"

#include <algorithm>
#include <chrono>

#include "faults/patterns.hpp"
#include "faults/steps.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {

// Short, so that a new leader soon overtakes the old one.
constexpr Duration load_half_life = std::chrono::milliseconds(125);
// A program prints many lines only at its start. They would take all faults at rare probes.
constexpr Duration startup_time = std::chrono::milliseconds(200);
constexpr Duration recovery_time_max = std::chrono::seconds(2);
// A program can invent names without end.
constexpr std::size_t used_files_max = 256;
constexpr std::size_t automatic_probes_max = 4096;

std::uint64_t stream_key(const StreamEnd& end) noexcept {
  return 2 * end.connection + static_cast<std::uint64_t>(end.role);
}

}  // namespace

void Activity::watch(World& world, const FaultScene& scene) {
  world_ = &world;
  nodes_ = scene.processes.size();
  node_hosts_ = scene.node_hosts();
  hosts_ = scene.hosts.size();
  programs_.resize(nodes_ + scene.clients);
  for (ProcessId process = 0; process < programs_.size(); ++process)
    programs_[process].host = scene.process_host(process);
  callees_.resize(hosts_);
  world.add_observer(*this);
}

void Activity::describe(FaultScene& scene) const {
  for (HostId from = 0; from < hosts_; ++from) {
    for (const HostId to : callees_[from]) scene.used_links.emplace_back(from, to);
  }
  scene.used_files.assign(files_.begin(), files_.end());
}

std::vector<ProcessId> Activity::busiest() const {
  std::vector<ProcessId> found;
  std::uint64_t most = 0;
  for (ProcessId node = 0; node < nodes_; ++node) {
    const std::uint64_t load = load_of(programs_[node]);
    if (load < most || !world_->running(node)) continue;
    if (load > std::exchange(most, load)) found.clear();
    found.push_back(node);
  }
  return found;
}

std::vector<ProcessId> Activity::clients() const {
  std::vector<ProcessId> found;
  for (auto client = static_cast<ProcessId>(nodes_); client < programs_.size(); ++client)
    found.push_back(client);
  return found;
}

void Activity::process_started(ProcessId process) {
  if (process >= programs_.size()) return;
  Program& program = programs_[process];
  program.started_at = world_->now();
  program.is_recovering = ++program.starts > 1;
  set_unsynced(program, false);
  program.load = 0;
}

void Activity::connect_failed(ProcessId process, const Endpoint&, const std::error_code&) {
  if (process < programs_.size()) programs_[process].has_lost_stream = true;
}

void Activity::connected(const StreamEnd& end) {
  if (end.process >= programs_.size()) return;
  if (std::exchange(programs_[end.process].has_lost_stream, false))
    step(end.process, steps::reconnection);
}

void Activity::read(const StreamEnd& end, std::span<const std::byte> data) {
  if (end.process >= programs_.size()) return;
  if (data.empty()) return stream_failed(end, {});
  if (!is_node(end.process)) return;
  Stream& stream = stream_of(end);
  count_message(end.process, stream.peer);
  if (end.role == Role::server && !std::exchange(stream.is_unanswered, true))
    request(end.process, stream.peer);
}

void Activity::wrote(const StreamEnd& end, std::span<const std::byte> /*data*/) {
  if (reports_calls_ && end.role == Role::client && end.process < programs_.size())
    stream_step(end, host_of(end.remote, end.process), steps::call);
  if (!is_node(end.process)) return;
  Stream& stream = stream_of(end);
  const Program& program = programs_[end.process];
  if (program.has_unsynced_data && stream.peer != program.host)
    step(end.process, steps::unsynced_send);
  if (std::exchange(stream.is_unanswered, false)) reply(end.process, stream.peer, &end);
}

void Activity::stream_failed(const StreamEnd& end, const std::error_code&) {
  if (end.process < programs_.size() && end.role == Role::client)
    programs_[end.process].has_lost_stream = true;
}

void Activity::closed(const StreamEnd& end) {
  latest_ = nullptr;
  streams_.erase(stream_key(end));
}

void Activity::datagram_sent(ProcessId process, const Endpoint& /*from*/, const Endpoint& to,
                             std::span<const std::byte>) {
  if (!is_node(process)) return;
  if (programs_[process].has_unsynced_data) step(process, steps::unsynced_send);
  if (const HostId peer = host_of(to, process); is_client_host(peer)) reply(process, peer);
}

void Activity::datagram_received(ProcessId process, const Endpoint& from, const Endpoint& /*to*/,
                                 std::span<const std::byte>) {
  if (!is_node(process)) return;
  const HostId peer = host_of(from, process);
  use_link(peer, programs_[process].host);
  count_message(process, peer);
  if (is_client_host(peer)) request(process, peer);
}

void Activity::storage_begun(ProcessId process, const StorageRequest& request) {
  constexpr std::size_t large_bytes_min = 16 << 10;
  constexpr std::uint64_t times_usual = 3;
  if (!is_node(process) || request.data.empty()) return;
  Program& program = programs_[process];
  const std::size_t bytes = request.data.size();
  if (bytes >= large_bytes_min && bytes * program.writes >= times_usual * program.written_bytes)
    step(process, steps::large_write);
  ++program.writes;
  program.written_bytes += bytes;
}

void Activity::storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                            const std::error_code& error) {
  using Kind = StorageRequest::Kind;
  const bool changes_names = request.kind == Kind::rename || request.kind == Kind::remove;
  if (!is_node(process)) return;
  if (error) {
    if (error == std::errc::io_error || error == std::errc::no_space_on_device)
      step(process, steps::disk_error);
    return;
  }
  if (!changes_names && !request.changes_content() && !request.is_sync()) return;
  Program& program = programs_[process];
  if (request.changes_content()) set_unsynced(program, true);
  if (request.kind == Kind::sync || request.and_sync) set_unsynced(program, false);
  if (program.is_recovering && world_->now() - program.started_at < recovery_time_max)
    step(process, steps::recovery);
  std::string file = file_pattern(path);
  if (!file.empty())
    probe(process, std::string(storage_call_name(request.kind)).append(": ").append(file));
  if (request.changes_content() && files_.size() < used_files_max)
    files_.insert({program.host, std::move(file)});
}

void Activity::program_wrote(ProcessId process, const ProgramLine& line) {
  if (!is_node(process) || line.is_assertion) return;
  if (listener_ == nullptr || world_->now() - programs_[process].started_at < startup_time) return;
  if (const std::string words = line_pattern(line.text); !words.empty())
    probe(process, "log: " + words);
}

// Its own host for loopback, and for an address that no host has any more.
HostId Activity::host_of(const Endpoint& remote, ProcessId process) const {
  return world_->host_at(remote.address.canonical()).value_or(programs_[process].host);
}

// Only the ends of nodes are recorded.
Activity::Stream& Activity::stream_of(const StreamEnd& end) {
  if (latest_ != nullptr && latest_->first == stream_key(end)) return latest_->second;
  const auto [found, is_new] = streams_.try_emplace(stream_key(end));
  latest_ = &*found;
  Stream& stream = found->second;
  if (!is_new) return stream;
  stream.peer = host_of(end.remote, end.process);
  const HostId own = programs_[end.process].host;
  if (end.role == Role::client) use_link(own, stream.peer);
  if (end.role == Role::server) use_link(stream.peer, own);
  return stream;
}

void Activity::set_unsynced(Program& program, bool is_unsynced) noexcept {
  if (std::exchange(program.has_unsynced_data, is_unsynced)) --unsynced_programs_;
  if (is_unsynced) ++unsynced_programs_;
}

void Activity::use_link(HostId from, HostId to) {
  if (from == to || from >= hosts_ || to >= hosts_) return;
  std::vector<HostId>& callees = callees_[from];
  const auto place = std::ranges::lower_bound(callees, to);
  if (place == callees.end() || *place != to) callees.insert(place, to);
}

void Activity::count_message(ProcessId process, HostId from) {
  constexpr std::uint64_t weight = 256;  // so that it counts for eight half-lives
  Program& program = programs_[process];
  if (from == program.host) return;
  program.load = load_of(program) + weight;
  program.load_period = world_->now().time_since_epoch() / load_half_life;
}

std::uint64_t Activity::load_of(const Program& program) const noexcept {
  const std::int64_t age = world_->now().time_since_epoch() / load_half_life - program.load_period;
  return program.load >> static_cast<unsigned>(std::clamp<std::int64_t>(age, 0, 63));
}

void Activity::request(ProcessId process, HostId from) {
  if (requests_ != nullptr && listener_ != nullptr)
    requests_->push_back({world_->now(), from, programs_[process].host});
  step(process, steps::request);
}

void Activity::stream_step(const StreamEnd& end, HostId peer, std::string_view name) {
  const HostId own = programs_[end.process].host;
  if (listener_ == nullptr || peer == own) return;
  if (reports_calls_) ++steps_on_links_[{end.role, own, peer}];
  listener_->used_stream(end, peer, name);
}

std::uint64_t Activity::steps_on_link(Role role, HostId from, HostId to) const {
  const auto found = steps_on_links_.find({role, from, to});
  return found == steps_on_links_.end() ? 0 : found->second;
}

// Without `end`, it is a datagram.
void Activity::reply(ProcessId process, HostId to, const StreamEnd* end) {
  if (to == programs_[process].host) return;
  end != nullptr ? stream_step(*end, to, steps::reply) : step(process, steps::reply);
  if (!is_client_host(to)) return;
  programs_[process].is_recovering = false;
  ++replies_to_clients_;
  step(process, steps::acknowledgement);
  if (unsynced_programs_ > 0) step(process, steps::unsynced_acknowledgement);
}

void Activity::step(ProcessId process, std::string_view name) const {
  if (listener_ != nullptr) listener_->made_step(process, name);
}

void Activity::probe(ProcessId process, const std::string& name) {
  if (listener_ == nullptr) return;
  const std::uint64_t key = mix(process, site_hash(name));
  const bool is_counted =
      probe_counts_.size() < automatic_probes_max || probe_counts_.contains(key);
  listener_->passed(process, name, is_counted ? ++probe_counts_[key] : 0);
}

}  // namespace piccolo
