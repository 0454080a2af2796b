// `RecordLog::open` when its files do not have the content that was written.

#include <map>
#include <string>
#include <vector>

#include "catch.hpp"
#include "either_world.hpp"
#include "piccolo/core/record_log.hpp"

namespace piccolo {
namespace {

using Files = std::map<std::string, std::string>;

constexpr std::uint64_t record_count = 6;
constexpr std::uint64_t format_bytes = 16;
constexpr std::uint64_t entry_bytes = 32;  // without a record
constexpr std::uint64_t first_record = format_bytes + entry_bytes;
constexpr std::uint64_t record_bytes = entry_bytes + 8;
constexpr std::uint64_t last_record = first_record + record_bytes;  // of a segment

std::string record_of(std::uint64_t number) { return "record " + std::to_string(number); }

Task<Files> files(Env& env) {
  Files all;
  const Result<std::vector<FolderEntry>> entries = co_await env.storage.list("log");
  for (const FolderEntry& entry : *entries) {
    const std::string path = "log/" + entry.name;
    Result<File> file = co_await env.storage.open(path, OpenMode::read);
    const Result<std::uint64_t> size = co_await file->size();
    std::string content(*size, ' ');
    co_await file->read_at(0, std::as_writable_bytes(std::span(content)));
    all[path] = content;
  }
  co_return all;
}

Task<void> restore(Env& env, const Files* all) {
  for (const auto& [path, content] : *all) {
    Result<File> file = co_await env.storage.open(path, OpenMode::create);
    co_await file->truncate(0);
    co_await file->write_at(0, std::as_bytes(std::span(content)));
  }
}

// Six records in three segments, each written by itself. A segment begins with an empty entry.
Task<Files> written(Env& env) {
  RecordLog log(env, "log", 128);
  co_await log.open();
  for (std::uint64_t number = 1; number <= record_count; ++number) {
    const std::string record = record_of(number);
    const Result<std::uint64_t> added = co_await log.append(std::as_bytes(std::span(record)));
    CHECK(outcome(added) == "ok");
  }
  co_return co_await files(env);
}

// "6 records", or the error.
Task<std::string> opened(Env& env) {
  RecordLog log(env, "log", 128);
  const Result<void> done = co_await log.open();
  if (!done) co_return error_name(done.error()) + ": " + log.damage();
  for (std::uint64_t number = log.first(); number < log.end(); ++number) {
    const Result<std::vector<std::byte>> record = co_await log.read(number);
    const std::string expected = record_of(number);
    CHECK(std::ranges::equal(*record, std::as_bytes(std::span(expected))));
  }
  co_return std::to_string(log.end() - log.first()) + " records";
}

Task<std::string> opened_with(Env& env, const Files* damaged) {
  co_await restore(env, damaged);
  const std::string result = co_await opened(env);
  if (!result.ends_with("records")) {
    const Files now = co_await files(env);
    CHECK(now == *damaged);
  }
  co_return result;
}

// Where the entry that has the byte begins.
std::uint64_t entry_with(std::uint64_t offset) {
  if (offset < first_record) return offset < format_bytes ? 0 : format_bytes;
  return (offset - first_record) / record_bytes * record_bytes + first_record;
}

Task<void> flips_each_byte(Env& env) {
  const Files intact = co_await written(env);
  CHECK(intact.size() == 3);
  for (const auto& [path, content] : intact) {
    for (std::uint64_t offset = 0; offset < content.size(); ++offset) {
      Files damaged = intact;
      damaged[path][offset] ^= 1;
      const std::string got = co_await opened_with(env, &damaged);
      INFO(path << ", offset " << offset);
      const bool is_version = offset >= 13 && offset < format_bytes;
      const bool is_last_batch = path == intact.rbegin()->first && offset >= last_record;
      if (is_version) {
        CHECK(got == "unknown_version: ");
      } else if (is_last_batch) {
        CHECK(got == "5 records");
      } else {
        CHECK(got == "damaged_data: " + path + ", offset " + std::to_string(entry_with(offset)));
      }
    }
  }
}

TEST_CASE("a changed byte of a log is damaged_data, except in the last batch") {
  run_in_either_world(flips_each_byte);
}

Task<void> ends_before_known_extent(Env& env) {
  Files damaged = co_await written(env);
  RecordLog log(env, "log", 128);
  Result<void> done = co_await log.open();
  const RecordLog::Extent known = log.extent();
  if (done) done = co_await log.open(known);
  CHECK(outcome(done) == "ok");
  const RecordLog::Extent beyond{known.segment + 1, format_bytes};
  done = co_await log.open(beyond);
  CHECK(outcome(done) == "damaged_data");
  CHECK(log.damage() == "log/0000000004, offset 0");
  damaged.rbegin()->second[last_record] ^= 1;
  co_await restore(env, &damaged);
  done = co_await log.open(known);
  CHECK(outcome(done) == "damaged_data");
  CHECK(log.damage() == "log/0000000003, offset " + std::to_string(last_record));
  const Files now = co_await files(env);
  CHECK(now == damaged);
}

TEST_CASE("a log that ends before a known extent is damaged_data") {
  run_in_either_world(ends_before_known_extent);
}

Task<void> loses_parts(Env& env) {
  const Files intact = co_await written(env);
  const std::string second = std::next(intact.begin())->first;
  Files damaged = intact;
  damaged[second].clear();
  std::string got = co_await opened_with(env, &damaged);
  CHECK(got == "damaged_data: log/0000000002, offset 0");
  damaged[second] = intact.at(second).substr(0, format_bytes);
  got = co_await opened_with(env, &damaged);
  CHECK(got == "damaged_data: log/0000000002, offset 16");
  damaged[second] = intact.at(second).substr(0, last_record);
  got = co_await opened_with(env, &damaged);
  CHECK(got == "damaged_data: log/0000000003, offset 16");
  damaged = intact;
  damaged.erase(second);
  co_await env.storage.remove(second);
  got = co_await opened_with(env, &damaged);
  CHECK(got == "damaged_data: log/0000000002, offset 0");
}

TEST_CASE("a segment that is missing, or ends too early, is damaged_data") {
  run_in_either_world(loses_parts);
}

// What a power loss leaves of a batch, or of a new segment.
Task<void> ignores_a_torn_end(Env& env) {
  const Files intact = co_await written(env);
  Files torn = intact;
  torn["log/0000000003"] += std::string(8192, '\0');
  std::string got = co_await opened_with(env, &torn);
  CHECK(got == "6 records");
  for (const std::size_t size : {0U, 16U, 4096U}) {
    torn = intact;
    torn["log/0000000004"] = std::string(size, '\0');
    got = co_await opened_with(env, &torn);
    CHECK(got == "6 records");
    const Files now = co_await files(env);
    CHECK(now == intact);
  }
}

TEST_CASE("zeros behind the last record, and a last segment without content, are removed") {
  run_in_either_world(ignores_a_torn_end);
}

Task<std::uint64_t> append(Env& env, std::vector<std::string> batch) {
  RecordLog log(env, "log");
  Result<void> done = co_await log.open();
  CHECK(outcome(done) == "ok");
  for (const std::string& record : batch) log.add(std::as_bytes(std::span(record)));
  done = co_await log.sync();
  CHECK(outcome(done) == "ok");
  co_return log.end();
}

// The second record of the batch is intact, and would follow a new first one.
Task<void> forgets_a_torn_batch(Env& env) {
  std::vector<std::string> batch{"old 1", "old 2"};
  std::uint64_t end = co_await append(env, batch);
  CHECK(end == 3);
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::write);
  const Result<void> torn =
      co_await file->write_at(first_record + entry_bytes, std::as_bytes(std::span("O", 1)));
  CHECK(outcome(torn) == "ok");
  batch = {"new 1"};
  end = co_await append(env, batch);
  CHECK(end == 2);
  batch.clear();
  end = co_await append(env, batch);
  CHECK(end == 2);
}

TEST_CASE("what is left of a torn batch does not come back") {
  run_in_either_world(forgets_a_torn_batch);
}

// Such a gap is left by a write that went to another offset.
Task<void> keeps_a_segment_with_a_gap(Env& env) {
  RecordLog log(env, "log", 64, 4096);
  Result<void> done = co_await log.open();
  log.add(std::as_bytes(std::span("text")));
  done = co_await log.sync();
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::write);
  const std::vector<std::byte> gap(record_bytes);
  done = co_await file->write_at(first_record, gap);
  const Files before = co_await files(env);
  log.add(std::as_bytes(std::span("more")));
  done = co_await log.sync();
  CHECK(outcome(done) == "damaged_data");
  CHECK(log.damage() == "log/0000000001, offset 48");
  const Files after = co_await files(env);
  CHECK(after == before);
}

TEST_CASE("a segment is not truncated if its last batch is missing") {
  run_in_either_world(keeps_a_segment_with_a_gap);
}

Task<void> reads_damage(Env& env) {
  RecordLog log(env, "log");
  Result<void> done = co_await log.open();
  log.add(std::as_bytes(std::span("text")));
  done = co_await log.sync();
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::write);
  done = co_await file->write_at(first_record + entry_bytes, std::as_bytes(std::span("T")));
  const Result<std::vector<std::byte>> record = co_await log.read(1);
  CHECK(outcome(record) == "damaged_data");
  CHECK(log.damage() == "log/0000000001, offset 48");
}

TEST_CASE("reading a damaged record is damaged_data") { run_in_either_world(reads_damage); }

}  // namespace
}  // namespace piccolo
