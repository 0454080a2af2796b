#include "process/result_file.hpp"

#include <filesystem>

#include "fs/names.hpp"
#include "fs/stored_inode.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {
namespace {

OrErrno<Place> place_of_results(Process& process, const std::string& path) {
  const Caller caller{process.env, process.file_system, process, process.id};
  const auto absolute = std::filesystem::path(process.tree.settings.directory) / path;
  OrErrno<Place> place =
      resolve_place(caller, caller.context.working_directory, absolute.native(), {.follows = true});
  if (!place) return place;
  if (place->found == nullptr) return std::unexpected(-ENOENT);
  Inode& inode = place->found->inode();
  if (inode.stored() == nullptr || inode.type() != S_IFREG) return std::unexpected(-EINVAL);
  return place;
}

OrErrno<std::string> content_of_results(Process& process, const std::string& path) {
  const OrErrno<Place> place = place_of_results(process, path);
  if (!place) return std::unexpected(place.error());
  PageCache& cache = place->found->inode().stored()->cache;
  if (cache.size() > Executable::ResultFile::bytes_max) return std::unexpected(-EFBIG);
  std::string content(cache.size(), '\0');
  std::int64_t result = cache.is_original() ? cache.open_original() : 0;
  if (result >= 0) result = cache.read(nullptr, 0, std::as_writable_bytes(std::span(content)));
  if (result < 0) return std::unexpected(result);
  return content;
}

}  // namespace

int remove_result_file(Process& process) {
  const auto& file = process.tree.settings.result_file;
  if (!file) return 0;
  OrErrno<Place> place = place_of_results(process, file->path);
  return place ? static_cast<int>(-remove_now(process.env, *place, false)) : 0;
}

bool report_result_file(Process& process, int removal_error) {
  const auto& file = process.tree.settings.result_file;
  if (!file) return true;
  if (removal_error != 0) return file->read({}, removal_error);
  OrErrno<std::string> content = content_of_results(process, file->path);
  if (!content) return file->read({}, static_cast<int>(-content.error()));
  return file->read(std::move(*content), 0);
}

}  // namespace piccolo::posix
