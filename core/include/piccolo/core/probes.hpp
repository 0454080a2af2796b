#pragma once

// Places in a node's code where a simulation can select unusual behaviour, or inject a fault:
//
//   const std::size_t batch = env.probes.buggify("small batches") ? 1 : 1000;
//   env.probes.reached("vote written");
//   env.probes.publish("role", "leader", "term", term);
//
// In production, a probe is one comparison with null. A node cannot ask whether it is simulated. A
// probe can only select behaviour that the node must support anyway.

#include <fmt/core.h>

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/detail/printable.hpp"

namespace piccolo {
namespace detail {
using StateField = std::pair<std::string_view, std::string>;  // a name and its value
}

// Receives the probes of a node, and decides which of them fire.
// Implemented by a simulation. `site` is a string literal that identifies one place in the code.
class ProbeBackend {
 public:
  virtual bool fires(std::string_view site, std::uint32_t ppm) noexcept = 0;
  virtual void reached(std::string_view name) noexcept = 0;
  virtual void published(std::span<const detail::StateField> /*fields*/) {}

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

  // Publishes the node's state in a simulation, as pairs of a name and a value that the log
  // accepts: `publish("role", "leader", "term", term)`. Other names keep their values. The log and
  // the report page show each change, and checks read the state with `World::state_of`. In
  // production, the values are not even formatted.
  template <class... NamesAndValues>
  void publish(const NamesAndValues&... arguments) const {
    static_assert(sizeof...(arguments) > 0 && sizeof...(arguments) % 2 == 0,
                  "`publish` takes pairs of a name and a value: `publish(\"term\", term)`");
    if (backend_ == nullptr) return;
    std::array<detail::StateField, sizeof...(arguments) / 2> fields;
    if constexpr (sizeof...(arguments) % 2 == 0) format_fields(fields, arguments...);
    backend_->published(fields);
  }

#if __has_include("piccolo/compat/probes.inc")
#include "piccolo/compat/probes.inc"
#endif

 private:
  static void format_fields(std::span<detail::StateField> /*rest*/) {}
  static void format_fields(std::span<detail::StateField> to, std::string_view name,
                            const auto& value, const auto&... rest) {
    const auto& printable = detail::Printable<decltype(value)>::of(value);
    to.front() = {name, fmt::vformat("{}", fmt::make_format_args(printable))};
    format_fields(to.subspan(1), rest...);
  }

  ProbeBackend* backend_ = nullptr;
};

}  // namespace piccolo
