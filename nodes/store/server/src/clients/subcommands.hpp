#pragma once

// CLIENT, COMMAND, CONFIG and PUBSUB: what libraries and tools ask about the server. SENTINEL and
// CLUSTER are in discovery.hpp.

#include <string_view>

#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

struct Subcommand {
  std::string_view command;
  std::string_view name;
  int arity;
  void (*serve)(SessionCall&);
};

// For these commands, checks the name of the subcommand and its number of arguments. Returns false
// after it has appended the error.
bool check_subcommand(const Command& command, const RequestParser& request, Reply& reply);
void serve_subcommand(SessionCall& call);

// Why a client cannot have this name, or null.
const char* client_name_error(std::string_view name) noexcept;

}  // namespace piccolo::store
