#pragma once

// A journal with one primary and some backups. The primary seals each text with an expensive
// digest, stores it once, and confirms it when a backup has it too: docs/start/journal.md.

#include "piccolo/tls.hpp"
#include "records.hpp"

struct Submit {
  static constexpr std::string_view name = "Submit";
  using Reply = std::uint64_t;  // the number of its record
  std::uint64_t id = 0;         // a retry has the same
  std::string text;
  auto fields() { return std::tie(id, text); }
};

struct Settings {
  bool is_primary = false;
  piccolo::PeerOptions peers;
  std::optional<piccolo::Endpoint> metrics;
  std::function<piccolo::tls::Identity()> read_identity;  // null: no TLS
  Records::Observer stored;                               // for tests
};

// Runs until it is canceled. Throws std::runtime_error if it cannot start.
piccolo::Task<void> run_journal(piccolo::Env& env, const Settings& settings);
