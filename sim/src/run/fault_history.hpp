#pragma once

// The faults that have begun in a run, so that its failure can show those near its cause.

#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/sim/fault.hpp"
#include "run/program_output.hpp"

namespace piccolo::sim {

class FaultHistory {
 public:
  using Watched = std::shared_ptr<const piccolo::detail::WatchedFault>;

  void began(const Fault& fault, const Watched& watched, TimePoint until) {
    faults_.push_back({fault, watched, watched->from, until});
  }
  // A power loss has undone a write, or a file outside the volumes is gone; see
  // `Observer::disk_lost`.
  void lost(std::string_view what, TimePoint now);
  // See `Observer::disk_damaged`.
  void damaged(std::string_view what, TimePoint now);

  // As in `RunResult`.
  const std::vector<std::string>& lost_files() const noexcept { return lost_files_; }

  // Of the faults that have acted, a few up to `cause`, and with `looks_ahead`, of those after it.
  // A write is lost by a later fault, but an error is caused by an earlier one. With `is_shrunk`,
  // all of them.
  struct Around {
    std::vector<TimedLine> lines;
    std::vector<Failure::Suspect> suspects;
  };
  Around around(TimePoint cause, bool looks_ahead, const FaultScene& scene, bool is_shrunk) const;

 private:
  struct Begun {
    Fault fault;
    Watched watched;
    TimePoint at;
    TimePoint until;
    std::string first_loss = {};
    std::size_t losses = 0;
    std::vector<std::string> outside_volumes = {};  // the files that were lost at its end
  };

  static std::string describe_outside_volumes(std::vector<std::string> files);

  std::vector<Begun> faults_;
  std::vector<std::string> lost_files_;
};

}  // namespace piccolo::sim
