// MULTI, EXEC, DISCARD, WATCH and UNWATCH.

#include "clients/transaction.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "clients/session.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

constexpr std::size_t bytes_per_watched_key = 100;  // its token, and a node of the map

std::string transaction_too_long(std::size_t bytes_max) {
  return fmt::format("ERR a transaction has at most {} bytes, including its watched keys",
                     bytes_max);
}

void serve_multi(SessionCall& call) {
  if (std::exchange(call.session.transaction.is_open, true)) {
    return call.reply().error("ERR MULTI calls can not be nested");
  }
  call.reply().ok();
}

void serve_discard(SessionCall& call) {
  if (!call.session.transaction.is_open) return call.reply().error("ERR DISCARD without MULTI");
  call.session.transaction.discard();
  call.reply().ok();
}

void serve_unwatch(SessionCall& call) {
  call.session.transaction.discard();
  call.reply().ok();
}

void ask_for_tokens(SessionCall& call) {
  Transaction& transaction = call.session.transaction;
  const std::size_t bytes_max = call.session.context.options.limits.bytes;
  std::vector<std::string_view> words{"_WATCH"};
  std::size_t bytes = transaction.bytes;
  std::size_t keys = transaction.watched.size();
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    words.push_back(call.request[index]);
    if (transaction.watched.contains(words.back())) continue;
    bytes += words.back().size() + bytes_per_watched_key;
    ++keys;
  }
  if (bytes <= bytes_max && keys <= Transaction::watched_max) {
    return append_request(call.errand.request, words);
  }
  transaction.has_lost_watch = true;
  call.reply().error(bytes > bytes_max ? transaction_too_long(bytes_max)
                                       : fmt::format("ERR a connection watches at most {} keys",
                                                     Transaction::watched_max));
}

void serve_watch(SessionCall& call) {
  Transaction& transaction = call.session.transaction;
  if (transaction.is_open) return call.reply().error("ERR WATCH inside MULTI is not allowed");
  if (!call.errand.is_done) return ask_for_tokens(call);
  ReplyValue tokens;
  const auto parsed = parse_reply(call.errand.answer, tokens);
  if (!parsed || tokens.items.size() + 1 != call.request.size()) {
    transaction.has_lost_watch = true;
    return call.reply().encoded(call.errand.answer);
  }
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    const std::string_view key = call.request[index];
    const bool is_new = transaction.watched.emplace(key, tokens.items[index - 1].integer).second;
    if (is_new) transaction.bytes += key.size() + bytes_per_watched_key;
  }
  call.reply().ok();
}

void ask_to_execute(const Transaction& transaction, Errand& errand) {
  errand.access = transaction.writes ? Access::write : Access::read;
  errand.catches_up = transaction.subscribes;
  Reply request(errand.request);
  request.array(3 + 2 * transaction.watched.size());
  request.bulk(transaction.writes ? "_EXEC" : "_EXECRO");
  request.bulk(fmt::format_int(transaction.watched.size()).c_str());
  for (const auto& [key, token] : transaction.watched) {
    request.bulk(key);
    request.bulk(fmt::format_int(token).c_str());
  }
  request.bulk(transaction.requests);
}

// Executes the connection's own commands, and puts their replies between those of the database.
void reply_to_transaction(const Transaction& transaction, SessionCall& call) {
  std::string answer = std::exchange(call.errand.answer, {});
  if (!answer.starts_with('*') || answer.starts_with("*-1")) return call.reply().encoded(answer);
  const std::size_t header_size = answer.find('\n') + 1;
  put_receivers(call.errand.receivers, answer, header_size);
  std::string_view rest = std::string_view(answer).substr(header_size);
  call.reply().array(transaction.count + transaction.connection_commands.size());
  std::size_t passed = 0;
  RequestParser request;
  for (const Transaction::ConnectionCommand& each : transaction.connection_commands) {
    for (; passed < each.after; ++passed) call.replies += take_reply(rest);
    std::string_view bytes = each.request;
    if (!take_request(bytes, request)) continue;
    SessionCall nested{call.session, request, call.replies, call.errand};
    find_command(request[0])->serve(nested);
  }
  call.replies += rest;
}

void serve_exec(SessionCall& call) {
  Transaction& transaction = call.session.transaction;
  if (!transaction.is_open) return call.reply().error("ERR EXEC without MULTI");
  if (!call.errand.is_done && !transaction.is_refused && !transaction.has_lost_watch) {
    const Subscriptions& subscriptions = call.session.context.subscriptions;
    if (!subscriptions.empty())
      call.errand.receivers = subscriptions.receivers_of(transaction.requests);
    return ask_to_execute(transaction, call.errand);
  }
  const Transaction ended = std::move(transaction);
  call.session.transaction.discard();
  if (ended.is_refused) {
    return call.reply().error("EXECABORT Transaction discarded because of previous errors.");
  }
  if (ended.has_lost_watch) return call.reply().null_array();
  reply_to_transaction(ended, call);
}

}  // namespace

void Transaction::queue(const Command& command, const RequestParser& request, std::size_t bytes_max,
                        Reply& reply) {
  const bool is_for_connection = command.access == Access::connection;
  std::string error;
  if (command.has(command_flag::not_in_multi)) {
    error = "ERR Command not allowed inside a transaction";
  } else if (bytes + request.encoded().size() > bytes_max) {
    error = transaction_too_long(bytes_max);
  } else if (count == commands_max) {
    error = fmt::format("ERR a transaction has at most {} commands", commands_max);
  } else if (is_for_connection && connection_commands.size() == connection_commands_max) {
    error = fmt::format("ERR a transaction has at most {} commands that concern the connection",
                        connection_commands_max);
  }
  if (!error.empty()) {
    refuse();
    return reply.error(error);
  }
  reply.simple("QUEUED");
  if (is_refused) return;
  bytes += request.encoded().size();
  if (is_for_connection) {
    connection_commands.push_back({count, std::string(request.encoded())});
    subscribes = subscribes || command.name.ends_with("subscribe");
  } else {
    requests += request.encoded();
    ++count;
    writes = writes || command.access == Access::write;
  }
}

void Transaction::refuse() {
  if (!is_open) return;
  discard();
  is_open = true;
  is_refused = true;
}

void Transaction::discard() {
  *this = Transaction();
  requests.shrink_to_fit();
}

std::span<const Command> multi_commands() noexcept {
  using command_flag::never_queued;
  static constexpr std::array rows{
      session_row("discard", 1, serve_discard, never_queued),
      session_row("exec", 1, serve_exec, never_queued),
      session_row("multi", 1, serve_multi, never_queued),
      session_row("unwatch", 1, serve_unwatch),
      session_row("watch", -2, serve_watch, never_queued),
  };
  return rows;
}

}  // namespace piccolo::store
