#include "cluster/backup_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cluster/cluster_status.hpp"
#include "cluster/store_access.hpp"
#include "cluster/survivor.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/backup_guard.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/os/file_replacement.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"

namespace piccolo::cli {
namespace {

namespace fs = std::filesystem;
using store::ReplyValue;

// The leader first writes a snapshot to its disk.
constexpr Duration backup_patience = std::chrono::minutes(10);
// How long it tries again, from the start or from the first failure.
constexpr Duration failover_timeout = std::chrono::seconds(30);

struct BackupOptions {
  StoreOptions store;
  std::string file;
  std::optional<std::string> directory;
  bool force = false;
};

[[noreturn]] void refuse_special_file(const std::string& path) {
  throw sim::UsageError(fmt::format("--output: {} is not a regular file; use another name", path));
}

// It has all data, so only its owner may read it.
std::unique_ptr<os::FileReplacement> create_backup(const std::string& path) {
  if (fs::exists(path) && !fs::is_regular_file(path)) refuse_special_file(path);
  try {
    return std::make_unique<os::FileReplacement>(
        path, os::ReplacementOptions{.mode = 0600U, .is_exclusive = true});
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::operation_would_block) {
      throw sim::UsageError(
          fmt::format("{}.part: another backup is writing it; wait for it to finish", path));
    }
    throw sim::UsageError(fmt::format("{}.part: {}; name a writable file with --output", path,
                                      error_name(error.code())));
  }
}

class NewFile {
 public:
  NewFile(std::string path, consensus::BackupGuard::Options options)
      : path_(std::move(path)), guard_(path_, std::move(options)) {
    begin();
  }

  // Drops what it has.
  void begin() {
    file_.reset();
    size_ = 0;
    file_ = create_backup(path_);
    if (file_->is_direct()) refuse_special_file(path_);
  }

  // These two return the problem, or an empty text.
  std::string add(const std::string& part) {
    if (size_ == 0) guard_.begin(part);
    size_ += part.size();
    return problem_of([&] { file_->write(part); });
  }
  // Throws `consensus::BadPath` if the old file must stay.
  std::string commit() {
    guard_.require_replaceable(is_disputed_);
    return problem_of([this] { file_->commit(); });
  }

  std::uint64_t size() const noexcept { return size_; }
  bool is_disputed() const noexcept { return is_disputed_; }
  void set_disputed(bool is_disputed) noexcept { is_disputed_ = is_disputed; }

 private:
  static std::string problem_of(const std::function<void()>& write) {
    try {
      write();
      return {};
    } catch (const std::system_error& error) {
      return fmt::format("cannot write the file: {}", error_name(error.code()));
    }
  }

  const std::string path_;
  consensus::BackupGuard guard_;
  std::unique_ptr<os::FileReplacement> file_;
  std::uint64_t size_ = 0;
  bool is_disputed_ = false;
};

// A leader of 0.7.0 only says that its data differs. That is settled if another member is outvoted.
bool has_disputed_data(const NodeInfo& leader, const std::vector<StatusRow>& rows) {
  const auto is_outvoted = [](const StatusRow& row) {
    return row.info && row.info->data == "outvoted";
  };
  return leader.data == "outvoted" ||
         leader.is_disputed.value_or(leader.data == "differs" &&
                                     std::ranges::none_of(rows, is_outvoted));
}

// Gives the problem, or an empty text. Returns whether a failover may have caused it.
Task<bool> fetch_once(Env& env, StoreAccess* access, NewFile* file, std::string* problem) {
  std::vector<StatusRow> rows;
  co_await ask_for_leader(env, access->login, &access->nodes, env.clock.now() + failover_timeout,
                          &rows);
  const StatusRow* const leader = leader_of(rows);
  if (std::ranges::none_of(rows, [](const StatusRow& row) { return row.info.has_value(); })) {
    *problem = fmt::format("no node answers at {}: {}", access->nodes.front(),
                           printable(rows.front().problem, problem_characters_max));
    co_return std::ranges::any_of(rows, &StatusRow::may_answer_later);
  }
  if (leader == nullptr) {
    *problem =
        "the store has no leader; see `piccolo status`. If its majority is lost for good, stop a "
        "remaining node and use --directory";
    co_return false;
  }
  file->set_disputed(has_disputed_data(*leader->info, rows));
  const HostPort at = *leader->clients;
  const std::function<bool(ReplyValue)> use = [file, problem](const ReplyValue& part) {
    *problem = part.type == ReplyValue::Type::bulk ? file->add(part.text) : printable(part.text);
    return problem->empty() && !part.text.empty();
  };
  std::string request;
  store::append_request(request, {"BACKUP"});
  const Result<void> done =
      co_await read_replies(env, at, access->login, std::move(request), backup_patience, use);
  if (!done) *problem = fmt::format("{}: {}", at, error_name(done.error()));
  if (!done)
    co_return is_closed_by_node(done.error()) || done.error() == std::errc::connection_refused;
  co_return problem->starts_with("NOTLEADER") || problem->starts_with("TRYAGAIN");
}

Task<void> fetch(Env& env, StoreAccess* access, NewFile* file, std::string* problem) {
  constexpr Duration pause = std::chrono::milliseconds(100);
  for (TimePoint end = TimePoint::max();; file->begin()) {
    const bool may_succeed = co_await fetch_once(env, access, file, problem);
    end = std::min(end, env.clock.now() + failover_timeout);
    if (!may_succeed || env.clock.now() >= end) co_return;
    const auto slept = co_await env.clock.sleep_for(pause);
    if (!slept) co_return;
  }
}

// Returns the problem, or an empty text.
std::string save_survivor(const std::string& directory, const std::string& path, NewFile& file) {
  const auto survivor = back_up_survivor(directory, path + ".copy-");
  std::ifstream from(survivor->file(), std::ios::binary);
  for (std::string part(std::size_t{1} << 20U, ' '); !part.empty();) {
    from.read(part.data(), std::ssize(part));
    if (!from && !from.eof()) return fmt::format("cannot read {}", survivor->file().string());
    part.resize(static_cast<std::size_t>(from.gcount()));
    if (std::string problem = file.add(part); !problem.empty()) return problem;
  }
  std::string problem = file.commit();
  if (problem.empty()) fmt::print("{}", survivor->report());
  return problem;
}

// Returns the problem, or an empty text.
std::string save_running_store(const StoreOptions& options, NewFile& file) {
  StoreAccess access = store_access(options);
  std::string problem;
  run_client([&](Env& env) { return fetch(env, &access, &file, &problem); });
  if (problem.empty()) problem = file.commit();
  if (problem.empty() && file.is_disputed()) {
    fmt::print(stderr,
               "piccolo backup: warning: the members have different data, so this backup may "
               "hold the wrong data; see `piccolo status`\n");
  }
  return problem;
}

std::vector<std::string> settings_files_of(const BackupOptions& options) {
  const StoreOptions& given = options.store;
  TlsConfig tls;
  try {
    std::string origin;
    tls = load_config(given.config_file, origin).store.tls;
  } catch (const sim::UsageError&) {
    // The backup of a stopped member must work with a broken configuration.
    if (!options.directory) throw;
  }
  return {given.config_file.value_or(default_config_file),
          given.password_file.value_or(""),
          given.authority.value_or(""),
          given.certificate.value_or(""),
          given.key.value_or(""),
          tls.authority,
          tls.certificate,
          tls.key};
}

// Without --output, the first word is the file, as for a replicated service.
BackupOptions with_file(BackupOptions options) {
  std::vector<std::string>& words = options.store.nodes;
  if (options.file.empty()) {
    if (words.empty() || HostPort::parse(words.front()))
      throw args::SyntaxError("--output is required");
    options.file = words.front();
    words.erase(words.begin());
  }
  options.store = in_own_words(std::move(options.store));
  if (options.directory && !options.store.nodes.empty())
    throw args::SyntaxError("NODE excludes --directory");
  return options;
}

int run_backup_command(const BackupOptions& given) {
  const BackupOptions options = with_file(given);
  if (options.file == "-") throw sim::UsageError("--output: `-` is not supported; use a file");
  if (options.directory)
    consensus::require_outside(options.file, *options.directory, "--output", consensus::Terms());
  consensus::require_outside_of_members(options.file, "--output");
  NewFile file(options.file, {.is_forced = options.force,
                              .is_offline = options.directory.has_value(),
                              .inputs = settings_files_of(options)});
  const std::string problem = options.directory
                                  ? save_survivor(*options.directory, options.file, file)
                                  : save_running_store(options.store, file);
  if (problem.empty()) {
    fmt::print("{}: {} bytes\n", options.file, file.size());
    return sim::exit_passed;
  }
  fmt::print(stderr, "piccolo backup: {}\n", problem);
  return sim::exit_failed;
}

}  // namespace

void add_backup_command(args::Command& app, int& exit_code) {
  args::Command* const command = app.add_subcommand("backup", "Back up a running store to a file");
  const auto options = std::make_shared<BackupOptions>();
  command
      ->add_option("-o,--output", options->file,
                   "Backup file; an earlier backup of this store is replaced")
      ->type_name("FILE")
      ->default_str("the first argument");
  command->add_flag("--force", options->force,
                    "Replace the file even if it is not an earlier backup of this store, or if the "
                    "data is disputed or comes from --directory");
  add_store_options(*command, options->store, true);
  command
      ->add_option("--directory", options->directory,
                   "Read the directory of a stopped member instead; it may lack the latest writes")
      ->type_name("DIR")
      ->default_str("none");
  command->add_old_option("--folder", "--directory");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback(
      [options, &exit_code] { exit_code = run_with_paths(&run_backup_command, *options); });
}

}  // namespace piccolo::cli
