#include "stream_rules.hpp"

#include <fmt/format.h>

#include "time_bounds.hpp"

namespace piccolo::sim {

StreamRules::StreamRules(Simulation& sim, const TimingConfig& timing, const LimitsConfig& limits)
    : sim_(sim),
      world_(sim.world()),
      timing_(timing),
      limits_(limits),
      stream_bytes_(std::uint64_t{limits.messages} * limits.message_bytes),
      nodes_(world_.process_count()) {}

StreamRules::OpenEnd* StreamRules::find(ConnectionId connection, Role role) {
  if (latest_ != nullptr && latest_->first == key(connection, role)) return &latest_->second;
  const auto place = ends_.find(key(connection, role));
  if (place == ends_.end()) return nullptr;
  latest_ = &*place;
  return &place->second;
}

void StreamRules::open(const StreamEnd& end) {
  ends_[key(end.connection, end.role)] = {
      .process = end.process, .used = world_.now(), .wait_began = world_.now(), .hups = hups()};
}

void StreamRules::process_ended(ProcessId process, bool /*killed*/) {
  nodes_[process].is_ending = true;
  nodes_[process].evictions = 0;
}

void StreamRules::accepted(const StreamEnd& end) {
  check_limit(end.process);
  open(end);
  Node& node = nodes_[end.process];
  if (node.accepted == limits_.connections_max) node.crowded_since = world_.now();
  if (++node.accepted > limits_.connections_max) ++node.evictions;
}

// A node accepts first, and then makes room.
void StreamRules::check_limit(ProcessId process) {
  const Node& node = nodes_[process];
  if (node.accepted <= limits_.connections_max) return;
  if (!is_late(sim_, process, node.crowded_since, world_.now(), Duration(0))) return;
  sim_.violated("connection_limit",
                fmt::format("{} kept {} accepted streams open, but may have {}",
                            world_.process_name(process), node.accepted, limits_.connections_max));
}

void StreamRules::read(const StreamEnd& end, std::span<const std::byte> bytes) {
  OpenEnd* const stream = find(end.connection, end.role);
  if (stream == nullptr) return;
  const bool is_server = end.role == Role::server;
  stream->used = world_.now();
  stream->read += bytes.size();
  if (!bytes.empty()) {
    if (is_server || stream->read % limits_.message_bytes == 0) stream->wait_began = world_.now();
    return;
  }
  stream->has_ended = true;
  const OpenEnd* const client = is_server ? find(end.connection, Role::client) : nullptr;
  if (client != nullptr) check_shutdown(*client, end.local);
}

// The client still has the stream, so it has closed its direction, unless a fault has done that.
void StreamRules::check_shutdown(const OpenEnd& client, const Endpoint& server) {
  if (client.has_ended || client.hups != hups() || nodes_[client.process].is_ending) return;
  const Duration held = world_.now() - client.wait_began;
  if (client.read < stream_bytes_) {
    sim_.violated("message_count",
                  fmt::format("{} shut down its stream to [{}] after {} of {} echoes",
                              world_.process_name(client.process), server,
                              client.read / limits_.message_bytes, limits_.messages));
  } else if (is_early(held, timing_.hold)) {
    sim_.violated("early_close",
                  fmt::format("{} shut down its stream to [{}] after {}, but must hold it for {}",
                              world_.process_name(client.process), server, format_duration(held),
                              format_duration(timing_.hold)));
  }
}

void StreamRules::wrote(const StreamEnd& end, std::span<const std::byte> bytes) {
  OpenEnd* const stream = find(end.connection, end.role);
  if (stream == nullptr) return;
  stream->used = world_.now();
  stream->written += bytes.size();
  if (end.role == Role::server || stream->written <= stream_bytes_) return;
  sim_.violated("message_count",
                fmt::format("{} sent more than {} messages to [{}]",
                            world_.process_name(end.process), limits_.messages, end.remote));
}

void StreamRules::stream_failed(const StreamEnd& end, const std::error_code& /*code*/) {
  if (OpenEnd* const stream = find(end.connection, end.role)) stream->has_ended = true;
}

void StreamRules::closed(const StreamEnd& end) {
  const auto place = ends_.find(key(end.connection, end.role));
  if (place == ends_.end()) return;
  const OpenEnd stream = place->second;
  latest_ = nullptr;
  ends_.erase(place);
  check_not_late(end, stream);
  if (!stream.has_ended && !nodes_[end.process].is_ending) check_not_early(end, stream);
  if (end.role == Role::client) return;
  check_limit(end.process);
  --nodes_[end.process].accepted;
}

// The kernel of an executable can finish a handshake just after the node has given it up.
bool StreamRules::may_have_timed_out(const StreamEnd& client) const {
  const auto& began = nodes_[client.process].connects_began;
  const auto last = began.find(client.remote);
  return last != began.end() && !is_early(world_.now() - last->second, timing_.connect_timeout);
}

void StreamRules::check_not_early(const StreamEnd& end, const OpenEnd& stream) {
  const bool is_client = end.role == Role::client;
  Duration least = timing_.idle_timeout;
  if (is_client) least = stream.read < stream_bytes_ ? timing_.reply_timeout : timing_.hold;
  const Duration waited = world_.now() - stream.wait_began;
  if (!is_early(waited, least)) return;
  if (is_client && stream.written == 0 && may_have_timed_out(end)) return;
  if (!is_client && nodes_[end.process].evictions > 0) {
    --nodes_[end.process].evictions;
    return;
  }
  sim_.violated("early_close",
                fmt::format("{} closed a stream {} [{}] after {} without traffic, but must wait {}",
                            world_.process_name(end.process), is_client ? "to" : "from", end.remote,
                            format_duration(waited), format_duration(least)));
}

void StreamRules::check_not_late(const StreamEnd& end, const OpenEnd& stream) {
  const bool is_client = end.role == Role::client;
  Duration most = is_client ? timing_.reply_timeout : timing_.idle_timeout;
  // After the echoes, a client holds the stream, closes its direction, and waits for the peer.
  if (is_client && stream.read >= stream_bytes_) most += timing_.hold;
  if (!is_late(sim_, end.process, stream.used, world_.now(), most)) return;
  sim_.violated(
      "idle_close",
      fmt::format(
          "{} kept a stream {} [{}] open for {} without traffic, but must close it after {}",
          world_.process_name(end.process), is_client ? "to" : "from", end.remote,
          format_duration(world_.now() - stream.used), format_duration(most)));
}

}  // namespace piccolo::sim
