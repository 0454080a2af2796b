#include "run/address_hints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

std::string first_host_names(const World& world) {
  constexpr std::size_t shown_max = 8;
  std::string names;
  for (HostId host = 0; host < std::min(world.host_count(), shown_max); ++host)
    names += (host == 0 ? "" : ", ") + world.host_name(host);
  return world.host_count() > shown_max ? names + ", ..." : names;
}

}  // namespace

void AddressHints::name_unknown(ProcessId process, std::string_view name) {
  constexpr std::size_t names_max = 3;
  if (unknown_names_.size() < names_max) unknown_names_.emplace(name, process);
}

void AddressHints::listening(ProcessId process, const Endpoint& local) {
  if (local.address.canonical().is_loopback()) {
    loopback_ports_.try_emplace(local.port, LoopbackListener{.process = process});
  } else {
    public_ports_.insert(local.port);
  }
}

void AddressHints::connect_failed(const Endpoint& remote) {
  const auto listener = loopback_ports_.find(remote.port);
  if (listener != loopback_ports_.end() && !remote.address.canonical().is_loopback())
    listener->second.was_missed = true;
}

Failure::Section AddressHints::hints(const World& world) const {
  Failure::Section found;
  for (const auto& [name, process] : unknown_names_) {
    found.lines.push_back(
        {{},
         fmt::format("{} looked up `{}`, which is not a host; the hosts are {}",
                     world.process_name(process), printable(name), first_host_names(world))});
  }
  for (const auto& [port, listener] : loopback_ports_) {
    if (!listener.was_missed || public_ports_.contains(port)) continue;
    found.lines.push_back(
        {{},
         fmt::format("{} listens on port {} only on the loopback, which other hosts cannot reach; "
                     "make it listen on all addresses",
                     world.process_name(listener.process), port)});
  }
  return found;
}

}  // namespace piccolo::sim
