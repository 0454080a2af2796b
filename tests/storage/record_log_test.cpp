// The contract of `RecordLog`, in simulation and for real.

#include "piccolo/core/record_log.hpp"

#include <string>
#include <vector>

#include "catch.hpp"
#include "either_world.hpp"
#include "failing_disk.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using Words = std::vector<std::string>;

std::span<const std::byte> as_record(std::string_view text) {
  return std::as_bytes(std::span(text));
}

Task<void> open_log(RecordLog* log) {
  const Result<void> opened = co_await log->open();
  CHECK(outcome(opened) == "ok");
}

Task<std::string> append(RecordLog* log, std::string text) {
  const Result<std::uint64_t> number = co_await log->append(as_record(text));
  co_return number ? std::to_string(*number) : error_name(number.error());
}

Task<std::string> read(RecordLog* log, std::uint64_t number) {
  const Result<std::vector<std::byte>> record = co_await log->read(number);
  if (!record) co_return error_name(record.error());
  std::string text(record->size(), ' ');
  std::ranges::copy(*record, std::as_writable_bytes(std::span(text)).begin());
  co_return text;
}

// "2:b 3:c"
Task<std::string> content(RecordLog* log) {
  std::string all;
  for (std::uint64_t number = log->first(); number < log->end(); ++number) {
    const std::string text = co_await read(log, number);
    if (!all.empty()) all += ' ';
    all += std::to_string(number) + ':' + text;
  }
  co_return all;
}

Task<std::string> reopened(RecordLog* log) {
  const Result<void> opened = co_await log->open();
  if (!opened) co_return error_name(opened.error()) + " " + log->damage();
  co_return co_await content(log);
}

Task<void> appends(Env& env) {
  const std::string large(100'000, 'x');
  RecordLog log(env, "log");
  co_await open_log(&log);
  CHECK(log.first() == 1);
  CHECK(log.end() == 1);
  std::string got = co_await append(&log, "a");
  CHECK(got == "1");
  got = co_await append(&log, "");
  CHECK(got == "2");
  got = co_await append(&log, large);
  CHECK(got == "3");
  got = co_await content(&log);
  CHECK((got == "1:a 2: 3:" + large));
  got = co_await read(&log, 0);
  CHECK(got == "result_out_of_range");
  got = co_await read(&log, 4);
  CHECK(got == "result_out_of_range");
  got = co_await reopened(&log);
  CHECK((got == "1:a 2: 3:" + large));
}

TEST_CASE("records are numbered, and still there when the log is opened again") {
  run_in_either_world(appends);
}

Task<void> append_into(RecordLog* log, std::string text, std::string* number) {
  *number = co_await append(log, text);
}

// The segment begins with 48 bytes, and each record of up to 8 bytes takes 40. Byte 30 of a record
// is not 0 if it begins a batch.
Task<std::uint64_t> batches_of(Env& env, std::uint64_t records) {
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::read);
  std::string content(48 + records * 40, ' ');
  const Result<std::uint64_t> got =
      co_await file->read_at(0, std::as_writable_bytes(std::span(content)));
  CHECK(*got == content.size());
  std::uint64_t batches = 0;
  for (std::size_t record = 48; record < content.size(); record += 40) {
    if (content[record + 30] != 0) ++batches;
  }
  co_return batches;
}

Task<void> appends_together(Env& env) {
  RecordLog log(env, "log");
  co_await open_log(&log);
  Words numbers(100);
  Scope scope(env.executor);
  for (std::string& number : numbers) scope.spawn(append_into(&log, "text", &number));
  co_await scope.join();
  std::ranges::sort(numbers, {}, [](const std::string& number) { return std::stoul(number); });
  CHECK(numbers.front() == "1");
  CHECK(numbers.back() == "100");
  const std::uint64_t batches = co_await batches_of(env, 100);
  CHECK(batches >= 1);
  CHECK(batches <= 10);
}

TEST_CASE("records that wait at the same time are written together") {
  run_in_either_world(appends_together);
}

void add(RecordLog& log, std::string_view text) {
  for (const char& c : text) log.add(as_record({&c, 1}));
}

Task<void> drops_the_end(Env& env) {
  RecordLog log(env, "log");
  co_await open_log(&log);
  add(log, "abcd");
  log.drop_from(3);
  add(log, "ef");
  CHECK(log.end() == 1);
  Result<void> done = co_await log.sync();
  std::string got = co_await content(&log);
  CHECK(got == "1:a 2:b 3:e 4:f");
  log.drop_from(4);
  done = co_await log.sync();
  got = co_await reopened(&log);
  CHECK(got == "1:a 2:b 3:e");
  log.drop_from(10);
  done = co_await log.sync();
  CHECK(log.first() == 10);
  got = co_await append(&log, "j");
  CHECK(got == "10");
  got = co_await reopened(&log);
  CHECK(got == "10:j");
  log.drop_from(5);
  got = co_await append(&log, "e");
  got = co_await reopened(&log);
  CHECK(got == "5:e");
}

TEST_CASE("dropping records from a number on gives that number to the next record") {
  run_in_either_world(drops_the_end);
}

Task<std::string> segments(Env& env) {
  const Result<std::vector<FolderEntry>> entries = co_await env.storage.list("log");
  std::string names;
  for (const FolderEntry& entry : *entries) names += entry.name.substr(8) + " ";
  co_return names;
}

Task<void> drops_the_beginning(Env& env) {
  RecordLog log(env, "log", 100);
  co_await open_log(&log);
  for (const std::string text : {"a", "b", "c", "d", "e"}) {
    const std::string number = co_await append(&log, text);
  }
  std::string got = co_await segments(env);
  CHECK(got == "01 02 03 ");
  Result<void> done = co_await log.drop_before(2);
  got = co_await segments(env);
  CHECK(got == "01 02 03 ");
  done = co_await log.drop_before(4);
  CHECK(outcome(done) == "ok");
  got = co_await segments(env);
  CHECK(got == "02 03 ");
  got = co_await content(&log);
  CHECK(got == "3:c 4:d 5:e");
  done = co_await log.drop_before(100);
  got = co_await content(&log);
  CHECK(got == "5:e");
  got = co_await reopened(&log);
  CHECK(got == "5:e");
}

TEST_CASE("dropping records before a number removes whole segments") {
  run_in_either_world(drops_the_beginning);
}

Task<void> append_within(Env& env, RecordLog* log, Duration patience, std::string* got) {
  const Result<std::uint64_t> number =
      co_await with_timeout(env.clock, patience, log->append(as_record("text")));
  *got = outcome(number);
}

Task<void> cancels(Env& env) {
  RecordLog log(env, "log");
  co_await open_log(&log);
  Words results(30);
  Scope scope(env.executor);
  for (std::size_t i = 0; i < results.size(); ++i) {
    const Duration patience = i % 3 == 0 ? Duration(nanoseconds(1)) : Duration(milliseconds(9'000));
    scope.spawn(append_within(env, &log, patience, &results[i]));
  }
  co_await scope.join();
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (i % 3 != 0) CHECK(results[i] == "ok");
  }
  co_await log.sync();
  CHECK(log.end() == 31);
}

TEST_CASE("a canceled append does not disturb the others") { run_in_either_world(cancels); }

Task<void> sync_into(RecordLog* log, std::string* result) {
  const Result<void> synced = co_await log->sync();
  *result = outcome(synced);
}

Task<void> refuses(Env& env) {
  std::string result;
  Scope scope(env.executor);
  {
    RecordLog log(env, "log");
    std::string got = co_await append(&log, "a");
    CHECK(got == "bad_file_descriptor");
    co_await open_log(&log);
    add(log, "a");
    const Result<void> opened = co_await log.open();
    CHECK(outcome(opened) == "concurrent_write");
    scope.spawn(sync_into(&log, &result));
    co_await env.clock.sleep_for(Duration(0));
  }
  co_await scope.join();
  // On a fast disk the record may be durable before.
  CHECK((result == "operation_canceled" || result == "ok"));
}

TEST_CASE("a log takes no changes before it is opened, and cancels those that wait at its end") {
  run_in_either_world(refuses);
}

// The disk may still be writing what the first log gave it.
Task<void> opens_again_at_once(Env& env) {
  constexpr std::uint64_t segment_bytes = 400'000;
  const std::string large(200'000, 'x');
  for (std::uint64_t i = 0; i < 20; ++i) {
    {
      RecordLog log(env, "log", segment_bytes);
      co_await open_log(&log);
      log.add(as_record(large));
      add(log, "ab");
      co_await env.clock.sleep_for(std::chrono::microseconds(20 * i));
    }
    RecordLog log(env, "log", segment_bytes);
    co_await open_log(&log);
    std::string got = co_await append(&log, "c");
    const std::uint64_t end = log.end();
    co_await env.clock.sleep_for(milliseconds(3));
    co_await open_log(&log);
    CHECK(log.end() == end);
    got = co_await read(&log, end - 1);
    CHECK(got == "c");
    co_await log.drop_before(end);
  }
}

TEST_CASE("a log can be opened again right after its end") {
  run_in_either_world(opens_again_at_once);
}

Task<void> fails(Env& env, StorageRequest::Kind kind) {
  FailingDisk disk;
  Env with_disk{env.executor, env.network, disk, env.clock, env.random, env.log};
  RecordLog log(with_disk, "log");
  co_await open_log(&log);
  std::string got = co_await append(&log, "a");
  disk.fail_next(kind);
  const Result<void> nothing = co_await log.sync();
  CHECK(outcome(nothing) == "ok");
  got = co_await append(&log, "b");
  CHECK(got == "io_error");
  got = co_await append(&log, "c");
  CHECK(got == "io_error");
  CHECK(log.end() == 2);
  co_await open_log(&log);
  const std::string before = co_await content(&log);
  got = co_await append(&log, "d");
  CHECK(got == std::to_string(log.end() - 1));
  disk.lose_power();
  got = co_await reopened(&log);
  CHECK(got == before + " " + std::to_string(log.end() - 1) + ":d");
}

TEST_CASE("after a failure a log takes no changes until it is opened again") {
  run_in_either_world([](Env& env) { return fails(env, StorageRequest::Kind::write); });
  run_in_either_world([](Env& env) { return fails(env, StorageRequest::Kind::sync); });
}

}  // namespace
}  // namespace piccolo
