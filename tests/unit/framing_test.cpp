// Lines and messages that arrive in any pieces. tests/conformance has the cases with a network.

#include <algorithm>
#include <string>
#include <vector>

#include "catch.hpp"
#include "fake_stream.hpp"
#include "manual_world.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/stream.hpp"

namespace piccolo::test {
namespace {

constexpr std::size_t frame_bytes_max = 12;

// Alternates between lines and messages until a read fails.
Task<void> read_frames(Stream& stream, Lines* frames) {
  for (;;) {
    Result<std::string> frame;
    if (frames->size() % 2 == 0) {
      frame = co_await stream.read_line(frame_bytes_max);
    } else {
      frame = co_await stream.read_message(frame_bytes_max);
    }
    frames->push_back(frame ? *frame : error_name(frame.error()));
    if (!frame) co_return;
  }
}

TEST_CASE("framing: lines and messages do not depend on how their bytes arrive") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    const Random random(seed);
    std::string bytes;
    Lines expected;
    for (std::size_t size = 0; size <= frame_bytes_max;) {
      size =
          expected.size() == seed % 20 ? frame_bytes_max + 1 : random.between(0, frame_bytes_max);
      const bool is_line = expected.size() % 2 == 0;
      const std::string letters = is_line ? std::string("a\r\0", 3) : std::string("a\n\0", 3);
      std::string text(size, 'z');
      for (std::size_t at = 0; at + 1 < size; ++at) text[at] = letters[random.between(0U, 2U)];
      if (!is_line) bytes += std::string(3, '\0') + static_cast<char>(size);
      bytes += text;
      if (is_line) bytes += random.between(0, 1) == 0 ? "\n" : "\r\n";
      if (size > frame_bytes_max) text = is_line ? "line_too_long" : "message_too_long";
      expected.push_back(text);
    }
    FakeStream fake;
    ManualWorld world;
    Lines frames;
    Stream stream(fake);
    world.spawn(read_frames(stream, &frames));
    for (std::size_t at = 0; at < bytes.size();) {
      const std::size_t piece = random.between(1, 1 + seed % 40);
      fake.arrive(bytes.substr(at, piece));
      at += piece;
      world.settle();
    }
    CHECK(frames == expected);
  }
}

TEST_CASE("framing: a stream that is closed after its bytes have arrived cancels the read") {
  FakeStream fake;
  ManualWorld world;
  Lines frames;
  Stream stream(fake);
  world.spawn(read_frames(stream, &frames));
  world.settle();
  fake.arrive("late\n");
  stream.close();
  world.settle();
  CHECK(frames == Lines{"operation_canceled"});
}

}  // namespace
}  // namespace piccolo::test
