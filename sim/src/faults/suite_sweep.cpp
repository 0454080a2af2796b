#include "faults/suite_sweep.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <numeric>
#include <span>
#include <tuple>

#include "faults/stable_sort.hpp"
#include "faults/tuning.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::detail {
namespace {

using SweepTargets = std::vector<SuiteSweep::Target>;

std::uint64_t most_telling(const RequestMarks& marks) noexcept {
  return marks.shape != 0 ? marks.shape : marks.kind;
}

struct Novelty {
  std::uint64_t rank = 0;   // among the requests of its context
  std::uint64_t peers = 0;  // the number of those
  std::uint64_t kin = 0;    // the number of requests of its kind
};

// Within a context, each part gets a rank before any gets a second one. Each context orders the
// parts differently, so that similar cases begin with different requests.
std::vector<Novelty> novelties_of(const SuiteSweep& sweep) {
  struct Peer {
    std::uint32_t request = 0;
    std::pair<std::uint64_t, std::uint64_t> order;
  };
  std::map<std::uint64_t, std::vector<Peer>> by_context;
  std::map<std::uint64_t, std::uint64_t> by_kind;
  for (std::uint32_t index = 0; index < sweep.requests.size(); ++index) {
    const SuiteSweep::Request& request = sweep.requests[index];
    const std::uint64_t context = sweep.context_of(index);
    std::vector<Peer>& peers = by_context[context];
    const bool repeats =
        !peers.empty() && sweep.requests[peers.back().request].part == request.part;
    peers.push_back(
        {index, {repeats ? peers.back().order.first + 1 : 0, mix(context, request.part)}});
    ++by_kind[request.marks.kind];
  }
  std::vector<Novelty> novelties(sweep.requests.size());
  for (const auto& [context, peers] : by_context) {
    for (std::uint64_t rank = 0; const Peer& each : stably_sorted(peers, &Peer::order)) {
      novelties[each.request] = {rank++, peers.size(),
                                 by_kind[sweep.requests[each.request].marks.kind]};
    }
  }
  return novelties;
}

std::uint64_t slots_of(const std::vector<SweepTargets>& by_part, std::uint64_t per_part) noexcept {
  std::uint64_t longest = 1;
  for (const SweepTargets& each : by_part) longest = std::max<std::uint64_t>(longest, each.size());
  return (longest + per_part - 1) / per_part;
}

}  // namespace

std::uint64_t SuiteSweep::context_of(std::uint32_t request) const noexcept {
  const Part& part = parts[requests[request].part];
  const std::uint64_t before = request > part.first ? most_telling(requests[request - 1].marks) : 0;
  return mix(most_telling(requests[request].marks), before);
}

void SuiteSweep::make_schedule() {
  const std::vector<Novelty> novelties = novelties_of(*this);
  const auto order = [&](const Target& each) {
    const Novelty& novelty = novelties[each.request];
    return std::tuple(requests[each.request].comes_last, std::bit_width(novelty.rank),
                      each.fault == SweepFault::lost_request, novelty.kin, novelty.peers);
  };
  needed_.clear();
  extra_.clear();
  for (const Part& part : parts) {
    SweepTargets needed;
    SweepTargets extra;
    for (std::uint32_t request = part.first; request < part.end; ++request) {
      if (requests[request].reply == 0) continue;
      needed.push_back({request, SweepFault::lost_reply});
      needed.push_back({request, SweepFault::lost_request});
      extra.push_back({request, SweepFault::lost_retries});
      extra.push_back({request, SweepFault::silence});
    }
    needed_.push_back(stably_sorted(std::move(needed), order));
    extra_.push_back(stably_sorted(std::move(extra), order));
  }
}

// The other passes are for the targets that an earlier fault has kept a pass from reaching.
std::uint64_t SuiteSweep::targets_per_part() const noexcept {
  return std::max<std::uint64_t>(passes_max * tuning::sweep.planned_percent / 100, 1);
}

std::uint64_t SuiteSweep::seeds_per_round() const noexcept {
  return slots_of(needed_, targets_per_part());
}

std::uint64_t SuiteSweep::number_of(std::uint64_t position) noexcept {
  return position + position / (tuning::sweep.extra_one_in - 1);
}

std::uint64_t SuiteSweep::position_from(std::uint64_t number) noexcept {
  return number - number / tuning::sweep.extra_one_in;
}

// A stride near the golden ratio keeps the starts of any few rounds far apart.
std::size_t SuiteSweep::start_in(std::uint64_t round, std::uint64_t slot,
                                 std::size_t count) noexcept {
  if (count == 0) return 0;
  std::uint64_t stride = scale_to(golden_gamma, count);
  while (std::gcd(stride, count) != 1) ++stride;
  return (round % count + slot % count) * stride % count;
}

SuiteSweep::Turn SuiteSweep::turn(std::uint64_t number) const {
  constexpr std::uint64_t one_in = tuning::sweep.extra_one_in;
  Turn made{.targets = {}, .is_extra = number % one_in == one_in - 1};
  const std::vector<SweepTargets>& by_part = made.is_extra ? extra_ : needed_;
  const std::uint64_t position = made.is_extra ? number / one_in : position_from(number);
  const std::uint64_t per_part = targets_per_part();
  const std::uint64_t slots = slots_of(by_part, per_part);
  const std::uint64_t slot = position % slots;
  for (const std::span<const Target> all : by_part) {
    const auto rest = all.subspan(std::min<std::uint64_t>(slot * per_part, all.size()));
    const auto own = rest.first(std::min<std::uint64_t>(per_part, rest.size()));
    made.targets.insert(made.targets.end(), own.begin(), own.end());
  }
  made.round = position / slots;
  made.start = start_in(made.round, slot, made.targets.size());
  return made;
}

}  // namespace piccolo::detail
