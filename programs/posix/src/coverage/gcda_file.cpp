// A .gcda file consists of 32-bit words: a header, and then records with a tag and a length. See
// gcov-io.h in the source of gcc.

#include "coverage/gcda_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "piccolo/os/coverage.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::posix {
namespace {

using GcdaWords = std::vector<std::uint32_t>;

constexpr std::uint32_t gcda_magic = 0x6763'6461;
constexpr std::uint32_t gcno_magic = 0x6763'6e6f;
constexpr std::uint32_t function_tag = 0x0100'0000;
constexpr std::uint32_t first_counter_tag = 0x01a1'0000;
constexpr std::uint32_t counter_tag_step = 0x2'0000;
constexpr std::uint32_t object_summary_tag = 0xa100'0000;
constexpr std::uint32_t program_summary_tag = 0xa300'0000;

// Writes the new content of a file. It reads the old content in step, and adds the numbers that it
// finds there.
class GcdaMerger {
 public:
  GcdaMerger(const CoveredUnit& unit, const GcdaWords& old) noexcept : unit_(unit), old_(old) {}

  // Empty if the old content is of another compilation, or damaged.
  std::optional<GcdaWords> merge(const Counts& counts, std::uint32_t runs) && {
    for (const std::uint32_t each : {gcda_magic, unit_.version, unit_.stamp}) put_same(each);
    if (unit_.format() >= 12) put_same(unit_.checksum);
    if (!unit_.is_of_clang) put_summary(runs);
    auto next = counts.begin();
    for (const CoveredFunction& function : unit_.functions) {
      for (const std::uint32_t each : {function_tag, length_of(3), function.id,
                                       function.line_checksum, function.graph_checksum})
        put_same(each);
      for (const CounterArray& array : function.arrays) put_array(array, next);
    }
    if (unit_.is_of_clang) {
      put_summary(runs);
      new_.push_back(0);
    }
    new_.push_back(0);
    if (!fits_ && !old_.empty()) return std::nullopt;
    return std::move(new_);
  }

 private:
  std::uint32_t length_of(std::uint32_t words) const noexcept {
    return unit_.format() >= 12 ? 4 * words : words;
  }

  std::uint32_t take() noexcept {
    if (taken_ < old_.size()) return old_[taken_++];
    fits_ = false;
    return 0;
  }

  void put_same(std::uint32_t word) {
    if (take() != word) fits_ = false;
    new_.push_back(word);
  }

  // Only optimisations use the other numbers of a summary.
  void put_summary(std::uint32_t runs) {
    if (unit_.format() >= 9) {
      put_same(object_summary_tag);
      put_same(length_of(2));
      new_.push_back(take() + runs);
      new_.push_back(take());
    } else {
      for (const std::uint32_t each : {program_summary_tag, 3U, 0U, 0U}) put_same(each);
      new_.push_back(take() + runs);
    }
  }

  void put_array(const CounterArray& array, Counts::const_iterator& next) {
    put_same(first_counter_tag + array.kind * counter_tag_step);
    const std::uint32_t length = length_of(2 * array.size);
    const std::uint32_t old_length = take();
    const bool has_only_zeros = old_length == -length;  // which are left out
    if (old_length != length && !has_only_zeros) fits_ = false;
    new_.push_back(length);
    for (std::uint32_t i = 0; i < array.size; ++i) {
      std::uint64_t count = has_only_zeros ? 0 : take();
      if (!has_only_zeros) count |= std::uint64_t{take()} << 32U;
      count = array.combine(count, *next++);
      new_.push_back(static_cast<std::uint32_t>(count));
      new_.push_back(static_cast<std::uint32_t>(count >> 32U));
    }
  }

  const CoveredUnit& unit_;
  const GcdaWords& old_;
  std::size_t taken_ = 0;
  bool fits_ = true;
  GcdaWords new_;
};

std::string gcov_variable(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value != nullptr ? value : "";
}

// Creates directories only if the user has chosen their place: the program can be from an image,
// and name any directory of the machine on which it was built.
std::string prepare_gcda_path(std::string path) {
  std::string prefix = gcov_variable("GCOV_PREFIX");
  long levels = std::strtol(gcov_variable("GCOV_PREFIX_STRIP").c_str(), nullptr, 10);
  if (prefix.empty() && levels <= 0) return path;
  for (; levels > 0 && path.find('/', 1) != std::string::npos; --levels)
    path.erase(0, path.find('/', 1));
  if (prefix.empty()) prefix = ".";
  // Without its `..`, which would lead out of the prefix.
  path = prefix + (std::filesystem::path("/") / path).lexically_normal().string();
  std::error_code ignored;  // opening the file reports it
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  return path;
}

// Whether the object has been compiled again since the program was built. Its new .gcno file then
// has another stamp, and gcov could not use the program's counts.
bool is_outdated(const CoveredUnit& unit, const std::string& gcda_path) {
  const std::string path = std::filesystem::path(gcda_path).replace_extension(".gcno");
  const os::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::array<std::uint32_t, 3> header{};  // the magic number, the version and the stamp
  return file.valid() && ::read(file.get(), header.data(), sizeof header) == sizeof header &&
         header[0] == gcno_magic && header[2] != unit.stamp;
}

// Empty if it is another kind of file.
std::optional<GcdaWords> lock_and_read_gcda(int file) {
  struct flock whole{};
  whole.l_type = F_WRLCK;
  // Like libgcov, this continues on a file system without locks.
  os::again_if_interrupted([&] { return ::fcntl(file, F_OFD_SETLKW, &whole); });
  struct stat status{};
  if (::fstat(file, &status) != 0) os::throw_errno("fstat");
  if (!S_ISREG(status.st_mode)) return std::nullopt;
  std::uint32_t magic = gcda_magic;
  if (::pread(file, &magic, sizeof magic, 0) < 0) os::throw_errno("pread");
  if (magic != gcda_magic) return std::nullopt;
  GcdaWords words((static_cast<std::size_t>(status.st_size) + 3) / 4);
  os::read_at(file, 0, {reinterpret_cast<char*>(words.data()), 4 * words.size()});
  return words;
}

}  // namespace

void add_to_gcda_file(const CoveredUnit& unit, const Counts& counts, std::uint32_t runs) {
  const std::string path = prepare_gcda_path(unit.path);
  try {
    if (is_outdated(unit, path)) {
      return os::warn_of_lost_coverage(
          fmt::format("`{}` belongs to a newer build than the program; build the program again, or "
                      "set GCOV_PREFIX",
                      path));
    }
    constexpr int flags = O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
    const os::FileDescriptor file(::open(path.c_str(), flags, 0666));
    if (!file.valid()) os::throw_errno("open");
    const std::optional<GcdaWords> content = lock_and_read_gcda(file.get());
    if (!content)
      return os::warn_of_lost_coverage(fmt::format("`{}` is not a gcov file; remove it", path));
    const GcdaWords& old = *content;
    std::optional<GcdaWords> words = GcdaMerger(unit, old).merge(counts, runs);
    if (!words) words = GcdaMerger(unit, {}).merge(counts, runs);
    const std::string_view bytes(reinterpret_cast<const char*>(words.value().data()),
                                 4 * words.value().size());
    os::write_all(file.get(), bytes);
    if (4 * old.size() > bytes.size() &&
        ::ftruncate(file.get(), static_cast<off_t>(bytes.size())) != 0)
      os::throw_errno("ftruncate");
  } catch (const std::system_error& error) {
    os::warn_of_lost_coverage(
        fmt::format("cannot write `{}` ({}); set GCOV_PREFIX to a writable directory", path,
                    error.code().message()));
  }
}

}  // namespace piccolo::posix
