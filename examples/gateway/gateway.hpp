#pragma once

// A publish/subscribe gateway. Each node takes publications, and follows the feeds of all others.

#include "board.hpp"
#include "piccolo/tls.hpp"

struct Settings {
  piccolo::PeerOptions peers;  // one node in `hosts` is enough, if all know the same one
  std::string own_host;        // by which the others reach this node
  piccolo::Endpoint web;
  std::optional<piccolo::Endpoint> metrics;
  std::function<piccolo::tls::Identity()> read_identity;  // null: no TLS
  Bug bug = Bug::none;
};

// Runs until it is canceled. Throws std::runtime_error if it cannot start.
piccolo::Task<void> run_gateway(piccolo::Env& env, const Settings& settings);
