#include "command/debug/start_gdb.hpp"

#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "command/debug/gdb_breakpoint.hpp"
#include "command/debug/gdb_script.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/child_process.hpp"
#include "piccolo/sim/usage.hpp"

// Only defined if `posix` is linked: see programs/posix/src/debug/debugger.cpp.
extern "C" {
[[gnu::weak]] void* piccolo_posix_debug_link() noexcept;
[[gnu::weak]] void piccolo_posix_debug_event() noexcept;
}

namespace piccolo::sim {
namespace {

// Whether its Python API is "new" or "old"; empty without Python.
std::string gdb_generation() {
  const char* const question =
      R"(python print("new" if hasattr(gdb, "BreakpointLocation") else "old"))";
  try {
    return os::run({.arguments = {"gdb", "-nx", "-batch", "-ex", question},
                    .errors = os::Command::discard})
        .output;
  } catch (const std::system_error& error) {
    if (error.code() != std::errc::no_such_file_or_directory &&
        error.code() != std::errc::permission_denied)
      throw;
    throw UsageError("gdb is not in PATH; on Debian: apt-get install gdb");
  }
}

void check_gdb() {
  const std::string answer = gdb_generation();
  if (answer == "new\n") return;
  if (answer == "old\n") throw UsageError("the gdb in PATH is too old; install gdb 13 or later");
  throw UsageError(
      "the gdb in PATH cannot run Python; on Debian, install `gdb` instead of `gdb-minimal`");
}

// The executable can be stripped, and has another address in gdb's process.
template <class T>
std::string offset_entry(std::string_view name, T* address) {
  const auto offset = reinterpret_cast<std::uintptr_t>(address) - ::getauxval(AT_ENTRY);
  return fmt::format("'{}': {}, ", name, static_cast<std::intptr_t>(offset));
}

std::string whole_script(bool hides_simulator) {
  std::string offsets = offset_entry("link", gdb_link()) +
                        offset_entry("stop", &piccolo_debug_stop) +
                        offset_entry("list_tasks", &piccolo_debug_list_tasks);
  if (piccolo_posix_debug_link != nullptr) {
    offsets += offset_entry("programs", piccolo_posix_debug_link()) +
               offset_entry("event", &piccolo_posix_debug_event);
  }
  return fmt::format("{}sys.modules['piccolo_session'].Session({{{}}}, {})\n", gdb_script(),
                     offsets, hides_simulator ? "True" : "False");
}

// A descriptor that gdb inherits.
int file_with(std::string_view text) {
  const int file = ::memfd_create("piccolo.py", 0);
  if (file < 0 || ::pwrite(file, text.data(), text.size(), 0) != std::ssize(text))
    throw std::system_error(errno, std::generic_category(), "cannot pass a script to gdb");
  return file;
}

// gdb starts the executable through a shell, which may not know the `$'...'` of `shell_word`.
std::string in_single_quotes(std::string_view word) {
  std::string text = "'";
  for (const char each : word) text += each == '\'' ? std::string("'\\''") : std::string(1, each);
  return text + "'";
}

bool starts_run(const std::vector<std::string>& options) {
  const auto is_run = [](const std::string& option, const std::string& command) {
    return (option == "-ex" || option == "--ex") && (command == "run" || command == "r");
  };
  return std::ranges::adjacent_find(options, is_run) != options.end();
}

}  // namespace

void start_gdb(const GdbStart& start) {
  check_gdb();
  const int script = file_with(whole_script(start.hides_simulator));
  std::string arguments = "set args";
  for (const std::string& each : start.arguments) arguments += " " + in_single_quotes(each);
  std::vector<std::string> words{
      "gdb",
      "-quiet",
      "-iex",
      fmt::format("python with open({}, encoding='utf-8') as file: exec(file.read(), {{}})",
                  script),
      "-iex",
      arguments,
      start.hides_simulator ? "-exec" : "-se",
      std::filesystem::read_symlink("/proc/self/exe")};
  for (const std::string& each : start.breakpoints)
    words.insert(words.end(), {"-ex", "piccolo-break " + each});
  if (!starts_run(start.options)) words.insert(words.end(), {"-ex", "run"});
  words.insert(words.end(), start.options.begin(), start.options.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  static_cast<void>(std::fflush(nullptr));
  os::use_tree(nullptr);  // removes its temporary files
  ::execvp(pointers.front(), pointers.data());
  throw UsageError("cannot start gdb: " + std::generic_category().message(errno));
}

}  // namespace piccolo::sim
