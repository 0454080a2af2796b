#pragma once

// The theme `sweep`, which loses each request of a test suite once, and each reply. This is its
// schedule, which only depends on passes without faults. programs/src/sweep measures those, and
// places the faults while a seed runs.

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/net_sim/observer.hpp"

namespace piccolo::detail {

// What tells a request from others, as hashes. Each includes the two hosts.
struct RequestMarks {
  std::uint64_t kind = 0;   // its first word
  std::uint64_t shape = 0;  // its text without values
  std::uint64_t text = 0;
  bool has_new_text = false;  // no earlier request of the pass has had it
  bool follows_rest = false;  // the previous request was a while ago
  bool is_handshake = false;
};

// The first two are the bits of `RunTotals::Sweep::Part::hits`. A complete sweep needs only those.
enum class SweepFault : std::uint8_t { lost_reply = 1, lost_request = 2, lost_retries, silence };

struct SuiteSweep {
  struct Request {
    RequestMarks marks;  // `shape` and `text` are 0 if they vary between passes
    HostId caller = 0;
    HostId server = 0;
    // Its number among the steps `call` between these hosts, and that of its `reply`. Only a
    // request with a reply is a target.
    std::uint64_t call = 0;
    std::uint64_t reply = 0;
    bool comes_last = false;  // a handshake, the edge of a case, or the set-up before all cases
    std::uint32_t part = 0;
    std::uint32_t number = 0;  // among the targets of its part
  };
  // A pass hits one request of each part.
  struct Part {
    std::string class_name;
    std::string name;
    bool is_case = true;
    std::uint32_t first = 0;  // in `requests`
    std::uint32_t end = 0;
  };
  struct Target {
    std::uint32_t request = 0;
    SweepFault fault = SweepFault::lost_reply;
    bool operator==(const Target&) const = default;
  };
  // The work of one seed.
  struct Turn {
    std::vector<Target> targets;  // by part, and the most promising of each part first
    // The seed begins with this target. In the first round, it only does so once a pass has ended
    // early.
    std::size_t start = 0;
    std::uint64_t round = 0;  // how often the schedule has wrapped around
    bool is_extra = false;    // its faults are not needed for a complete sweep
  };

  // Call it once the fields up to `passes_max` are set.
  void make_schedule();
  // So many seeds aim at each target once, not counting those with extra faults.
  std::uint64_t seeds_per_round() const noexcept;
  // `number` is that of a `SuiteSeed`.
  Turn turn(std::uint64_t number) const;
  // The number of the seed that has this position among those without extra faults.
  static std::uint64_t number_of(std::uint64_t position) noexcept;
  // The position of the first of those that has this number or a higher one.
  static std::uint64_t position_from(std::uint64_t number) noexcept;
  // `Turn::start` for a round, if the turn has so many targets. Each comes once in so many rounds.
  static std::size_t start_in(std::uint64_t round, std::uint64_t slot, std::size_t count) noexcept;
  // What requests have in common if a fault has the same effect on them, as on those of a fixture.
  std::uint64_t context_of(std::uint32_t request) const noexcept;

  ProcessId suite = 0;
  // The first `ordered` come in this order. Each of the others stands for all requests with its
  // shape, or with its kind if it has no shape.
  std::vector<Request> requests;
  std::uint32_t ordered = 0;
  std::vector<Part> parts;
  std::set<std::pair<HostId, HostId>> links;  // the caller first; all others are ignored
  std::set<std::uint64_t> handshakes;         // shapes
  std::set<std::uint64_t> polls;              // shapes
  std::vector<std::string> remarks;
  bool is_by_kind = false;
  bool has_edges = false;        // the parts are exact, and not estimated from times
  std::uint32_t passes_max = 1;  // of a seed

 private:
  std::uint64_t targets_per_part() const noexcept;

  // By part, in the order in which they are hit.
  std::vector<std::vector<Target>> needed_;
  std::vector<std::vector<Target>> extra_;
};

}  // namespace piccolo::detail
