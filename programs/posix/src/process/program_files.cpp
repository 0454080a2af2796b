#include "process/program_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>

#include "fs/mounts.hpp"
#include "fs/resolve.hpp"
#include "machine/code_origin.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "process/process.hpp"

namespace piccolo::posix {
namespace {

OrErrno<ExecutableFile> open_interpreter(const Caller& caller, const std::string& path) {
  const OrErrno<DentryPtr> found = resolve(caller, caller.context.working_directory, path);
  if (!found) return std::unexpected(found.error());
  return open_executable(caller.context.credentials, *found);
}

ProgramFile for_loader(const ExecutableFile& file) {
  const FilePages& pages = *file.content;
  return {{pages.path, pages.device, pages.number},
          pages.host_descriptor,
          pages.host_path,
          file.content};
}

}  // namespace

std::int64_t check_loadable(const Caller& caller, const ExecutableFile& file) {
  const auto path = interpreter_of(file.content->host_descriptor);
  if (!path) return -ENOEXEC;
  if (path->empty()) return 0;
  const OrErrno<ExecutableFile> interpreter = open_interpreter(caller, *path);
  if (!interpreter) return interpreter.error();
  return interpreter_of(interpreter->content->host_descriptor) ? 0 : -ELIBBAD;
}

// Only the first program of a node can be without a file, and that one is of the base tree.
int executable_descriptor(const Process& process) {
  if (process.executable.content != nullptr) return process.executable.content->host_descriptor;
  const std::string& path = process.started_with.path;
  const os::BaseTree& tree = process.file_system.mounts().real_files().tree();
  const std::optional<std::string> resolved = tree.resolve(path);
  const os::TreeEntry entry = tree.status(path).value_or(os::TreeEntry());
  if (!resolved) throw std::system_error(ENOENT, std::generic_category(), path);
  const os::TreeContent content = S_ISREG(entry.mode) ? tree.content(*resolved) : os::TreeContent();
  if (content.error != 0) throw std::system_error(content.error, std::generic_category(), path);
  const os::FileDescriptor file(::open(content.file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  const auto interpreter = interpreter_of(file.get());
  std::string why = "it is not executable";
  if (!interpreter) {
    why = interpreter.error();
  } else if ((entry.mode & S_IXUSR) != 0) {
    why = fmt::format("cannot execute its interpreter `{}`", *interpreter);
  }
  throw std::runtime_error(fmt::format("cannot run `{}` in a simulation: {}", path, why));
}

StartState load_executable(Process& process, AddressSpace& space) {
  constexpr std::uint64_t smallest_stack = 256 << 10;
  space.stack_bytes = whole_pages(
      std::clamp(process.identity.limit(RLIMIT_STACK), smallest_stack, layout::gibibyte));
  const Caller caller{process.env, process.file_system, process, process.id};
  const auto open = [&](const std::string& path) -> std::optional<ProgramFile> {
    process.linked_files.push_back(path);
    const OrErrno<ExecutableFile> file = open_interpreter(caller, path);
    return file ? std::optional(for_loader(*file)) : std::nullopt;
  };
  process.linked_files.clear();
  return load_program(space, process.started_with, {for_loader(process.executable), open});
}

// Assembler sources also have large tables among their code, so a smaller share says little.
void report_unknown_code(Env& env, const MappedObject* file) {
  constexpr unsigned reported_percent_min = 50;
  if (file == nullptr || file->unknown_code_percent < reported_percent_min) return;
  const std::string_view path = file->name.path;
  if (origin_of_file(path) != CodeOrigin::own) return;
  program_events::refused(
      env,
      fmt::format("{} % of the code of `{}` cannot be decoded, so it is not preempted, and may "
                  "read real random numbers; build it with unwind tables, and do not pack it",
                  file->unknown_code_percent, path.substr(path.rfind('/') + 1)));
}

}  // namespace piccolo::posix
