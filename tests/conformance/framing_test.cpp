// Lines, messages and text.

#include <fmt/format.h>

#include <string>
#include <vector>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "talk.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {
namespace {

using namespace std::string_literals;

constexpr Duration short_wait = std::chrono::milliseconds(20);

Task<std::string> frame_of(Task<Result<std::string>> reading) {
  const auto frame = co_await std::move(reading);
  co_return frame ? "[" + *frame + "]" : error_name(frame.error());
}

Task<void> mixes_reads(Env& env) {
  Pair pair = co_await connected_pair(env);
  const std::vector<std::byte> binary(2, std::byte{'\n'});
  co_await pair.client.write_text(fmt::format("{} is in a temporary string\r\n\n", 1));
  co_await pair.client.write_message(binary);
  co_await pair.client.write_message("");
  // The task has its own copy.
  Task<Result<void>> later = pair.client.write_line(std::string(20, 'x'));
  co_await std::move(later);
  co_await pair.client.write_message("raw");
  pair.client.close();

  std::string got = co_await frame_of(pair.server.read_line());
  CHECK(got == "[1 is in a temporary string]");
  got = co_await frame_of(pair.server.read_line());
  CHECK(got == "[]");
  got = co_await frame_of(pair.server.read_message());
  CHECK(got == "[\n\n]");
  got = co_await frame_of(pair.server.read_message());
  CHECK(got == "[]");
  Stream moved = std::move(pair.server);
  got = co_await frame_of(moved.read_line());
  CHECK(got == "[" + std::string(20, 'x') + "]");
  got = co_await frame_of(moved.read_line());
  CHECK(got == "end_of_stream");
  got = co_await read_all(&moved);
  CHECK(got == "\0\0\0\3raw|end"s);
  moved.close();
  got = co_await frame_of(moved.read_line());
  CHECK(got == "bad_file_descriptor");
}

CONFORMANCE("lines, messages and plain reads can follow each other") {
  run(backend, [](Env& env) { return mixes_reads(env); });
}

Task<void> keeps_bytes_after_timeouts(Env& env) {
  Pair pair = co_await connected_pair(env);
  co_await pair.client.write_text("hel");
  std::string got = co_await frame_of(with_timeout(env.clock, short_wait, pair.server.read_line()));
  CHECK(got == "timed_out");
  const std::string middle = "lo\n\0\0\0\2a"s;
  co_await pair.client.write_text(middle);
  got = co_await frame_of(pair.server.read_line());
  CHECK(got == "[hello]");
  got = co_await frame_of(with_timeout(env.clock, short_wait, pair.server.read_message()));
  CHECK(got == "timed_out");
  co_await pair.client.write_text("b");
  got = co_await frame_of(pair.server.read_message());
  CHECK(got == "[ab]");
}

CONFORMANCE("a timeout loses no bytes of a line or a message") {
  run(backend, [](Env& env) { return keeps_bytes_after_timeouts(env); });
}

// The peer keeps the stream open, so a read that waited for more would never end.
Task<void> refuses_long_frames(Env& env) {
  Pair pair = co_await connected_pair(env);
  co_await pair.client.write_text("\xff\xff\xff\xff");
  std::string got = co_await frame_of(pair.server.read_message());
  CHECK(got == "message_too_long");
  got = co_await frame_of(pair.server.read_line(3));
  CHECK(got == "line_too_long");
}

CONFORMANCE("a line or a message above the limit is refused before it is complete") {
  run(backend, [](Env& env) { return refuses_long_frames(env); });
}

Task<void> write_long_message(Stream& stream, std::string message) {
  const auto written = co_await stream.write_message(message);
  CHECK(outcome(written) == "ok");
}

Task<void> carries_a_long_message(Env& env) {
  Pair pair = co_await connected_pair(env);
  std::string message;
  while (message.size() < 300'000) message += std::to_string(message.size());
  Scope writer(env.executor);
  writer.spawn(write_long_message(pair.client, message));
  const auto got = co_await pair.server.read_message(message.size());
  co_await writer.join();
  const bool is_intact = got == message;
  CHECK(is_intact);
}

CONFORMANCE("a message that needs many reads arrives intact") {
  run(backend, [](Env& env) { return carries_a_long_message(env); });
}

}  // namespace
}  // namespace piccolo::conformance
