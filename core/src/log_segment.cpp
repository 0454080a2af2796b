#include "piccolo/core/log_segment.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <vector>

#include "log_entry.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/file_format.hpp"

namespace piccolo {
namespace {

// The first entry of a segment that is not intact, and what follows it.
class BrokenEnd {
 public:
  BrokenEnd(std::span<const std::byte> file, std::uint32_t segment, std::uint64_t offset)
      : file_(file), segment_(segment), begin_(offset), end_(end_of_content(file, offset)) {}

  bool is_empty() const noexcept { return end_ == begin_; }
  bool is_torn() const {
    return lacks_bytes() && !was_durable_at(file_, segment_, begin_) && !has_misplaced_entry();
  }

 private:
  static constexpr std::uint64_t sector_bytes = 512;

  // Whether an interrupted write may have left out this byte.
  bool may_be_missing(std::uint64_t at) const {
    if (at >= end_) return true;
    const std::uint64_t sector = at / sector_bytes * sector_bytes;
    const auto written = file_.first(std::min(sector + sector_bytes, end_));
    return std::ranges::all_of(written.subspan(std::max(sector, begin_)),
                               [](std::byte byte) { return byte == std::byte(0); });
  }

  bool has_gap_before(std::uint64_t end) const {
    for (std::uint64_t at = begin_; at < end; at += sector_bytes) {
      if (may_be_missing(at)) return true;
    }
    return may_be_missing(end - 1);
  }

  bool lacks_bytes() const {
    const std::uint64_t record = begin_ + sizeof(LogEntry);
    if (record > file_.size()) return true;
    const LogEntry entry = first_of(file_.subspan(begin_));
    const std::uint64_t expected = checksum_of(entry, segment_, begin_);
    if (entry.checksum == expected)
      return has_gap_before(record + entry.size) && !is_flipped(entry);
    return is_half_erased(entry, expected) || has_gap_before(record);
  }

  // `RecordLog::open` writes zeros over a torn entry, and can be interrupted as well.
  bool is_half_erased(const LogEntry& entry, std::uint64_t expected) const {
    const auto rest = file_.subspan(begin_ + sizeof entry);
    if (entry.size <= rest.size() && checksum(rest.first(entry.size)) == entry.record_checksum)
      return false;
    for (std::size_t bytes = 1; bytes <= sizeof expected; ++bytes) {
      std::memset(&expected, 0, bytes);
      if (expected == entry.checksum) return true;
    }
    return false;
  }

  // Zeros at the end of a record look like a gap. The time is quadratic, so only for short records.
  bool is_flipped(const LogEntry& entry) const {
    const std::uint64_t first = begin_ + sizeof entry;
    if (entry.size > sector_bytes || first + entry.size > file_.size()) return false;
    const auto stored = file_.subspan(first, entry.size);
    std::vector<std::byte> record(stored.begin(), stored.end());
    for (std::size_t at = 0; at < record.size(); ++at) {
      if (may_be_missing(first + at)) continue;
      for (unsigned bit = 0; bit < 8; ++bit) {
        record[at] = stored[at] ^ (std::byte(1) << bit);
        if (checksum(record) == entry.record_checksum) return true;
      }
      record[at] = stored[at];
    }
    return false;
  }

  // A misdirected write leaves a gap where it belongs, and its entries elsewhere. Another one may
  // have overwritten a part of them, so a header or a record is enough.
  bool has_misplaced_entry() const {
    constexpr std::uint64_t gap_bytes_max = std::uint64_t{1} << 20U;
    const std::uint64_t gap_end = std::min<std::uint64_t>(file_.size(), begin_ + gap_bytes_max);
    int candidates = 64;  // bounds the time, because records can contain anything
    for (std::uint64_t at = begin_ + 1; at < end_ && at + sizeof(LogEntry) <= file_.size(); ++at) {
      const LogEntry entry = first_of(file_.subspan(at));
      const bool is_change = entry.kind == LogEntry::record || entry.kind == LogEntry::restart;
      if (!is_change || entry.begins_batch > 1 || entry.record_checksum == 0 ||
          entry.checksum == checksum_of(entry, segment_, at))
        continue;
      const auto rest = file_.subspan(at + sizeof entry);
      if (entry.begins_batch == 1 && entry.size <= rest.size() &&
          checksum(rest.first(entry.size)) == entry.record_checksum)
        return true;
      for (std::uint64_t meant = begin_; meant < gap_end; meant += 8) {
        if (entry.checksum == checksum_of(entry, segment_, meant)) return true;
      }
      if (--candidates == 0) break;
    }
    return false;
  }

  std::span<const std::byte> file_;
  std::uint32_t segment_;
  std::uint64_t begin_;
  std::uint64_t end_;  // only zeros follow
};

}  // namespace

SegmentState inspect_segment(std::span<const std::byte> file, std::uint32_t segment) {
  SegmentState state;
  if (complaint_about_format(file, log_format)) return state;
  std::uint64_t& offset = state.intact_bytes;
  offset = log_format.size();
  while (const auto entry = intact_entry_at(file.subspan(offset), segment, offset)) {
    if (state.first_record == 0) state.first_record = entry->number;
    offset += bytes_of(entry->size);
  }
  // A segment gets its name when its first entry is durable.
  if (state.first_record == 0) return state;
  const BrokenEnd rest(file, segment, offset);
  if (rest.is_empty()) {
    state.end = SegmentState::End::complete;
  } else if (rest.is_torn()) {
    state.end = SegmentState::End::torn;
  }
  return state;
}

}  // namespace piccolo
