// Snapshots, and large writes beside a log.

#include <filesystem>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/os/scratch_directory.hpp"
#include "piccolo/piccolo.hpp"
#include "support.hpp"

namespace piccolo::service_test::large_files {

constexpr std::size_t slice = std::size_t{256} << 10U;

void with_real_files(Task<void> (*program)(Env&)) {
  os::ScratchDirectory scratch;
  RealWorld world(
      {.handle_signals = false, .directory = std::filesystem::path(scratch.path()) / "data"});
  world.start(0, program);
  world.run();
}

void with_files(Task<void> (*program)(Env&)) {
  World world(1, WorldOptions());
  world.start(world.add_process(world.add_host("n"), "n", program));
  CHECK((world.run_until_idle() && !world.running(0)));
  with_real_files(program);
}

std::string content_of(std::size_t bytes, char version) {
  std::string text(bytes, version);
  for (std::size_t at = 0; at < bytes; at += 1000) text[at] = static_cast<char>(at / 1000);
  return text;
}

Task<Result<void>> save(Env& env, std::string text, std::size_t piece) {
  SnapshotWriter writer(env.storage, "state");
  for (std::size_t at = 0; at < text.size(); at += piece) {
    const Result<void> written = co_await writer.write(std::string_view(text).substr(at, piece));
    if (!written) co_return written;
  }
  co_return co_await writer.commit();
}

// The content, or the name of the error.
Task<std::string> load(Env& env, std::size_t piece = 100'000) {
  SnapshotReader reader(env.storage, "state");
  std::string text;
  for (std::string buffer(piece, 0);;) {
    const auto got = co_await reader.read(std::as_writable_bytes(std::span(buffer)));
    if (!got) co_return outcome(got);
    text.append(buffer, 0, *got);
    if (*got < piece) co_return text;
  }
}

Task<void> round_trips(Env& env) {
  std::string loaded = co_await load(env);
  CHECK(loaded == "no_such_file_or_directory");
  for (const std::size_t bytes :
       {std::size_t{0}, std::size_t{1}, slice - 1, slice, slice + 1, 17 * slice + 5}) {
    const std::string text = content_of(bytes, 'a');
    const std::size_t piece = bytes % 2 == 0 ? 3 * slice : 7777;
    const Result<void> saved = co_await save(env, text, piece);
    CHECK(outcome(saved) == "ok");
    loaded = co_await load(env, piece);
    CHECK((loaded == text));
  }
}

TEST_CASE("a snapshot of any size is read as it was written") { with_files(&round_trips); }

Task<void> loads_sample(Env& env) {
  const std::string loaded = co_await load(env);
  CHECK(loaded == "A snapshot of release 0.6.0.\n");
}

TEST_CASE("a snapshot of an earlier release is read") {
  os::ScratchDirectory scratch;
  const std::filesystem::path directory = std::filesystem::path(scratch.path()) / "data";
  create_directory(directory);
  std::filesystem::copy_file(PICCOLO_STORED "/0.6.0/samples/snapshot.blob", directory / "state");
  RealWorld world({.handle_signals = false, .directory = directory});
  world.start(0, &loads_sample);
  world.run();
}

Task<void> damages(Env& env) {
  const std::string text = content_of(slice + 100, 'a');
  const std::uint64_t size = 40 + text.size() + 16;
  for (const std::uint64_t at :
       {0UL, 15UL, 16UL, 24UL, 39UL, 40UL, 40 + slice, size - 9, size - 1, size}) {
    co_await save(env, text, slice);
    Result<File> file = co_await env.storage.open("state", OpenMode::write);
    co_await file->write_at(at, std::as_bytes(std::span("\xaa", 1)));
    std::string loaded = co_await load(env);
    CHECK(loaded.substr(0, 30) == (at == 15 ? "unknown_version" : "damaged_data"));
    co_await file->truncate(std::min(at, size - 1));
    loaded = co_await load(env);
    CHECK(loaded.substr(0, 30) == "damaged_data");
  }
}

TEST_CASE("each damaged, truncated or extended snapshot is refused") { with_files(&damages); }

Task<void> misuses(Env& env) {
  co_await save(env, "old", 1);
  const std::string text = content_of(slice, 'a');
  SnapshotWriter first(env.storage, "state");
  SnapshotWriter second(env.storage, "state");
  co_await first.write(text);
  co_await second.write(text);
  Result<void> done = co_await first.commit();
  CHECK(outcome(done) == "concurrent_write");
  Fiber* const fiber = co_await this_fiber();
  fiber->request_cancel();
  co_await second.write(text);
  fiber->retract_cancel();
  done = co_await second.commit();
  CHECK(outcome(done) == "operation_canceled");
  const std::string loaded = co_await load(env);
  CHECK(loaded == "old");
}

TEST_CASE("a displaced or canceled writer cannot commit") { with_files(&misuses); }

Task<void> keep_saving(Env& env, char& committed, int& loads) {
  const std::string loaded = co_await load(env);
  const bool is_old = committed == 'a' ? loaded == "no_such_file_or_directory"
                                       : loaded == content_of(2 * slice + 9, committed);
  if (!is_old) REQUIRE((loaded == content_of(2 * slice + 9, ++committed)));
  ++loads;
  for (; committed < 'z'; ++committed) {
    const Result<void> saved =
        co_await save(env, content_of(2 * slice + 9, static_cast<char>(committed + 1)), slice);
    if (!saved) co_return;
  }
}

TEST_CASE("after a power loss at any moment, a snapshot is whole, and at least the committed one") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    char committed = 'a';
    int loads = 0;
    World world(seed, WorldOptions());
    world.start(world.add_process(world.add_host("n"), "n",
                                  [&](Env& env) { return keep_saving(env, committed, loads); }));
    CHECK(world.run_until(TimePoint(static_cast<int>(seed) * 170us)));
    world.power_off(0);
    loads = 0;
    world.power_on(0);
    world.start(0);
    CHECK((world.run_until(world.now() + 20ms) && loads == 1));
  }
}

Task<void> write_then_note(File& file, const std::string& text, bool& is_done) {
  co_await file.write_at(0, std::as_bytes(std::span(text)));
  is_done = true;
}

// Finds out whether three appends, each with its sync, have overtaken an earlier write to another
// file.
Task<void> overtake(Env& env, bool& has_overtaken) {
  Result<File> large = co_await env.storage.open("large", OpenMode::create);
  Result<File> log = co_await env.storage.open("log", OpenMode::create);
  const std::string text(100, 'x');
  bool is_done = false;
  Scope scope(env.executor);
  scope.spawn(write_then_note(*large, text, is_done));
  co_await env.clock.sleep_for(1ns);
  for (std::uint64_t each = 0; each < 3; ++each)
    co_await log->write_and_sync(each, std::as_bytes(std::span("x", 1)));
  has_overtaken = !is_done;
  co_await scope.join();
}

TEST_CASE("in some seeds, several synced writes to a log overtake a write to another file") {
  int overtaken = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    bool has_overtaken = false;
    World world(seed, WorldOptions());
    world.start(world.add_process(world.add_host("n"), "n",
                                  [&](Env& env) { return overtake(env, has_overtaken); }));
    CHECK(world.run_until_idle());
    overtaken += has_overtaken ? 1 : 0;
  }
  CHECK((overtaken > 0 && overtaken < 40));
}

Task<void> cancels_large_write(Env& env) {
  Result<File> file = co_await env.storage.open("large", OpenMode::create);
  Result<File> other_handle = co_await env.storage.open("large", OpenMode::write);
  const std::string expected = content_of(40 * slice + 3, 'a');
  co_await file->append(std::as_bytes(std::span(expected)));
  std::string found(expected.size(), 0);
  co_await other_handle->read_at(0, std::as_writable_bytes(std::span(found)));
  CHECK((found == expected));
  for (int attempt = 0; attempt < 5; ++attempt) {
    auto text = std::make_unique<std::string>(expected);
    co_await with_timeout(env.clock, attempt * 300us,
                          file->append(std::as_bytes(std::span(*text))));
    text.reset();
    const Result<std::uint64_t> size = co_await other_handle->size();
    co_await other_handle->append(std::as_bytes(std::span("x", 1)));
    const Result<std::uint64_t> later = co_await file->size();
    CHECK(later == size.value() + 1);
  }
}

TEST_CASE("a large write is whole, and a canceled one never shows later, even in another handle") {
  with_files(&cancels_large_write);
}

}  // namespace piccolo::service_test::large_files
