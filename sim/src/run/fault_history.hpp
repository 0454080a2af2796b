#pragma once

// The faults that have begun in a run, so that its failure can show those near its cause.

#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/sim/fault.hpp"
#include "run/disk_losses.hpp"
#include "run/program_output.hpp"

namespace piccolo::sim {

class FaultHistory {
 public:
  using Watched = std::shared_ptr<const piccolo::detail::WatchedFault>;

  void began(const Fault& fault, const Watched& watched, TimePoint until) {
    faults_.push_back({fault, watched, watched, watched->from, until});
  }
  // For a fault whose effects nobody watches, because that would slow down the seeds of C++ worlds.
  // It counts as having acted when it began, unless it is a hang-up: `remarked` then says which
  // connection it has ended, if any.
  void began_unwatched(const Fault& fault, TimePoint now, TimePoint until,
                       const Watched& remarked) {
    faults_.emplace_back(fault, nullptr, remarked, now, until);
  }
  // A power loss has undone a write, or a file outside the volumes is gone; see
  // `Observer::disk_lost`.
  void lost(HostId host, std::string_view what, TimePoint now);
  // See `Observer::storage_used`. It keeps track of the files whose sync has failed.
  void storage_used(World& world, ProcessId process, std::string_view path,
                    const StorageRequest& request, const std::error_code& code);
  // See `Observer::disk_damaged`.
  void damaged(std::string_view what, TimePoint now);

  // As in `RunResult`.
  const std::vector<std::string>& lost_files() const noexcept { return lost_files_; }

  struct Focus {
    TimePoint cause;
    // Also shows faults after `cause`. A write is lost by a later fault, but an error is caused by
    // an earlier one.
    bool looks_ahead = false;
    bool is_shrunk = false;           // then all faults are shown
    std::optional<HostId> host = {};  // the one that has failed, whose faults are always shown
    std::span<const piccolo::detail::RunMarks::Loss> destroyed = {};
    FileEvidence evidence = {};  // the losses in the files that it names are shown
  };
  struct Around {
    std::vector<TimedLine> of_host;
    std::vector<TimedLine> others;
    std::vector<Failure::Suspect> suspects;
  };
  // A few of the faults that have acted.
  Around around(const Focus& focus, const FaultScene& scene) const;
  // The other faults that began at the same moments as those that are among these lines.
  std::vector<TimedLine> simultaneous_with(std::span<const TimedLine> shown,
                                           const FaultScene& scene) const;

 private:
  struct Begun {
    Fault fault;
    Watched watched;   // may be null
    Watched remarked;  // says whether it has acted, and has its remark; may be null
    TimePoint at;
    TimePoint until;
    DiskLosses losses = {};
    std::vector<std::string> outside_volumes = {};  // the files that were lost at its end

    bool has_acted() const;
  };

  static std::string line_of(const Begun& fault, const FaultScene& scene);
  static void add_lines(const Begun& fault, const Focus& focus, const FaultScene& scene,
                        std::vector<TimedLine>& to);
  void add_simultaneous(std::set<std::size_t>& chosen) const;
  static std::string describe_outside_volumes(std::vector<std::string> files);

  std::deque<Begun> faults_;
  std::set<std::pair<HostId, std::string>> failed_syncs_;  // with the paths that losses name
  std::vector<std::string> lost_files_;
};

}  // namespace piccolo::sim
