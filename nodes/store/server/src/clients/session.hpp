#pragma once

// The state of one connection, and what the handlers of its commands get.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/subscriptions.hpp"
#include "clients/transaction.hpp"
#include "piccolo/node/store/client_port.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

struct Session;

// What the sessions of a port share. The arguments must outlive it.
struct SessionContext {
  SessionContext(const ClientOptions& how, Database& with, ClientCounters& counted)
      : options(how),
        database(with),
        counters(counted),
        subscriptions(with, counted, !how.is_sentinel) {}

  const ClientOptions& options;
  Database& database;
  ClientCounters& counters;
  Subscriptions subscriptions;
  std::map<std::uint64_t, const Session*> sessions;  // by id
  std::size_t redirects = 0;
};

struct Session {
  Session(SessionContext& shared, Subscriber::Owner& owner, std::uint64_t number, Endpoint from);
  ~Session() { context.sessions.erase(id); }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Returns the command if it is to be executed now, or null after it has appended the reply. Call
  // it for each request, in their order. A request that follows a read or a write may be passed
  // twice.
  const Command* admit(const RequestParser& request, Reply& reply);
  void reset();
  bool would_use_other_database(const RequestParser& request) const;
  bool starts_authenticated() const noexcept {
    return context.options.password.empty() || context.options.is_sentinel;
  }
  // In RESP2, replies could not be told from messages, so only some commands work.
  bool only_listens() const noexcept { return subscriber.size() > 0 && protocol == 2; }

  SessionContext& context;
  const std::uint64_t id;
  const Endpoint peer;
  std::string name;
  std::string library;
  std::string library_version;
  int protocol = 2;
  bool is_authenticated;
  bool has_other_database = false;  // it has asked for one, and must not use database 0
  bool uses_cluster = false;        // it has asked for the slots
  bool has_ended = false;           // the connection must be closed, after the replies are sent
  Transaction transaction;
  Subscriber subscriber;
};

// What a handler must wait for. It fills this in and returns without a reply. When the connection
// has done it, in this order, it calls the handler again with `is_done`.
struct Errand {
  bool logs_in = false;     // waits as `Logins` demands
  bool catches_up = false;  // `Database::catch_up`, then delivers the messages that wait
  std::string request;      // for the database, unless catching up has failed
  Access access = Access::read;
  std::vector<std::size_t> receivers;  // kept for the second call

  bool is_done = false;
  std::string answer;             // the reply to `request`, or the error of catching up
  std::size_t failed_logins = 0;  // counted by the second call

  bool is_wanted() const noexcept { return logs_in || catches_up || !request.empty(); }
};

class SessionCall {
 public:
  Session& session;
  const RequestParser& request;
  std::string& replies;
  Errand& errand;

  Reply reply() const noexcept { return Reply(replies, session.protocol); }
};

constexpr Command session_row(std::string_view name, int arity, void (*serve)(SessionCall&),
                              unsigned flags = 0, CommandId id = CommandId::other) noexcept {
  Command row{id, name, arity, Access::connection, 0, 0, 0, 1, flags};
  row.serve = serve;
  return row;
}

}  // namespace piccolo::store
