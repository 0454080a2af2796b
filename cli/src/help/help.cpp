#include "help/help.hpp"

#include <array>
#include <string_view>

#include "piccolo/sim/detail/command_help.hpp"

namespace piccolo::cli {
namespace {

constexpr std::string_view node_group = "Run a node, in production or in the simulator";
constexpr std::string_view programs_group = "Test your programs";
constexpr std::string_view built_in_group =
    "More for the built-in worlds (for your piccolo.toml, use `piccolo run COMMAND`)";
constexpr std::string_view store_group = "Run the store";
constexpr std::string_view operate_group = "Operate a store";

constexpr auto help_table = std::to_array<piccolo::detail::CommandHelp>({
    {"", "",
     "node               # runs a real node, until Ctrl-C\n"
     "sim --seeds 1..20  # runs such nodes in the simulator, with faults\n"
     "example hello      # copies a C++ node and its simulation test, to start your own\n"
     "example bank       # copies a replicated state machine\n"
     "run init           # writes piccolo.toml for your own programs; edit it\n"
     "run --seeds 1..20  # tests them\n"
     "run shrink --help  # each command has options and examples"},
    {"node", node_group,
     "node                   # an echo node\n"
     "node -c config.toml    # connects to the hosts in the file\n"
     "node --directory data  # a store with one member"},
    {"sim", node_group, "", "--config"},
    {"replay", node_group, "", "--config"},
    // These worlds have no known bug, so the examples ask for the impossible.
    {"shrink", node_group, "shrink 7 --recovery-timeout 1ms -o repro.toml\nreplay repro.toml",
     "--config --recovery-timeout"},
    {"run", programs_group, "run --seeds 1..20"},
    {"crash-test", programs_group,
     "crash-test --setup 'echo a > f' --check 'test -s f' -- sed -i s/a/b/ f"},
    {"stress", programs_group, "stress -- ./queue_test"},
    {"example", programs_group, "example ledger"},
    {"when", built_in_group, "when 7 --recovery-timeout 1ms --continuations 10",
     "--recovery-timeout"},
    {"debug", built_in_group},
    {"diff", built_in_group},
    {"merge", built_in_group},
    {"list", built_in_group},
    {"scenario", built_in_group},
    {"demo", store_group, "demo --directory demo-data"},
    {"certs", store_group, "certs 10.0.0.1 10.0.0.2 10.0.0.3\ncerts --client billing"},
    {"status", operate_group, "status 127.0.0.1:6379"},
    {"member", operate_group, "member list 127.0.0.1:6379"},
    {"member list", "Commands", "member list 127.0.0.1:6379"},
    {"member add", "Commands", "member add 127.0.0.1:19920 127.0.0.1:6379"},
    {"member remove", "Commands", "member remove 127.0.0.1:19920 127.0.0.1:6379"},
    {"member lead", "Commands", "member lead 127.0.0.1:19920 127.0.0.1:6379"},
    {"backup", operate_group, "backup -o monday.backup 127.0.0.1:6379"},
    {"restore", operate_group, "restore monday.backup --directory restored"},
});

}  // namespace

void add_help(args::Command& app) {
  piccolo::detail::describe_commands_later(app.cli11(), "piccolo", help_table);
}

}  // namespace piccolo::cli
