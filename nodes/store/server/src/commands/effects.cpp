// What the log has in the place of a script, or of a transaction that contains one:
//
//   _EFFECTS reply writes
//
// `writes` are the requests that have changed something. `reply` is for a member that has forwarded
// the script and then lost its leader. It is empty for other scripts, and if it would be long.

#include <array>
#include <string>

#include "keyspace/executor.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

const char* check_effects(const RequestParser& request) {
  std::string text;
  Reply unread(text);
  std::string_view rest = request[2];
  for (RequestParser write; take_request(rest, write);) {
    // Checking other kinds would recurse.
    const Command* const command = find_logged_command(write[0]);
    if (command == nullptr || command->access != Access::write ||
        command->kind != Command::Kind::simple || check_logged_request(write, unread) == nullptr) {
      return "ERR unknown write among the effects of a script";
    }
  }
  return rest.empty() ? nullptr : syntax_error;
}

void run_effects(Call& call) {
  call.executor.apply_effects(call.request[2]);
  if (!call.request[1].empty()) return call.replies.encoded(call.request[1]);
  call.replies.error("UNKNOWN The script was executed, but its reply was lost with the leader.");
}

}  // namespace

std::span<const Command> effects_commands() noexcept {
  static constexpr std::array rows{Command{.id = CommandId::other,
                                           .name = "_effects",
                                           .arity = 3,
                                           .access = Access::write,
                                           .first_key = 0,
                                           .last_key = 0,
                                           .key_step = 0,
                                           .version = 3,
                                           .flags = command_flag::internal,
                                           .run = run_effects,
                                           .check = check_effects,
                                           .kind = Command::Kind::effects}};
  return rows;
}

}  // namespace piccolo::store
