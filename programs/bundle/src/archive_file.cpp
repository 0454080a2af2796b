#include "archive_file.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <memory>
#include <set>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/file_replacement.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "results/lost_output.hpp"
#include "run/file_digest.hpp"

namespace piccolo::bundle {
namespace {

constexpr const char* index_member = "index";
constexpr const char* repro_member = "repro.toml";
constexpr std::string_view files_member = "files";  // followed by the path of each
constexpr std::size_t block_bytes = std::size_t{256} << 10U;

std::string error_of(archive* handle) {
  const char* const text = archive_error_string(handle);
  return text != nullptr ? printable(text, 200) : "it ends too early";
}

class ArchiveWriter {
 public:
  explicit ArchiveWriter(const std::string& path) : file_(path) {
    // Unlike pax, this format takes names in any encoding.
    check(archive_write_set_format_gnutar(handle_.get()));
    check(archive_write_add_filter_zstd(handle_.get()));
    check(archive_write_set_bytes_in_last_block(handle_.get(), 1));
    check(archive_write_open(handle_.get(), this, nullptr, &write_block, nullptr));
  }

  void add_text(const std::string& name, std::string_view text) {
    begin(name, text.size(), 0644);
    write(text);
  }

  void add_file(const std::string& name, const os::TreeContent& content, std::uint32_t mode) {
    const os::FileDescriptor file(::open(content.file.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) os::throw_errno(name);
    begin(name, content.size, mode & ACCESSPERMS);
    std::string block(block_bytes, '\0');
    for (std::uint64_t at = 0; at < content.size; at += block.size()) {
      block.resize(os::read_at(file.get(), at, block));
      if (block.empty()) throw std::runtime_error(name + " has changed");
      write(block);
    }
  }

  void commit() {
    check(archive_write_close(handle_.get()));
    file_.commit();
  }

 private:
  static la_ssize_t write_block(archive* handle, void* self, const void* bytes, std::size_t size) {
    try {
      static_cast<ArchiveWriter*>(self)->file_.write({static_cast<const char*>(bytes), size});
      return static_cast<la_ssize_t>(size);
    } catch (const std::system_error& error) {
      archive_set_error(handle, error.code().value(), "%s", error.what());
      return -1;
    }
  }

  void check(std::int64_t result) const {
    if (result >= 0) return;
    const std::error_code why(archive_errno(handle_.get()), std::generic_category());
    if (sim::is_disk_failure(why)) throw std::system_error(why);
    throw std::runtime_error(error_of(handle_.get()));
  }

  void begin(const std::string& name, std::uint64_t size, std::uint32_t permissions) {
    const std::unique_ptr<archive_entry, decltype(&archive_entry_free)> entry(archive_entry_new(),
                                                                              &archive_entry_free);
    archive_entry_copy_pathname(entry.get(), name.c_str());
    archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size));
    archive_entry_set_mode(entry.get(), S_IFREG | permissions);
    check(archive_write_header(handle_.get(), entry.get()));
  }

  void write(std::string_view bytes) {
    check(archive_write_data(handle_.get(), bytes.data(), bytes.size()));
  }

  os::FileReplacement file_;  // outlives the handle, which writes when it is freed
  std::unique_ptr<archive, decltype(&archive_write_free)> handle_{archive_write_new(),
                                                                  &archive_write_free};
};

[[noreturn]] void throw_damaged(const std::string& why) {
  throw std::runtime_error("it is damaged: " + why + "; download it again");
}

class ArchiveReader {
 public:
  struct Member {
    std::string name;
    std::uint64_t size = 0;
  };

  explicit ArchiveReader(const std::string& path)
      : file_(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)) {
    struct stat status{};
    if (!file_.valid() || ::fstat(file_.get(), &status) != 0)
      throw std::runtime_error("it cannot be read: " + std::generic_category().message(errno));
    if (!S_ISREG(status.st_mode)) throw std::runtime_error("it is not a regular file");
    if (static_cast<std::uint64_t>(status.st_size) > 2 * content_bytes_max)
      throw std::runtime_error(
          fmt::format("it is too large: the limit is {} GiB of files", content_bytes_max >> 30U));
    archive_read_support_format_tar(handle_.get());
    archive_read_support_filter_zstd(handle_.get());
    if (archive_read_open_fd(handle_.get(), file_.get(), block_bytes) != ARCHIVE_OK)
      throw_damaged(error_of(handle_.get()));
  }

  std::optional<Member> next() {
    archive_entry* entry = nullptr;
    const int result = archive_read_next_header(handle_.get(), &entry);
    if (result == ARCHIVE_EOF) return std::nullopt;
    if (result != ARCHIVE_OK) throw_damaged(error_of(handle_.get()));
    const char* const name = archive_entry_pathname(entry);
    Member member{name != nullptr ? name : "",
                  static_cast<std::uint64_t>(archive_entry_size(entry))};
    if (!S_ISREG(archive_entry_mode(entry)) || archive_entry_hardlink(entry) != nullptr)
      throw_damaged(fmt::format("`{}` is not a regular file", printable(member.name, 200)));
    return member;
  }

  std::string next_text(const std::string& name, std::uint64_t bytes_max) {
    const std::optional<Member> member = next();
    if (!member || member->name != name)
      throw std::runtime_error("it is not a bundle of Piccolo, or was packed again: it lacks `" +
                               name + "` at its start");
    if (member->size > bytes_max)
      throw std::runtime_error(
          fmt::format("it is too large: `{}` has more than {} MiB", name, bytes_max >> 20U));
    std::string text;
    read(member->size, [&text](std::string_view block) { text += block; });
    return text;
  }

  template <class Take>
  void read(std::uint64_t size, const Take& take) {
    while (size > 0) {
      const la_ssize_t got = archive_read_data(handle_.get(), block_.data(),
                                               std::min<std::uint64_t>(size, block_.size()));
      if (got <= 0) throw_damaged(error_of(handle_.get()));
      take(std::string_view(block_).substr(0, static_cast<std::size_t>(got)));
      size -= static_cast<std::uint64_t>(got);
    }
  }

 private:
  os::FileDescriptor file_;
  std::unique_ptr<archive, decltype(&archive_read_free)> handle_{archive_read_new(),
                                                                 &archive_read_free};
  std::string block_ = std::string(block_bytes, '\0');
};

// gdb shows this name.
std::string name_of_copy(std::size_t number, const std::string& path) {
  constexpr std::size_t name_max = 60;
  std::string name = path.substr(path.rfind('/') + 1, name_max);
  for (char& each : name) {
    if (std::isalnum(static_cast<unsigned char>(each)) == 0 && each != '.') each = '-';
  }
  return fmt::format("{}-{}", number, name);
}

void extract(ArchiveReader& reader, const std::string& to, os::TreeContent& content,
             const std::string& path) {
  const os::FileDescriptor file(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400));
  if (!file.valid()) os::throw_errno("cannot extract it to " + to);
  try {
    reader.read(content.size,
                [&file](std::string_view block) { os::write_all(file.get(), block); });
  } catch (const std::system_error& error) {
    throw std::system_error(error.code(), "cannot extract it to " + to + "; set TMPDIR");
  }
  if (sim::file_digest(to) != content.file)
    throw_damaged(fmt::format("`{}` has a wrong digest", printable(path, 200)));
  content.file = to;
}

}  // namespace

void write_bundle(const std::string& path, const Bundle& bundle) {
  Bundle with_digests = bundle;
  for (auto& [name, content] : with_digests.files.contents) {
    if (content.error == 0) content.file = sim::file_digest(content.file).value_or("");
    content.version = 0;
  }
  const std::string index = index_text(with_digests);
  if (index.size() > index_bytes_max) throw std::runtime_error("it would have too many names");
  ArchiveWriter writer(path);
  writer.add_text(index_member, index);
  writer.add_text(repro_member, bundle.repro);
  for (const auto& [name, content] : bundle.files.contents) {
    const auto entry = bundle.files.entries.find(name);
    const bool has_mode = entry != bundle.files.entries.end() && entry->second;
    if (content.error == 0)
      writer.add_file(std::string(files_member) + name, content,
                      has_mode ? entry->second->mode : 0644);
  }
  writer.commit();
}

Bundle read_bundle(const std::string& path, os::ScratchDirectory& directory) {
  ArchiveReader reader(path);
  const std::string index = reader.next_text(index_member, index_bytes_max);
  std::expected<Bundle, std::string> bundle =
      parse_index(index, reader.next_text(repro_member, sim::scenario_bytes_max));
  if (!bundle) throw std::runtime_error(bundle.error());
  std::set<std::string> awaited;
  for (auto& [name, content] : bundle->files.contents) {
    if (content.error == 0) awaited.insert(name);
    if (content.error != 0) content = {.error = content.error};
    content.version = 0;
  }
  while (const auto member = reader.next()) {
    const std::string name =
        member->name.starts_with(files_member) ? member->name.substr(files_member.size()) : "";
    if (awaited.erase(name) == 0 || member->size != bundle->files.contents.at(name).size)
      throw_damaged(fmt::format("`{}` is not as its index says", printable(member->name, 200)));
    extract(reader, os::path_in(directory.path(), name_of_copy(awaited.size(), name)),
            bundle->files.contents.at(name), name);
  }
  if (!awaited.empty())
    throw_damaged(fmt::format("it lacks `{}`", printable(*awaited.begin(), 200)));
  return std::move(*bundle);
}

}  // namespace piccolo::bundle
