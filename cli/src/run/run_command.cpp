#include "run/run_command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

// The one beside this program has the same version, so it comes before those in PATH.
[[noreturn]] void start_piccolo_run(std::span<char*> arguments, std::string_view chosen) {
  std::string name = "piccolo-run";
  std::error_code ignored;
  std::string beside =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path() / name;
  const auto command = std::find(arguments.begin() + 1, arguments.end(), chosen);
  std::vector<char*> words(chosen == "run" ? command : command - 1, arguments.end());
  words.push_back(nullptr);
  words.front() = std::filesystem::exists(beside, ignored) ? beside.data() : name.data();
  ::execvp(words.front(), words.data());
  throw sim::UsageError(
      fmt::format("cannot start `{}`: {}; install it beside `piccolo` or in PATH (x86-64 only)",
                  words.front(), std::generic_category().message(errno)));
}

}  // namespace

void add_run_command(CLI::App& app, std::span<char*> arguments) {
  app.add_subcommand("run", "Test existing programs, unmodified; starts `piccolo-run`")
      ->prefix_command()
      ->preparse_callback([arguments](std::size_t) { start_piccolo_run(arguments, "run"); });
  app.add_subcommand("crash-test", "Test every crash point of a program; starts `piccolo-run`")
      ->prefix_command()
      ->preparse_callback([arguments](std::size_t) { start_piccolo_run(arguments, "crash-test"); });
}

}  // namespace piccolo::cli
