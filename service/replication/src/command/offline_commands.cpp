// The commands that work on directories instead of a running group: `restore`, and `backup
// --directory`.

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <utility>

#include "command/commands.hpp"
#include "member/replica.hpp"
#include "member/restore.hpp"
#include "piccolo/consensus/detail/offline.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/file_replacement.hpp"

namespace piccolo::replication::detail {
namespace {

namespace fs = std::filesystem;

RealOptions quietly_in(const std::string& directory) {
  RealOptions real;
  real.log_level = LogLevel::off;
  real.directory = directory;
  return real;
}

Task<void> salvage_member(Env& env, const MachineType* type, State* state,
                          consensus::Remains* remains, Result<void>* outcome) {
  *outcome = co_await salvage_state(env, std::string(type->name), state, remains);
}

consensus::SurvivorBackup::Salvage salvage_of(const MachineType& type, bool handles_signals) {
  return [&type, handles_signals](const std::string& copy,
                                  consensus::Remains& remains) -> Result<std::string> {
    State state(std::make_shared<const MachineType>(type));
    Result<void> outcome = failure(std::errc::operation_canceled);
    RealOptions real = quietly_in(copy);
    real.handle_signals = handles_signals;
    RealWorld world(real);
    world.start(0,
                [&](Env& env) { return salvage_member(env, &type, &state, &remains, &outcome); });
    world.run();
    if (!outcome) return failure(outcome.error());
    return fmt::format("the state after {} commands", state.commands());
  };
}

// One run of `restore`.
struct Restoration {
  Task<void> run(Env& env) {
    complaint = co_await restore_backup(env, application, address.to_string(), numbering, &state,
                                        &last_index);
  }
  void print_result(const fs::path& directory) const;

  std::string application;
  HostPort address;
  NumberingOptions numbering;
  State state;
  std::uint64_t last_index = 0;
  std::string complaint = "was not restored, because of a signal";
};

void Restoration::print_result(const fs::path& directory) const {
  fmt::print(
      "`{0}` now holds a new group with one member, {1}, and the state after {2} commands. Start "
      "it with all future members in `--members`, and then add the others with `member add`. Do "
      "not restore on them as well, because that would create separate groups\n",
      directory.string(), address, state.commands());
  if (numbering.keeps_numbering) {
    fmt::print(
        "`Context::index` continues after {}, so it repeats the numbers that were given out after "
        "the backup. The group has format {}{}\n",
        last_index, state.format(),
        state.format() < newest_format ? ", and only keeps it with --hold-versions" : "");
  } else {
    fmt::print("`Context::index` has jumped to {}, so that no number repeats{}\n", last_index,
               state.format() < newest_format
                   ? ". That needs format 2, which a program of Piccolo 0.6.0 cannot open; "
                     "--keep-numbering keeps the format"
                   : "");
  }
}

}  // namespace

int restore_command(const Arguments& arguments, const MachineType& type) {
  const std::string& source = arguments.operands().front();
  const fs::path directory = arguments.text("directory");
  const HostPort address = arguments.address("address");
  if (const Result<Address> numeric = Address::parse(address.host);
      numeric && numeric->is_unspecified())
    throw UsageError(
        "other members cannot connect to this --address; give the machine's own address");
  std::error_code error;
  const bool is_survivor = fs::is_directory(source, error);
  if (is_survivor) {
    consensus::require_outside(directory, source, "--directory", terms_for(type.name));
  } else if (!fs::is_regular_file(source, error)) {
    throw UsageError(fmt::format(
        "`{}` is not a file; use one that `backup` has written, or a stopped member's directory",
        source));
  }
  ::umask(only_for_owner);
  RealWorld world(quietly_in(directory));  // locks the directory
  if (std::ranges::any_of(fs::directory_iterator(directory), consensus::is_content))
    throw UsageError(fmt::format("`{}` is not empty; use a new directory", directory.string()));

  std::optional<consensus::SurvivorBackup> survivor;
  if (is_survivor)
    survivor.emplace(source, directory / "copy-", terms_for(type.name), salvage_of(type, false));
  if (survivor) survivor->require_not_outvoted();
  const std::string report = survivor ? survivor->report() : "";
  const fs::path copy = directory / store::ServerFiles::backup_path;
  fs::create_directory(copy.parent_path(), error);
  if (!error) fs::copy_file(survivor ? survivor->file() : fs::path(source), copy, error);
  survivor.reset();
  const NumberingOptions numbering{.keeps_numbering = arguments.has("keep-numbering"),
                                   .allows_repeats = arguments.has("allow-repeated-numbers")};
  Restoration restoration{std::string(type.name), address, numbering,
                          State(std::make_shared<const MachineType>(type))};
  if (error) {
    restoration.complaint = "cannot be copied: " + error.message();
  } else {
    world.start(0, [&restoration](Env& env) { return restoration.run(env); });
    world.run();
  }
  if (!restoration.complaint.empty()) {
    consensus::remove_content(directory);
    throw std::runtime_error(fmt::format("{} {}", source, restoration.complaint));
  }
  // In a container, root may lack that capability, and the member may run as root too.
  if (const Result<void> given = consensus::give_to_owner(directory); !given) {
    fmt::print(stderr,
               "warning: the files cannot be given to the owner of `{}`: {}; if the member runs as "
               "that user, change their owner first\n",
               directory.string(), given.error().message());
  }
  fmt::print("{}", report);
  restoration.print_result(directory);
  return 0;
}

int backup_directory_command(const Arguments& arguments, const MachineType& type) {
  const std::string& path = arguments.text("output");
  const std::string& directory = arguments.text("directory");
  consensus::require_outside(path, directory, "--output", terms_for(type.name));
  consensus::require_outside_of_members(path, "--output");
  const consensus::BackupGuard guard = guard_of_output(arguments, type);
  os::FileReplacement file(path, {.mode = 0600});
  const std::string scratch =
      file.is_direct() ? (fs::temp_directory_path() / "copy-").string() : path + ".copy-";
  const consensus::SurvivorBackup survivor(directory, scratch, terms_for(type.name),
                                           salvage_of(type, true));
  std::ifstream from(survivor.file(), std::ios::binary);
  std::uint64_t bytes = 0;
  for (std::string part(std::size_t{1} << 20U, ' '); from;) {
    from.read(part.data(), std::ssize(part));
    const auto size = static_cast<std::size_t>(from.gcount());
    file.write(std::string_view(part).substr(0, size));
    bytes += size;
  }
  if (!from.eof())
    throw std::runtime_error(fmt::format("cannot read {}", survivor.file().string()));
  if (!file.is_direct()) guard.require_replaceable(/*is_disputed=*/true);
  file.commit();
  fmt::print(file.is_direct() ? stderr : stdout, "{}wrote {} bytes to {}\n", survivor.report(),
             bytes, path);
  return 0;
}

}  // namespace piccolo::replication::detail
