// The contract of `AtomicFile`, in simulation and for real.

#include "piccolo/core/atomic_file.hpp"

#include <string>

#include "catch.hpp"
#include "either_world.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

std::span<const std::byte> bytes_of_text(std::string_view text) {
  return std::as_bytes(std::span(text));
}

Task<std::string> content(AtomicFile* file) {
  const Result<std::vector<std::byte>> found = co_await file->read();
  if (!found) co_return error_name(found.error());
  std::string text(found->size(), ' ');
  std::ranges::copy(*found, std::as_writable_bytes(std::span(text)).begin());
  co_return text;
}

Task<void> replaces(Env& env) {
  co_await env.storage.create_folder("folder");
  AtomicFile file(env.storage, "folder/file");
  std::string got = co_await content(&file);
  CHECK(got == "no_such_file_or_directory");
  for (const std::string text : {"first", "", "third"}) {
    const Result<void> written = co_await file.write(bytes_of_text(text));
    CHECK(outcome(written) == "ok");
    got = co_await content(&file);
    CHECK(got == text);
  }
}

TEST_CASE("an atomic file has the content that was written last") { run_in_either_world(replaces); }

Task<void> write_into(AtomicFile* file, std::string text, std::string* result) {
  const Result<void> written = co_await file->write(bytes_of_text(text));
  *result = outcome(written);
}

Task<void> writes_twice(Env& env) {
  AtomicFile file(env.storage, "file");
  std::vector<std::string> results(2);
  Scope scope(env.executor);
  for (std::string& result : results) scope.spawn(write_into(&file, "text", &result));
  co_await scope.join();
  std::ranges::sort(results);
  CHECK(results == std::vector<std::string>{"concurrent_write", "ok"});
}

TEST_CASE("two writes of an atomic file at the same time are concurrent_write") {
  run_in_either_world(writes_twice);
}

Task<void> cancels_writes(Env& env) {
  AtomicFile file(env.storage, "file");
  const std::string old_text(100'000, 'a');
  const std::string new_text(100'000, 'b');
  for (int i = 0; i < 20; ++i) {
    const Duration patience = std::chrono::microseconds(40 * i);
    co_await with_timeout(env.clock, patience, file.write(bytes_of_text(old_text)));
    const Result<void> written = co_await file.write(bytes_of_text(new_text));
    CHECK(outcome(written) == "ok");
    const std::string got = co_await content(&file);
    CHECK((got == new_text));
  }
}

TEST_CASE("a canceled write of an atomic file does not disturb the next one") {
  run_in_either_world(cancels_writes);
}

// Changes one byte of the file, or cuts it off there.
Task<std::string> content_after_damage(Env& env, std::uint64_t offset, bool cut) {
  AtomicFile atomic(env.storage, "file");
  co_await atomic.write(bytes_of_text("text"));
  Result<File> file = co_await env.storage.open("file", OpenMode::write);
  Result<void> damaged;
  if (cut) damaged = co_await file->truncate(offset);
  if (!cut) damaged = co_await file->write_at(offset, bytes_of_text("~"));
  co_return co_await content(&atomic);
}

Task<void> finds_damage(Env& env) {
  constexpr std::uint64_t header = 32;
  for (std::uint64_t offset = 0; offset < header + 4; ++offset) {
    INFO("offset " << offset);
    std::string got = co_await content_after_damage(env, offset, true);
    CHECK(got == "damaged_data");
    got = co_await content_after_damage(env, offset, false);
    const bool is_version = offset >= 13 && offset < 16;
    CHECK(got == (is_version ? "unknown_version" : "damaged_data"));
  }
}

TEST_CASE("a damaged atomic file is damaged_data") { run_in_either_world(finds_damage); }

}  // namespace
}  // namespace piccolo
