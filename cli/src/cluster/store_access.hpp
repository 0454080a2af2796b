#pragma once

// What the commands have in common that work with a running store, such as `piccolo status`.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

// The options as typed, already checked.
struct StoreOptions {
  std::vector<std::string> nodes;
  std::optional<std::string> config_file;
  std::optional<std::string> password_file;
  bool tls = false;
  std::optional<std::string> authority;
  std::optional<std::string> certificate;
  std::optional<std::string> key;
  std::vector<std::string> more_nodes;  // --to
  std::optional<std::string> identity;
};

// `options` must live as long as the command. With `may_begin_with_file`, `nodes` is not checked.
void add_store_options(args::Command& command, StoreOptions& options,
                       bool may_begin_with_file = false);
// Replaces --to and --identity with the options that they stand for.
StoreOptions in_own_words(StoreOptions options);

// How to get into a node.
struct Login {
  std::string password;  // may be empty
  TlsConfig tls;
  // The certificates of these nodes must name them. Members tell their addresses, not their names.
  std::vector<HostPort> typed;
};

// How to reach a store.
struct StoreAccess {
  std::vector<HostPort> nodes;  // where some of them serve clients; at least one
  Login login;
};

// Throws UsageError.
StoreAccess store_access(const StoreOptions& given);

// Runs a program on the real network until it ends. Signals end the process.
void run_client(const std::function<Task<void>(Env&)>& program);

}  // namespace piccolo::cli
