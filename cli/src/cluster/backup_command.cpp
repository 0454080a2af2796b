#include "cluster/backup_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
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
#include "piccolo/core/error.hpp"
#include "piccolo/sim/detail/old_option.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

namespace fs = std::filesystem;
using store::ReplyValue;

// The leader first writes a snapshot to its disk.
constexpr Duration backup_patience = std::chrono::minutes(10);

struct BackupOptions {
  StoreOptions store;
  std::string file;
  std::optional<std::string> directory;
};

std::string last_error() {
  return std::string(error_name(std::error_code(errno, std::generic_category())));
}

// Opens the file and locks it, until it is closed. Its name is still free if another process has
// completed it meanwhile. Null and `errno` after a failure; EWOULDBLOCK: another process writes it.
std::FILE* open_locked(const std::string& path) {
  const mode_t mask = ::umask(S_IRWXG | S_IRWXO);  // it has all data: only for its owner
  std::FILE* const file = std::fopen(path.c_str(), "ab");
  ::umask(mask);
  if (file == nullptr) return nullptr;
  struct stat open{};
  struct stat named{};
  if (::flock(::fileno(file), LOCK_EX | LOCK_NB) == 0 && ::fstat(::fileno(file), &open) == 0 &&
      ::stat(path.c_str(), &named) == 0 && open.st_ino == named.st_ino &&
      ::ftruncate(::fileno(file), 0) == 0) {
    return file;
  }
  static_cast<void>(std::fclose(file));
  errno = EWOULDBLOCK;
  return nullptr;
}

// Makes the name of the file durable.
bool sync_folder_of(const std::string& path) {
  const int folder = ::open(fs::absolute(path).parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (folder < 0) return false;
  const bool is_synced = ::fsync(folder) == 0;
  ::close(folder);
  return is_synced;
}

// A file that gets its name only when it is complete and on the disk. What an interrupted backup
// has left is overwritten.
class NewFile {
 public:
  explicit NewFile(std::string path)
      : path_(std::move(path)), part_(path_ + ".part"), file_(open_locked(part_)) {
    if (file_ != nullptr) return;
    if (errno == EWOULDBLOCK) {
      throw sim::UsageError(
          fmt::format("{}: another backup is writing it; wait for it to finish", part_));
    }
    throw sim::UsageError(
        fmt::format("{}: {}; name a writable file with --output", part_, last_error()));
  }
  ~NewFile() {
    if (file_ == nullptr) return;
    static_cast<void>(std::fclose(file_));
    static_cast<void>(std::remove(part_.c_str()));
  }
  NewFile(const NewFile&) = delete;
  NewFile& operator=(const NewFile&) = delete;

  bool write(const std::string& bytes) {
    size_ += bytes.size();
    return std::fwrite(bytes.data(), 1, bytes.size(), file_) == bytes.size();
  }
  bool finish() {
    if (std::fflush(file_) != 0 || ::fsync(::fileno(file_)) != 0) return false;
    if (std::rename(part_.c_str(), path_.c_str()) != 0) return false;
    static_cast<void>(std::fclose(std::exchange(file_, nullptr)));
    return sync_folder_of(path_);
  }
  std::uint64_t size() const noexcept { return size_; }

 private:
  std::string path_;
  std::string part_;
  std::FILE* file_;
  std::uint64_t size_ = 0;
};

// Gives the problem, or an empty text.
Task<void> fetch(Env& env, const StoreAccess* access, NewFile* file, std::string* problem) {
  std::vector<StatusRow> rows = rows_of(access->nodes);
  co_await ask_cluster(env, access->login, &rows);
  const StatusRow* const leader = leader_of(rows);
  if (std::ranges::none_of(rows, [](const StatusRow& row) { return row.info.has_value(); })) {
    *problem = fmt::format("no node answers at {}: {}", access->nodes.front(),
                           printable(rows.front().problem, problem_characters_max));
    co_return;
  }
  if (leader == nullptr) {
    *problem =
        "the store has no leader; see `piccolo status`. If its majority is lost for good, stop a "
        "remaining node and use --directory";
    co_return;
  }
  const HostPort at = *leader->clients;
  const std::function<bool(ReplyValue)> use = [file, problem](const ReplyValue& part) {
    if (part.type != ReplyValue::Type::bulk) {
      *problem = printable(part.text);
    } else if (part.text.empty() ? !file->finish() : !file->write(part.text)) {
      *problem = fmt::format("cannot write the file: {}", last_error());
    }
    return problem->empty() && !part.text.empty();
  };
  std::string request;
  store::append_request(request, {"BACKUP"});
  const Result<void> done =
      co_await read_replies(env, at, access->login, std::move(request), backup_patience, use);
  if (!done) *problem = fmt::format("{}: {}", at, error_name(done.error()));
}

// Returns the problem, or an empty text.
std::string save_survivor(const std::string& directory, const std::string& path, NewFile& file) {
  const SurvivorBackup survivor(directory, path + ".copy-");
  std::ifstream from(survivor.file(), std::ios::binary);
  for (std::string part(std::size_t{1} << 20U, ' '); from;) {
    from.read(part.data(), std::ssize(part));
    part.resize(static_cast<std::size_t>(from.gcount()));
    if (!file.write(part)) return fmt::format("cannot write the file: {}", last_error());
  }
  if (!from.eof()) return fmt::format("cannot read {}", survivor.file().string());
  if (!file.finish()) return fmt::format("cannot write the file: {}", last_error());
  fmt::print("{}", survivor.report());
  return {};
}

int run_backup_command(const BackupOptions& options) {
  if (options.file == "-") throw sim::UsageError("--output: `-` is not supported; use a file");
  // A device would be replaced as well.
  if (fs::exists(options.file) && !fs::is_regular_file(options.file)) {
    throw sim::UsageError(
        fmt::format("--output: {} is not a regular file; use another name", options.file));
  }
  if (options.directory) require_outside(options.file, *options.directory, "--output");
  NewFile file(options.file);
  std::string problem;
  if (options.directory) {
    problem = save_survivor(*options.directory, options.file, file);
  } else {
    const StoreAccess access = store_access(options.store);
    run_client([&](Env& env) { return fetch(env, &access, &file, &problem); });
  }
  if (problem.empty()) {
    fmt::print("{}: {} bytes\n", options.file, file.size());
    return sim::exit_passed;
  }
  fmt::print(stderr, "piccolo backup: {}\n", problem);
  return sim::exit_failed;
}

}  // namespace

void add_backup_command(CLI::App& app, int& exit_code) {
  CLI::App* const command = app.add_subcommand("backup", "Back up a running store to a file");
  const auto options = std::make_shared<BackupOptions>();
  command->add_option("-o,--output", options->file, "Backup file; replaced if it exists")
      ->type_name("FILE")
      ->required();
  add_store_options(*command, options->store);
  command
      ->add_option("--directory", options->directory,
                   "Read the directory of a stopped member instead; it may lack the latest writes")
      ->type_name("DIR")
      ->default_str("none")
      ->excludes("NODE");
  sim::add_old_option(*command, "--folder", "--directory");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([options, &exit_code] { exit_code = run_backup_command(*options); });
}

}  // namespace piccolo::cli
