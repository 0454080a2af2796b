#pragma once

// Places in a node's code where a simulation can select unusual behaviour, or inject a fault:
//
//   const std::size_t batch = env.probes.buggify("small batches") ? 1 : 1000;
//   env.probes.reached("vote written");
//
// In production, a probe is one comparison with null. A node cannot ask whether it is simulated. A
// probe can only select behaviour that the node must support anyway.

#include <cstdint>
#include <string_view>

namespace piccolo {

// Receives the probes of a node, and decides which of them fire.
// Implemented by a simulation. `site` is a string literal that identifies one place in the code.
class ProbeBackend {
 public:
  virtual bool fires(std::string_view site, std::uint32_t ppm) noexcept = 0;
  virtual void reached(std::string_view name) noexcept = 0;

 protected:
  ~ProbeBackend() = default;
};

// Marks places in a node's code where a simulation may choose unusual behaviour or inject a fault.
class Probes {
 public:
  // As in FoundationDB: a site that is enabled in a run returns true in a quarter of its calls.
  static constexpr std::uint32_t fires_ppm = 250'000;

  Probes() noexcept = default;
  explicit Probes(ProbeBackend& backend) noexcept : backend_(&backend) {}

  // Always false in production. In a simulation, each site is enabled in some runs and disabled in
  // others. An enabled site returns true in `ppm` of a million calls.
  bool buggify(std::string_view site, std::uint32_t ppm = fires_ppm) const noexcept {
    return backend_ != nullptr && backend_->fires(site, ppm);
  }
  // Marks a moment in the code. Faults can begin at it (docs/reference/faults.md), and a campaign
  // counts the runs in which it was reached.
  void reached(std::string_view name) const noexcept {
    if (backend_ != nullptr) backend_->reached(name);
  }

#if __has_include("piccolo/compat/probes.inc")
#include "piccolo/compat/probes.inc"
#endif

 private:
  ProbeBackend* backend_ = nullptr;
};

}  // namespace piccolo
