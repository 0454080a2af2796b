#pragma once

// The commands of the store. They have the names, arguments, replies and errors that they have in
// Redis 7.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

enum class Access : std::uint8_t {
  read,
  write,
  backup,      // see `Database::backup`
  connection,  // concerns only the connection, and is answered without the database
};

// Names the commands of data version 1. All later ones are `other`.
enum class CommandId : std::uint8_t {
  auth,
  backup,
  client,
  command,
  config,
  dbsize,
  decr,
  decrby,
  del,
  echo,
  exists,
  flushall,
  flushdb,
  get,
  hello,
  incr,
  incrby,
  info,
  member,
  mget,
  mset,
  ping,
  quit,
  reset,
  select,
  set,
  strlen,
  other,
};

class Call;         // a request that a keyspace executes
class SessionCall;  // a request that concerns a connection

// The bits of `Command::flags`.
namespace command_flag {
inline constexpr unsigned can_grow = 1U << 0U;  // refused while the data exceeds the quota
inline constexpr unsigned not_in_script = 1U << 1U;
inline constexpr unsigned not_in_multi = 1U << 2U;
inline constexpr unsigned internal = 1U << 3U;  // written by the store, and unknown to clients
inline constexpr unsigned before_login = 1U << 4U;
inline constexpr unsigned never_queued = 1U << 5U;  // executed at once, also after MULTI
// A short request can be much work. Up to data version 3, it is refused after its log entry has
// reached the limit of work.
inline constexpr unsigned costly = 1U << 6U;
}  // namespace command_flag

struct Command {
  CommandId id;
  std::string_view name;  // in lower case
  int arity;              // the number of arguments with the name; -3: at least 3
  Access access;
  // The positions of the keys in a request; `last_key` -1: up to the end.
  int first_key;
  int last_key;
  int key_step;
  std::uint32_t version = 1;  // the data version that introduced it
  unsigned flags = 0;
  // Executes a request on a keyspace, and appends one reply.
  void (*run)(Call&) = nullptr;
  // The text of the error in the arguments, or null. Without it, `run` checks them.
  const char* (*check)(const RequestParser&) = nullptr;
  // The data version that the options of a checked request need, if some are newer than `version`.
  std::uint32_t (*version_of_options)(const RequestParser&) = nullptr;
  // Executes a request with `Access::connection`.
  void (*serve)(SessionCall&) = nullptr;
  // From data version 3 on, a key with a deadline is exempt from `can_grow`, so that locks can be
  // renewed at the quota. `run` must then refuse to enlarge it.
  bool renews = false;
  enum class Kind : std::uint8_t {
    simple,
    script,       // from data version 3 on, the log has its effects instead
    transaction,  // likewise, if it contains a script
    effects,
  };
  Kind kind = Kind::simple;

  bool has(unsigned flag) const noexcept { return (flags & flag) != 0; }
};

// The commands that clients can send, sorted by name.
std::span<const Command> all_commands() noexcept;

// The command of a request with at least one argument, or null. Upper and lower case are the same.
const Command* find_command(std::string_view name) noexcept;
// The same, but also finds internal commands.
const Command* find_logged_command(std::string_view name) noexcept;

// Checks only the name and the number of arguments, as Redis does when it queues a command after
// MULTI. Returns the command, or null after it has appended the error to `replies`.
const Command* identify_request(const RequestParser& request, Reply& replies);

// Finds everything that is wrong with a request by itself: an unknown command, the number of
// arguments, options, numbers. What passes depends only on the keyspace, so it can be written to
// the replicated log. Returns the command, or null after it has appended the error to `replies`.
const Command* check_request(const RequestParser& request, Reply& replies);
// The same for a request from the log or from another member, which may be internal.
const Command* check_logged_request(const RequestParser& request, Reply& replies);

// The data version that a checked request needs.
inline std::uint32_t required_version(const Command& command, const RequestParser& request) {
  return command.version_of_options != nullptr ? command.version_of_options(request)
                                               : command.version;
}

// The error for text that `parse_integer` refuses.
inline constexpr const char* not_an_integer = "ERR value is not an integer or out of range";

// How a request gives the end of a key's life.
enum class TimeForm : std::uint8_t { none, ex, px, exat, pxat };

// The options of SET.
struct SetOptions {
  bool only_new = false;       // NX
  bool only_existing = false;  // XX
  bool get = false;            // GET: reply with the old value
  bool keep_ttl = false;       // KEEPTTL
  TimeForm time_form = TimeForm::none;
  std::string_view time = {};  // the argument of EX, PX, EXAT or PXAT
  bool if_equal = false;       // IFEQ
  bool if_not_equal = false;   // IFNE
  std::string_view compared = {};
};
// `request`: SET key value option... Returns the text of an error, or null.
const char* parse_set_options(const RequestParser& request, SetOptions& options) noexcept;

// Whether the texts are the same but for upper and lower case. `lower` has no upper-case letters.
bool is_word(std::string_view text, std::string_view lower) noexcept;

// As strict as Redis: no spaces, plus signs or leading zeros.
bool parse_integer(std::string_view text, std::int64_t& number) noexcept;

}  // namespace piccolo::store
