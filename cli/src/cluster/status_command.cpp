#include "cluster/status_command.hpp"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "cluster/cluster_status.hpp"
#include "cluster/store_access.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

struct StatusOptions {
  StoreOptions store;
  bool json = false;
};

int run_status_command(const StatusOptions& options) {
  constexpr Duration election_timeout = std::chrono::seconds(5);
  StoreAccess access = store_access(options.store);
  std::vector<StatusRow> rows;
  run_client([&](Env& env) {
    return ask_for_leader(env, access.login, &access.nodes, env.clock.now() + election_timeout,
                          &rows);
  });
  run_client([&](Env& env) { return try_writes(env, access.login, &rows); });
  const std::string text = options.json ? status_json(rows) : status_table(rows);
  static_cast<void>(std::fputs(text.c_str(), stdout));
  const bool all_work = std::ranges::all_of(rows, [&rows](const StatusRow& row) {
    return row.info.has_value() && warning_for(row, rows).empty();
  });
  return all_work && leader_of(rows) != nullptr ? sim::exit_passed : sim::exit_failed;
}

}  // namespace

void add_status_command(args::Command& app, int& exit_code, const char* name) {
  args::Command* const command = app.add_subcommand(
      name,
      "Show the members of a store; exit with 0 if every member is a voter and accepts a write");
  const auto options = std::make_shared<StatusOptions>();
  add_store_options(*command, options->store);
  command->add_flag("--json", options->json, "Print the result as JSON");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([options, &exit_code] { exit_code = run_status_command(*options); });
}

}  // namespace piccolo::cli
