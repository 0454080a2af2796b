#pragma once

// The WebSocket of clients. A client sends `TOPIC TEXT`, and gets `ok TOPIC TEXT` when that is
// durable. It also gets `is TOPIC TEXT` for the value of each topic, and when that changes.

#include "board.hpp"
#include "piccolo/piccolo.hpp"

piccolo::Task<void> serve_web(piccolo::Env& env, piccolo::Endpoint local,
                              piccolo::ServeOptions options, Board& board);

// A client for the world. It sends `next()` twice a second, unless that is empty.
struct Visitor {
  std::function<std::string()> next;
  std::function<void(const std::string&)> heard;
};

piccolo::Task<piccolo::Result<void>> visit_web(piccolo::Env& env, piccolo::Stream stream,
                                               const Visitor& visitor);
