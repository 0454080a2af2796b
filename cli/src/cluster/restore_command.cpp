#include "cluster/restore_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include "cluster/survivor.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"
#include "settings/private_directory.hpp"

namespace piccolo::cli {
namespace {

namespace fs = std::filesystem;

struct RestoreOptions {
  std::string file;
  NodeOptions node;
  bool allows_repeats = false;
};

std::string explain(const std::error_code& why) {
  if (why == Errc::damaged_data) {
    return "is not a backup, or is damaged or incomplete; use a file written by `piccolo backup`";
  }
  if (why == Errc::unknown_version) {
    return "was written by a newer version of Piccolo; use that version, or a newer one";
  }
  return fmt::format("cannot be restored: {}", error_name(why));
}

Task<void> restore(Env& env, std::string address, bool allows_repeats, std::string* complaint) {
  store::ServerFiles files(env);
  if (!allows_repeats) {
    const Result<std::string> checked = co_await files.check_clock_for_restore();
    *complaint = checked ? *checked : explain(checked.error());
    if (!complaint->empty()) co_return;
  }
  const auto done = co_await files.restore(std::move(address));
  if (!done) *complaint = explain(done.error());
}

// Returns why the backup was not restored, or an empty text.
std::string restore_into(const fs::path& folder, const RestoreOptions& options,
                         const std::string& address, std::string& report) {
  RealOptions real;
  real.log_level = LogLevel::off;
  real.handle_signals = false;
  real.folder = folder;
  RealWorld world(real);  // locks the folder
  if (std::ranges::any_of(fs::directory_iterator(folder), consensus::is_content)) {
    throw sim::UsageError(fmt::format("`{}` is not empty; use a new directory", folder.string()));
  }
  const std::string not_private = make_private(folder);
  if (!not_private.empty()) fmt::print(stderr, "piccolo restore: {}\n", not_private);
  std::unique_ptr<consensus::SurvivorBackup> survivor;
  if (fs::is_directory(options.file)) {
    survivor = back_up_survivor(options.file, (folder / "copy-").string());
    survivor->require_not_outvoted();
    report = survivor->report();
  }
  const fs::path copy = folder / store::ServerFiles::backup_path;
  std::error_code error;
  fs::create_directory(copy.parent_path(), error);
  if (!error) fs::copy_file(survivor ? survivor->file() : fs::path(options.file), copy, error);
  survivor.reset();
  if (!error) fs::permissions(copy, fs::perms::owner_read | fs::perms::owner_write, error);
  std::string complaint = error ? explain(error) : "";
  if (complaint.empty()) {
    world.start(
        0, [&](Env& env) { return restore(env, address, options.allows_repeats, &complaint); });
    world.run();
  }
  if (complaint.empty()) {
    const Result<void> given = consensus::give_to_owner(folder);
    if (!given) complaint = explain(given.error());
  }
  if (!complaint.empty()) consensus::remove_content(folder);
  return complaint;
}

int run_restore_command(const RestoreOptions& options) {
  const NodeConfig config = load_settings(options.node).config;
  const std::string& folder = config.store.folder;
  if (folder.empty()) throw sim::UsageError("missing data directory; add --directory DIR");
  std::error_code error;
  if (fs::is_directory(options.file, error)) {
    consensus::require_outside(folder, options.file, "--directory", consensus::Terms());
  } else if (!fs::is_regular_file(options.file, error)) {
    throw sim::UsageError(
        fmt::format("no such file: {}; use a file written by `piccolo backup`", options.file));
  }
  const HostPort address(config.discovery.bind_host, config.discovery.bind_port);
  if (const auto numeric = Address::parse(address.host); numeric && numeric->is_unspecified()) {
    throw sim::UsageError(fmt::format(
        "other members cannot connect to {}; give the address of this machine with --bind-host",
        address));
  }
  std::string complaint;
  std::string report;
  try {
    complaint = restore_into(folder, options, address.to_string(), report);
  } catch (const std::system_error& failed) {
    const bool is_in_use = failed.code() == Errc::folder_in_use;
    throw sim::UsageError(fmt::format("{}; {}name a new directory with --directory", failed.what(),
                                      is_in_use ? "stop the member that uses it, and " : ""));
  }
  if (!complaint.empty()) throw sim::UsageError(fmt::format("{} {}", options.file, complaint));
  fmt::print("{}", report);
  fmt::print(
      "`{}` now holds a new store with one member, {}. Start it with this directory, and with all "
      "future members in `hosts`. Then add the others with `piccolo member add`. Do not restore "
      "on them as well: that would create separate stores\n",
      folder, address);
  return sim::exit_passed;
}

}  // namespace

void add_restore_command(args::Command& app, int& exit_code) {
  args::Command* const command =
      app.add_subcommand("restore", "Create a single-member store from a backup");
  const auto options = std::make_shared<RestoreOptions>();
  const auto add = [&](const char* names, auto& value, const char* what, const char* type) {
    return command->add_option(names, value, what)->type_name(type);
  };
  add("FILE", options->file, "Backup file, or the data directory of a stopped member", "FILE")
      ->required();
  add("-c,--config", options->node.config_file, "Configuration file of the new node", "FILE")
      ->default_str(default_config_file);
  add("--directory", options->node.folder, "Data directory, empty or new; overrides the file",
      "DIR")
      ->default_str("none")
      ->check(check_folder);
  add("--bind-host", options->node.bind_host, "Peer address of the new member; overrides the file",
      "HOST")
      ->default_str("127.0.0.1")
      ->check(check_host);
  add("--bind-port", options->node.bind_port, "Peer port of the new member; overrides the file",
      "PORT")
      ->default_str("19919")
      ->check(check_port);
  command->add_flag("--allow-repeated-numbers", options->allows_repeats,
                    "Restore even if the clock cannot ensure new fencing numbers");
  command->add_old_option("--folder", "--directory");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback(
      [options, &exit_code] { exit_code = run_with_paths(&run_restore_command, *options); });
}

}  // namespace piccolo::cli
