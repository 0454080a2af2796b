#include "links/frame.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "piccolo/consensus/detail/little_endian.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::consensus::link {
namespace {

constexpr std::size_t buffer_bytes = std::size_t{64} << 10U;

struct FrameHeader {
  std::uint32_t size;  // of the content, which follows
  std::uint32_t kind;
  std::uint64_t checksum;  // of all others
};
static_assert(sizeof(FrameHeader) == detail::frame_header_bytes);

std::uint64_t checksum_of(const FrameHeader& header, std::span<const std::byte> content) noexcept {
  return checksum(content, header.size | (std::uint64_t{header.kind} << 32U));
}

FrameHeader in_order(FrameHeader header) noexcept {
  return {little_endian(header.size), little_endian(header.kind), little_endian(header.checksum)};
}

}  // namespace

void detail::finish_frame(std::string& to, std::size_t begin, FrameKind kind) noexcept {
  const auto frame = std::as_writable_bytes(std::span(to)).subspan(begin);
  const auto content = frame.subspan(frame_header_bytes);
  FrameHeader header{static_cast<std::uint32_t>(content.size()), static_cast<std::uint32_t>(kind),
                     0};
  header.checksum = checksum_of(header, content);
  header = in_order(header);
  std::memcpy(frame.data(), &header, sizeof header);
}

std::span<std::byte> FrameReader::room() {
  if (begin_ > 0) {
    std::copy(buffer_.data() + begin_, buffer_.data() + end_, buffer_.data());
    end_ -= std::exchange(begin_, 0);
  }
  if (end_ == 0 && buffer_.size() > buffer_bytes) buffer_ = std::vector<std::byte>();
  if (end_ == buffer_.size()) buffer_.resize(std::max(buffer_bytes, 2 * end_));
  return std::span(buffer_).subspan(end_);
}

Result<std::optional<Frame>> FrameReader::next(std::size_t content_max) {
  const auto unread = std::span<const std::byte>(buffer_).subspan(begin_, end_ - begin_);
  FrameHeader header{};
  if (unread.size() < sizeof header) return std::nullopt;
  std::memcpy(&header, unread.data(), sizeof header);
  header = in_order(header);
  if (header.size > content_max) return failure(Errc::damaged_data);
  if (unread.size() - sizeof header < header.size) return std::nullopt;
  const auto content = unread.subspan(sizeof header, header.size);
  if (checksum_of(header, content) != header.checksum) return failure(Errc::damaged_data);
  begin_ += sizeof header + header.size;
  return Frame{static_cast<FrameKind>(header.kind),
               {reinterpret_cast<const char*>(content.data()), content.size()}};
}

}  // namespace piccolo::consensus::link
