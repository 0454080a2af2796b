#include "scheduler/chosen_points.hpp"

#include <algorithm>
#include <iterator>

#include "machine/code_origin.hpp"

namespace piccolo::posix {
namespace {

// Turns go through the points in rounds. Most points of a large program are never passed, so a turn
// takes a group of them. Each round has twice as many groups, down to single points.
std::vector<CodePoint> group_of_turn(CodePoints& code, std::uint64_t turn, bool wants_all) {
  constexpr std::uint64_t sampled_bytes = 512 << 10;
  constexpr std::uint64_t first_groups = 8;
  constexpr std::uint64_t groups_of_sample = 32;
  const std::uint64_t most_groups = code.own_bytes() <= sampled_bytes ? 1024 : groups_of_sample;
  std::vector<CodePoint> points = code.sample(turn / groups_of_sample, sampled_bytes, false);
  // In other languages, the name of a function does not tell whether it synchronises.
  std::erase_if(points, [&](const CodePoint& each) {
    const bool may_synchronise = !code.is_go() && each.access == Instruction::Access::call;
    return !wants_all && !each.synchronises && !may_synchronise;
  });
  if (points.empty()) return points;
  const std::uint64_t last_groups = std::min(most_groups, points.size());
  std::uint64_t groups = std::min(first_groups, last_groups);
  for (; turn >= groups && groups < last_groups; groups = std::min(2 * groups, last_groups))
    turn -= groups;
  // So that a few turns reach all parts of the program.
  std::ranges::sort(points, {},
                    [](const CodePoint& each) { return std::pair(each.key, each.offset); });
  std::vector<CodePoint> group;
  for (std::size_t i = turn % groups; i < points.size(); i += groups) group.push_back(points[i]);
  return group;
}

// Each takes synchronisations. Every third one also takes a group of all kinds of points.
std::vector<CodePoint> points_of_turn(CodePoints& code, std::uint64_t turn) {
  std::vector<CodePoint> points = group_of_turn(code, turn, false);
  if (turn % 3 == 2)
    std::ranges::copy(group_of_turn(code, turn / 3, true), std::back_inserter(points));
  sort_points(points);
  return points;
}

}  // namespace

std::vector<CodePoint> choose_points(CodePoints& code, std::string_view path,
                                     const SchedulingPolicy& policy, std::uint64_t seed) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const bool is_c_library = name.starts_with("libc.") || name.starts_with("ld-");
  const CodeOrigin origin = is_c_library ? CodeOrigin::library : origin_of_file(path);
  if (origin == CodeOrigin::runtime) return {};
  const bool with_libraries = is_c_library ? policy.samples_c_library : policy.samples_libraries;
  std::vector<CodePoint> points;
  if (policy.at_accesses && (origin == CodeOrigin::own || with_libraries)) {
    points = policy.point_turn
                 ? points_of_turn(code, *policy.point_turn)
                 : code.sample(mix(seed, site_hash(name)), policy.sampled_bytes, with_libraries);
  }
  if (!policy.at_atomics) return points;
  std::vector<CodePoint> all;
  std::ranges::set_union(points, code.synchronisations(), std::back_inserter(all), {},
                         &CodePoint::offset, &CodePoint::offset);
  return all;
}

}  // namespace piccolo::posix
