#include "files/stored_format.hpp"

#include <bit>
#include <cstdint>

#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"

namespace piccolo::store {

std::error_code complaint_about_stored(std::span<const std::byte> file,
                                       std::string_view format) noexcept {
  const std::error_code complaint = complaint_about_format(file, format);
  if (complaint != Errc::unknown_version) return complaint;
  int bits = 0;
  for (std::size_t at = format.size() - 3; at < format.size(); ++at) {
    const auto digit = std::to_integer<unsigned>(file[at]);
    if (digit < '0' || digit > '9') return make_error_code(Errc::damaged_data);
    bits += std::popcount(digit ^ static_cast<unsigned>(format[at]));
  }
  return bits == 1 ? make_error_code(Errc::damaged_data) : complaint;
}

// RecordLog and AtomicFile do not share this task: each return from a task counts in the order of
// tasks, so one more of them would change the runs of stored seeds.
Task<Result<std::vector<std::byte>>> read_whole_file(Storage& storage, std::string_view path) {
  Result<File> file = co_await storage.open(path, OpenMode::read);
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  std::vector<std::byte> content(*size);
  const Result<std::uint64_t> got = co_await file->read_at(0, content);
  if (!got) co_return failure(got.error());
  co_return content;
}

}  // namespace piccolo::store
