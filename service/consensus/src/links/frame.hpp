#pragma once

// Divides a stream of bytes into checked messages.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/result.hpp"

namespace piccolo::consensus::link {

enum class FrameKind : std::uint32_t {
  hello = 1,     // Introduction
  raft = 2,      // raft::Message
  snapshot = 3,  // Numbered<SnapshotSlice>
  request = 4,   // Numbered<ForwardedRequest>
  reply = 5,     // Numbered<ForwardResult>
};

struct Frame {
  FrameKind kind{};  // may be none of the above
  std::string_view content;
};

// Appends a frame with the content that `encode(to)` appends. Appends nothing, and gives false, if
// that is more than `content_max` bytes.
template <class Encode>
bool append_frame(std::string& to, FrameKind kind, std::size_t content_max, const Encode& encode);

// Memory: up to twice what arrives of one frame, but at least 64 KiB.
class FrameReader {
 public:
  // Where the next received bytes belong. Never empty.
  std::span<std::byte> room();
  void received(std::size_t bytes) noexcept { end_ += bytes; }
  std::size_t unread() const noexcept { return end_ - begin_; }  // bytes

  // The next frame, valid until `room` is called; nothing if it has not arrived completely. Fails
  // with `damaged_data`, and then always.
  Result<std::optional<Frame>> next(std::size_t content_max);

 private:
  std::vector<std::byte> buffer_;
  std::size_t begin_ = 0;  // of what has not been read yet
  std::size_t end_ = 0;
};

namespace detail {

inline constexpr std::size_t frame_header_bytes = 16;
// Writes the header of the frame that begins at `begin` and ends with `to`.
void finish_frame(std::string& to, std::size_t begin, FrameKind kind) noexcept;

}  // namespace detail

template <class Encode>
bool append_frame(std::string& to, FrameKind kind, std::size_t content_max, const Encode& encode) {
  const std::size_t begin = to.size();
  to.append(detail::frame_header_bytes, '\0');
  encode(to);
  if (to.size() - begin - detail::frame_header_bytes > content_max) {
    to.resize(begin);
    return false;
  }
  detail::finish_frame(to, begin, kind);
  return true;
}

}  // namespace piccolo::consensus::link
