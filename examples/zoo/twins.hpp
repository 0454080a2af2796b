#pragma once

// A world with its bug and its correct twin, and shared parts of the zoo's worlds.

#include <string>
#include <string_view>
#include <utility>

#include "piccolo/testing.hpp"
#include "zoo.hpp"

namespace piccolo::zoo {

// `world` must not have a `build` function yet. `Mistake` is an enum, and the twin has
// `Mistake::none`.
template <class Mistake>
Specimen twins(sim::WorldDescription world, std::string invariant, Mistake mistake,
               void (*build)(sim::Simulation&, Mistake)) {
  Specimen specimen{world, world, std::move(invariant)};
  specimen.broken.build = [build, mistake](sim::Simulation& sim) { build(sim, mistake); };
  specimen.correct.name += ".fixed";
  specimen.correct.about = "the twin of " + world.name + ", without its bug";
  specimen.correct.build = [build](sim::Simulation& sim) { build(sim, Mistake::none); };
  return specimen;
}

// all_but("-names,-hup")
inline FaultSet all_but(std::string_view kinds) {
  return FaultSet::parse("all," + std::string(kinds)).value();
}

}  // namespace piccolo::zoo
