#include "process/prepared_programs.hpp"

#include <sys/stat.h>

#include <ranges>
#include <utility>

#include "fs/resolve.hpp"
#include "fs/stored_inode.hpp"
#include "image/late_arguments.hpp"
#include "image/late_variables.hpp"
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
  std::string words = program.path.substr(program.path.rfind('/') + 1);
  for (const std::string& each : program.arguments | std::views::drop(1)) {
    const bool is_path = each.contains('/') && !each.contains(' ');
    if (!is_path) words.append(" ").append(std::to_string(each.size()));
  }
  return static_cast<int>(hash(words) % AddressRange::places);
}

LinkInputs inputs_that_matter(LinkInputs inputs, const PreparedProgram& prepared) {
  if (!prepared.has_read_arguments)
    inputs.arguments = without_late_arguments(std::move(inputs.arguments));
  return inputs;
}

}  // namespace

LinkInputs::LinkInputs(const StartInfo& program, const ExecutableFile& file,
                       const FsContext& context, const DescriptorTable& files,
                       const Identity& identity, const Scheduling& scheduling)
    : path(program.path),
      arguments(program.arguments),
      environment(without_late_values(program.environment)),
      directory(context.working_directory->path()),
      descriptors(files.all_open()),
      affinity(scheduling.affinity) {
  for (std::size_t i = 0; i < limits.size(); ++i)
    limits[i] = {identity.limits[i].rlim_cur, identity.limits[i].rlim_max};
  struct stat real{};
  if (!file.is_original || ::fstat(file.content->host_descriptor, &real) != 0) return;
  resolved_path = file.content->path;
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
    files.found.push_back(stored->metadata.mode);
  }
  return files;
}

StartPlace PreparedPrograms::find(const LinkInputs& program, const Caller& caller) {
  const int first = first_place(program);
  for (int i = 0; i < AddressRange::places; ++i) {
    const int place = (first + i) % AddressRange::places;
    if (const auto found = entries_.find(place); found != entries_.end()) {
      const Entry& known = found->second;
      if (known.range()->members > 1) continue;  // a process runs there
      if (known.inputs == inputs_that_matter(program, *known.program)) {
        const LinkedFiles& then = known.program->files;
        const std::optional<LinkedFiles> now = look_for_files(caller, then.paths);
        if (now && now->found == then.found) return {known.range(), known.program};
      }
      entries_.erase(found);
    }
    if (auto range = AddressRange::at(place)) return {std::move(range), nullptr};
  }
  static_assert(AddressRange::places == 128);
  fail_at_simulator_limit(
      "at most 128 executed programs can run at a time on all hosts together (threads and forks "
      "without `exec` do not count); start fewer, or lower the hosts' `processes`");
}

std::shared_ptr<const PreparedProgram> PreparedPrograms::keep(const LinkInputs& program,
                                                              PreparedProgram prepared) {
  const int place = prepared.memory->home()->place();
  LinkInputs inputs = inputs_that_matter(program, prepared);
  entries_[place] = {std::move(inputs),
                     std::make_shared<const PreparedProgram>(std::move(prepared))};
  return entries_[place].program;
}

}  // namespace piccolo::posix
