#include "piccolo/replication/run_main.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <utility>

#include "command/commands.hpp"
#include "member/replica.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/offline.hpp"
#include "piccolo/net_real/real_world.hpp"

namespace piccolo::replication::detail {

std::function<tls::Identity()> identity_reader(const Arguments& arguments) {
  if (!arguments.has("cert")) return nullptr;
  return [authority = arguments.text("cacert"), certificate = arguments.text("cert"),
          key = arguments.text("key")] { return tls::read_identity(authority, certificate, key); };
}

consensus::BackupGuard guard_of_output(const Arguments& arguments, const MachineType& type) {
  consensus::BackupGuard::Options options{.is_forced = arguments.has("force"),
                                          .is_offline = arguments.has("directory"),
                                          .terms = terms_for(type.name)};
  for (const std::string_view option : {"cacert", "cert", "key"}) {
    if (arguments.has(option)) options.inputs.push_back(arguments.text(option));
  }
  return {arguments.text("output"), std::move(options)};
}

LogLevel log_level_of(const Arguments& arguments, LogLevel fallback) {
  if (!arguments.has("log-level")) return fallback;
  if (const std::optional<LogLevel> level = parse_log_level(arguments.text("log-level")))
    return *level;
  throw UsageError(fmt::format("--log-level: `{}` is none of debug, info, warn, error and off",
                               printable(arguments.text("log-level"))));
}

int run_any_main(int argc, char** argv, const MachineType& type) {
  hold_signals();
  const std::string program =
      argc > 0 ? std::filesystem::path(argv[0]).filename().string() : std::string(type.name);
  try {
    const Arguments arguments({argv + std::min(argc, 1), argv + argc});
    int code = 0;
    if (arguments.wants_help()) {
      fmt::print("{}", help_text(program, arguments.command(), type));
    } else if (arguments.command() == "serve") {
      code = serve_command(arguments, type);
    } else if (arguments.command() == "restore") {
      code = restore_command(arguments, type);
    } else if (arguments.command() == "backup" && arguments.has("directory")) {
      code = backup_directory_command(arguments, type);
    } else {
      code = client_command(arguments, type);
    }
    if ((std::fflush(stdout) == 0 && std::ferror(stdout) == 0) || code != 0) return code;
    fmt::print(stderr, "{}: the command has succeeded, but its output could not be written\n",
               program);
    return exit_unknown_outcome;
  } catch (const UsageError& error) {
    fmt::print(stderr, "{}: {}\n", program, error.what());
    return exit_usage;
  } catch (const consensus::BadPath& error) {
    fmt::print(stderr, "{}: {}\n", program, error.what());
    return exit_usage;
  } catch (const UnknownOutcome& error) {
    fmt::print(stderr, "{}: {}\n", program, error.what());
    return exit_unknown_outcome;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}: {}\n", program, error.what());
    return exit_failed;
  }
}

}  // namespace piccolo::replication::detail
