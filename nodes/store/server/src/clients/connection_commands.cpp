// The commands that concern one connection, except those of transactions and subscriptions.

#include <fmt/format.h>

#include <array>

#include "clients/discovery.hpp"
#include "clients/session.hpp"
#include "clients/subcommands.hpp"
#include "keyspace/call.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/info_sections.hpp"
#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

constexpr const char* wrong_password =
    "WRONGPASS invalid username-password pair or user is disabled.";

// ---- also in scripts ----

void answer_ping(const RequestParser& request, Reply reply) {
  if (request.size() > 2) return reply.error(wrong_arity("ping"));
  if (request.size() == 2) return reply.bulk(request[1]);
  reply.simple("PONG");
}

void answer_select(const RequestParser& request, Reply reply) {
  std::int64_t number = 0;
  if (!parse_integer(request[1], number)) return reply.error(not_an_integer);
  if (number != 0) return reply.error("ERR DB index is out of range");
  reply.ok();
}

void run_ping(Call& call) { answer_ping(call.request, call.replies); }
void run_select(Call& call) { answer_select(call.request, call.replies); }
void run_echo(Call& call) { call.replies.bulk(call.request[1]); }

void serve_select(SessionCall& call) {
  call.session.has_other_database = call.request[1] != "0";
  answer_select(call.request, call.reply());
}
void serve_echo(SessionCall& call) { call.reply().bulk(call.request[1]); }

void serve_ping(SessionCall& call) {
  Reply reply = call.reply();
  if (!call.session.only_listens() || call.request.size() > 2) {
    return answer_ping(call.request, reply);
  }
  reply.array(2);
  reply.bulk("pong");
  reply.bulk(call.request.size() == 2 ? call.request[1] : "");
}

// ---- logins ----

// Takes the same time wherever the texts differ, so that nobody can guess the secret bit by bit.
bool is_secret(std::string_view guess, std::string_view secret) noexcept {
  std::size_t difference = guess.size() ^ secret.size();
  for (std::size_t index = 0; index < guess.size() && !secret.empty(); ++index) {
    difference |= static_cast<unsigned char>(guess[index] ^ secret[index % secret.size()]);
  }
  return difference == 0;
}

// Returns false after it has replied with an error, or if the handler must be called again.
// The store has no access rules, so the name of the user does not matter.
bool log_in(const SessionCall& call, std::string_view guess) {
  const ClientOptions& options = call.session.context.options;
  if (!options.password.empty() && !call.errand.is_done) {
    call.errand.logs_in = true;
    return false;
  }
  bool is_right = options.password.empty() || is_secret(guess, options.password);
  for (const std::string& each : options.other_passwords)
    is_right = is_secret(guess, each) || is_right;
  if (is_right) {
    call.session.is_authenticated = true;
    return true;
  }
  ++call.errand.failed_logins;
  call.reply().error(wrong_password);
  return false;
}

// AUTH [user] password
void serve_auth(SessionCall& call) {
  const RequestParser& request = call.request;
  if (request.size() > 3) return call.reply().error(syntax_error);
  if (request.size() == 2 && call.session.context.options.password.empty()) {
    return call.reply().error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  if (log_in(call, request[request.size() - 1])) call.reply().ok();
}

void reply_greeting(Reply reply, const Session& session) {
  reply.map(7);
  // Clients take from this how to speak, so it names what the store is compatible with.
  reply.bulk("server");
  reply.bulk("redis");
  reply.bulk("version");
  reply.bulk("7.0.0");
  reply.bulk("proto");
  reply.integer(reply.protocol());
  reply.bulk("id");
  reply.integer(static_cast<std::int64_t>(session.id));
  reply.bulk("mode");
  reply.bulk(session.context.options.is_sentinel ? "sentinel" : "standalone");
  reply.bulk("role");
  reply.bulk("master");
  reply.bulk("modules");
  reply.array(0);
}

// HELLO [protocol [AUTH user password] [SETNAME name]]
void serve_hello(SessionCall& call) {
  const RequestParser& request = call.request;
  Session& session = call.session;
  Reply error = call.reply();
  std::int64_t protocol = session.protocol;
  if (request.size() > 1) {
    if (!parse_integer(request[1], protocol)) {
      return error.error("ERR Protocol version is not an integer or out of range");
    }
    if (protocol != 2 && protocol != 3) return error.error("NOPROTO unsupported protocol version");
  }
  std::string_view name = session.name;
  for (std::size_t index = 2; index < request.size(); ++index) {
    const std::size_t more = request.size() - index - 1;
    if (is_word(request[index], "auth") && more >= 2) {
      if (!log_in(call, request[index + 2])) return;
      index += 2;
    } else if (is_word(request[index], "setname") && more >= 1) {
      name = request[++index];
      if (const char* const bad_name = client_name_error(name)) return error.error(bad_name);
    } else {
      return error.error(fmt::format("ERR Syntax error in HELLO option '{}'", request[index]));
    }
  }
  if (!session.is_authenticated) {
    return error.error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "<proto> AUTH <user> <pass> option can be used to authenticate the client and select the "
        "RESP protocol version at the same time");
  }
  session.name = std::string(name);
  session.protocol = static_cast<int>(protocol);
  reply_greeting(call.reply(), session);
}

// ---- the others ----

void serve_info(SessionCall& call) {
  const SessionContext& context = call.session.context;
  if (context.options.is_sentinel)
    return call.reply().text(info_sections(sentinel_info(context), call.request));
  // Its `role` would hide that of the section Piccolo.
  const std::string_view only_by_name = context.options.sentinel_name.empty() ? "Replication" : "";
  call.reply().text(info_sections(context.database.info(), call.request, only_by_name));
}

void serve_member(SessionCall& call) {
  Reply reply = call.reply();
  call.session.context.database.change_members(call.request[1], call.request[2], reply);
}

void serve_quit(SessionCall& call) {
  call.session.has_ended = true;
  call.reply().ok();
}

void serve_reset(SessionCall& call) {
  call.session.reset();
  call.reply().simple("RESET");
}

constexpr Command also_in_scripts(Command row, void (*run)(Call&)) noexcept {
  row.run = run;
  return row;
}

}  // namespace

std::span<const Command> connection_commands() noexcept {
  using command_flag::before_login;
  using command_flag::never_queued;
  using command_flag::not_in_multi;
  static constexpr std::array rows{
      session_row("auth", -2, serve_auth, before_login, CommandId::auth),
      Command{CommandId::backup, "backup", 1, Access::backup, 0, 0, 0, 1, not_in_multi},
      session_row("client", -2, serve_subcommand, 0, CommandId::client),
      session_row("command", -1, serve_subcommand, 0, CommandId::command),
      session_row("config", -2, serve_subcommand, 0, CommandId::config),
      also_in_scripts(session_row("echo", 2, serve_echo, 0, CommandId::echo), run_echo),
      session_row("hello", -1, serve_hello, before_login, CommandId::hello),
      session_row("info", -1, serve_info, 0, CommandId::info),
      session_row("member", 3, serve_member, not_in_multi, CommandId::member),
      also_in_scripts(session_row("ping", -1, serve_ping, 0, CommandId::ping), run_ping),
      session_row("pubsub", -2, serve_subcommand),
      session_row("quit", -1, serve_quit, before_login | never_queued, CommandId::quit),
      session_row("reset", 1, serve_reset, before_login | never_queued, CommandId::reset),
      also_in_scripts(session_row("select", 2, serve_select, 0, CommandId::select), run_select),
  };
  return rows;
}

}  // namespace piccolo::store
