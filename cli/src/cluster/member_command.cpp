#include "cluster/member_command.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "cluster/member_change.hpp"
#include "cluster/status_command.hpp"
#include "cluster/store_access.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"

namespace piccolo::cli {
namespace {

struct MemberOptions {
  StoreOptions store;
  std::string member;
  std::string timeout = "60";
};

// A number of seconds in any of CLI11's spellings, or a time with a unit, as for a replicated
// service. Returns 0 for anything else.
Duration timeout_in(const std::string& text) {
  if (const std::optional<unsigned> seconds = args::unsigned_in(text))
    return std::chrono::seconds(*seconds);
  return parse_duration(text).value_or(Duration(0));
}

std::string check_timeout(const std::string& text) {
  const Duration timeout = timeout_in(text);
  if (timeout >= std::chrono::seconds(1) && timeout <= std::chrono::hours(24)) return {};
  return fmt::format("{} is not a number of seconds from 1 to 86400", text);
}

int run_member_command(MemberAction action, const MemberOptions& options) {
  MemberChange change(store_access(options.store), action, *HostPort::parse(options.member),
                      timeout_in(options.timeout));
  run_client([&change](Env& env) { return change.run(env); });
  const std::string line = change.result() + "\n";
  if (change.is_complete()) {
    static_cast<void>(std::fputs(line.c_str(), stdout));
    return sim::exit_passed;
  }
  static_cast<void>(std::fputs(("piccolo member: " + line).c_str(), stderr));
  return sim::exit_failed;
}

args::Command* add_action(args::Command& member, int& exit_code, const char* name,
                          MemberAction action, const char* what) {
  args::Command* const command = member.add_subcommand(name, what);
  const auto options = std::make_shared<MemberOptions>();
  command
      ->add_option("MEMBER", options->member,
                   "The member's peer address, as `piccolo status` shows it")
      ->type_name("HOST:PORT")
      ->required()
      ->check(check_peer);
  add_store_options(*command, options->store);
  command->add_option("--timeout", options->timeout, "Seconds to wait for the change, 1..86400")
      ->type_name("SECONDS")
      ->default_str("60")
      ->check(check_timeout);
  command->set_help_flag("-h,--help", "Print this help");
  command->callback(
      [action, options, &exit_code] { exit_code = run_member_command(action, *options); });
  return command;
}

}  // namespace

void add_member_command(args::Command& app, int& exit_code) {
  args::Command* const member =
      app.add_subcommand("member", "Change the members of a running store");
  member->require_subcommand();
  member->set_help_flag("-h,--help", "Print this help");
  add_status_command(*member, exit_code, "list");
  add_action(*member, exit_code, "add", MemberAction::add,
             "Add a running node with an empty data directory, and wait until it catches up");
  add_action(*member, exit_code, "remove", MemberAction::remove,
             "Remove a member, even the leader or one that is down");
  add_action(*member, exit_code, "lead", MemberAction::lead, "Transfer leadership to a member");
  // These are the words of a replicated service.
  add_action(app, exit_code, "add-member", MemberAction::add, "The same as `member add`")
      ->group("");
  add_action(app, exit_code, "remove-member", MemberAction::remove, "The same as `member remove`")
      ->group("");
  add_action(app, exit_code, "transfer-leadership", MemberAction::lead, "The same as `member lead`")
      ->group("");
}

}  // namespace piccolo::cli
