#include "cluster/survivor.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <system_error>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/store/salvage.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

namespace fs = std::filesystem;

std::error_code errno_code() { return {errno, std::generic_category()}; }

// Holds the lock of a running node meanwhile.
void copy_stopped_member(const fs::path& directory, const fs::path& to) {
  const os::FileDescriptor lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  std::error_code error;
  if (!lock.valid() || ::flock(lock.get(), LOCK_SH | LOCK_NB) != 0) error = errno_code();
  constexpr std::array<std::string_view, 3> names{"log", "snapshots",
                                                  store::ServerFiles::log_end_path};
  for (const std::string_view name : names) {
    if (error || !fs::exists(directory / name, error)) continue;
    if (fs::is_directory(directory / name, error)) fs::create_directory(to / name, error);
    if (!error) fs::copy(directory / name, to / name, fs::copy_options::recursive, error);
  }
  if (error == std::errc::operation_would_block) {
    throw sim::UsageError(
        fmt::format("`{}` is in use; stop its node first", one_line(directory.string())));
  }
  // The original may be read-only.
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(to)) {
    if (!error) fs::permissions(entry, fs::perms::owner_write, fs::perm_options::add, error);
  }
  if (!error) return;
  throw sim::UsageError(
      fmt::format("cannot copy `{}` to `{}`: {}; it must be readable, and the copy needs space",
                  one_line(directory.string()), one_line(to.string()), error_name(error)));
}

Task<void> run_salvage(Env& env, store::Salvaged* salvaged, Result<void>* outcome) {
  const Result<void> done = co_await store::salvage(env, salvaged);
  *outcome = done;
}

std::string explain_salvage(const std::error_code& why, const store::Salvaged& salvaged,
                            const fs::path& directory) {
  if (why == std::errc::no_message_available && salvaged.problem.empty()) {
    const fs::path aside = directory / store::ServerFiles::damaged_path;
    std::error_code ignored;
    if (fs::exists(aside, ignored))
      return fmt::format("its node has moved the data aside; use `{}`", aside.string());
    return "it holds no store data; use the `directory` in a member's configuration";
  }
  const std::string what =
      salvaged.problem.empty() ? std::string(error_name(why)) : salvaged.problem;
  if (why == Errc::unknown_version) return what + "; use the version of Piccolo that wrote it";
  if (why == std::errc::no_space_on_device) return what + "; free some space for a copy";
  return what + "; use the directory of another member, or a backup";
}

}  // namespace

SurvivorBackup::Scratch::Scratch(const std::string& prefix) : path(prefix + "XXXXXX") {
  if (::mkdtemp(path.data()) != nullptr) return;
  throw sim::UsageError(fmt::format("cannot create `{}`: {}; use a writable location",
                                    one_line(path), error_name(errno_code())));
}

SurvivorBackup::Scratch::~Scratch() {
  std::error_code ignored;
  fs::remove_all(path, ignored);
}

SurvivorBackup::SurvivorBackup(const fs::path& directory, const std::string& scratch_prefix)
    : scratch_(scratch_prefix) {
  copy_stopped_member(directory, scratch_.path);
  RealOptions real;
  real.log_level = LogLevel::off;
  real.handle_signals = false;
  real.folder = scratch_.path;
  store::Salvaged salvaged;
  Result<void> outcome;
  RealWorld world(real);
  world.start(0, [&](Env& env) { return run_salvage(env, &salvaged, &outcome); });
  world.run();
  const std::string name = one_line(directory.string());
  if (!outcome) {
    throw sim::UsageError(fmt::format(
        "`{}`: {}", name, one_line(explain_salvage(outcome.error(), salvaged, directory))));
  }
  file_ = fs::path(scratch_.path) / salvaged.path;
  report_ = fmt::format(
      "`{}` has {} key{}, as of entry {} of term {}.\n"
      "Writes that this member had not received are lost, even if they were acknowledged. Its last "
      "ones are included, even if they were not.\n"
      "If several members are left, use the one with the highest term, and then the highest "
      "entry.\n",
      name, salvaged.keys, salvaged.keys == 1 ? "" : "s", salvaged.last.index, salvaged.last.term);
  if (salvaged.problem.empty()) return;
  report_ +=
      fmt::format("The log is damaged, and all later writes are lost ({}).\n", salvaged.problem);
}

void require_outside(const fs::path& target, const fs::path& directory, std::string_view option) {
  std::error_code error;
  const fs::path outer = fs::canonical(directory, error);
  if (error) {
    throw sim::UsageError(fmt::format("`{}`: {}; use the `directory` in a member's configuration",
                                      one_line(directory.string()), error_name(error)));
  }
  const fs::path inner = fs::weakly_canonical(fs::absolute(target), error);
  if (std::ranges::mismatch(outer, inner).in1 != outer.end()) return;
  throw sim::UsageError(fmt::format(
      "cannot write to `{}`, because `{}` must not change; choose another location with {}",
      one_line(target.string()), one_line(directory.string()), option));
}

}  // namespace piccolo::cli
