#include "command/in_test/test_campaign.hpp"

#include <fmt/format.h>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/interruption.hpp"
#include "command/output_guard.hpp"
#include "command/seed_flags.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/shell.hpp"

namespace piccolo::sim {

TestCampaign run_test_campaign(const std::string& path, const Application& program,
                               const std::string& seeds, const std::vector<std::string>& options) {
  const bool is_count = !seeds.contains("..");
  if (is_count && number_in(seeds, 10).value_or(0) == 0) {
    return {exit_usage, fmt::format("check: `{}` is not a number of seeds; use 1 or more, or a "
                                    "range such as {{1, 100}}\n",
                                    printable(seeds))};
  }
  std::string called = shell_word(path);
  for (const std::string& word : program.first_words) called += " " + shell_word(word);
  std::vector<std::string> words{path, "sim", "--seeds=" + (is_count ? "1.." + seeds : seeds)};
  words.insert(words.end(), options.begin(), options.end());
  args::Command app(program.about, program.name);
  OutputGuard guard(app);
  app.set_help_flag();
  app.require_subcommand();
  int exit_code = exit_internal;
  add_test_campaign_command(app, exit_code, program, called);
  CapturedOutput output;
  static_cast<void>(Interruption::take_signal());
  exit_code = run_commands(app, words, "", exit_code);
  return {exit_code, output.text(), Interruption::take_signal()};
}

}  // namespace piccolo::sim
