#include "machine/code_points.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <bit>
#include <iterator>
#include <utility>

#include "machine/caches.hpp"
#include "piccolo/core/detail/packing.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::posix {
namespace {

std::span<const std::byte> map_whole_file(int file) noexcept {
  struct stat status{};
  if (::fstat(file, &status) != 0 || status.st_size > UINT32_MAX) return {};
  const auto size = static_cast<std::size_t>(status.st_size);
  const void* const content = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
  if (content == MAP_FAILED) return {};
  return {static_cast<const std::byte*>(content), size};
}

// `lock`, and then an instruction that can have it.
bool looks_locked(const std::uint8_t* code) noexcept {
  constexpr auto after_escape =
      std::to_array<std::uint8_t>({0xab, 0xb0, 0xb1, 0xb3, 0xba, 0xbb, 0xc0, 0xc1, 0xc7});
  if (*++code == 0x66) ++code;
  if ((*code & 0xf0U) == 0x40U) ++code;
  if (*code == 0x0f) return std::ranges::count(after_escape, code[1]) > 0 && code[2] < 0xc0;
  const bool is_arithmetic = (*code < 0x38 && (*code & 7U) <= 1) || (*code & 0xfcU) == 0x80U;
  const bool counts = *code >= 0xfe && (code[1] & 0x30U) == 0;
  return (is_arithmetic || counts) && code[1] < 0xc0;
}

// `xchg` with memory. Its opcode is also frequent before and in displacements.
bool looks_like_exchange(const std::uint8_t* code) noexcept {
  const auto is_extension = [](std::uint8_t byte) { return byte == 0 || byte == 0xff; };
  if (code[-1] == 0x0f || code[1] >= 0xc0) return false;
  return (code[1] & 0xc7U) == 5 || (!is_extension(code[2]) && !is_extension(code[3]));
}

// Saves decoding most functions.
bool may_have_atomics(std::span<const std::byte> file, std::size_t begin,
                      std::size_t end) noexcept {
  constexpr std::size_t looked_ahead = 6;
  const auto* const code = reinterpret_cast<const std::uint8_t*>(file.data());
  for (std::size_t at = std::max<std::size_t>(begin, 1);
       at < end && at + looked_ahead < file.size(); ++at) {
    if (code[at] == 0xf0 && looks_locked(code + at)) return true;
    if ((code[at] & 0xfeU) == 0x86U && looks_like_exchange(code + at)) return true;
  }
  return false;
}

}  // namespace

std::size_t CodePoints::common_bytes(const CodePoint& point,
                                     std::span<const std::byte> copy) const noexcept {
  const auto is_common = [&](std::size_t index) {
    const std::size_t offset = point.offset + index - copy.size() / 2;
    return offset < content_.size() && copy[index] == content_[offset];
  };
  const std::size_t next = copy.size() / 2 + 1;
  if (!is_common(next) && copy[next] != breakpoint_opcode) return 0;
  std::size_t count = 0;
  for (std::size_t index = 0; index < copy.size(); ++index) {
    if (copy[index] != std::byte{0} && is_common(index)) ++count;
  }
  return count;
}

void sort_points(std::vector<CodePoint>& points) {
  if (!std::ranges::is_sorted(points, {}, &CodePoint::offset))
    std::ranges::sort(points, {}, &CodePoint::offset);
  points.erase(std::ranges::unique(points, {}, &CodePoint::offset).begin(), points.end());
}

CodePoints::CodePoints(int file)
    : content_(map_whole_file(file)), disassembler_(content_, file, 0) {
  for (const FunctionRange& each : disassembler_.functions()) {
    is_go_ = is_go_ || each.origin == CodeOrigin::primitive;
    if (each.origin == CodeOrigin::own) own_bytes_ += each.size;
    if (each.origin == CodeOrigin::library) library_bytes_ += each.size;
  }
  digest_ = digest_for_cache(file, own_bytes_ + library_bytes_);
}

CodePoints::~CodePoints() {
  if (!content_.empty()) ::munmap(std::bit_cast<void*>(content_.data()), content_.size());
}

CodeOrigin CodePoints::origin_at(std::uint64_t offset) const noexcept {
  const FunctionRange* const function = disassembler_.function_at(offset);
  return function == nullptr ? CodeOrigin::own : function->origin;
}

std::vector<CodePoint> CodePoints::decode(const FunctionRange& function) const {
  constexpr std::size_t jump_bytes = 5;
  std::vector<CodePoint> points;
  std::size_t free = 0;  // bytes before it belong to another instruction, or to a patch
  for (const Instruction& each : disassembler_.instructions_of(function)) {
    if (each.access != Instruction::Access::none && each.begin >= free) {
      const auto key = static_cast<std::uint32_t>(mix(function.size, each.begin - function.begin));
      const CodeOrigin called = each.target ? origin_at(*each.target) : CodeOrigin::own;
      const bool is_atomic = each.access == Instruction::Access::atomic;
      points.push_back({static_cast<std::uint32_t>(each.begin), key, each.access,
                        content_[each.begin], is_atomic || called == CodeOrigin::primitive,
                        !is_atomic && (each.is_below_rbp || called == CodeOrigin::runtime)});
    }
    free = std::max(free,
                    each.kind == Instruction::Kind::emulated ? each.begin + jump_bytes : each.end);
  }
  return points;
}

const std::vector<CodePoint>& CodePoints::points_of(const FunctionRange& function) {
  const auto [found, is_new] = by_function_.try_emplace(function.begin);
  if (is_new) found->second = decode(function);
  return found->second;
}

std::optional<std::vector<CodePoint>> CodePoints::load(const std::string& what) const {
  if (!digest_) return std::nullopt;
  const auto entry = os::DiskCache::of_user().find(fmt::format("{} of {}", what, *digest_));
  if (!entry) return std::nullopt;
  std::vector<CodePoint> points;
  detail::Unpacker in(*entry);
  in(points);
  if (!in.is_complete()) return std::nullopt;
  return points;
}

void CodePoints::store(const std::string& what, const std::vector<CodePoint>& points) const {
  // A file that is not frozen can have changed since it was mapped.
  if (!digest_ || os::digest_of_content(content_) != *digest_) return;
  detail::Packer out;
  out(points);
  os::DiskCache::of_user().store(fmt::format("{} of {}", what, *digest_), out.bytes);
}

const std::vector<CodePoint>& CodePoints::synchronisations() {
  if (!synchronisations_) synchronisations_ = load("synchronisations");
  if (synchronisations_) return *synchronisations_;
  std::vector<CodePoint> found;
  for (const FunctionRange& each : disassembler_.functions()) {
    if (each.origin != CodeOrigin::own ||
        (!is_go_ && !may_have_atomics(content_, each.begin, disassembler_.end_of(each))))
      continue;
    std::ranges::copy_if(decode(each), std::back_inserter(found), &CodePoint::synchronises);
  }
  sort_points(found);
  store("synchronisations", found);
  return synchronisations_.emplace(std::move(found));
}

std::vector<CodePoint> CodePoints::decode_sample(const std::string& what, bool uses_disk,
                                                 const IsTaken& is_taken) {
  if (auto loaded = uses_disk ? load(what) : std::nullopt) return std::move(*loaded);
  std::vector<CodePoint> found;
  for (const FunctionRange& each : disassembler_.functions()) {
    if (is_taken(each))
      std::ranges::remove_copy_if(points_of(each), std::back_inserter(found),
                                  &CodePoint::is_unlikely);
  }
  sort_points(found);
  if (uses_disk) store(what, found);
  has_decoded_sample_ = true;
  return found;
}

const std::vector<CodePoint>& CodePoints::sample(std::uint64_t random, std::uint64_t bytes,
                                                 bool with_libraries) {
  constexpr std::uint64_t decoded_whole = 3 << 20;  // a few seeds would decode most of it anyway
  const CodeOrigin last = with_libraries ? CodeOrigin::library : CodeOrigin::own;
  const std::uint64_t all_bytes = own_bytes_ + (with_libraries ? library_bytes_ : 0);
  const auto is_taken = [&](const FunctionRange& each) {
    return each.origin <= last && scale_to(mix(random, each.size), all_bytes) < bytes;
  };
  auto& [all, name, found] = samples_[with_libraries ? 1 : 0];
  if (!all && all_bytes <= std::max(bytes, decoded_whole)) {
    all = decode_sample(fmt::format("all points {}", with_libraries), true,
                        [last](const FunctionRange& each) { return each.origin <= last; });
  }
  if (all_bytes <= bytes) return *all;
  const std::string what = fmt::format("sample {} {} {}", random, bytes, with_libraries);
  if (std::exchange(name, what) == what) return found;
  // Later samples come more and more from `by_function_`, and would only fill the disk cache.
  if (all_bytes > decoded_whole) return found = decode_sample(what, !has_decoded_sample_, is_taken);
  found.clear();
  auto next = all->begin();
  for (const FunctionRange& each : disassembler_.functions()) {
    if (!is_taken(each)) continue;
    next = std::ranges::lower_bound(next, all->end(), each.begin, {}, &CodePoint::offset);
    for (const std::size_t end = disassembler_.end_of(each);
         next != all->end() && next->offset < end;)
      found.push_back(*next++);
  }
  return found;
}

// A function can contain the entry of another one, and then has points that the latter lacks.
std::optional<CodePoint> CodePoints::at(std::uint64_t offset) {
  const FunctionRange* function = disassembler_.function_at(offset);
  for (; function != nullptr && offset < disassembler_.end_of(*function); --function) {
    const std::vector<CodePoint>& points = points_of(*function);
    const auto found = std::ranges::lower_bound(points, offset, {}, &CodePoint::offset);
    if (found != points.end() && found->offset == offset) return *found;
    if (function == disassembler_.functions().data()) break;
  }
  return std::nullopt;
}

}  // namespace piccolo::posix
