#include "firewall.hpp"

#include <stdexcept>
#include <string>

#include "namespace.hpp"
#include "piccolo/os/child_process.hpp"

namespace piccolo::netns {
namespace {

std::string firewall_rule(const PacketSelector& packets, Filter::Action action) {
  std::string rule;
  if (packets.protocol)
    rule += packets.protocol == PacketProtocol::tcp ? "meta l4proto tcp " : "meta l4proto udp ";
  if (packets.family)
    rule += packets.family == Address::Family::v4 ? "meta nfproto ipv4 " : "meta nfproto ipv6 ";
  if (packets.port != 0) rule += "th dport " + std::to_string(packets.port) + " ";
  if (packets.above_bytes != 0)
    rule += "meta length > " + std::to_string(packets.above_bytes) + " ";
  if (action == Filter::Action::drop) return rule + "drop";
  return rule + (action == Filter::Action::refuse ? "reject" : "reject with tcp reset");
}

}  // namespace

bool has_firewall() {
  try {
    Namespace().inside([] { add_firewall_rule({}, Filter::Action::refuse); });
    return true;
  } catch (const std::runtime_error&) {
    return false;
  }
}

void add_firewall_rule(const PacketSelector& packets, Filter::Action action) {
  const std::string commands =
      "add table inet test; add chain inet test in { type filter hook input priority 0; }; "
      "add rule inet test in " +
      firewall_rule(packets, action);
  if (os::run({.arguments = {"/usr/sbin/nft", commands}}).status != 0)
    throw std::runtime_error("nft failed: " + commands);
}

}  // namespace piccolo::netns
