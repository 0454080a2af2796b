#include "process/prepared_programs.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "fs/mounts.hpp"
#include "fs/resolve.hpp"
#include "fs/stored_inode.hpp"
#include "image/late_strings.hpp"
#include "memory/machine_limits.hpp"

namespace piccolo::posix {
namespace {

// FNV-1a, which is the same with all compilers.
std::uint32_t hash(std::string_view text) noexcept {
  std::uint32_t mixed = 0x811c'9dc5U;
  for (const char letter : text) mixed = (mixed ^ static_cast<std::uint8_t>(letter)) * 0x0100'0193U;
  return mixed;
}

// Leaves out paths, so that a program has the same addresses in each directory and on each machine.
// Of other arguments it takes the lengths, which are all that a prepared program depends on.
int first_place(const LinkInputs& program) {
  std::string words = program.path.substr(program.path.rfind('/') + 1) + program.user;
  for (const std::string& each : program.arguments | std::views::drop(1)) {
    const bool is_path = each.contains('/') && !each.contains(' ');
    if (!is_path) words.append(" ").append(std::to_string(each.size()));
  }
  return static_cast<int>(hash(words) % AddressRange::places);
}

}  // namespace

LinkInputs::LinkInputs(const StartInfo& program, const ExecutableFile& file,
                       const FsContext& context, const DescriptorTable& files,
                       const Identity& identity, const Scheduling& scheduling)
    : path(program.path),
      arguments(without_late_arguments(program.arguments)),
      environment(without_late_values(program.environment)),
      directory(context.working_directory->path()),
      descriptors(files.all_open()),
      affinity(scheduling.affinity) {
  for (std::size_t i = 0; i < limits.size(); ++i)
    limits[i] = {identity.limits[i].rlim_cur, identity.limits[i].rlim_max};
  if (context.credentials.is_in_container) {
    user = context.mounts().hostname() + (program.is_secure ? " secure" : "");
    for (const std::uint32_t id : program.ids) user.append(" ").append(std::to_string(id));
  }
  struct stat real{};
  if (!file.is_original || ::fstat(file.content->host_descriptor, &real) != 0) return;
  resolved_path = file.content->path;
  tree = context.mounts().real_files().tree().id();
  version = version_of(real);
}

PreparedPrograms& PreparedPrograms::of_thread() {
  thread_local PreparedPrograms programs;
  return programs;
}

std::optional<LinkedFiles> look_for_files(const Caller& caller, std::vector<std::string> paths) {
  LinkedFiles files{std::move(paths), {}};
  for (const std::string& path : files.paths) {
    const OrErrno<DentryPtr> file = resolve(caller, caller.context.root(), path);
    const StoredInode* const stored = file ? (*file)->inode().stored() : nullptr;
    files.found.push_back(file ? 0 : file.error());
    // The files of /proc and the like say by themselves when they can differ.
    if (stored == nullptr) continue;
    if (!stored->is_directory() && !stored->cache.is_original()) return std::nullopt;
    files.found.push_back(static_cast<std::int64_t>(stored->node->number));
    const Credentials& user = caller.context.credentials;
    const bool is_hidden = user.is_in_container && !permits(user, *stored, R_OK);
    files.found.push_back(is_hidden ? 0 : stored->metadata.mode);
  }
  return files;
}

PreparedPrograms::Entries::iterator PreparedPrograms::entry_for(int place,
                                                                const LinkInputs& program) {
  for (auto [each, end] = entries_.equal_range(place); each != end; ++each) {
    const LinkInputs& known = each->second.inputs;
    if (known.resolved_path == program.resolved_path && known.user == program.user) return each;
  }
  return entries_.end();
}

std::shared_ptr<const PreparedProgram> PreparedPrograms::prepared_at(int place,
                                                                     const LinkInputs& program,
                                                                     const Caller& caller) {
  const auto found = entry_for(place, program);
  if (found == entries_.end()) return nullptr;
  if (Entry& known = found->second; known.inputs == program) {
    known.last_use = ++uses_;
    const LinkedFiles& then = known.program->files;
    const std::optional<LinkedFiles> now = look_for_files(caller, then.paths);
    if (now && now->found == then.found) return known.program;
  }
  entries_.erase(found);
  return nullptr;
}

StartPlace PreparedPrograms::find(const LinkInputs& program, const Caller& caller) {
  const int first = first_place(program);
  for (int i = 0; i < 2 * AddressRange::places; ++i) {
    const int place = (first + i) % AddressRange::places;
    std::weak_ptr<AddressRange>& home = homes_[static_cast<std::size_t>(place)];
    const bool is_taken = !home.expired() && home.lock()->members > entries_.count(place);
    if (is_taken && i < AddressRange::places) continue;
    auto prepared = prepared_at(place, program, caller);
    std::shared_ptr<AddressRange> range = home.lock();
    if (range == nullptr) home = range = AddressRange::at(place);
    if (range != nullptr) return {std::move(range), std::move(prepared)};
  }
  fail_at_simulator_limit(
      "other threads of this process use all addresses for simulated programs; run fewer worlds at "
      "a time");
}

std::shared_ptr<const PreparedProgram> PreparedPrograms::keep(const LinkInputs& program,
                                                              PreparedProgram prepared) {
  const int place = prepared.memory->home()->place();
  auto replaced = entry_for(place, program);
  if (replaced == entries_.end() && std::ssize(entries_) >= AddressRange::places)
    replaced = std::ranges::min_element(entries_, {},
                                        [](const auto& each) { return each.second.last_use; });
  if (replaced != entries_.end()) entries_.erase(replaced);
  auto kept = std::make_shared<const PreparedProgram>(std::move(prepared));
  entries_.emplace(place, Entry{program, kept, ++uses_});
  return kept;
}

}  // namespace piccolo::posix
