// Another program uses a port. This does not affect a process that already listens on it. So a
// random fault also restarts all processes of the host, and the process that used the port must
// take another one. When the port is free again, they are restarted once more: otherwise their
// peers would not find them at the ports that they know.

#include "faults/rules.hpp"

namespace piccolo {
namespace {

struct PortForm {
  enum : std::uint8_t { plain, with_restart };
};

Injected take_port(World& world, const Fault& fault) {
  if (fault.form == PortForm::plain) {
    return {world.inject(PortTaken{fault.subjects[0], static_cast<std::uint16_t>(fault.amount)})};
  }
  const HostId host = world.process_host(fault.subjects[0]);
  const std::uint16_t port = world.last_port(fault.subjects[0]);
  if (port == 0) return {};  // the process has not listened yet
  return {world.inject(PortTaken{.host = host, .port = port, .restart = true})};
}

}  // namespace

const FaultRules port_taken_rules{
    .kind = FaultKind::port_taken,
    .needs = "a node that listens on a TCP port",
    .forms = {"take port {port} of {host} for {for}",
              "restart {process} with its port taken for {for}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          fault.form = PortForm::with_restart;
          draw_one_process(fault, scene, draws);
        },
    .inject = take_port,
    .claims =
        [](const Fault& fault, const FaultScene& scene) {
          const std::uint32_t subject = fault.subjects[0];
          return fault.form == PortForm::plain ? subject : scene.host_of[subject];
        }};

}  // namespace piccolo
