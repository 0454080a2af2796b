#pragma once

// Finds the values of a control run that a check of `final` should have seen, but has not: a client
// sent them in a request that is the same as one with a value of that check, except for this word
// and for digits. The result is in `SightPart::unseen`. Encrypted requests show nothing.

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks/checks.hpp"
#include "health/processes.hpp"

namespace piccolo::programs {

class UnseenValues final : public Observer {
 public:
  // The references must outlive this.
  UnseenValues(sim::Simulation& simulation, const RunProcesses& processes, const Sights& sights);

 private:
  using Words = std::vector<std::string>;
  using Form = std::pair<std::size_t, std::string>;  // the position of a value, and the other words

  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void program_exited(ProcessId process, int code) override;

  std::vector<Form> forms_with(const std::set<std::string>& values) const;
  std::set<std::string> unseen_beside(const std::set<std::string>& seen) const;
  void observe(const std::string& check, SightPart part, std::string text) const;

  sim::Simulation& simulation_;
  const RunProcesses& processes_;
  const Sights& sights_;
  std::set<Words> requests_;
};

}  // namespace piccolo::programs
