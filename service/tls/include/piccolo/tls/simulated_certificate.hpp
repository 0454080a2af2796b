#pragma once

// Like `tls::simulated`, and with the same authority, for clients and for certificates that expire.
//
//   const auto app = tls::simulated_certificate(sim, {.names = {"app"}, .is_client = true});
//   const auto old = tls::simulated_certificate(sim, {.names = {"n1"}, .valid_until = 10s});

#include <optional>
#include <string>
#include <vector>

#include "piccolo/tls/tls.hpp"

namespace piccolo::tls {

// Describes a certificate to issue in a simulation, such as one for a client or one that expires.
struct SimulatedCertificate {
  std::vector<std::string> names = {};
  // As one of `piccolo certs --client`: it has only the first name, is no member, and cannot serve.
  bool is_client = false;
  // Since the start of the run, in whole seconds, by the wall clock of whoever checks it.
  std::optional<Duration> valid_from = std::nullopt;
  std::optional<Duration> valid_until = std::nullopt;
};

template <class Simulation>
Identity simulated_certificate(Simulation& sim, const SimulatedCertificate& wanted) {
  sim.template keep<detail::SimulatedRun>(sim.random().stream("tls"));
  const WallTime start = sim.world().wall_start();
  return detail::SimulatedRun::identity_of(
      wanted.names, wanted.is_client, wanted.valid_from ? start + *wanted.valid_from : WallTime(),
      wanted.valid_until ? start + *wanted.valid_until : WallTime::max());
}

}  // namespace piccolo::tls
