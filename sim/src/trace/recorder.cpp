#include "trace/recorder.hpp"

#include <algorithm>
#include <utility>

#include "faults/subjects.hpp"

namespace piccolo::sim {
namespace {

std::vector<HostId> hosts_of(const Fault& fault, const FaultScene& scene) {
  std::vector<HostId> hosts;
  hosts.reserve(fault.subjects.size());
  for (const std::uint32_t subject : fault.subjects) {
    hosts.push_back(host_of_subject(subject, fault, scene));
  }
  return hosts;
}

}  // namespace

std::string RecordedFault::shown() const { return piccolo::detail::with_remark(text, remark); }

void Recorder::follow(World& world) {
  LogObserver::follow(world);
  recording_.wall_start = world.wall_start();
  world.watch_trace(this);
  world.tap_packets(this);
}

void Recorder::started(const FaultScene& scene) {
  for (HostId host = 0; host < world().host_count(); ++host) {
    recording_.hosts.push_back({world().host_name(host), world().host_address(host),
                                world().host_address(host, Address::Family::v6)});
  }
  for (ProcessId process = 0; process < world().process_count(); ++process) {
    recording_.processes.push_back({world().process_name(process), world().process_host(process),
                                    world().process_host(process) >= scene.node_hosts()});
  }
}

void Recorder::fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) {
  LogObserver::fault_began(fault, scene, until);
  recording_.faults.push_back(
      {fault.kind, world().now(), until, describe(fault, scene), hosts_of(fault, scene)});
  if (fault.kind != FaultKind::hup) return;
  waiting_.emplace_back(recording_.faults.size() - 1,
                        piccolo::detail::FaultEffects::of(world()).latest(fault.kind));
  copy_remarks();
}

// A hang-up that waits for a message only gets its remark when that arrives.
void Recorder::copy_remarks() {
  for (const auto& [index, watched] : waiting_) recording_.faults[index].remark = watched->remark;
  std::erase_if(waiting_, [](const auto& each) { return !each.second->remark.empty(); });
}

void Recorder::line(LogLine line) {
  text_bytes_ += line.text.size();
  if (recording_.lines.size() >= limits_.lines || text_bytes_ > limits_.text_bytes) {
    recording_.truncated = true;
    return;
  }
  recording_.lines.push_back(std::move(line));
}

void Recorder::recorded(std::uint64_t number, const TraceEvent& event) noexcept {
  last_event_ = number;
  if (event.kind == EventKind::fault) copy_remarks();
  if (recording_.events.size() >= limits_.events) {
    recording_.truncated = true;
    return;
  }
  recording_.events.push_back(event);
}

void Recorder::woke(ProcessId process, const Executor& executor) noexcept {
  if (recording_.wakes.size() >= limits_.wakes) return;
  recording_.wakes.push_back({last_event_, process, executor.next_task()});
}

void Recorder::packet(const PacketView& packet) noexcept {
  if (packet.step == PacketStep::sent || packet.step == PacketStep::duplicated)
    return begin(packet);
  end(packet);
}

void Recorder::begin(const PacketView& packet) {
  const bool again = sent_before(packet);
  std::string message = message_texts().packet(packet);
  text_bytes_ += message.size();
  if (text_bytes_ > limits_.text_bytes) message.clear();
  if (recording_.packets.size() >= limits_.packets ||
      recording_.payloads.size() + packet.payload.size() > limits_.payload_bytes) {
    recording_.truncated = true;
    return;
  }
  in_flight_[packet.id] = recording_.packets.size();
  RecordedPacket& kept = recording_.packets.emplace_back();
  kept.view = packet;
  kept.view.payload = {};
  kept.payload_at = recording_.payloads.size();
  kept.payload_bytes = packet.payload.size();
  kept.duplicate = packet.step == PacketStep::duplicated;
  kept.retransmission = again && !kept.duplicate;
  kept.sent_event = last_event_;
  kept.message = std::move(message);
  recording_.payloads.insert(recording_.payloads.end(), packet.payload.begin(),
                             packet.payload.end());
}

void Recorder::end(const PacketView& packet) {
  const auto found = in_flight_.find(packet.id);
  if (found == in_flight_.end()) return;  // not recorded because of the limits
  RecordedPacket& kept = recording_.packets[found->second];
  kept.end = packet.step == PacketStep::arrived ? PacketEnd::arrived : PacketEnd::lost;
  kept.ended_at = packet.at;
  kept.ended_event = last_event_;
  in_flight_.erase(found);
}

bool Recorder::sent_before(const PacketView& packet) {
  if (packet.protocol != PacketProtocol::tcp) return false;
  const TcpView& tcp = packet.tcp;
  Sent& sent = sent_[mix(packet.flow, static_cast<std::uint64_t>(tcp.to))];
  if (tcp.flags.syn) return std::exchange(sent.syn, true);
  const std::uint64_t end = tcp.sequence + packet.payload_bytes + (tcp.flags.fin ? 1U : 0U);
  if (end == tcp.sequence) return false;  // only an acknowledgement
  const bool again = tcp.sequence < sent.up_to;
  sent.up_to = std::max(sent.up_to, end);
  return again;
}

}  // namespace piccolo::sim
