#include "piccolo/sim/cluster.hpp"
#include "piccolo/sim/fault_plan.hpp"

int main() {
  const bool works =
      piccolo::sim::cluster_world().name == "piccolo" && piccolo::aftermath({}).count() == 0;
  return works ? 0 : 1;
}
