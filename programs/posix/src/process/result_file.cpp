#include "process/result_file.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include "fs/names.hpp"
#include "fs/stored_inode.hpp"
#include "fs/wildcards.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {
namespace {

using FoundResult = Executable::ResultFiles::Found;

// A file that a pattern matches, or why there is none.
struct ResultMatch {
  std::string pattern;
  std::string path;
  OrErrno<Place> place;

  StoredInode& file() const { return *place->found->inode().stored(); }
};

EarlierResults::Version version_of(const StoredInode& file) {
  return {file.metadata.changed.tv_sec, file.metadata.changed.tv_nsec, file.cache.size()};
}

bool is_unchanged(const ResultMatch& match, const EarlierResults& earlier) {
  const auto found = earlier.kept.find(match.path);
  return found != earlier.kept.end() && found->second == version_of(match.file());
}

OrErrno<Place> place_of_results(const Caller& caller, const DentryPtr& start,
                                const std::string& path) {
  OrErrno<Place> place = resolve_place(caller, start, path, {.follows = true});
  if (!place) return place;
  if (place->found == nullptr) return std::unexpected(-ENOENT);
  Inode& inode = place->found->inode();
  if (inode.stored() == nullptr || inode.type() != S_IFREG) return std::unexpected(-EINVAL);
  return place;
}

// At least one for each pattern. A wildcard only matches regular files, and none that is left from
// before the start.
std::vector<ResultMatch> matches_of_results(Process& process, const EarlierResults& earlier) {
  const Executable& settings = process.tree.settings;
  const Caller caller{process.env, process.file_system, process, process.id};
  const OrErrno<DentryPtr> directory =
      resolve(caller, caller.context.working_directory,
              (std::filesystem::path(settings.directory) / ".").native());
  const DentryPtr start = directory.value_or(caller.context.working_directory);
  std::vector<ResultMatch> matches;
  if (!settings.result_files) {
    const std::string& path = settings.result_file->path;
    matches.push_back({path, path, place_of_results(caller, start, path)});
    return matches;
  }
  for (const std::string& pattern : settings.result_files->patterns) {
    const std::size_t before = matches.size();
    const OrErrno<std::vector<std::string>> paths = expand_wildcards(caller, start, pattern);
    for (const std::string& path : paths.value_or(std::vector<std::string>())) {
      OrErrno<Place> place = place_of_results(caller, start, path);
      if (!has_wildcard(pattern)) {
        matches.push_back({pattern, pattern, std::move(place)});
      } else if (place) {
        ResultMatch match{pattern, path, std::move(place)};
        if (!is_unchanged(match, earlier)) matches.push_back(std::move(match));
      }
    }
    if (matches.size() == before)
      matches.push_back({pattern, pattern, std::unexpected(paths ? -ENOENT : paths.error())});
  }
  return matches;
}

OrErrno<std::string> first_bytes_of(StoredInode& file, std::uint64_t size_max) {
  PageCache& cache = file.cache;
  std::string content(std::min(cache.size(), size_max), '\0');
  std::int64_t result = cache.is_original() ? cache.open_original() : 0;
  if (result >= 0) result = cache.read(nullptr, 0, std::as_writable_bytes(std::span(content)));
  if (result < 0) return std::unexpected(result);
  return content;
}

// Returns 0 or a negative error number. `room`: the bytes that all further files may have.
std::int64_t read_result(StoredInode& file, std::uint64_t room, FoundResult& into) {
  if (file.cache.size() > Executable::ResultFile::bytes_max) return -EFBIG;
  if (file.cache.size() > room) return -E2BIG;
  OrErrno<std::string> content = first_bytes_of(file, room);
  if (!content) return content.error();
  into.content = std::move(*content);
  const timespec& modified = file.metadata.modified;
  into.written = WallTime(std::chrono::seconds(modified.tv_sec) + Duration(modified.tv_nsec));
  return 0;
}

bool has_results(const Executable& settings) noexcept {
  return settings.result_file || settings.result_files;
}

bool may_remove(const ResultMatch& match, const Executable& settings) {
  constexpr std::uint64_t bytes_examined = 4096;
  if (!settings.result_files || !settings.result_files->is_result || !has_wildcard(match.pattern))
    return true;
  const OrErrno<std::string> beginning = first_bytes_of(match.file(), bytes_examined);
  return beginning && settings.result_files->is_result(*beginning);
}

std::vector<FoundResult> found_results(Process& process, const EarlierResults& earlier) {
  std::uint64_t room = std::uint64_t{256} << 20U;
  std::vector<FoundResult> files;
  for (const ResultMatch& each : matches_of_results(process, earlier)) {
    FoundResult& file = files.emplace_back(each.pattern, each.path);
    file.error = earlier.error;
    if (earlier.error != 0) continue;
    file.error =
        static_cast<int>(each.place ? -read_result(each.file(), room, file) : -each.place.error());
    room -= file.content.size();
  }
  return files;
}

}  // namespace

// Ignoring the earlier results would not be enough, because a build tool such as Gradle does not
// run tests whose results are up to date.
EarlierResults remove_result_files(Process& process) {
  const Executable& settings = process.tree.settings;
  EarlierResults earlier;
  if (!has_results(settings)) return earlier;
  for (ResultMatch& each : matches_of_results(process, {})) {
    if (!each.place && each.place.error() == -E2BIG) return {E2BIG, {}};
    // Two patterns can match one file.
    if (!each.place || each.place->found->is_removed()) continue;
    if (!may_remove(each, settings)) {
      earlier.kept[each.path] = version_of(each.file());
    } else if (const std::int64_t result = remove_now(process.env, *each.place, false);
               result < 0) {
      return {static_cast<int>(-result), {}};
    }
  }
  return earlier;
}

std::shared_ptr<const Executable::ResultFiles::Reader> offer_result_files(
    Process& process, const EarlierResults& earlier) {
  const auto& settings = process.tree.settings.result_files;
  if (!settings || !settings->started) return nullptr;
  auto reader = std::make_shared<const Executable::ResultFiles::Reader>(
      [&process, &earlier] { return found_results(process, earlier); });
  settings->started(reader);
  return reader;
}

bool report_result_files(Process& process, const EarlierResults& earlier) {
  const Executable& settings = process.tree.settings;
  if (!has_results(settings)) return true;
  std::vector<FoundResult> files = found_results(process, earlier);
  if (settings.result_files) return settings.result_files->read(std::move(files));
  return settings.result_file->read(std::move(files.front().content), files.front().error);
}

}  // namespace piccolo::posix
