#pragma once

// A journal with one primary and some backups. The primary seals each text with an expensive
// digest, stores it once, and confirms it when a backup has it too: docs/start/journal.md.

#include "piccolo/rpc/rpc.hpp"
#include "piccolo/tls/tls.hpp"

struct Submit {
  static constexpr std::string_view name = "Submit";
  using Reply = std::uint64_t;  // the number of its record
  std::uint64_t id = 0;         // a retry has the same
  std::string text;
  auto fields() { return std::tie(id, text); }
};

struct Settings {
  piccolo::Endpoint rpc = {}, http = {};
  std::vector<piccolo::HostPort> backups;          // empty on a backup
  std::optional<piccolo::tls::Identity> identity;  // none: no TLS
  // For tests: this record is durable.
  std::function<void(std::uint64_t number, std::uint64_t id)> stored = [](auto, auto) {};
};

using Count = std::function<std::uint64_t()>;
// These run until they are canceled.
piccolo::Task<void> run_journal(piccolo::Env& env, const Settings& settings);
piccolo::Task<void> serve_pages(piccolo::Env& env, piccolo::Endpoint local, const Count& records);
