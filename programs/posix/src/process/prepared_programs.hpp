#pragma once

// Programs as they were when glibc's dynamic linker had loaded and relocated their libraries, just
// before the first constructor. Most of the time of a start is spent until then, and it always
// gives the same memory at the same addresses. So the next start, in this run or a later one,
// copies it.
//
// A run cannot tell whether a program was copied: linking takes no time and leaves no trace, and a
// program whose linker asks for anything that can differ between starts is not kept. One that is
// kept continues in a copy at its first start, too.

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "files/descriptor_table.hpp"
#include "fs/context.hpp"
#include "fs/executable_file.hpp"
#include "image/elf_image.hpp"
#include "machine/cpu.hpp"
#include "memory/address_space.hpp"
#include "memory/file_version.hpp"
#include "process/identity.hpp"
#include "process/thread.hpp"

namespace piccolo::posix {

// The absolute paths that the linker has looked for, and what it has found there.
struct LinkedFiles {
  std::vector<std::string> paths;
  std::vector<std::int64_t> found;
};

// Empty if one of them is not as on the real machine.
std::optional<LinkedFiles> look_for_files(const Caller& caller, std::vector<std::string> paths);

struct PreparedProgram {
  std::shared_ptr<AddressSpace> memory;  // nothing runs in it
  CpuState cpu;
  std::uint64_t thread_id_at = 0;  // where the C library keeps the id of the thread
  std::uint64_t random_at = 0;     // see AT_RANDOM in getauxval(3)
  LinkedFiles files;
  RegisteredMemory registered;
};

// Everything that the linker depends on, apart from the files that it reads.
struct LinkInputs {
  LinkInputs() = default;
  LinkInputs(const StartInfo& program, const ExecutableFile& file, const FsContext& context,
             const DescriptorTable& files, const Identity& identity, const Scheduling& scheduling);
  bool operator==(const LinkInputs&) const = default;

  std::string path;
  std::string resolved_path;
  std::uint64_t tree = 0;  // see `os::BaseTree::id`
  FileVersion version{};
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::string directory;
  std::vector<int> descriptors;  // that are open
  std::array<std::pair<rlim_t, rlim_t>, RLIM_NLIMITS> limits{};
  std::uint64_t affinity = 0;
  // In a container: its host name and all that the linker can ask of the credentials.
  std::string user;
};

// The addresses for a new process, and the program that is ready there, if any.
struct StartPlace {
  std::shared_ptr<AddressRange> range;
  std::shared_ptr<const PreparedProgram> program;
};

// Those of this thread.
class PreparedPrograms {
 public:
  static PreparedPrograms& of_thread();

  // The place depends only on the program and on the places that other processes have. Libraries
  // on the simulated disk are not those of the real machine. If all places are taken, the process
  // shares one.
  StartPlace find(const LinkInputs& program, const Caller& caller);
  std::shared_ptr<const PreparedProgram> keep(const LinkInputs& program, PreparedProgram prepared);

 private:
  struct Entry {
    LinkInputs inputs;
    std::shared_ptr<const PreparedProgram> program;
    std::uint64_t last_use = 0;
  };
  // A place has one entry for each executable and user. Programs whose places collide would
  // otherwise be linked again at each start.
  using Entries = std::multimap<int, Entry>;

  Entries::iterator entry_for(int place, const LinkInputs& program);
  // Removes an entry that does not fit.
  std::shared_ptr<const PreparedProgram> prepared_at(int place, const LinkInputs& program,
                                                     const Caller& caller);

  Entries entries_;  // by place; not more than there are places
  std::uint64_t uses_ = 0;
  std::array<std::weak_ptr<AddressRange>, AddressRange::places> homes_;
};

}  // namespace piccolo::posix
