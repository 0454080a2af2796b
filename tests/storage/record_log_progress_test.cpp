// What a program learns from `RecordLog` about changes that are being written, and a full disk.

#include <string>

#include "catch.hpp"
#include "either_world.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"

namespace piccolo {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

void add_record(RecordLog& log, std::string_view text) {
  for (const char& c : text) log.add(std::as_bytes(std::span(&c, 1)));
}

Task<void> follows_progress(Env& env) {
  RecordLog log(env, "log");
  Result<void> done = co_await log.open();
  add_record(log, "abc");
  co_await env.clock.sleep_for(microseconds(1));  // now they are being written
  add_record(log, "de");
  done = co_await log.sync_beyond(0);
  CHECK(done.has_value());
  CHECK(log.durable_changes() == 3);
  CHECK(log.end() == 4);
  co_await env.clock.sleep_for(microseconds(1));
  log.drop_from(3);
  add_record(log, "x");
  CHECK(log.settled_end() == 3);
  done = co_await log.sync_beyond(3);
  CHECK(log.end() == 6);
  CHECK(log.settled_end() == 3);
  done = co_await log.sync_beyond(5);
  CHECK(log.end() == 4);
  CHECK(log.settled_end() == 4);
  done = co_await log.sync_beyond(6);
  CHECK(log.durable_changes() == 7);
}

TEST_CASE("a program learns of each batch as soon as it is durable") {
  WorldOptions on_time;  // a late program would find the next batch durable too
  on_time.lateness = false;
  run_simulated(follows_progress, on_time);
}

Task<void> reads_together(Env& env) {
  RecordLog log(env, "log", 200);
  Result<void> done = co_await log.open();
  add_record(log, "abcdefghij");  // 40 bytes each
  done = co_await log.sync();
  add_record(log, "k");
  done = co_await log.sync();
  auto records = co_await log.read_from(3, 100);
  CHECK(records->size() == 2);
  CHECK(records->back() == std::vector{std::byte('d')});
  records = co_await log.read_from(3, 1);
  CHECK(records->size() == 1);
  records = co_await log.read_from(3, 1'000'000);
  CHECK(records->size() == 8);  // the last one is in another segment
  records = co_await log.read_from(12, 100);
  CHECK(records.error() == std::errc::result_out_of_range);
}

TEST_CASE("records that are beside each other are read together") { run_simulated(reads_together); }

constexpr std::uint64_t reserve = 10'000;
constexpr std::uint64_t large_record_bytes = 1000;

struct Writer {
  std::uint64_t durable = 0;
  std::string error;
  RecordLog* log = nullptr;
};

Task<void> write_records(Env& env, std::uint64_t segment_bytes, Writer* writer) {
  RecordLog log(env, "log", segment_bytes, reserve);
  writer->log = &log;
  const Result<void> opened = co_await log.open();
  if (!opened) writer->error = error_name(opened.error());
  const std::string record(large_record_bytes, 'x');
  while (writer->error.empty()) {
    const Result<std::uint64_t> number = co_await log.append(std::as_bytes(std::span(record)));
    if (!number) writer->error = error_name(number.error());
    if (number) writer->durable = *number;
    co_await env.clock.sleep_for(milliseconds(10));
  }
}

void fill_disk(std::uint64_t segment_bytes) {
  Writer writer;
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  const ProcessId process = world.add_process(
      host, "program", [&](Env& env) { return write_records(env, segment_bytes, &writer); });
  const auto run_for = [&world](Duration time) { world.run_until(world.now() + time); };
  world.start(process);
  run_for(seconds(1));
  const std::uint64_t before = writer.durable;
  CHECK(before > 10);
  InjectedFault fault = world.inject(FullDisk{host});
  while (!writer.log->is_full()) run_for(milliseconds(1));
  const std::uint64_t when_full = writer.durable;
  run_for(seconds(10));
  // The batch that found the disk full was the first to use the reserve.
  CHECK(writer.durable - when_full >= reserve / (large_record_bytes + 32));
  CHECK(writer.log->is_full());
  world.restart(process);
  run_for(seconds(1));
  CHECK(writer.log->is_full());
  const std::uint64_t at_last = writer.durable;
  fault.heal();
  run_for(seconds(1));
  CHECK(!writer.log->is_full());
  CHECK(writer.durable > at_last + 10);
  CHECK(writer.error.empty());
  CHECK(!world.failure());
}

TEST_CASE("on a full disk, a log uses its reserve and then waits") {
  for (const std::uint64_t segment_bytes : {5'000U, 50'000U, 5'000'000U}) fill_disk(segment_bytes);
}

}  // namespace
}  // namespace piccolo
