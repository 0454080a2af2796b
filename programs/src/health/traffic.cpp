#include "traffic.hpp"

#include <utility>

namespace piccolo::programs {

Traffic::Traffic(World& world) : world_(world), programs_(world.process_count()) {
  world_.add_observer(*this);
}

void Traffic::listening(ProcessId process, const Endpoint& /*local*/) {
  programs_[process].start.is_listening = true;
}

void Traffic::connecting(ProcessId process, const Endpoint& remote) {
  ProgramTraffic& program = programs_[process];
  program.start.peers.insert(remote.address.canonical());
  program.start.waiting_since = world_.now();
  program.has_tried = true;
}

void Traffic::connect_failed(ProcessId process, const Endpoint& /*remote*/,
                             const std::error_code& error) {
  ProgramTraffic& program = programs_[process];
  program.start.has_failed_to_connect = true;
  if (error == std::errc::connection_refused) program.start.waiting_since.reset();
}

void Traffic::name_unknown(ProcessId process, std::string_view /*name*/) {
  programs_[process].has_tried = true;
}

void Traffic::connected(const StreamEnd& end) {
  programs_[end.process].has_reached_peer = true;
  programs_[end.process].start.waiting_since = world_.now();
}

void Traffic::accepted(const StreamEnd& end) {
  programs_[end.process].has_reached_peer = true;
  programs_[end.process].start.has_served = true;
}

void Traffic::wrote(const StreamEnd& end, std::span<const std::byte> /*data*/) {
  programs_[end.process].start.waiting_since = world_.now();
}

void Traffic::read(const StreamEnd& end, std::span<const std::byte> data) {
  if (!data.empty()) received(end.process);
}

void Traffic::datagram_sent(ProcessId process, const Endpoint& /*from*/, const Endpoint& to,
                            std::span<const std::byte> /*data*/) {
  connecting(process, to);
}

// A client has a host of its own, so the address tells who has reached this program.
void Traffic::datagram_received(ProcessId process, const Endpoint& from, const Endpoint& /*to*/,
                                std::span<const std::byte> /*data*/) {
  const Address sender = from.address.canonical();
  if (programs_[process].start.peers.contains(sender)) {
    programs_[process].has_reached_peer = true;
    received(process);
  } else {
    programs_[process].start.has_served = true;
  }
  for (ProcessId each = 0; each < programs_.size(); ++each) {
    if (world_.host_address(world_.process_host(each), sender.family()) == sender)
      programs_[each].has_reached_peer = true;
  }
}

void Traffic::received(ProcessId process) {
  ProgramTraffic& program = programs_[process];
  if (std::exchange(program.start.waiting_since, std::nullopt)) ++program.replies;
}

}  // namespace piccolo::programs
