#pragma once

// The zoo contains worlds with well-known bugs, and their correct twins. A good simulator finds the
// bugs soon and lets the twins pass.

#include <string>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

struct Specimen {
  sim::WorldDescription broken;
  sim::WorldDescription correct;
  std::string invariant;  // the invariant that the broken world violates, as reported
};

// All specimens of a protocol.
std::vector<Specimen> echo_specimens();
std::vector<Specimen> gossip_specimens();
std::vector<Specimen> register_specimens();
std::vector<Specimen> lock_specimens();
std::vector<Specimen> storage_specimens();
std::vector<Specimen> incident_specimens();
std::vector<Specimen> all_specimens();

}  // namespace piccolo::zoo
