#include "protocol/introspection.hpp"

#include <fmt/format.h>

namespace piccolo::store {
namespace {

std::string_view flag_of(Access access) noexcept {
  switch (access) {
    case Access::read:
      return "readonly";
    case Access::write:
      return "write";
    default:
      return "fast";
  }
}

}  // namespace

// In the form of Redis 2.8, which all clients understand.
void describe_command(const Command& command, Reply& reply) {
  reply.array(6);
  reply.bulk(command.name);
  reply.integer(command.arity);
  reply.array(1);
  reply.simple(flag_of(command.access));
  reply.integer(command.first_key);
  reply.integer(command.last_key);
  reply.integer(command.key_step);
}

std::string wrong_arity(std::string_view command) {
  return fmt::format("ERR wrong number of arguments for '{}' command", command);
}

std::string unknown_subcommand(std::string_view name, std::string_view command) {
  return fmt::format("ERR unknown subcommand '{}'. Try {} HELP.", name.substr(0, 128), command);
}

}  // namespace piccolo::store
