#include "piccolo/core/atomic_file.hpp"

#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <utility>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"

namespace piccolo {
namespace {

constexpr std::string_view atomic_file_format = "piccolo file 001";

struct AtomicFileHeader {
  std::array<char, atomic_file_format.size()> format{};
  std::uint64_t size = 0;  // of the content, which follows
  std::uint64_t checksum = 0;
};

std::vector<std::byte> with_header(std::span<const std::byte> content) {
  AtomicFileHeader header{{}, content.size(), checksum(content)};
  atomic_file_format.copy(header.format.data(), header.format.size());
  std::vector<std::byte> file(sizeof header + content.size());
  std::memcpy(file.data(), &header, sizeof header);
  std::ranges::copy(content, file.begin() + sizeof header);
  return file;
}

Result<std::vector<std::byte>> without_header(std::vector<std::byte> file) {
  if (const std::error_code error = complaint_about_format(file, atomic_file_format))
    return failure(error);
  AtomicFileHeader header;
  if (file.size() < sizeof header) return failure(Errc::damaged_data);
  std::memcpy(&header, file.data(), sizeof header);
  file.erase(file.begin(), file.begin() + sizeof header);
  if (file.size() != header.size || checksum(file) != header.checksum)
    return failure(Errc::damaged_data);
  return file;
}

// Sets a flag for as long as it exists.
class Raised {
 public:
  explicit Raised(bool& flag) noexcept : flag_(flag) { flag_ = true; }
  ~Raised() { flag_ = false; }
  Raised(const Raised&) = delete;
  Raised& operator=(const Raised&) = delete;

 private:
  bool& flag_;
};

}  // namespace

AtomicFile::AtomicFile(Storage& storage, std::string path)
    : storage_(storage),
      path_(std::move(path)),
      new_path_(path_ + ".new"),
      folder_(folder_of(path_)) {}

Task<Result<void>> AtomicFile::write(std::span<const std::byte> content) {
  if (writing_) co_return failure(Errc::concurrent_write);
  const Raised raised(writing_);
  const Result<void> done = co_await replace(content);
  co_return done;
}

Task<Result<void>> AtomicFile::write_copy(std::string text) {
  co_return co_await write(detail::bytes_of_text(text));
}

Task<Result<void>> AtomicFile::replace(std::span<const std::byte> content) {
  const std::vector<std::byte> bytes = with_header(content);
  // A new file, because the disk may still be writing to the one of a `write` that was canceled.
  Result<void> done = co_await storage_.remove(new_path_);
  if (!done && done.error() != std::errc::no_such_file_or_directory) co_return done;
  Result<File> file = co_await storage_.open(new_path_, OpenMode::create_new);
  if (!file) co_return failure(file.error());
  done = co_await file->write_and_sync(0, bytes);
  if (done) done = co_await storage_.rename(new_path_, path_);
  if (done) done = co_await storage_.sync_folder(folder_);
  co_return done;
}

Task<Result<std::vector<std::byte>>> AtomicFile::read() {
  Result<File> file = co_await storage_.open(path_, OpenMode::read);
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  std::vector<std::byte> bytes(*size);
  const Result<std::uint64_t> got = co_await file->read_at(0, bytes);
  if (!got) co_return failure(got.error());
  // The process may have been killed after it renamed the file, and before that was durable.
  const Result<void> synced = co_await storage_.sync_folder(folder_);
  if (!synced) co_return failure(synced.error());
  co_return without_header(std::move(bytes));
}

}  // namespace piccolo
