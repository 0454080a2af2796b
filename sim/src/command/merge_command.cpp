// merge: prints the overall result of a campaign's shards.

#include <memory>
#include <optional>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/report_flags.hpp"
#include "results/merge.hpp"
#include "results/whole_file.hpp"

namespace piccolo::sim {

void add_merge_command(args::Command& app, int& exit_code) {
  args::Command* const command = app.add_subcommand(
      "merge", "Merge the logs of a campaign's shards and print the overall result");
  struct Flags {
    std::vector<std::string> logs;
    bool json = false;
    bool verbose = false;
    std::optional<std::string> junit;
  };
  const auto flags = std::make_shared<Flags>();
  command->add_option("LOG", flags->logs, "Logs of all shards, written by `sim --jsonl`")
      ->type_name("")
      ->required();
  command->add_flag("--json", flags->json, "Print the result as JSON");
  add_verbose_flag(*command, flags->verbose);
  add_junit_flag(*command, flags->junit);
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([flags, &exit_code] {
    Report report = merge_logs(flags->logs);
    report.head.verbose = flags->verbose;
    if (flags->json) print_aside(report.head.warnings);
    print(flags->json ? json_report(report) : text_report(report));
    if (flags->junit) write_whole_file("--junit", *flags->junit, junit_report(report));
    exit_code = exit_code_of(report);
  });
}

}  // namespace piccolo::sim
