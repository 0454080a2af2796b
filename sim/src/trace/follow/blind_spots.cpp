#include "trace/follow/blind_spots.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim {
namespace {

// A handshake record of version 3.x with a ClientHello. It need not be the first write: PostgreSQL,
// MySQL and SMTP negotiate TLS in plain text.
bool is_client_hello(std::span<const std::byte> bytes) {
  constexpr std::size_t message_type_at = 5;
  return bytes.size() > message_type_at && bytes[0] == std::byte{0x16} &&
         bytes[1] == std::byte{3} && bytes[2] <= std::byte{4} &&
         bytes[message_type_at] == std::byte{1};
}

}  // namespace

void BlindSpots::wrote(const StreamEnd& end, std::span<const std::byte> bytes) {
  if (end.role == Role::client && is_client_hello(bytes)) encrypted_.insert(end.connection);
  const bool is_encrypted = encrypted_.contains(end.connection);
  if (!is_encrypted && (end.role != Role::client || !is_dead_end(end.process))) return;
  const std::optional<HostId> peer = host_at(log_.world, end.process, end.remote);
  if (!peer) return;
  if (is_encrypted) return wrote_encrypted(end, *peer);
  add_dead_end(end.process, fmt::format("sends {} bytes to {}", bytes.size(),
                                        one_line(log_.world.host_name(*peer))));
}

void BlindSpots::wrote_encrypted(const StreamEnd& end, HostId peer) {
  const HostId host = log_.world.process_host(end.process);
  const auto [link, is_new] = encrypted_links_.emplace(std::minmax(host, peer), false);
  if (is_new) {
    encrypted_names_ += fmt::format("{}{} and {}", encrypted_names_.empty() ? "" : ", ",
                                    log_.world.host_name(host), log_.world.host_name(peer));
  }
  if (!holders_.contains(end.process) || std::exchange(link->second, true)) return;
  const bool is_first = passed_on_.insert(host).second;
  LoggedStep& step =
      log_.add(PathStep::Kind::hidden, end.process, "encrypted with TLS, and not searched",
               is_first ? StepRank::essential : StepRank::important);
  step.to = one_line(log_.world.host_name(peer));
}

void BlindSpots::wrote_file(ProcessId process, std::string_view path, std::string_view bytes) {
  if (is_dead_end(process) && !traffic::is_text(bytes, true))
    add_dead_end(process, "writes binary data to " + quoted_file(path));
}

bool BlindSpots::is_dead_end(ProcessId process) const {
  const auto found = dead_ends_.find(log_.world.process_host(process));
  return found != dead_ends_.end() && found->second == nullptr && holders_.contains(process);
}

void BlindSpots::add_dead_end(ProcessId process, const std::string& what) {
  LoggedStep& step = log_.add(PathStep::Kind::hidden, process, what, StepRank::important);
  step.remark = "the value is not visible there, but may be encoded or compressed";
  dead_ends_[log_.world.process_host(process)] = &step;
}

void BlindSpots::received(ProcessId process, bool is_request) {
  holders_.insert(process);
  const HostId host = log_.world.process_host(process);
  reached_.insert(host);
  if (is_request && !passed_on_.contains(host)) dead_ends_.emplace(host, nullptr);
}

// A client can make the same value by itself, so only a server is expected to have received it.
void BlindSpots::shows(ProcessId process, bool passes_on) {
  holders_.insert(process);
  const HostId host = log_.world.process_host(process);
  if (passes_on) {
    passed_on_.insert(host);
    const auto dead_end = dead_ends_.extract(host);
    if (dead_end && dead_end.mapped() != nullptr) dead_end.mapped()->rank = StepRank::unrelated;
  }
  const bool is_first = reached_.empty();
  if (!reached_.insert(host).second) return;
  std::vector<std::string> peers;
  for (const auto& [link, is_told] : encrypted_links_) {
    if (link.first == host || link.second == host)
      peers.push_back(one_line(log_.world.host_name(link.first + link.second - host)));
  }
  if (peers.empty() && (is_first || !servers_.contains(process))) return;
  LoggedStep& step =
      log_.add(PathStep::Kind::hidden, process,
               is_first ? "is the first to show it" : "has it, but was not seen to receive it",
               is_first ? StepRank::essential : StepRank::important);
  step.remark = peers.empty() ? "it may have come encoded or compressed"
                              : fmt::format("its traffic with {} is encrypted with TLS",
                                            fmt::join(peers, ", "));
}

}  // namespace piccolo::sim
