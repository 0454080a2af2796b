// execve(2): replaces the program of a process.

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "calls/find_program.hpp"
#include "calls/paths/lookup.hpp"
#include "calls/process/processes.hpp"

namespace piccolo::posix {
namespace {

// For the strings of a new program and the pointers to them.
std::size_t room_for_strings(const Process& process) noexcept {
  constexpr std::uint64_t least = 128U << 10U;
  constexpr std::uint64_t most = 6U << 20U;
  return std::clamp(process.identity.limit(RLIMIT_STACK) / 4, least, most);
}

// A null pointer ends the list. Takes its size from `room`.
OrErrno<std::vector<std::string>> read_strings(const Call& call, GuestPtr<const GuestString> list,
                                               std::size_t& room) {
  constexpr std::size_t longest = 128U << 10U;  // MAX_ARG_STRLEN
  std::vector<std::string> found;
  while (list) {
    const std::optional<GuestString> pointer = call.read(list + found.size());
    if (!pointer) return std::unexpected(-EFAULT);
    if (pointer->address == 0) break;
    auto text = call.string(*pointer, longest);
    if (!text) return std::unexpected(text.error() == -EFAULT ? -EFAULT : -E2BIG);
    const std::size_t size = text->size() + 1 + sizeof *pointer;
    if (size > room) return std::unexpected(-E2BIG);
    room -= size;
    found.push_back(std::move(*text));
  }
  return found;
}

// True if the thread is the only one now.
bool end_other_threads(const Call& call) noexcept {
  for (Thread& each : call.process.threads()) {
    each.ended = &each != &call.thread;
    if (each.ended) each.changed();
  }
  call.thread.interruption = Interruption::none;
  return call.process.threads().size() == 1;
}

// What the interpreter of a script gets, to open it.
std::string name_for_script(DirFd directory, const std::string& path) {
  if (directory.number == AT_FDCWD || path.starts_with('/')) return path;
  return "/dev/fd/" + std::to_string(directory.number) + (path.empty() ? "" : "/") + path;
}

}  // namespace

SysResult sys_execve(const Call& call, GuestString path, GuestPtr<const GuestString> arguments,
                     GuestPtr<const GuestString> environment) {
  return sys_execveat(call, {AT_FDCWD}, path, arguments, environment, {});
}

SysResult sys_execveat(const Call& call, DirFd directory, GuestString path,
                       GuestPtr<const GuestString> arguments,
                       GuestPtr<const GuestString> environment, Flags<execveat_flags> flags) {
  Process& process = call.process;
  const OrErrno<std::string> text = call.string(path);
  if (!text) return text.error();
  if (text->empty() && !flags.has(AT_EMPTY_PATH)) return -ENOENT;
  const std::string name = name_for_script(directory, *text);
  std::size_t room = room_for_strings(process) - name.size() - 1;
  auto words = read_strings(call, arguments, room);
  if (!words) return words.error();
  if (words->empty()) words->emplace_back();
  auto variables = read_strings(call, environment, room);
  if (!variables) return variables.error();
  if (flags.unknown() != 0) return -EINVAL;
  const OrErrno<DentryPtr> found = find_path(call, directory.number, *text, flags.value);
  if (!found) return found.error();
  StartInfo program{name, std::move(*words), std::move(*variables)};
  const bool loses_name = name != *text && process.files.close_on_exec(directory.number);
  OrErrno<ExecutableFile> file = find_program(caller_of(call), *found, program, loses_name);
  if (!file) return file.error();
  if (!end_other_threads(call)) return call_waits;
  process.leave_program(call.thread);
  call.thread.name_after(name);
  process.executable = std::move(*file);
  process.execute(call.thread, std::move(program));
  process.return_memory();
  return 0;
}

SysResult sys_end_of_linking(const Call& call) {
  call.process.finish_linking(call.thread);
  return 0;
}

}  // namespace piccolo::posix
