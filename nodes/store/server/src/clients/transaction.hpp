#pragma once

// The watched keys of a connection, and the commands that it has queued after MULTI.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

struct Transaction {
  static constexpr std::size_t commands_max = 262'144;
  static constexpr std::size_t connection_commands_max = 1024;
  static constexpr std::size_t watched_max = 65'536;

  // The connection executes it after the database has answered.
  struct ConnectionCommand {
    std::size_t after = 0;  // so many of `requests`
    std::string request;
  };

  // Appends QUEUED, or an error if a limit is exceeded. `bytes_max` is for `bytes`.
  void queue(const Command& command, const RequestParser& request, std::size_t bytes_max,
             Reply& reply);
  // EXEC will fail. Does nothing before MULTI.
  void refuse();
  // Forgets everything, and frees its memory.
  void discard();

  bool is_open = false;  // after MULTI
  bool is_refused = false;
  bool writes = false;
  bool subscribes = false;
  // WATCH got no answer, so nobody can tell whether its keys change.
  bool has_lost_watch = false;
  std::map<std::string, std::int64_t, std::less<>> watched;  // with their tokens
  std::string requests;                                      // for the database
  std::size_t count = 0;                                     // of `requests`
  std::vector<ConnectionCommand> connection_commands;
  std::size_t bytes = 0;  // of watched keys and all commands
};

}  // namespace piccolo::store
