#include "piccolo/net_sim/world.hpp"

int main() {
  piccolo::World world(1, piccolo::WorldOptions());
  world.refuse_connects(world.add_host("a"));
  return world.fault_counts()[piccolo::FaultKind::refuse].injected == 1 ? 0 : 1;
}
