// Writes an image into a real directory. Names on a disk have no slash and are never "..", and no
// link is created, so no path leads out of the directory.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <utility>

#include "disk/disk_file.hpp"
#include "disk/image_files.hpp"
#include "disk/volume.hpp"

namespace piccolo {
namespace {

using RealPath = std::filesystem::path;

std::string name_of_root(const std::vector<ImageFile>& files) {
  std::string name = "_root";
  const auto has_name = [&name](const ImageFile& each) {
    return each.file.path.substr(0, each.file.path.find('/')) == name;
  };
  while (std::ranges::any_of(files, has_name)) name.insert(0, "_");
  return name;
}

std::error_code write_pages(const DiskFile& content, const RealPath& path) {
  std::ofstream stream(path, std::ios::binary);
  std::array<char, DiskFile::page_bytes> page{};
  for (std::uint64_t at = content.next_data(0); at < content.size() && stream;) {
    const std::size_t bytes = content.read(at, std::as_writable_bytes(std::span(page)));
    stream.seekp(static_cast<std::streamoff>(at));
    stream.write(page.data(), static_cast<std::streamsize>(bytes));
    at = content.next_data(at + page.size());
  }
  stream.close();
  std::error_code error(stream ? 0 : errno, std::generic_category());
  if (stream) std::filesystem::resize_file(path, content.size(), error);
  return error;
}

std::error_code write_real_file(const ImageFile& from, const RealPath& path,
                                const DiskEmulation* emulation) {
  using std::filesystem::perms;
  const bool is_directory = from.file.type == ChangedFile::Type::directory;
  std::error_code error;
  std::filesystem::create_directories(is_directory ? path : path.parent_path(), error);
  if (error || is_directory) return error;
  if (from.content != nullptr) {
    error = write_pages(*from.content, path);
  } else {
    std::filesystem::copy_file(emulation->file_with_content(from.file.real_path), path, error);
  }
  const auto mode = static_cast<perms>((from.file.permissions & 0755U) | 0600U);
  if (!error) std::filesystem::permissions(path, mode, error);
  return error;
}

// Empty if the file can be written; then it is taken from the limits.
std::string reason_to_leave_out(const ImageFile& each, WriteLimits& left) {
  switch (each.file.type) {
    case ChangedFile::Type::removed:
      return "was removed";
    case ChangedFile::Type::symbolic_link:
      return fmt::format("is a symbolic link to `{}`", each.file.link_target);
    case ChangedFile::Type::special:
      return "is a pipe, a socket or a device";
    default:
      break;
  }
  std::uint64_t bytes = each.file.size;
  if (each.content != nullptr)
    bytes = std::min(bytes, each.content->used_pages() * DiskFile::page_bytes);
  if (left.files == 0) return "exceeds the file count limit";
  if (bytes > left.bytes) return fmt::format("has {} bytes, which exceeds the limit", bytes);
  --left.files;
  left.bytes -= bytes;
  return {};
}

}  // namespace

std::expected<std::vector<std::string>, std::string> write_image(const DiskImage& image,
                                                                 const std::string& directory,
                                                                 const WriteLimits& limits) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error && !std::filesystem::is_empty(directory, error) && !error)
    error = std::make_error_code(std::errc::directory_not_empty);
  if (error)
    return std::unexpected(fmt::format("cannot write to `{}`: {}", directory, error.message()));
  const std::vector<ImageFile> files = files_of_image(image);
  const std::string root = name_of_root(files);
  WriteLimits left = limits;
  std::vector<std::string> left_out;
  for (const ImageFile& each : files) {
    const std::string& name = each.file.path;
    std::string reason = reason_to_leave_out(each, left);
    if (reason.empty()) {
      const RealPath path = RealPath(directory) / (name.starts_with('/') ? root + name : name);
      error = write_real_file(each, path, image.volume->emulation);
      if (error == std::errc::filename_too_long || error == std::errc::file_too_large) {
        reason = "cannot be written: " + error.message();
      } else if (error) {
        return std::unexpected(
            fmt::format("cannot write `{}`: {}", path.native(), error.message()));
      }
    }
    if (!reason.empty()) left_out.push_back(fmt::format("`{}` {}", name, reason));
  }
  return left_out;
}

}  // namespace piccolo
