#include "clients/session.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

constexpr const char* wrong_password =
    "WRONGPASS invalid username-password pair or user is disabled.";
constexpr const char* bad_name =
    "ERR Client names cannot contain spaces, newlines or special characters.";
constexpr const char* needs_login = "NOAUTH Authentication required.";
constexpr const char* no_transactions =
    "ERR MULTI is not supported: the store has no transactions. No command is executed until EXEC "
    "or DISCARD.";
constexpr const char* in_transaction =
    "ERR not executed, because MULTI was refused. Send DISCARD, then the commands without MULTI.";

bool is_allowed_before_login(const Command* command) noexcept {
  if (command == nullptr) return false;
  return command->id == CommandId::auth || command->id == CommandId::hello ||
         command->id == CommandId::quit || command->id == CommandId::reset;
}

// Takes the same time wherever the texts differ, so that nobody can guess the secret bit by bit.
bool is_secret(std::string_view guess, std::string_view secret) noexcept {
  std::size_t difference = guess.size() ^ secret.size();
  for (std::size_t index = 0; index < guess.size() && !secret.empty(); ++index) {
    difference |= static_cast<unsigned char>(guess[index] ^ secret[index % secret.size()]);
  }
  return difference == 0;
}

bool is_name(std::string_view name) noexcept {
  return std::ranges::all_of(name, [](char letter) { return letter >= '!' && letter <= '~'; });
}

void ping(const RequestParser& request, Reply& reply) {
  if (request.size() > 2) return reply.error(wrong_arity("ping"));
  if (request.size() == 2) return reply.bulk(request[1]);
  reply.simple("PONG");
}

void select(std::string_view database, Reply& reply) {
  std::int64_t number = 0;
  if (!parse_integer(database, number)) return reply.error(not_an_integer);
  if (number != 0) return reply.error("ERR DB index is out of range");
  reply.ok();
}

void reply_greeting(Reply& reply, std::uint64_t id) {
  reply.map(7);
  // Clients take from this how to speak, so it names what the store is compatible with.
  reply.bulk("server");
  reply.bulk("redis");
  reply.bulk("version");
  reply.bulk("7.0.0");
  reply.bulk("proto");
  reply.integer(reply.protocol());
  reply.bulk("id");
  reply.integer(static_cast<std::int64_t>(id));
  reply.bulk("mode");
  reply.bulk("standalone");
  reply.bulk("role");
  reply.bulk("master");
  reply.bulk("modules");
  reply.array(0);
}

}  // namespace

const Command* Session::admit(const RequestParser& request, Reply& reply) {
  if (refuse_transaction(request, reply)) return nullptr;
  if (!is_authenticated_ && !is_allowed_before_login(find_command(request[0]))) {
    reply.error(needs_login);
    return nullptr;
  }
  return check_request(request, reply);
}

// Answers MULTI and everything up to its end. Returns false for other requests, and for QUIT and
// RESET, which also end a transaction in Redis.
bool Session::refuse_transaction(const RequestParser& request, Reply& reply) {
  const std::string_view name = request[0];
  if (is_word(name, "multi")) {
    is_in_transaction_ = true;
    reply.error(is_authenticated_ ? no_transactions : needs_login);
    return true;
  }
  if (!is_in_transaction_ || is_word(name, "quit") || is_word(name, "reset")) return false;
  if (is_word(name, "exec")) {
    is_in_transaction_ = false;
    reply.error("EXECABORT Transaction discarded because of previous errors.");
  } else if (is_word(name, "discard") && request.size() == 1) {
    is_in_transaction_ = false;
    reply.ok();
  } else {
    reply.error(in_transaction);
  }
  return true;
}

void Session::execute(const Command& command, const RequestParser& request, std::string& replies) {
  Reply reply(replies, protocol_);
  switch (command.id) {
    case CommandId::ping:
      return ping(request, reply);
    case CommandId::echo:
      return reply.bulk(request[1]);
    case CommandId::select:
      return select(request[1], reply);
    case CommandId::auth:
      return authenticate(request, reply);
    case CommandId::hello:
      return greet(request, replies);
    case CommandId::client:
      return client(request, reply);
    case CommandId::command:
      return describe_commands(request, reply);
    case CommandId::config:
      return describe_settings(request, reply);
    case CommandId::quit:
      end();
      return reply.ok();
    default:  // RESET
      *this = Session(password_, id_);
      return reply.simple("RESET");
  }
}

bool Session::log_in(std::string_view user, std::string_view password) noexcept {
  const bool is_right = password_.empty() || is_secret(password, password_);
  if (user != "default" || !is_right) return false;
  is_authenticated_ = true;
  return true;
}

// AUTH [user] password
void Session::authenticate(const RequestParser& request, Reply& reply) {
  if (request.size() > 3) return reply.error("ERR syntax error");
  if (request.size() == 2 && password_.empty()) {
    return reply.error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  const std::string_view user = request.size() == 3 ? request[1] : "default";
  if (!log_in(user, request[request.size() - 1])) return reply.error(wrong_password);
  reply.ok();
}

// HELLO [protocol [AUTH user password] [SETNAME name]]
void Session::greet(const RequestParser& request, std::string& replies) {
  Reply error(replies, protocol_);
  std::int64_t protocol = protocol_;
  if (request.size() > 1) {
    if (!parse_integer(request[1], protocol)) {
      return error.error("ERR Protocol version is not an integer or out of range");
    }
    if (protocol != 2 && protocol != 3) return error.error("NOPROTO unsupported protocol version");
  }
  std::string_view name = name_;
  for (std::size_t index = 2; index < request.size(); ++index) {
    const std::size_t more = request.size() - index - 1;
    if (is_word(request[index], "auth") && more >= 2) {
      if (!log_in(request[index + 1], request[index + 2])) return error.error(wrong_password);
      index += 2;
    } else if (is_word(request[index], "setname") && more >= 1) {
      name = request[++index];
      if (!is_name(name)) return error.error(bad_name);
    } else {
      return error.error(fmt::format("ERR Syntax error in HELLO option '{}'", request[index]));
    }
  }
  if (!is_authenticated_) {
    return error.error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "<proto> AUTH <user> <pass> option can be used to authenticate the client and select the "
        "RESP protocol version at the same time");
  }
  name_ = std::string(name);
  protocol_ = static_cast<int>(protocol);
  Reply reply(replies, protocol_);
  reply_greeting(reply, id_);
}

void Session::client(const RequestParser& request, Reply& reply) {
  const std::string_view what = request[1];
  const std::size_t arguments = request.size();
  if (is_word(what, "id")) {
    if (arguments != 2) return reply.error(wrong_arity("client|id"));
    reply.integer(static_cast<std::int64_t>(id_));
  } else if (is_word(what, "getname")) {
    if (arguments != 2) return reply.error(wrong_arity("client|getname"));
    if (name_.empty()) return reply.null();
    reply.bulk(name_);
  } else if (is_word(what, "setname")) {
    if (arguments != 3) return reply.error(wrong_arity("client|setname"));
    if (!is_name(request[2])) return reply.error(bad_name);
    name_ = std::string(request[2]);
    reply.ok();
  } else if (is_word(what, "setinfo")) {
    if (arguments != 4) return reply.error(wrong_arity("client|setinfo"));
    reply.ok();  // the name and the version of the client's library, which nobody asks for
  } else {
    reply.error(unknown_subcommand(what, "CLIENT"));
  }
}

}  // namespace piccolo::store
