// init: writes a piccolo.toml to start from.

#include "init_command.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <memory>

#include "command/command_line.hpp"
#include "command/whole_file.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "program_flags.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view first_file =
    R"toml(# What `piccolo run` tests. This example asks whether Redis keeps the writes that
# it has acknowledged. Replace its commands with those of your server.
#
# Commands are written as for `sh -c`. They start in this directory, but what they
# change is on the simulated disk of their host. They get $PICCOLO_HOST,
# $PICCOLO_INDEX (1, 2, ...) and $PICCOLO_SEED.

# setup = "./create_tables.sh"    # once, when all nodes are ready
# known = ["keeps running"]       # failures that are counted, but do not fail the campaign

# After the faults, until it exits with 0. Each value of `@acked` must be among these.
final = 'all=$(redis-cli -e -h db SMEMBERS numbers) && echo @has writes $all'

[node.db]                         # a program under test, on a host of this name
run = "redis-server --protected-mode no --appendonly yes"
ready = "redis-cli -e PING"       # until it exits with 0, before and after the faults
# count = 3                       # hosts db1, db2 and db3
# init = "./format_disk.sh"       # once, before the first start
# leader = "became leader"        # faults are aimed at the node that printed this last
# never_prints = "panic|corrupt"  # a line that fails the seed
# may_panic = false               # a panic fails the seed even after a fault
# env = { LOG_LEVEL = "info" }

[client.writer]                   # runs during the faults, and is restarted when it exits
count = 2
run = """
n=$(shuf -i 1-1000000000 -n 1)
reply=$(timeout 2 redis-cli -e -h db SADD numbers $n) && echo @acked writes $n
"""
# Other lines that Piccolo checks:
#   @fail NAME: text              fails the seed
#   @rises NAME N                 N is greater than every earlier N
#   @enter NAME, @leave NAME      one client at a time
#   @once NAME VALUE              no VALUE is printed twice
#   @same NAME VALUE              all VALUEs are equal
#   @begin NAME ID, @end NAME ID  each request ends after the faults at the latest
#   @call ID write KEY VALUE, @call ID read KEY, @return ID [VALUE]
#                                 the history is linearizable

[faults]
kinds = "crash,power-loss,partition"  # or "all"; `piccolo run sim --help` lists them
# hosts_max = 1                   # at most this many hosts are faulty at once
)toml";

void write_first_file(const ProgramFlags& flags, const std::string& called) {
  if (!flags.nodes.empty() || !flags.clients.empty())
    throw sim::UsageError(
        "--node and --client are not written to the file; omit them, and edit it");
  const std::string file = flags.file.value_or(default_program_file);
  if (std::error_code ignored;
      std::filesystem::exists(std::filesystem::symlink_status(file, ignored))) {
    throw sim::UsageError(
        fmt::format("`{}` exists; remove it, or choose another name with -f", file));
  }
  sim::write_whole_file("-f", file, first_file);
  if (file == "-") return;
  sim::print(fmt::format("wrote {}; put your server's commands in it, then run: {}{} --out found\n",
                         sim::shell_word(file), called,
                         flags.file ? " -f " + sim::shell_word(file) : ""));
}

}  // namespace

void add_init_command(CLI::App& app, int& exit_code, const std::string& called) {
  CLI::App* const command =
      app.add_subcommand("init", "Write a commented piccolo.toml to start from");
  const auto flags = std::make_shared<sim::ExtensionFlags>();
  add_program_flags(*command, *flags, "");
  command->get_option("--file")
      ->group("Options")
      ->description("File to write; `-` for standard output")
      ->default_str(default_program_file);
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([flags, called, &exit_code] {
    write_first_file(ProgramFlags(*flags), called);
    exit_code = sim::exit_passed;
  });
}

}  // namespace piccolo::programs
