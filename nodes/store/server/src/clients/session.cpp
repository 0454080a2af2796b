#include "clients/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "clients/subcommands.hpp"

namespace piccolo::store {
namespace {

bool works_while_listening(const Command& command) noexcept {
  return command.name.ends_with("subscribe") || command.id == CommandId::ping ||
         command.id == CommandId::quit || command.id == CommandId::reset;
}

bool works_on_sentinel_port(std::string_view name) noexcept {
  constexpr std::array names{"auth", "client",     "command",      "hello",      "info",
                             "ping", "psubscribe", "punsubscribe", "quit",       "reset",
                             "role", "sentinel",   "subscribe",    "unsubscribe"};
  return std::ranges::any_of(names, [name](const char* each) { return is_word(name, each); });
}

// The checks of Redis before it queues a command: those of options come when it is executed.
const Command* admit_to_transaction(Session& session, const RequestParser& request, Reply& reply) {
  const Command* const command = identify_request(request, reply);
  if (command == nullptr || !check_subcommand(*command, request, reply)) {
    session.transaction.refuse();
    return nullptr;
  }
  if (command->has(command_flag::never_queued)) return command;
  session.transaction.queue(*command, request, session.context.options.limits.bytes, reply);
  return nullptr;
}

const Command* admit_while_listening(const RequestParser& request, Reply& reply) {
  const Command* const command = identify_request(request, reply);
  if (command == nullptr || works_while_listening(*command)) return command;
  reply.error(
      fmt::format("ERR Can't execute '{}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / "
                  "RESET are allowed in this context",
                  command->name));
  return nullptr;
}

}  // namespace

Session::Session(SessionContext& shared, Subscriber::Owner& owner, std::uint64_t number,
                 Endpoint from)
    : context(shared),
      id(number),
      peer(from),
      is_authenticated(starts_authenticated()),
      subscriber(shared.subscriptions, owner, number) {
  context.sessions.emplace(id, this);
}

// Some libraries go on after a refused SELECT. Applications that Redis has kept apart would then
// share their keys. In a transaction, a SELECT is only answered after the writes.
bool Session::would_use_other_database(const RequestParser& request) const {
  if (transaction.is_open && request.size() == 2 && is_word(request[0], "select") &&
      request[1] != "0")
    return true;
  const Command* const command = has_other_database ? find_command(request[0]) : nullptr;
  return command != nullptr && (command->access != Access::connection || command->name == "watch");
}

const Command* Session::admit(const RequestParser& request, Reply& reply) {
  if (!is_authenticated) {
    const Command* const command = find_command(request[0]);
    if (command == nullptr || !command->has(command_flag::before_login)) {
      reply.error("NOAUTH Authentication required.");
      return nullptr;
    }
  }
  if (context.options.is_sentinel && !works_on_sentinel_port(request[0])) {
    reply.error(fmt::format(
        "ERR unknown command '{}': this is the `sentinel_port`, which only answers discovery",
        request[0].substr(0, 128)));
    return nullptr;
  }
  if (request[0].size() == 4 && request.size() > 1 && is_word(request[0], "exec")) {
    transaction.discard();
    reply.error(
        "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command");
    return nullptr;
  }
  if (would_use_other_database(request)) {
    transaction.refuse();
    reply.error(
        "ERR The store has only database 0, and this connection has asked for another one. Remove "
        "the database number from the client's configuration, or send SELECT 0.");
    return nullptr;
  }
  if (transaction.is_open) return admit_to_transaction(*this, request, reply);
  if (only_listens()) return admit_while_listening(request, reply);
  return check_request(request, reply);
}

void Session::reset() {
  name.clear();
  protocol = 2;
  has_other_database = false;
  is_authenticated = starts_authenticated();
  transaction.discard();
  subscriber.clear();
}

}  // namespace piccolo::store
