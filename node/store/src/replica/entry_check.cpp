#include "replica/entry_check.hpp"

#include <fmt/format.h>

#include <cstdint>

#include "piccolo/config/printable.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

std::string unknown_in_entry(const raft::Entry& entry) {
  switch (entry.kind) {
    case raft::Entry::Kind::command:
      return {};
    case raft::Entry::Kind::configuration: {
      const auto configuration = raft::configuration_from(*entry.data);
      return configuration && configuration->voters() > 0 ? "" : "an invalid list of members";
    }
    case raft::Entry::Kind::no_op:
      return entry.data->empty() ? "" : "data, although it is a no-op";
  }
  return fmt::format("the unknown kind {}", static_cast<unsigned>(entry.kind));
}

// Names only the command: its arguments are data of the users.
std::string unknown_in_writes(std::string_view requests) {
  const RequestLimits any_size{UINT32_MAX, UINT32_MAX};
  std::string text;
  Reply unread(text);
  for (RequestParser request; !requests.empty(); requests.remove_prefix(request.length())) {
    const bool is_complete = request.parse(requests, any_size) == RequestParser::Status::complete;
    if (!is_complete || request.is_inline() || request.size() == 0) {
      return "bytes that are not a command";
    }
    const Command* const command = check_request(request, unread);
    if (command != nullptr && command->access == Access::write) continue;
    const std::string name = printable(request[0]);
    if (command != nullptr) return fmt::format("the command `{}`, which is not a write", name);
    if (find_command(request[0]) == nullptr) return fmt::format("the unknown command `{}`", name);
    return fmt::format("the command `{}` with unknown arguments", name);
  }
  return {};
}

}  // namespace piccolo::store
