#include "links/frame.hpp"

#include <algorithm>
#include <cstring>

#include "piccolo/core/error.hpp"
#include "property.hpp"

namespace piccolo::test {
namespace {

using consensus::link::append_frame;
using consensus::link::Frame;
using consensus::link::FrameKind;
using consensus::link::FrameReader;

constexpr std::size_t content_max = std::size_t{1} << 20U;

std::string framed_text(std::string_view content, FrameKind kind = FrameKind::raft) {
  std::string bytes;
  const bool added =
      append_frame(bytes, kind, content_max, [&](std::string& to) { to.append(content); });
  REQUIRE(added);
  return bytes;
}

struct Read {
  std::vector<std::string> contents;
  bool damaged = false;
  std::size_t room_max = 0;
};

// Passes the bytes to a reader in pieces of up to so many bytes.
Read read_in_pieces(std::string_view bytes, std::size_t piece_max) {
  Read result;
  FrameReader reader;
  while (!bytes.empty()) {
    const std::span<std::byte> room = reader.room();
    result.room_max = std::max(result.room_max, room.size());
    const std::size_t piece = std::min({piece_max, room.size(), bytes.size()});
    std::memcpy(room.data(), bytes.data(), piece);
    reader.received(piece);
    bytes.remove_prefix(piece);
    for (;;) {
      const auto next = reader.next(content_max);
      if (!next) {
        CHECK(next.error() == Errc::damaged_data);
        result.damaged = true;
        return result;
      }
      if (!*next) break;
      result.contents.emplace_back((*next)->content);
    }
  }
  return result;
}

TEST_CASE("frames: messages arrive unchanged, however the stream is divided") {
  rc::prop("pieces", [](std::vector<std::string> messages) {
    messages.emplace_back(*rc::gen::inRange<std::size_t>(0, 200'000), 'x');
    std::string bytes;
    for (const std::string& message : messages) bytes += framed_text(message);
    const Read read = read_in_pieces(bytes, *rc::gen::inRange<std::size_t>(1, 100'000));
    RC_ASSERT(read.contents == messages);
    RC_ASSERT(!read.damaged);
  });
}

TEST_CASE("frames: a damaged message and everything behind it is refused") {
  rc::prop("one wrong bit", [](const std::vector<std::string>& messages) {
    std::string bytes;
    for (const std::string& message : messages) bytes += framed_text(message);
    RC_PRE(!bytes.empty());
    const std::size_t at = *rc::gen::inRange<std::size_t>(0, bytes.size());
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << *rc::gen::inRange(0, 8)));
    const Read read = read_in_pieces(bytes, 1000);
    // The damage may look like a long message whose end is missing.
    RC_ASSERT(read.contents.size() < messages.size());
    RC_ASSERT(std::equal(read.contents.begin(), read.contents.end(), messages.begin()));
  });
}

TEST_CASE("frames: a message that is too large is neither sent nor awaited") {
  std::string bytes = "before";
  const std::string large(content_max + 1, 'x');
  const auto append = [&](std::string& to) { to += large; };
  CHECK_FALSE(append_frame(bytes, FrameKind::raft, content_max, append));
  CHECK(bytes == "before");
  CHECK(append_frame(bytes, FrameKind::raft, content_max + 1, append));
  const Read read = read_in_pieces(std::string_view(bytes).substr(6, 16), 16);
  CHECK(read.damaged);
}

TEST_CASE("frames: memory grows with what arrives, not with what is announced") {
  const std::string announced = framed_text(std::string(content_max, 'x'));
  const Read begun = read_in_pieces(std::string_view(announced).substr(0, 1000), 10);
  CHECK_FALSE(begun.damaged);
  CHECK(begun.room_max == 65'536);
  const Read whole = read_in_pieces(announced, content_max);
  CHECK(whole.contents.size() == 1);
  CHECK(whole.room_max <= content_max);
}

}  // namespace
}  // namespace piccolo::test
