#include "calls/find_program.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fs/context.hpp"
#include "fs/mounts.hpp"
#include "fs/resolve.hpp"
#include "process/program_files.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t header_bytes = 256;  // BINPRM_BUF_SIZE

// Shorter at the end of the file.
std::string read_part(const ExecutableFile& file, std::uint64_t offset, std::size_t size) {
  std::string part(size, '\0');
  const ssize_t got =
      ::pread(file.content->host_descriptor, part.data(), size, static_cast<off_t>(offset));
  part.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return part;
}

// The first line of a script has an interpreter, and at most one argument. False if it has none.
bool put_interpreter_first(StartInfo& program, std::string_view header) {
  constexpr std::string_view blanks = " \t";
  const bool is_cut_off = header.size() == header_bytes && !header.contains('\n');
  std::string_view line = header.substr(0, std::min(header.find('\n'), header_bytes - 1)).substr(2);
  line = line.substr(0, line.find('\0'));
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(blanks)));
  const std::string_view interpreter = line.substr(0, line.find_first_of(blanks));
  if (interpreter.empty() || (is_cut_off && interpreter.size() == line.size())) return false;
  line = line.substr(0, line.find_last_not_of(blanks) + 1).substr(interpreter.size());
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(blanks)));
  std::vector<std::string> arguments{std::string(interpreter)};
  if (!line.empty()) arguments.emplace_back(line);
  arguments.push_back(std::move(program.path));
  if (!program.arguments.empty()) program.arguments.erase(program.arguments.begin());
  program.arguments.insert(program.arguments.begin(), arguments.begin(), arguments.end());
  program.path = interpreter;
  return true;
}

// Keeps the name under which a program was started, unless that is only valid in this process.
std::string absolute_path(const Caller& caller, const std::string& path, const Dentry& file) {
  if (path.empty() || path.starts_with("/proc/") || path.starts_with("/dev/fd/"))
    return file.path();
  const std::filesystem::path directory = caller.context.working_directory->path();
  return (directory / path).lexically_normal();
}

}  // namespace

OrErrno<ExecutableFile> find_program(const Caller& caller, StartInfo& program) {
  const OrErrno<DentryPtr> file = resolve(caller, caller.context.working_directory, program.path);
  if (!file) return std::unexpected(file.error());
  return find_program(caller, *file, program, false);
}

OrErrno<ExecutableFile> find_program(const Caller& caller, DentryPtr file, StartInfo& program,
                                     bool loses_path) {
  constexpr int most_scripts = 5;  // as Linux
  for (int scripts = 0; scripts <= most_scripts; ++scripts) {
    OrErrno<ExecutableFile> found = open_executable(caller.context.credentials, file);
    if (!found) return found;
    std::string path = absolute_path(caller, program.path, *file);
    const std::string header = read_part(*found, 0, header_bytes);
    if (!header.starts_with("#!")) {
      if (const std::int64_t error = check_loadable(caller, *found)) return std::unexpected(error);
      program.path = std::move(path);
      return found;
    }
    if (!put_interpreter_first(program, header)) return std::unexpected(-ENOEXEC);
    if (loses_path) return std::unexpected(-ENOENT);
    caller.context.mounts().report_loaded(caller.env, path);
    OrErrno<DentryPtr> next = resolve(caller, caller.context.working_directory, program.path);
    if (!next) return std::unexpected(next.error());
    file = std::move(*next);
  }
  return std::unexpected(-ELOOP);
}

}  // namespace piccolo::posix
