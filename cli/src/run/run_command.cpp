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
  const std::string name = "piccolo-run";
  std::error_code ignored;
  const std::string beside =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path() / name;
  const std::string& file = std::filesystem::exists(beside, ignored) ? beside : name;
  std::vector<char*> words{arguments.front()};
  // So that reports print `piccolo run replay`, and not `piccolo replay`.
  std::string run = "run";
  if (chosen == "stress") words.push_back(run.data());
  words.insert(words.end(), std::find(arguments.begin() + 1, arguments.end(), chosen),
               arguments.end());
  words.push_back(nullptr);
  ::execvp(file.c_str(), words.data());
  if (const char* const lacks = PICCOLO_RUN_LACKS; errno == ENOENT && *lacks != 0) {
    throw sim::UsageError(fmt::format(
        "this build has no `piccolo-run`; install {} (as Debian names it), and build Piccolo again",
        lacks));
  }
  throw sim::UsageError(
      fmt::format("cannot start `{}`: {}; install it beside `piccolo` or in PATH (x86-64 only)",
                  file, std::generic_category().message(errno)));
}

}  // namespace

void add_run_command(args::Command& app, std::span<char*> arguments) {
  app.add_subcommand("run", "Test unchanged programs; starts `piccolo-run`")
      ->prefix_command()
      ->preparse_callback([arguments] { start_piccolo_run(arguments, "run"); });
  app.add_subcommand("crash-test", "Test every crash point of a program; starts `piccolo-run`")
      ->prefix_command()
      ->preparse_callback([arguments] { start_piccolo_run(arguments, "crash-test"); });
  app.add_subcommand("stress",
                     "Run a test program under many thread schedules; starts `piccolo-run`")
      ->prefix_command()
      ->preparse_callback([arguments] { start_piccolo_run(arguments, "stress"); });
}

}  // namespace piccolo::cli
