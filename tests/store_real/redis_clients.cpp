#include "redis_clients.hpp"

#include <fmt/format.h>
#include <hiredis/hiredis.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <memory>
#include <string_view>

#include "cluster.hpp"
#include "piccolo/os/child_process.hpp"

namespace piccolo::store_real {
namespace {

using store::ReplyValue;
using Type = ReplyValue::Type;

// Longer than the time-out of the nodes.
constexpr timeval socket_timeout{request_timeout / std::chrono::seconds(1) + 1, 0};

ReplyValue reply_of(Type type, std::string_view text, std::int64_t integer = 0) {
  ReplyValue reply;
  reply.type = type;
  reply.text = text;
  reply.integer = integer;
  return reply;
}

ReplyValue exchange(redisContext* connection, const std::string& command) {
  const std::unique_ptr<redisReply, decltype(&freeReplyObject)> reply(
      static_cast<redisReply*>(redisCommand(connection, command.c_str())), &freeReplyObject);
  if (!reply) return reply_of(Type::error, "UNKNOWN");
  if (reply->type == REDIS_REPLY_NIL) return reply_of(Type::null, "");
  if (reply->type == REDIS_REPLY_INTEGER) return reply_of(Type::integer, "", reply->integer);
  const std::string_view text(reply->str, reply->len);
  if (reply->type == REDIS_REPLY_STATUS) return reply_of(Type::simple, text);
  return reply_of(reply->type == REDIS_REPLY_STRING ? Type::bulk : Type::error, text);
}

// Null if it failed.
std::shared_ptr<redisContext> log_in(Endpoint node) {
  std::shared_ptr<redisContext> connection(
      redisConnectWithTimeout(node.address.to_string().c_str(), node.port, socket_timeout),
      &redisFree);
  const bool is_open = connection && connection->err == 0 &&
                       redisSetTimeout(connection.get(), socket_timeout) == REDIS_OK &&
                       exchange(connection.get(), fmt::format("AUTH {}", password)).text == "OK";
  return is_open ? connection : nullptr;
}

// What `redis-cli --no-raw` prints.
ReplyValue parse_output(const std::string& line) {
  const std::string rest = line.substr(line.find(' ') + 1);
  if (line == "OK") return reply_of(Type::simple, line);
  if (line == "(nil)") return reply_of(Type::null, "");
  if (line.starts_with('"')) return reply_of(Type::bulk, line.substr(1, line.size() - 2));
  if (line.starts_with("(integer) ")) return reply_of(Type::integer, "", std::stoll(rest));
  if (line.starts_with("(error) ")) return reply_of(Type::error, rest);
  const bool is_refused = line.starts_with("Could not connect") && !line.contains('\n');
  return reply_of(Type::error, (is_refused ? "TRYAGAIN " : "UNKNOWN ") + line);
}

}  // namespace

RedisClient hiredis(Endpoint node) {
  sigset_t broken_pipe{};
  sigaddset(&broken_pipe, SIGPIPE);
  static_cast<void>(::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr));
  return [node, connection = std::shared_ptr<redisContext>()](const std::string& command) mutable {
    if (!connection || connection->err != 0) connection = log_in(node);
    return connection ? exchange(connection.get(), command) : reply_of(Type::error, "TRYAGAIN");
  };
}

RedisClient redis_cli(Endpoint node) {
  return [node](const std::string& command) {
    const std::string line =
        fmt::format("REDISCLI_AUTH={} timeout -s KILL {} redis-cli --no-raw -h {} -p {} {} 2>&1",
                    password, socket_timeout.tv_sec, node.address.to_string(), node.port, command);
    std::string text = os::run({.arguments = {"/bin/sh", "-c", line}}).output;
    if (text.ends_with('\n')) text.pop_back();
    return parse_output(text);
  };
}

}  // namespace piccolo::store_real
