#include "process/prepared_programs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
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

}  // namespace

PreparedPrograms& PreparedPrograms::of_thread() {
  thread_local PreparedPrograms programs;
  return programs;
}

bool has_any(const Disk& disk, const std::vector<std::string>& files) {
  return std::ranges::any_of(files, [&](const auto& each) { return !disk.is_real(each); });
}

StartPlace PreparedPrograms::find(const std::string& program, const Disk& disk) {
  const auto first = static_cast<int>(hash(program) % AddressRange::places);
  for (int i = 0; i < AddressRange::places; ++i) {
    const int place = (first + i) % AddressRange::places;
    if (const auto found = entries_.find(place); found != entries_.end()) {
      const Entry& known = found->second;
      if (known.range()->members.size() > 1) continue;  // a process runs there
      if (known.name == program && !has_any(disk, known.program->files))
        return {known.range(), known.program};
      entries_.erase(found);
    }
    if (auto range = AddressRange::at(place)) return {std::move(range), nullptr};
  }
  throw std::runtime_error("too many simulated processes run at the same time");
}

void PreparedPrograms::keep(const std::string& program, PreparedProgram prepared) {
  const int place = prepared.memory->home()->place();
  entries_[place] = {program, std::make_shared<const PreparedProgram>(std::move(prepared))};
}

std::string describe(const StartInfo& program, const std::string& folder) {
  struct stat file{};
  if (::stat(program.path.c_str(), &file) != 0) return program.path;
  return fmt::format("{}\n{}\n{}\n{} {} {} {}\n{}", program.path,
                     fmt::join(program.arguments, "\n"), fmt::join(program.environment, "\n"),
                     file.st_ino, file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec, folder);
}

}  // namespace piccolo::posix
