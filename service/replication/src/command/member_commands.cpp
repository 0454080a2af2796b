// The commands that use a member's directory: `serve` and `restore`.

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "command/commands.hpp"
#include "member/restore.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/replication/member.hpp"

namespace piccolo::replication::detail {
namespace {

namespace fs = std::filesystem;

constexpr mode_t only_for_owner = 077;

MemberOptions member_options(const Arguments& arguments) {
  MemberOptions options;
  options.address = arguments.address("address");
  options.client_port = arguments.port("client-port");
  options.members = arguments.addresses("members");
  if (arguments.has("listen-host")) options.listen_host = arguments.text("listen-host");
  if (arguments.has("metrics")) {
    const Result<Endpoint> metrics = Endpoint::parse(arguments.text("metrics"));
    if (!metrics)
      throw UsageError("--metrics needs an IP address and a port, such as 127.0.0.1:9100");
    options.metrics = *metrics;
  }
  options.read_identity = identity_reader(arguments);
  options.leader_timeout = arguments.duration("leader-timeout");
  options.heartbeat = options.leader_timeout / 10;
  options.log_bytes = arguments.size("log-bytes");
  options.request_bytes_max = arguments.size("request-bytes-max");
  options.session_timeout = arguments.duration("session-timeout");
  return options;
}

// Turns the names of `MemberOptions` in a message, such as `client_port`, into those of the flags.
std::string with_flags(std::string_view message) {
  std::string text;
  bool is_name = false;
  for (const char letter : message) {
    if (letter != '`') {
      text += is_name && letter == '_' ? '-' : letter;
    } else if (!std::exchange(is_name, !is_name)) {
      text += "--";
    }
  }
  return text;
}

Task<void> serve_member(AnyMember* member, Result<void>* outcome) {
  *outcome = co_await member->run();
}

Task<void> restore_member(Env& env, std::string application, std::string address, State* state,
                          std::string* complaint) {
  *complaint = co_await restore_backup(env, std::move(application), std::move(address), state);
}

// A new file system has `lost+found`.
bool is_content(const fs::directory_entry& entry) {
  return entry.path().filename() != "lost+found";
}

}  // namespace

int serve_command(const Arguments& arguments, const MachineType& type) {
  MemberOptions options = member_options(arguments);
  try {
    check_options(options);
  } catch (const std::invalid_argument& error) {
    throw UsageError(with_flags(error.what()));
  }
  ::umask(only_for_owner);
  RealOptions real;
  real.name = type.name;
  real.log_level = log_level_of(arguments, LogLevel::info);
  real.directory = arguments.text("directory");
  real.slow_task_time = options.leader_timeout / 2;
  RealWorld world(real);
  AnyMember member(world.env(0), type, std::move(options), nullptr);
  Result<void> outcome;
  world.start(0, [&](Env&) { return serve_member(&member, &outcome); });
  world.run();
  if (outcome) return 0;
  throw std::runtime_error("the member has stopped: " + error_name(outcome.error()));
}

int restore_command(const Arguments& arguments, const MachineType& type) {
  const std::string& file = arguments.operands().front();
  const fs::path directory = arguments.text("directory");
  const HostPort address = arguments.address("address");
  if (const Result<Address> numeric = Address::parse(address.host);
      numeric && numeric->is_unspecified())
    throw UsageError(
        "other members cannot connect to this --address; give the machine's own address");
  std::error_code error;
  if (!fs::is_regular_file(file, error))
    throw UsageError(fmt::format("`{}` is not a file; use one that `backup` has written", file));
  ::umask(only_for_owner);
  RealOptions real;
  real.log_level = LogLevel::off;
  real.directory = directory;
  RealWorld world(real);  // locks the directory
  if (std::ranges::any_of(fs::directory_iterator(directory), is_content))
    throw UsageError(fmt::format("`{}` is not empty; use a new directory", directory.string()));

  const fs::path copy = directory / store::ServerFiles::backup_path;
  fs::create_directory(copy.parent_path(), error);
  if (!error) fs::copy_file(file, copy, error);
  State state(std::make_shared<const MachineType>(type));
  std::string complaint =
      error ? "cannot be copied: " + error.message() : "was not restored, because of a signal";
  if (!error) {
    world.start(0, [&](Env& env) {
      return restore_member(env, std::string(type.name), address.to_string(), &state, &complaint);
    });
    world.run();
  }
  if (!complaint.empty()) {
    for (const fs::directory_entry& entry : fs::directory_iterator(directory)) {
      if (is_content(entry)) fs::remove_all(entry.path(), error);
    }
    throw std::runtime_error(fmt::format("{} {}", file, complaint));
  }
  fmt::print(
      "`{0}` now holds a new group with one member, {1}, and the state after {2} commands. Start "
      "it "
      "with `--members {1}`, and then add the others with `add-member`. Do not restore on them as "
      "well, because that would create separate groups\n",
      directory.string(), address, state.commands());
  return 0;
}

}  // namespace piccolo::replication::detail
