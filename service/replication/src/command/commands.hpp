#pragma once

// The commands of `run_main`. Each returns its exit code, and throws `UsageError` for a wrong
// command line and std::runtime_error for other failures.

#include <sys/types.h>

#include <functional>

#include "command/arguments.hpp"
#include "piccolo/consensus/detail/backup_guard.hpp"
#include "piccolo/core/logger.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::replication::detail {

inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_unknown_outcome = 3;

inline constexpr mode_t only_for_owner = 077;  // as a umask

// A command or a change of the members may or may not have taken effect.
struct UnknownOutcome : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// serve_command.cpp
int serve_command(const Arguments& arguments, const MachineType& type);
// offline_commands.cpp: `restore`, and `backup --directory`
int restore_command(const Arguments& arguments, const MachineType& type);
int backup_directory_command(const Arguments& arguments, const MachineType& type);
// client_commands.cpp: all others
int client_command(const Arguments& arguments, const MachineType& type);

// run_main.cpp
// Reads the files that --cacert, --cert and --key name. It is null without TLS.
std::function<tls::Identity()> identity_reader(const Arguments& arguments);
// For `backup`. Throws `consensus::BadPath` if no backup may replace the file of --output.
consensus::BackupGuard guard_of_output(const Arguments& arguments, const MachineType& type);
LogLevel log_level_of(const Arguments& arguments, LogLevel fallback);

}  // namespace piccolo::replication::detail
