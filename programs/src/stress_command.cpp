#include "stress_command.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::programs {
namespace {

constexpr const char* stress_footer =
    R"(The program runs once for each seed, on one simulated host. An error exit, a crash or a
deadlock fails the seed. By default, seeds 1 to 1000 run for at most a minute.

Before `--`, all options of `piccolo run` work, such as --seeds and --out, and so do its
commands replay, shrink, when, debug and diff.)";

bool has_any(const std::vector<std::string>& words,
             std::initializer_list<std::string_view> wanted) {
  return std::ranges::any_of(words, [wanted](std::string_view word) {
    return std::ranges::count(wanted, word.substr(0, word.find('='))) > 0;
  });
}

// Printed commands have `$'\012'` for a line break, but sh does not know that form.
std::string word_for_sh(std::string_view text) {
  if (std::string word = sim::shell_word(text); !word.starts_with('$')) return word;
  std::string word = "'";
  for (const char each : text) word += each == '\'' ? R"('\'')" : std::string(1, each);
  return word + "'";
}

}  // namespace

std::vector<std::string> expand_stress(std::vector<std::string> words) {
  const auto mark = std::ranges::find(words, "--");
  const bool has_command =
      has_any({words.begin(), mark}, {"replay", "shrink", "when", "debug", "diff"});
  const bool has_repro = std::any_of(
      words.begin(), mark, [](const std::string& word) { return word.ends_with(".toml"); });
  // The repro file has the program, so the words after `--` are for gdb.
  if (has_command && (mark == words.end() || (has_repro && has_any(words, {"debug"}))))
    return words;
  if (words.end() - mark < 2) return {};
  std::string command;
  for (auto word = mark + 1; word != words.end(); ++word)
    command += (command.empty() ? "" : " ") + word_for_sh(*word);
  words.erase(mark, words.end());
  if (!has_command && !has_any(words, {"--seed", "--seeds"})) {
    if (!has_any(words, {"--time-budget"})) words.insert(words.end(), {"--time-budget", "1m"});
    words.insert(words.end(), {"--seeds", "1..1000"});
  }
  // A failing seed is run again in any case, and a pass does not depend on determinism.
  if (!has_command && !has_any(words, {"--check-determinism", "--check"}))
    words.insert(words.end(), {"--check-determinism", "none"});
  words.insert(words.end(), {"--stress", command});
  return words;
}

void add_stress_command(args::Command& app) {
  args::Command* const command =
      app.add_subcommand("stress", "Run a test program under many thread schedules");
  command
      ->add_option_function(
          "COMMAND", [](const std::string&) {}, "After `--`: the program and its arguments")
      ->type_name("");
  command->set_help_flag("-h,--help", "Print this help");
  command->footer(stress_footer)->allow_extras()->callback([] {
    throw sim::UsageError("stress: name the program after `--`: `stress -- ./test --flag`");
  });
}

}  // namespace piccolo::programs
