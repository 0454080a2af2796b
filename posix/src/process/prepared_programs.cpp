#include "process/prepared_programs.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <ranges>
#include <stdexcept>
#include <utility>

namespace piccolo::posix {
namespace {

// FNV-1a, which is the same with all compilers.
std::uint32_t hash(std::string_view text) noexcept {
  std::uint32_t mixed = 0x811c'9dc5U;
  for (const char letter : text) mixed = (mixed ^ static_cast<std::uint8_t>(letter)) * 0x0100'0193U;
  return mixed;
}

// Leaves out paths, so that a program has the same addresses in each directory and on each machine.
int first_place(const LinkInputs& program) {
  std::string words = program.path.substr(program.path.rfind('/') + 1);
  for (const std::string& each : program.arguments | std::views::drop(1)) {
    const bool is_path = each.contains('/') && !each.contains(' ');
    if (!is_path) words.append(" ").append(each);
  }
  return static_cast<int>(hash(words) % AddressRange::places);
}

}  // namespace

LinkInputs::LinkInputs(const StartInfo& program, const std::string& in_folder,
                       const DescriptorTable& files)
    : path(program.path),
      arguments(program.arguments),
      environment(program.environment),
      folder(in_folder),
      descriptors(files.all_open()),
      most_descriptors(files.most) {
  struct stat file{};
  if (::stat(path.c_str(), &file) == 0) version = version_of(file);
}

PreparedPrograms& PreparedPrograms::of_thread() {
  thread_local PreparedPrograms programs;
  AddressRange::free_cached = [] { programs.entries_.clear(); };
  return programs;
}

bool has_any(const Disk& disk, const std::vector<std::string>& files) {
  return std::ranges::any_of(files, [&](const auto& each) { return !disk.is_real(each); });
}

StartPlace PreparedPrograms::find(const LinkInputs& program, const Disk& disk) {
  const int first = first_place(program);
  for (int i = 0; i < AddressRange::places; ++i) {
    const int place = (first + i) % AddressRange::places;
    if (const auto found = entries_.find(place); found != entries_.end()) {
      const Entry& known = found->second;
      if (known.range()->members.size() > 1) continue;  // a process runs there
      const bool is_intact = !known.program->memory->has_lost_common();
      if (is_intact && known.inputs == program && !has_any(disk, known.program->files))
        return {known.range(), known.program};
      entries_.erase(found);
    }
    if (auto range = AddressRange::at(place)) return {std::move(range), nullptr};
  }
  throw std::runtime_error("too many simulated processes run at the same time");
}

std::shared_ptr<const PreparedProgram> PreparedPrograms::keep(const LinkInputs& program,
                                                              PreparedProgram prepared) {
  const int place = prepared.memory->home()->place();
  entries_[place] = {program, std::make_shared<const PreparedProgram>(std::move(prepared))};
  return entries_[place].program;
}

}  // namespace piccolo::posix
