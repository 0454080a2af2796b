#pragma once

// Tells whether a file of a `RecordLog` ends with an interrupted write or with damage.
// `RecordLog::open` drops both, so a program that has copies elsewhere asks before it opens the
// log.
//
// An interrupted write leaves each sector of 512 bytes either written or empty, or ends early.
// Damage that looks the same, such as a write that the disk has lost without a trace, counts as
// torn.

#include <cstddef>
#include <cstdint>
#include <span>

namespace piccolo {

// What `inspect_segment` has found in one file of a `RecordLog`.
struct SegmentState {
  enum class End : std::uint8_t { complete, torn, damaged };

  End end = End::damaged;
  std::uint64_t intact_bytes = 0;  // at the start of the file
  std::uint64_t first_record = 0;  // the number at which the file begins; 0: unreadable
};

// `segment` is the number in the name of the file. A file of another version counts as damaged.
SegmentState inspect_segment(std::span<const std::byte> file, std::uint32_t segment);

}  // namespace piccolo
