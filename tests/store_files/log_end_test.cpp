// Whatever an interrupted write can leave is torn, and damage to a complete one is not.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/log_segment.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/node/store/vote_file.hpp"
#include "run_to_end.hpp"

namespace piccolo::store {
namespace {

using End = SegmentState::End;

struct WrittenSegment {
  std::vector<std::byte> file = std::vector<std::byte>(4096);
  std::size_t begin = 0;  // of the last batch
  std::size_t end = 0;
};

// The last batch has a long record, and one that ends with zeros, as the first entry of a leader.
Task<void> write_segment(Env& env, std::size_t first_bytes, WrittenSegment* written) {
  RecordLog log(env, "log");
  Result<void> done = co_await log.open();
  const std::vector<std::byte> first(first_bytes, std::byte('a'));
  log.add(first);
  if (done) done = co_await log.sync();
  written->begin = log.extent().bytes;
  std::vector<std::byte> record(1104, std::byte('b'));
  log.add(record);
  record.assign(16, std::byte(0));
  record[0] = record[8] = std::byte(3);
  log.add(record);
  if (done) done = co_await log.sync();
  written->end = log.extent().bytes;
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::read);
  co_await file.value().read_at(0, written->file);
  CHECK(done);
}

void run_with_disk(World& world, Program program) {
  world.start(world.add_process(world.add_host("machine"), "server", std::move(program)));
  REQUIRE(test::run_to_end(world) == "");
}

// With the last batch at various places in its sectors.
std::vector<WrittenSegment> written_segments() {
  std::vector<WrittenSegment> all;
  for (const std::size_t first_bytes : {8U, 272U, 400U, 416U, 424U, 432U}) {
    World world(1, WorldOptions());
    WrittenSegment* const written = &all.emplace_back();
    run_with_disk(world, [=](Env& env) { return write_segment(env, first_bytes, written); });
  }
  return all;
}

std::vector<std::byte> with_zeros(std::vector<std::byte> file, std::size_t from, std::size_t to) {
  if (from < to) std::ranges::fill(std::span(file).subspan(from, to - from), std::byte(0));
  return file;
}

TEST_CASE("an interrupted write is never taken for damage") {
  for (const auto& [file, begin, end] : written_segments()) {
    REQUIRE(inspect_segment(file, 1).end == End::complete);
    for (std::size_t cut = begin; cut < end; ++cut) {
      REQUIRE(inspect_segment(with_zeros(file, cut, end), 1).end != End::damaged);
      // The zeros that the next start writes over it, interrupted as well.
      const auto erased = with_zeros(with_zeros(file, begin + 600, end), begin, cut);
      REQUIRE(inspect_segment(erased, 1).end != End::damaged);
    }
    for (std::size_t lost = 1; lost < 16; ++lost) {
      std::vector<std::byte> torn = file;
      for (std::size_t sector = 0; sector < 4; ++sector) {
        if ((lost >> sector) % 2 == 1)
          torn = with_zeros(torn, std::max(begin, 512 * sector), 512 * (sector + 1));
      }
      REQUIRE(inspect_segment(torn, 1).end != End::damaged);
    }
  }
}

TEST_CASE("a flipped bit in the last write is damage") {
  for (auto& [file, begin, end] : written_segments()) {
    for (std::size_t at = begin; at < end; ++at) {
      const std::byte bit = std::byte(1) << (at % 7);
      file[at] ^= bit;
      REQUIRE(inspect_segment(file, 1).end == End::damaged);
      file[at] ^= bit;
    }
  }
}

Task<void> write_entry(Env& env, const raft::Entry* entry, std::vector<std::byte>* segment) {
  ServerFiles files(env, 100'000);
  const Result<raft::Stored> opened = co_await files.open();
  CHECK(opened);
  files.append(*entry);
  while (files.durable().index == 0) co_await files.log_progress();
  Result<File> file = co_await env.storage.open("log/0000000001", OpenMode::read);
  co_await file.value().read_at(0, *segment);
}

void check_each_bit(const raft::Entry& entry) {
  constexpr std::size_t begin = 48;  // of the first record's header
  const std::size_t end = begin + 48 + entry.data->size();
  std::vector<std::byte> file(4096);
  World world(1, WorldOptions());
  run_with_disk(world, [&](Env& env) { return write_entry(env, &entry, &file); });
  REQUIRE(inspect_segment(file, 1).intact_bytes >= end);
  std::size_t unnoticed = 0;
  for (std::size_t bit = 8 * begin; bit < 8 * end; ++bit) {
    file[bit / 8] ^= std::byte(1) << (bit % 8);
    if (inspect_segment(file, 1).end != End::damaged) ++unnoticed;
    file[bit / 8] ^= std::byte(1) << (bit % 8);
  }
  CHECK(unnoticed == 0);
}

TEST_CASE("each flipped bit in the last entry of a server is damage") {
  using Kind = raft::Entry::Kind;
  const auto data = [](std::string text) {
    return std::make_shared<const std::string>(std::move(text));
  };
  SECTION("also if it clears the first byte of a checksum") {
    for (raft::Term term = 1; term <= 100; ++term) check_each_bit({term, Kind::command, data("c")});
  }
  SECTION("also if the entry ends with zeros or with a single bit") {
    check_each_bit({1, Kind::no_op, data("")});
    check_each_bit({1, Kind::command, data("a ")});
    check_each_bit({1, Kind::command, data(std::string(600, 'a') + '\0')});
  }
}

TEST_CASE("a last write that went to another place is damage") {
  for (const auto& [file, begin, end] : written_segments()) {
    const auto batch = std::span(file).subspan(begin, end - begin);
    for (std::size_t place = 0; place + batch.size() <= file.size(); place += 13) {
      std::vector<std::byte> misdirected = with_zeros(file, begin, end);
      std::ranges::copy(batch, std::span(misdirected).subspan(place).begin());
      REQUIRE(inspect_segment(misdirected, 1).end ==
              (place == begin ? End::complete : End::damaged));
      if (place < end) continue;
      misdirected = with_zeros(misdirected, place + 40, misdirected.size());  // and interrupted
      REQUIRE(inspect_segment(misdirected, 1).end == End::damaged);
    }
  }
}

Task<void> vote_astray(Env& env, World* world) {
  VoteFile file(env.storage, "vote");
  Result<void> done = co_await file.create();
  for (raft::Term term = 1; term < 50; ++term) {
    InjectedFault fault = world->inject(MisdirectedWrites{0});
    const raft::Vote vote{term, 7};
    if (done) done = co_await file.write(vote);
    fault.heal();
    const Result<raft::Vote> found = co_await file.open();
    CHECK(found == vote);
  }
}

TEST_CASE("a vote that went to another place is not forgotten") {
  World world(1, WorldOptions());
  run_with_disk(world, [&world](Env& env) { return vote_astray(env, &world); });
}

}  // namespace
}  // namespace piccolo::store
