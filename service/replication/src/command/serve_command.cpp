// The command `serve`.

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "command/commands.hpp"
#include "command/crash_note.hpp"
#include "member/client_port.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/replication/member.hpp"

namespace piccolo::replication::detail {
namespace {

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
  options.no_tls = arguments.has("no-tls");
  options.leader_timeout = arguments.duration("leader-timeout");
  options.heartbeat = options.leader_timeout / 10;
  options.log_bytes = arguments.size("log-bytes");
  options.request_bytes_max = arguments.size("request-bytes-max");
  options.session_timeout = arguments.duration("session-timeout");
  options.session_bytes_max = arguments.size("session-bytes-max");
  options.compare_interval = arguments.duration("compare-interval");
  if (arguments.has("clients-max")) options.clients_max = arguments.count("clients-max");
  if (arguments.has("administrators")) options.administrators = arguments.names("administrators");
  options.watches_max = arguments.count("watches-max");
  options.hold_versions = arguments.has("hold-versions");
  return options;
}

// If clients took all descriptors, not even `status` could connect. The soft limit rises by itself.
void fit_open_files(MemberOptions& options, Logger& log, bool was_asked_for) {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  // Connections leave the highest 64 free, and the member has files and connections of its own.
  const std::size_t usable = files.rlim_max - std::min<rlim_t>(96, files.rlim_max);
  const std::size_t fitting = usable - std::min(usable, extra_connections(usable));
  if (fitting == 0 || fitting >= options.clients_max) return;
  options.clients_max = fitting;
  log.log(was_asked_for ? LogLevel::warn : LogLevel::info,
          "This member serves at most {} clients, because `ulimit -Hn` is {}", fitting,
          files.rlim_max);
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
  real.slow_task_time = Duration::max();  // the member's own warning names the request
  RealWorld world(real);
  fit_open_files(options, world.env(0).log, arguments.has("clients-max"));
  AnyMember member(world.env(0), type, std::move(options), nullptr);
  const CrashNote crash_note(member.user_calls());
  Result<void> outcome;
  world.start(0, [&](Env&) { return serve_member(&member, &outcome); });
  world.run();
  if (outcome) return 0;
  if (outcome.error() == Errc::tls_required) {
    throw UsageError("other machines can reach this member's ports, which have no TLS. " +
                     tls_advice("pass --cert and --key", "add --no-tls"));
  }
  throw std::runtime_error("the member has stopped: " + error_name(outcome.error()));
}

}  // namespace piccolo::replication::detail
