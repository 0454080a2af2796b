#include "command/own_outputs.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <system_error>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/os/machine_tree.hpp"

namespace piccolo::sim {
namespace {

using os::Visibility;

Visibility visibility_by_content(const std::string& file) {
  if (file.ends_with("/bundle.tar.zst")) return Visibility::hidden;
  std::string start(1024, '\0');
  std::ifstream stream(file, std::ios::binary);
  start.resize(static_cast<std::size_t>(stream.read(start.data(), std::ssize(start)).gcount()));
  // People keep repro files, as a part of their project.
  if (start.starts_with('#') && start.contains("\n# Shrunk from seed "))
    return Visibility::unlisted;
  struct Signature {
    std::string_view begin;
    std::string_view later;
  };
  constexpr auto signatures = std::to_array<Signature>({
      {"<?xml", "\n<testsuite name=\"piccolo."},
      {R"({"record":"campaign","format":)", ""},
      {"<!doctype html>", "<title>Piccolo</title>"},
      {"{", R"("program":"piccolo")"},  // recordings and Perfetto
      {"\n\r\r\n", "piccolo"},          // pcapng
  });
  const bool is_output = std::ranges::any_of(signatures, [&start](const Signature& each) {
    return start.starts_with(each.begin) && start.contains(each.later);
  });
  return is_output ? Visibility::hidden : Visibility::visible;
}

// Of `--out`. Another shard may just be filling it.
bool is_directory_of_failure(const std::filesystem::path& directory) {
  const std::string name = directory.filename();
  std::error_code ignored;
  return name.starts_with("seed-") && name.find_first_not_of("0123456789", 5) > 5 &&
         (exists(directory / "failure.txt", ignored) || exists(directory / "repro.toml", ignored) ||
          is_empty(directory, ignored));
}

class OwnOutputs {
 public:
  OwnOutputs(std::vector<std::string> outputs, bool hides_git)
      : outputs_(std::move(outputs)), hides_git_(hides_git) {
    std::error_code ignored;
    working_directory_ = std::filesystem::current_path(ignored);
    for (std::string& each : outputs_) {
      each = weakly_canonical(std::filesystem::absolute(each, ignored), ignored);
      if (each.size() > 1 && each.ends_with('/')) each.pop_back();
    }
  }

  Visibility operator()(const std::string& path, std::uint32_t type) const {
    if (hides_git_ && path.ends_with("/.git")) return Visibility::unlisted;
    return visibility(path, type, 0);
  }

 private:
  Visibility visibility(const std::string& path, std::uint32_t type, int depth) const {
    if (os::is_within(working_directory_, path)) return Visibility::visible;
    if (path.starts_with("/usr/") && !os::is_within(path, working_directory_))
      return Visibility::visible;  // saves opening thousands of files
    if (os::is_within(path, "/proc") || os::is_within(path, "/sys"))
      return Visibility::visible;  // reading these can block
    if (type == S_IFDIR) return of_directory(path, depth);
    const auto is_written_now = [&path](const std::string& output) {
      return path == output || path.starts_with(output + ".part");
    };
    if (type != S_IFREG) return Visibility::visible;
    const Visibility earlier = visibility_by_content(path);
    return earlier == Visibility::visible && std::ranges::any_of(outputs_, is_written_now)
               ? Visibility::hidden
               : earlier;
  }

  // One that only has reports can also be where a program writes, so it keeps its name.
  Visibility of_directory(const std::filesystem::path& directory, int depth) const {
    constexpr int depth_max = 4;
    if (directory.filename().native().starts_with(os::ScratchDirectory::name_prefix) ||
        is_directory_of_failure(directory))
      return Visibility::hidden;
    if (depth == depth_max) return Visibility::visible;
    bool is_empty = true;
    bool has_only_failures = true;
    std::error_code error;
    for (std::filesystem::directory_iterator each(directory, error), end; each != end && !error;
         each.increment(error)) {
      std::error_code ignored;
      const std::filesystem::file_status status = each->symlink_status(ignored);
      std::uint32_t type = is_regular_file(status) ? S_IFREG : 0;
      if (is_directory(status)) type = S_IFDIR;
      if (visibility(each->path(), type, depth + 1) == Visibility::visible)
        return Visibility::visible;
      is_empty = false;
      has_only_failures &= type == S_IFDIR && is_directory_of_failure(each->path());
    }
    if (error) return Visibility::visible;
    if (!is_empty) return has_only_failures ? Visibility::hidden : Visibility::unlisted;
    if (std::ranges::count(outputs_, directory.native()) > 0) return Visibility::hidden;
    const bool gets_output = std::ranges::any_of(
        outputs_, [&](const std::string& each) { return os::is_within(each, directory.native()); });
    return gets_output ? Visibility::unlisted : Visibility::visible;
  }

  std::vector<std::string> outputs_;  // absolute
  std::string working_directory_;
  bool hides_git_;
};

// Warns if a program lists the file that gets this command's output. Hiding that file could change
// the run too, because it may have existed during the campaign.
class RedirectionWatch final : public os::BaseTree {
 public:
  explicit RedirectionWatch(os::BaseTreePtr source) : source_(std::move(source)) {
    std::error_code ignored;
    for (const char* const each : {"/proc/self/fd/1", "/proc/self/fd/2"})
      files_.insert(std::filesystem::read_symlink(each, ignored));
  }

  std::vector<os::TreeName> list(const std::string& directory) const override {
    std::vector<os::TreeName> names = source_->list(directory);
    for (const os::TreeName& each : names) {
      const std::string path = os::path_in(directory, each.name);
      if (each.type != S_IFREG || !files_.contains(path)) continue;
      fmt::print(stderr,
                 "warning: a program has listed `{}`, which gets this command's output; that can "
                 "change the run, so redirect the output to another directory\n",
                 printable(path));
    }
    return names;
  }
  std::optional<os::TreeEntry> find(const std::string& path) const override {
    return source_->find(path);
  }
  std::uint32_t count_subdirectories(const std::string& directory) const override {
    return source_->count_subdirectories(directory);
  }
  os::TreeContent content(const std::string& path) const override { return source_->content(path); }

 private:
  os::BaseTreePtr source_;
  std::set<std::string> files_;
};

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value != nullptr ? value : "";
}

}  // namespace

void freeze_inputs(std::string_view command, std::span<const piccolo::detail::OutputPath> outputs) {
  constexpr std::array of_many_runs{"sim", "shrink", "when", "crash-test"};
  // A copy would only cost time, and gdb finds debug information by the real names.
  constexpr std::array of_one_run{"replay", "debug", "diff"};
  const bool has_many_runs = std::ranges::count(of_many_runs, command) > 0;
  if (!has_many_runs && std::ranges::count(of_one_run, command) == 0) return;
  std::vector<std::string> paths;
  for (const piccolo::detail::OutputPath& each : outputs) paths.push_back(each.path);
  if (std::string out = variable_or_empty("PICCOLO_OUT"); !out.empty())
    paths.push_back(std::move(out));
  // `crash-test` is also for git itself.
  os::BaseTreePtr machine =
      std::make_shared<os::MachineTree>(OwnOutputs(std::move(paths), command != "crash-test"));
  if (command != "sim" && command != "crash-test")  // the others repeat an earlier run
    machine = std::make_shared<RedirectionWatch>(std::move(machine));
  using Contents = os::FrozenTree::Contents;
  os::use_tree(std::make_shared<os::FrozenTree>(
      std::move(machine), has_many_runs ? Contents::copied : Contents::in_place,
      variable_or_empty(frozen_tree_variable)));
}

}  // namespace piccolo::sim
