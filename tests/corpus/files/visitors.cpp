// Visitors with one overload for each alternative that the variants of faults have in 0.3.0.
#include <piccolo/net_sim/faults.hpp>

using namespace piccolo;

template <class Fault>
struct Handler {
  void operator()(const Fault&) const {}
};
template <class... Fault>
struct Visitor : Handler<Fault>... {
  using Handler<Fault>::operator()...;
};

void visit_fault(const InstantFault& fault) {
  std::visit(
      Visitor<RefuseConnect, Hup, HupAny, Swizzle, ClockStep, BitFlip, ResetFlows, ForgetFlows>(),
      fault);
}

void visit_fault(const LastingFault& fault) {
  std::visit(
      Visitor<Refuse, Delay, Cut, Partition, Split, OnlyRing, Crash, PowerLoss, Loss, Duplicate,
              Reorder, Hold, Throttle, Clog, Pause, ClockDrift, PortTaken, NoDescriptors, ShortIo,
              NameTrouble, SlowDisk, StalledDisk, DiskError, FullDisk, TornWrites,
              MisdirectedWrites, NewDisk, IgnoredSyncs, ReadError, Upgrade, Filter, DeadAddress,
              NewAddress, Suspend, Hup::InsideMessage, NewDisk::Recreate>(),
      fault);
}
