#include "cluster/store_access.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "piccolo/config/text_input.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"
#include "settings/small_file.hpp"
#include "settings/tls_files.hpp"

namespace piccolo::cli {
namespace {

// As for redis-cli.
constexpr const char* password_variable = "REDISCLI_AUTH";

RealOptions quiet_client() {
  RealOptions real;
  real.log_level = LogLevel::off;
  real.handle_signals = false;
  return real;
}

std::string password_from(const StoreOptions& options, const StoreConfig& store) {
  if (options.password_file) {
    const std::string& path = *options.password_file;
    const auto bytes = read_small_file(path, "use a readable file with --password-file");
    if (!bytes) {
      throw sim::UsageError(
          fmt::format("--password-file: no such file: {}; its first line is the password", path));
    }
    const auto text = clean_text(*bytes);
    if (!text) throw sim::UsageError(fmt::format("--password-file: {}: {}", path, text.error()));
    return text->substr(0, text->find('\n'));
  }
  const char* const variable = std::getenv(password_variable);  // NOLINT(concurrency-mt-unsafe)
  return variable != nullptr ? variable : store.password;
}

// The options override the node's own files.
TlsConfig tls_from(const StoreOptions& options, const TlsConfig& node) {
  TlsConfig tls;
  const bool is_asked = options.tls || options.authority || options.certificate || options.key;
  if (!is_asked && node.clients != TlsUse::required) return tls;
  tls.clients = TlsUse::required;
  tls.authority = options.authority.value_or(node.authority);
  if (tls.authority.empty()) {
    throw sim::UsageError("TLS needs the store's CA certificate; add --cacert FILE");
  }
  if (options.certificate || options.key) {
    tls.certificate = options.certificate.value_or("");
    tls.key = options.key.value_or("");
    if (tls.certificate.empty() || tls.key.empty()) {
      throw sim::UsageError("a client certificate has two files; give both --cert and --key");
    }
  } else if (node.client_certificates) {
    tls.certificate = node.certificate;
    tls.key = node.key;
  }
  RealWorld world(quiet_client());
  return with_checked_files(world.env(0), tls);
}

// Where this machine reaches the node that has this configuration.
HostPort own_client_address(const StoreConfig& store) {
  const auto address = Address::parse(store.client_host);
  const bool is_any = address && address->is_unspecified();
  return {is_any ? Address::loopback(address->family()).to_string() : store.client_host,
          store.client_port};
}

}  // namespace

StoreOptions in_own_words(StoreOptions options) {
  options.nodes.insert(options.nodes.end(), options.more_nodes.begin(), options.more_nodes.end());
  options.more_nodes.clear();
  if (!options.identity) return options;
  if (options.certificate || options.key)
    throw sim::UsageError("--identity stands for --cert and --key; give either it or those two");
  std::string name = *std::exchange(options.identity, std::nullopt);
  if (name.ends_with(".crt") || name.ends_with(".key")) name.resize(name.size() - 4);
  options.certificate = name + ".crt";
  options.key = name + ".key";
  if (!options.authority)
    options.authority = std::filesystem::path(name).replace_filename("ca.crt").string();
  return options;
}

StoreAccess store_access(const StoreOptions& given) {
  const StoreOptions options = in_own_words(given);
  std::string origin;
  const StoreConfig store = load_config(options.config_file, origin).store;
  StoreAccess access;
  access.login.password = password_from(options, store);
  access.login.tls = tls_from(options, store.tls);
  for (const std::string& node : options.nodes) {
    if (const std::string problem = check_peer(node); !problem.empty())
      throw sim::UsageError("NODE: " + problem);
    access.nodes.push_back(*HostPort::parse(node));
  }
  access.login.typed = access.nodes;
  if (access.nodes.empty()) access.nodes.push_back(own_client_address(store));
  return access;
}

void run_client(const std::function<Task<void>(Env&)>& program) {
  RealWorld world(quiet_client());
  world.start(0, program);
  world.run();
}

void add_store_options(args::Command& command, StoreOptions& options, bool may_begin_with_file) {
  args::Option* const nodes =
      command
          .add_option("NODE", options.nodes,
                      "Client address of any member; the others are discovered from it")
          ->type_name("HOST:PORT")
          ->default_str("from the configuration file");
  if (!may_begin_with_file) nodes->check(check_peer);
  command
      .add_option("-c,--config", options.config_file,
                  "Node configuration to take the client port, password and TLS files from")
      ->type_name("FILE")
      ->default_str(default_config_file);
  command
      .add_option(
          "--password-file", options.password_file,
          fmt::format(
              "File whose first line is the password; otherwise ${} or the configuration file",
              password_variable))
      ->type_name("FILE")
      ->default_str("none");
  command.add_flag("--tls", options.tls, "Use TLS; implied by --cacert, --cert and --key");
  const auto add_file = [&command](const char* name, auto& value, const char* what) {
    command.add_option(name, value, what)->type_name("FILE")->default_str("none");
  };
  add_file("--cacert", options.authority, "CA certificate of the store");
  add_file("--cert", options.certificate, "Client certificate, if the store requires one");
  add_file("--key", options.key, "Private key of the client certificate");
  // These are the words of a replicated service.
  command.add_old_option("--ca", "--cacert");
  // The help omits this group too. An option without a group would have no name in errors.
  const std::string unlisted = command.get_option("--ca")->get_group();
  command.add_option("--to", options.more_nodes, "")
      ->type_name("HOST:PORT")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(check_peer)
      ->group(unlisted);
  command.add_option("--identity", options.identity, "")->type_name("NAME")->group(unlisted);
}

}  // namespace piccolo::cli
