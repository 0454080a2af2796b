#include "files/log_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>

#include "files/stored_format.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::store {
namespace {

// A misdirected write can turn the version into another number, but it also destroys the first
// entry, whose framing is the same in all versions.
bool is_of_later_version(std::span<const std::byte> content, std::uint32_t segment) {
  constexpr std::string_view format = "piccolo log  002";
  if (complaint_about_stored(content, format) != Errc::unknown_version) return false;
  std::vector<std::byte> as_known(content.begin(), content.end());
  std::ranges::copy(std::as_bytes(std::span(format)), as_known.begin());
  return inspect_segment(as_known, segment).first_record != 0;
}

}  // namespace

std::string segment_path(std::uint32_t segment) {
  return fmt::format("{}/{:010}", log_directory, segment);
}

Task<Result<std::vector<std::uint32_t>>> list_segments(Storage& storage) {
  std::vector<std::uint32_t> segments;
  const Result<std::vector<FolderEntry>> entries = co_await storage.list(log_directory);
  if (!entries && entries.error() == std::errc::no_such_file_or_directory) co_return segments;
  if (!entries) co_return failure(entries.error());
  for (const FolderEntry& entry : *entries) {
    std::uint32_t segment = 0;
    std::from_chars(entry.name.data(), entry.name.data() + entry.name.size(), segment);
    if (segment != 0 && segment_path(segment).ends_with("/" + entry.name))
      segments.push_back(segment);
  }
  co_return segments;
}

Task<Result<SegmentState>> read_segment_state(Storage& storage, std::uint32_t segment,
                                              bool is_last) {
  const std::string path = segment_path(segment);
  const Result<std::vector<std::byte>> content = co_await read_whole_file(storage, path);
  if (!content) co_return failure(content.error());
  if (is_of_later_version(*content, segment)) co_return failure(Errc::unknown_version);
  SegmentState state = inspect_segment(*content, segment);
  // Before the next segment begins, this one is cut at its durable end. That can also remove the
  // traces of a misdirected write, but not its gap.
  const bool was_cut = !is_last || content->size() < reserve_bytes_min;
  if (was_cut && state.intact_bytes < content->size()) state.end = SegmentState::End::damaged;
  co_return state;
}

}  // namespace piccolo::store
