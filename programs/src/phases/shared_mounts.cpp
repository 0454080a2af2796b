#include "shared_mounts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"

namespace piccolo::programs {
namespace {

using sim::ProgramSection;
using SectionMount = ProgramSection::Mount;

struct UsedMount {
  const ProgramSection* section;
  const SectionMount* mount;
  bool has_disk_faults;
};

// Those with a source that another host could name, too.
std::vector<UsedMount> named_mounts(const sim::Programs& programs) {
  std::vector<UsedMount> all;
  for (const auto* const group : {&programs.nodes, &programs.clients}) {
    for (const ProgramSection& section : *group) {
      const bool has_faults = group == &programs.nodes && !section.job && !section.trusted;
      for (const SectionMount& each : section.mounts) {
        if (section.on.empty() && each.kind != SectionMount::Kind::file && !each.source.empty())
          all.push_back({&section, &each, has_faults});
      }
    }
  }
  return all;
}

// What is missing becomes one.
bool is_mounted_directory(const SectionMount& mount) {
  return mount.kind != SectionMount::Kind::bind ||
         S_ISDIR(os::current_tree()->status(mount.source).value_or(os::TreeEntry{S_IFDIR}).mode);
}

}  // namespace

bool is_shared(const sim::Programs& programs, const SectionMount& mount) {
  std::size_t hosts = 0;
  bool is_written = false;
  for (const UsedMount& each : named_mounts(programs)) {
    if (each.mount->kind != mount.kind || each.mount->source != mount.source) continue;
    hosts += std::max(each.section->count, 1U);
    is_written |= !each.mount->read_only;
  }
  return hosts > 1 && is_written;
}

std::vector<std::string> remarks_about_mounts(const sim::Programs& programs) {
  std::vector<std::string> shared;
  std::vector<std::string> nested;
  const std::vector<UsedMount> all = named_mounts(programs);
  for (const auto& [section, mount, has_disk_faults] : all) {
    if (mount->read_only || !is_mounted_directory(*mount)) continue;
    const std::string which =
        fmt::format("`{}` of {}", printable(mount->target, 200), section->name);
    if (has_disk_faults && is_shared(programs, *mount)) shared.push_back(which);
    for (const UsedMount& outer : all) {
      if (outer.section == section || outer.mount->kind != SectionMount::Kind::bind ||
          outer.mount->source == mount->source ||
          !os::is_within(mount->source, outer.mount->source))
        continue;
      nested.push_back(which);
      break;
    }
  }
  std::vector<std::string> remarks;
  if (!shared.empty()) {
    remarks.push_back(
        fmt::format("neither disk faults nor the control run affect a mount that is shared with "
                    "another host: {}",
                    fmt::join(shared, ", ")));
  }
  if (!nested.empty()) {
    remarks.push_back(
        fmt::format("a mount within that of another host is a copy of its own, unless both mount "
                    "exactly this directory: {}",
                    fmt::join(nested, ", ")));
  }
  return remarks;
}

}  // namespace piccolo::programs
