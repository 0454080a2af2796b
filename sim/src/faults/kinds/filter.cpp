// A firewall or gateway stops some of the packets between two hosts, or ends their connections.

#include <array>
#include <chrono>

#include "faults/rules.hpp"
#include "faults/selector.hpp"

namespace piccolo {
namespace {

// 50 ms to 3.2 s. Real gateways wait for minutes, but so do real programs between their requests.
Duration draw_idle_time(Draws& draws) { return std::chrono::milliseconds(50U << draws.below(7)); }

template <class Value, std::size_t count>
Value draw_one_of(const std::array<Value, count>& values, Draws& draws) {
  return values[draws.below(count)];
}

// Each of the incidents that docs/reference/faults.md lists, and not just any combination of
// conditions, which would rarely select a packet.
void draw_filter(Fault& fault, const FaultScene& scene, Draws& draws) {
  enum class FilterIncident : std::uint8_t { protocol, family, port, size, idle, one_end };
  // For most programs, a blocked family or port is just a partition, or nothing.
  constexpr std::array incidents{FilterIncident::protocol, FilterIncident::protocol,
                                 FilterIncident::family,   FilterIncident::port,
                                 FilterIncident::size,     FilterIncident::size,
                                 FilterIncident::size,     FilterIncident::idle,
                                 FilterIncident::one_end,  FilterIncident::one_end};
  // The small ones are for programs with short messages; all let handshakes and ACKs pass.
  constexpr std::array<std::uint16_t, 6> sizes{100, 128, 200, 400, 576, 1400};
  constexpr std::array<std::uint8_t, 3> actions{FilterForm::drop, FilterForm::refuse,
                                                FilterForm::reset};
  constexpr std::uint64_t port_picks = 12;  // fair for up to four ports
  draw_ends(fault, scene, draws);
  PacketSelector& packets = fault.packets;
  std::uint8_t action = draws.chance(2, 3) ? FilterForm::drop : FilterForm::refuse;
  switch (draw_one_of(incidents, draws)) {
    case FilterIncident::protocol:
      packets.protocol = draws.chance(3, 4) ? PacketProtocol::udp : PacketProtocol::tcp;
      break;
    case FilterIncident::family:
      packets.family = draws.chance(1, 2) ? Address::Family::v4 : Address::Family::v6;
      break;
    case FilterIncident::port:
      fault.pick = draws.between(1, port_picks);
      action = draw_one_of(actions, draws);
      break;
    case FilterIncident::size:
      packets.above_bytes = draw_one_of(sizes, draws);
      action = FilterForm::drop;
      break;
    case FilterIncident::idle:
      packets.idle = draw_idle_time(draws);
      if (action == FilterForm::refuse)
        action = draws.chance(1, 2) ? FilterForm::reset : FilterForm::reset_both_ends;
      break;
    case FilterIncident::one_end:
      fault.form = FilterForm::reset_now;
      return;
  }
  fault.form = static_cast<std::uint8_t>(
      action + (draws.chance(2, 3) ? LinkForm::both_ways : LinkForm::one_way));
}

Injected inject_filter(World& world, const Fault& fault) {
  if (fault.pick != 0) return {};
  const HostId from = fault.subjects[0];
  const HostId to = fault.subjects[1];
  const bool is_second = fault.form % 2 == 1;
  if (fault.form >= FilterForm::reset_now) {
    world.inject(ResetFlows{from, to, fault.packets, is_second});
    return {};
  }
  const auto action = static_cast<Filter::Action>(fault.form / 2);
  return {world.inject(Filter{from, to, fault.packets, action, is_second})};
}

}  // namespace

const FaultRules filter_rules{
    .kind = FaultKind::filter,
    .needs = "packets or connections between two hosts that it selects",
    .forms = {"drop {selector} packets {end} -> {end} for {for}",
              "drop {selector} packets {end} <-> {end} for {for}",
              "refuse {selector} packets {end} -> {end} for {for}",
              "refuse {selector} packets {end} <-> {end} for {for}",
              "reset the sender of {selector} packets {end} -> {end} for {for}",
              "reset the sender of {selector} packets {end} <-> {end} for {for}",
              "reset both ends of {selector} packets {end} -> {end} for {for}",
              "reset both ends of {selector} packets {end} <-> {end} for {for}",
              "reset {selector} connections at {end} with {end}",
              "reset {selector} connections {end} <-> {end}"},
    .draw = draw_filter,
    .inject = inject_filter,
    .traced = Traced::link,
    .complain = complaint_about_selector,
    .hosts_min = 2,
    .settle = settle_port,
    .lasts_long = true,
    .weight = 3};

// The connection stays dead after the faults. A node with a timeout of a minute, which many have,
// would not recover in time, so `all` only hits the connections of clients.
const FaultRules dead_flow_rules{
    .kind = FaultKind::dead_flow,
    .needs = "a connection between two hosts that it selects, and a packet on it afterwards",
    .forms = {"forget {selector} connections {end} <-> {end}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          draw_ends(fault, scene, draws);
          if (draws.chance(2, 3)) fault.packets.idle = draw_idle_time(draws);
        },
    .inject = [](World& world, const Fault& fault) -> Injected {
      if (fault.pick == 0)
        world.inject(ForgetFlows{fault.subjects[0], fault.subjects[1], fault.packets});
      return {};
    },
    .traced = Traced::link,
    .complain = complaint_about_selector,
    .hosts_min = 2,
    .usual = Usual::by_name,
    .settle = settle_port,
    .is_usual_for_programs = true};

}  // namespace piccolo
