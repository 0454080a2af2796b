#include "piccolo/programs/command_line.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "crash_test/command.hpp"
#include "piccolo/sim/detail/command_help.hpp"
#include "piccolo/sim/run.hpp"
#include "run_with.hpp"
#include "stress_command.hpp"

namespace piccolo::programs {
namespace {

constexpr const char* tool_description =
    R"(Finds bugs in unchanged Linux programs, by running them on simulated hosts with faults.

The file piccolo.toml describes the programs; without a file, --node and --client do.
A program fails the seed by printing `@fail NAME: text`.
The default command is `sim`. Options can come before or after the command.)";

// The simulator's commands keep their groups and examples.
constexpr auto tool_help = std::to_array<piccolo::detail::CommandHelp>({
    {"", "",
     "init            # writes piccolo.toml; edit it\n"
     "--seeds 1..20   # tests it\n"
     "--out failures  # also shrinks the failures, and writes reports"},
    {"init", "Describe your programs", "init\ninit -f staging.toml"},
    {"pull", "Describe your programs",
     "pull           # gets the pinned images, and pins new ones\n"
     "pull --update  # follows their tags"},
    {"cache", "Describe your programs",
     "cache          # where it is, and how large\ncache --clear  # keeps the images"},
    {"sim", ""},
    {"crash-test", "Find failures", "",
     "--setup --check --file-system --torn-writes --errors --state --out"},
    {"stress", "Find failures",
     "stress -- ./queue_test\nstress --out failures -- ./queue_test  # also shrinks the failures"},
    {"merge", ""},
    {"replay", ""},
    {"shrink", ""},
    {"when", ""},
    {"debug", ""},
    {"diff", ""},
    {"list", ""},
    {"scenario", ""},
});

// Starts this program again, because `debug` and the reports take their words from the kernel.
void restart_if_stress(std::span<char*> arguments) {
  const std::size_t at = arguments.size() > 1 && std::string_view(arguments[1]) == "run" ? 2 : 1;
  if (arguments.size() <= at || std::string_view(arguments[at]) != "stress") return;
  const auto rest = arguments.subspan(at + 1);
  std::vector<std::string> expanded = expand_stress({rest.begin(), rest.end()});
  if (expanded.empty()) return;
  std::vector<char*> words(arguments.begin(), arguments.begin() + static_cast<std::ptrdiff_t>(at));
  for (std::string& each : expanded) words.push_back(each.data());
  words.push_back(nullptr);
  ::execv(std::filesystem::read_symlink("/proc/self/exe").c_str(), words.data());
  throw std::system_error(errno, std::generic_category(), "cannot start piccolo-run again");
}

}  // namespace
}  // namespace piccolo::programs

int piccolo::programs::run(int argc, char** argv) {
  return run_with(ProgramsExtension(), argc, argv);
}

int piccolo::programs::run_with(const ProgramsExtension& extension, int argc, char** argv) {
  restart_if_stress({argv, argv + argc});
  piccolo::sim::Application program;
  // `piccolo run` passes all its words, so that reports print commands as the user types them.
  std::vector<char*> words(argv, argv + argc);
  if (words.size() > 1 && std::string_view(words[1]) == "run") {
    words.erase(words.begin() + 1);
    program.first_words = {"run"};
  }
  program.name = "piccolo-run";
  program.about = tool_description;
  program.version = PICCOLO_VERSION;
  program.worlds = {piccolo::programs::programs_world(extension)};
  program.commands.emplace_back([&words, &program](CLI::App& parser, int& exit_code) {
    args::Command& app = args::Command::of(parser);
    piccolo::programs::crash_test::add_command(app, exit_code, words, program.worlds.front());
    piccolo::programs::add_stress_command(app);
    piccolo::detail::describe_commands_later(parser, "piccolo run", tool_help);
  });
  program.default_command = "sim";
  return piccolo::sim::run(static_cast<int>(words.size()), words.data(), program);
}
