#include "replica/entry_check.hpp"

#include <fmt/format.h>

#include <cstdint>

#include "keyspace/draft.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/resp.hpp"
#include "protocol/forward_mark.hpp"

namespace piccolo::store {
namespace {

// Names only the command: its arguments are data of the users.
std::string unknown_in_requests(std::string_view requests, std::uint32_t version, bool is_logged,
                                std::vector<std::string_view>* keys) {
  const RequestLimits any_size{UINT32_MAX, UINT32_MAX};
  std::string text;
  Reply unread(text);
  for (RequestParser request; !requests.empty(); requests.remove_prefix(request.length())) {
    const bool is_complete = request.parse(requests, any_size) == RequestParser::Status::complete;
    if (!is_complete || request.is_inline() || request.size() == 0) {
      return "bytes that are not a command";
    }
    if (version > first_data_version && has_forward_mark(requests)) continue;
    const Command* const command = check_logged_request(request, unread);
    const bool is_write = command != nullptr && command->access == Access::write;
    if (is_write && is_logged && version >= 3 && is_script(*command, request))
      return "a script instead of its effects";
    if (is_write && command->first_key == 1 && keys != nullptr &&
        keys->size() < Keyspace::prefetched_max)
      keys->push_back(request[1]);
    const bool is_newest = version == newest_data_version;
    if (is_write && (is_newest || required_version(*command, request) <= version)) continue;
    const std::string name = printable(request[0]);
    if (is_write) {
      return fmt::format("the command `{}`, which needs a data version above {}", name, version);
    }
    if (command != nullptr) return fmt::format("the command `{}`, which is not a write", name);
    if (find_logged_command(request[0]) == nullptr)
      return fmt::format("the unknown command `{}`", name);
    return fmt::format("the command `{}` with unknown arguments", name);
  }
  return {};
}

}  // namespace

std::string unknown_in_command_entry(std::string_view entry, std::uint32_t known_version,
                                     std::vector<std::string_view>* keys) {
  EntryHeader header;
  const Result<std::size_t> length = parse_entry_header(entry, header);
  if (!length && length.error() != Errc::unknown_version) return "an invalid header";
  if (length && *length == 0) return unknown_in_writes(entry, first_data_version);
  if (!length || header.version > known_version) {
    return fmt::format("a data version above {}", known_version);
  }
  return unknown_in_requests(entry.substr(*length), header.version, true, keys);
}

std::string unknown_in_writes(std::string_view requests, std::uint32_t version) {
  return unknown_in_requests(requests, version, false, nullptr);
}

}  // namespace piccolo::store
