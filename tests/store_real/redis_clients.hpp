#pragma once

// The clients of the Redis project. They block, so each needs its own thread. Neither repeats a
// command. Failures are returned as the errors of the store: TRYAGAIN if the command was not sent,
// and UNKNOWN if there was no reply.

#include <functional>
#include <string>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store_real {

// Sends a command of letters, digits and spaces, whose reply is not an array.
using RedisClient = std::function<store::ReplyValue(const std::string& command)>;

// Keeps its connection until it fails. Blocks SIGPIPE for the calling thread.
RedisClient hiredis(Endpoint node);
// Starts the program for each command.
RedisClient redis_cli(Endpoint node);

}  // namespace piccolo::store_real
