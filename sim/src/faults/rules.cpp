#include "faults/rules.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "faults/kind_labels.hpp"

namespace piccolo {

const FaultRules& rules_of(FaultKind kind) noexcept {
#define PICCOLO_RULES(kind, name) &kind##_rules,
  static constexpr std::array<const FaultRules*, fault_kinds> all{
      PICCOLO_FAULT_KINDS(PICCOLO_RULES)};
#undef PICCOLO_RULES
  return *all[static_cast<std::size_t>(kind)];
}

std::string complaint_about_files(FaultKind kind) {
  if (rules_of(kind).takes_files) return {};
  std::string kinds;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto other = static_cast<FaultKind>(index);
    if (rules_of(other).takes_files)
      kinds.append(kinds.empty() ? "" : ", ").append(fault_kind_label(other));
  }
  return std::string(fault_kind_label(kind)) +
         " cannot be limited to some files; these kinds can: " + kinds;
}

void draw_one_host(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.subjects = {draw_host(scene, draws)};
}

void draw_one_disk(Fault& fault, const FaultScene& scene, Draws& draws) {
  if (scene.used_files.empty() || draws.chance(1, 8)) return draw_one_host(fault, scene, draws);
  fault.subjects = {scene.used_files[draws.below(scene.used_files.size())].first};
}

std::uint64_t draw_free_pages(Draws& draws) {
  return draws.between(1, std::uint64_t{1} << draws.below(7));
}

void draw_one_process(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.subjects = {static_cast<std::uint32_t>(draws.below(scene.processes.size()))};
}

std::vector<std::uint32_t> draw_hosts(const FaultScene& scene, std::size_t most, Draws& draws) {
  std::vector<std::uint32_t> hosts;
  const std::uint64_t count = draws.between(1, most);
  // Selection sampling: all sets of this size are equally likely.
  for (std::uint32_t host = 0; hosts.size() < count; ++host) {
    if (draws.chance(count - hosts.size(), scene.hosts.size() - host)) hosts.push_back(host);
  }
  return hosts;
}

void draw_two_hosts(Fault& fault, const FaultScene& scene, Draws& draws) {
  const std::uint32_t one = draw_host(scene, draws);
  const std::uint64_t apart = 1 + draws.below(scene.node_hosts() - 1);
  fault.subjects = {one, static_cast<std::uint32_t>((one + apart) % scene.node_hosts())};
}

std::pair<HostId, HostId> draw_used_link(const FaultScene& scene, Draws& draws) {
  // Some links are only used after a failover.
  if (!scene.used_links.empty() && draws.chance(7, 8))
    return scene.used_links[draws.below(scene.used_links.size())];
  const std::uint32_t one = draw_host(scene, draws);
  const std::uint64_t apart = 1 + draws.below(scene.hosts.size() - 1);
  return {static_cast<HostId>((one + apart) % scene.hosts.size()), one};
}

void draw_ends(Fault& fault, const FaultScene& scene, Draws& draws) {
  const auto [from, to] = draw_used_link(scene, draws);
  fault.subjects = {from, to};
  if (draws.chance(1, 2)) std::swap(fault.subjects[0], fault.subjects[1]);
}

void draw_link(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.form = static_cast<std::uint8_t>(draws.below(2));
  draw_ends(fault, scene, draws);
}

void draw_link_share(Fault& fault, const FaultScene& scene, std::uint64_t most, Draws& draws) {
  constexpr std::int64_t percent = 10'000;  // ppm
  draw_link(fault, scene, draws);
  fault.amount = percent * static_cast<std::int64_t>(draws.between(1, most));
}

}  // namespace piccolo
