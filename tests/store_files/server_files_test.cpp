// The contract of `ServerFiles`, in simulation and for real. main.cpp tests it with crashes.

#include "piccolo/node/store/server_files.hpp"

#include <memory>
#include <string>
#include <vector>

#include "catch.hpp"
#include "either_world.hpp"
#include "piccolo/core/scope.hpp"
#include "run_to_end.hpp"

namespace piccolo::store {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

std::span<const std::byte> bytes(std::string_view text) { return std::as_bytes(std::span(text)); }

constexpr std::uint64_t segment_bytes = 100'000;

raft::Entry entry(raft::Term term, std::string text) {
  return {term, raft::Entry::Kind::command, std::make_shared<const std::string>(std::move(text))};
}

// "ok", or the problem.
Task<std::string> open(ServerFiles* files, raft::Stored* stored) {
  Result<raft::Stored> opened = co_await files->open();
  if (!opened) co_return files->problem();
  *stored = std::move(*opened);
  co_return "ok";
}

Task<std::string> reopened(Env& env) {
  ServerFiles files(env, segment_bytes);
  raft::Stored stored;
  co_return co_await open(&files, &stored);
}

Task<void> sync_log(ServerFiles* files, raft::Position last) {
  while (files->durable() != last) {
    const Result<void> done = co_await files->log_progress();
    CHECK(outcome(done) == "ok");
  }
}

// Three entries, and a snapshot of the first two.
Task<void> fill(ServerFiles* files) {
  Result<void> done = co_await files->write_vote(raft::Vote(7, 8));
  CHECK(outcome(done) == "ok");
  for (const std::string text : {"a", "b", "c"}) files->append(entry(5, text));
  co_await sync_log(files, raft::Position(3, 5));
  raft::Snapshot snapshot{{2, 5}, {}};
  snapshot.configuration.servers.push_back({files->id(), "here:1", true});
  SnapshotWriter writer(*files, snapshot);
  done = co_await writer.write(bytes("first"));
  if (done) done = co_await writer.write(bytes("second"));
  if (done) done = co_await writer.finish();
  CHECK(outcome(done) == "ok");
}

Task<void> keeps_everything(Env& env) {
  raft::ServerId id = 0;
  raft::Stored stored;
  {
    ServerFiles files(env, segment_bytes);
    const std::string opened = co_await open(&files, &stored);
    CHECK(opened == "ok");
    CHECK(files.cluster() == 0);
    CHECK(stored.vote == raft::Vote());
    CHECK(stored.log.last_index() == 0);
    id = files.id();
    CHECK(id != 0);
    const Result<void> done = co_await files.set_cluster(9);
    CHECK(outcome(done) == "ok");
    co_await fill(&files);
  }
  ServerFiles files(env, segment_bytes);
  const std::string opened = co_await open(&files, &stored);
  CHECK(opened == "ok");
  CHECK(files.id() == id);
  CHECK(files.cluster() == 9);
  CHECK(stored.vote == raft::Vote{7, 8});
  CHECK(stored.snapshot.last_included == raft::Position{2, 5});
  CHECK(stored.snapshot.configuration.has_voter(id));
  CHECK(stored.log.base() == raft::Position());
  CHECK(stored.log.last() == raft::Position{3, 5});
  CHECK(*stored.log[3].data == "c");
  Result<SnapshotReader> reader = co_await files.read_snapshot();
  CHECK(reader->snapshot() == stored.snapshot);
  for (const std::string text : {"first", "second", "", ""}) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    CHECK(std::ranges::equal(*slice, bytes(text)));
  }
}

TEST_CASE("the files of a server keep its identity, vote, log and snapshot") {
  run_in_either_world(keeps_everything);
}

Task<void> replaces_the_log(Env& env) {
  raft::Stored stored;
  {
    ServerFiles files(env, segment_bytes);
    std::string opened = co_await open(&files, &stored);
    co_await fill(&files);
    const raft::Snapshot newer{{3, 6}, {}};
    SnapshotWriter writer(files, newer);
    const Result<void> done = co_await writer.finish();
    CHECK(outcome(done) == "ok");
    CHECK(files.durable() == raft::Position{3, 6});
    files.append(entry(6, "d"));
    co_await sync_log(&files, raft::Position(4, 6));
  }
  ServerFiles files(env, segment_bytes);
  const std::string opened = co_await open(&files, &stored);
  CHECK(opened == "ok");
  CHECK(stored.log.base() == raft::Position{3, 6});
  CHECK(stored.log.last() == raft::Position{4, 6});
}

TEST_CASE("a snapshot from another history replaces the log") {
  run_in_either_world(replaces_the_log);
}

Task<void> flip(Env& env, std::string path, std::uint64_t offset) {
  Result<File> file = co_await env.storage.open(path, OpenMode::write);
  std::byte byte{};
  co_await file->read_at(offset, std::span(&byte, 1));
  byte ^= std::byte(1);
  const Result<void> done = co_await file->write_at(offset, std::span(&byte, 1));
  CHECK(outcome(done) == "ok");
}

Task<void> finds_damage(Env& env) {
  const std::string snapshot = "snapshots/00000000000000000002";
  {
    ServerFiles files(env, segment_bytes);
    raft::Stored stored;
    const std::string opened = co_await open(&files, &stored);
    co_await fill(&files);
  }
  co_await flip(env, "vote", 30);
  std::string got = co_await reopened(env);  // and repairs it
  CHECK(got == "ok");
  co_await flip(env, "vote", 4096 + 30);
  got = co_await reopened(env);
  CHECK(got == "ok");
  co_await flip(env, "vote", 30);
  co_await flip(env, "vote", 4096 + 30);
  got = co_await reopened(env);
  CHECK(got == "vote: damaged_data");
  co_await flip(env, "vote", 30);
  co_await flip(env, "log/0000000001", 20);
  got = co_await reopened(env);
  CHECK(got == "log/0000000001, offset 16: damaged_data");
  co_await flip(env, "log/0000000001", 20);
  co_await flip(env, snapshot, 40);
  got = co_await reopened(env);
  CHECK(got == snapshot + ": damaged_data");
  co_await flip(env, snapshot, 40);
  co_await flip(env, "identity", 40);
  got = co_await reopened(env);
  CHECK(got == "identity: damaged_data");
  co_await flip(env, "identity", 40);
  got = co_await reopened(env);
  CHECK(got == "ok");
}

TEST_CASE("damaged files of a server are named") { run_in_either_world(finds_damage); }

Task<void> flip_later(Env& env, Duration delay, bool* is_flipped) {
  constexpr std::uint64_t first_record = 80;
  co_await env.clock.sleep_for(delay);
  co_await flip(env, "log/0000000001", first_record);
  *is_flipped = true;
}

Task<void> opens_during_damage(Env& env, Duration delay, bool* is_flipped_in_time) {
  raft::Stored stored;
  {
    ServerFiles files(env, segment_bytes);
    co_await open(&files, &stored);
    files.append(entry(5, "a"));
    co_await sync_log(&files, raft::Position(1, 5));
  }
  bool is_flipped = false;
  Scope scope(env.executor);
  scope.spawn(flip_later(env, delay, &is_flipped));
  ServerFiles files(env, segment_bytes);
  const std::string opened = co_await open(&files, &stored);
  *is_flipped_in_time = is_flipped;
  CHECK((opened.ends_with("damaged_data") || stored.log.last_index() == 1));
  co_await scope.join();
}

TEST_CASE("damage to the last entry while the files are being opened is not taken for a torn end") {
  int runs = 0;
  for (bool in_time = true; in_time; ++runs) {
    const Duration delay = std::chrono::microseconds(20 * runs);
    World world(1, WorldOptions());
    in_time = false;
    world.start(world.add_process(world.add_host("machine"), "server", [&](Env& env) {
      return opens_during_damage(env, delay, &in_time);
    }));
    REQUIRE(test::run_to_end(world) == "");
  }
  CHECK(runs > 10);
}

Task<void> finds_damaged_slices(Env& env) {
  ServerFiles files(env, segment_bytes);
  raft::Stored stored;
  const std::string opened = co_await open(&files, &stored);
  co_await fill(&files);
  Result<File> file = co_await env.storage.open("snapshots/00000000000000000002", OpenMode::read);
  const Result<std::uint64_t> size = co_await file->size();
  const std::uint64_t second = *size - 16 - 6 - 16;  // before the end
  co_await flip(env, "snapshots/00000000000000000002", second + 16);
  Result<SnapshotReader> reader = co_await files.read_snapshot();
  Result<std::vector<std::byte>> slice = co_await reader->next();
  CHECK(outcome(slice) == "ok");
  slice = co_await reader->next();
  CHECK(outcome(slice) == "damaged_data");
  CHECK(reader->place() == "snapshots/00000000000000000002, offset " + std::to_string(second));
  // A size that would need all memory.
  co_await flip(env, "snapshots/00000000000000000002", second + 7);
  slice = co_await reader->next();
  CHECK(outcome(slice) == "damaged_data");
}

Task<void> copies_checked_bytes(Env& env) {
  ServerFiles files(env, segment_bytes);
  raft::Stored stored;
  co_await open(&files, &stored);
  co_await fill(&files);
  const std::string path = "snapshots/00000000000000000002";
  Result<File> file = co_await env.storage.open(path, OpenMode::read);
  const Result<std::uint64_t> size = co_await file->size();
  std::vector<std::byte> intact(*size);
  co_await file->read_at(0, intact);
  Result<SnapshotReader> reader = co_await files.read_snapshot();
  co_await flip(env, path, 40);
  std::vector<std::byte> copy;
  for (bool has_more = true; has_more;) {
    const Result<std::vector<std::byte>> part = co_await reader->next_part();
    has_more = !part.value().empty();
    copy.insert(copy.end(), part->begin(), part->end());
  }
  CHECK(copy == intact);
}

TEST_CASE("the copy of a snapshot has the bytes that were checked") {
  run_in_either_world(copies_checked_bytes);
}

TEST_CASE("a damaged slice of a snapshot is named") { run_in_either_world(finds_damaged_slices); }

Task<void> misses_files(Env& env) {
  {
    ServerFiles files(env, segment_bytes);
    raft::Stored stored;
    const std::string opened = co_await open(&files, &stored);
    co_await fill(&files);
    const raft::Snapshot newer{{30, 6}, {}};
    SnapshotWriter writer(files, newer);
    const Result<void> done = co_await writer.finish();
    CHECK(outcome(done) == "ok");
    co_await sync_log(&files, raft::Position(30, 6));
    files.append(entry(6, "d"));
    co_await sync_log(&files, raft::Position(31, 6));
  }
  co_await env.storage.remove("snapshots/00000000000000000030");
  std::string got = co_await reopened(env);
  CHECK(got == "log: entries 1 to 30 are missing: damaged_data");
  co_await env.storage.rename("vote", "lost");
  got = co_await reopened(env);
  CHECK(got == "the vote is missing: damaged_data");
  co_await env.storage.remove("identity");
  got = co_await reopened(env);
  CHECK(got == "the identity is missing: damaged_data");
}

TEST_CASE("missing files of a server are named") { run_in_either_world(misses_files); }

struct Clients {
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;
  std::uint64_t votes = 0;
  raft::Index durable = 0;
  raft::Index last = 0;
};

Task<void> serve(Env& env, Clients* clients) {
  ServerFiles files(env, 400'000);
  raft::Stored stored;
  const std::string opened = co_await open(&files, &stored);
  CHECK(opened == "ok");
  CHECK(stored.log.last_index() >= clients->durable);
  clients->last = stored.log.last_index();
  for (;;) {
    for (int batch = 0; batch < 5; ++batch) {
      files.is_full() ? ++clients->refused : ++clients->accepted;
      if (files.is_full()) continue;
      files.append(entry(1, std::string(1000, 'x')));
      ++clients->last;
    }
    if (files.durable().index < clients->last) {
      const Result<void> done = co_await files.log_progress();
      CHECK(outcome(done) == "ok");
    }
    clients->durable = files.durable().index;
    const Result<void> voted = co_await files.write_vote(raft::Vote(++clients->votes, 1));
    CHECK(outcome(voted) == "ok");
    co_await env.clock.sleep_for(milliseconds(1));
  }
}

TEST_CASE("on a full disk, a server can vote, and what it has accepted becomes durable") {
  Clients clients;
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  const ProcessId process =
      world.add_process(host, "server", [&clients](Env& env) { return serve(env, &clients); });
  const auto run_for = [&world](Duration time) { world.run_until(world.now() + time); };
  world.start(process);
  run_for(seconds(1));
  CHECK(clients.refused == 0);
  InjectedFault fault = world.inject(FullDisk{host});
  run_for(seconds(2));
  CHECK(clients.refused > 0);
  CHECK(clients.durable == clients.last);
  const std::uint64_t votes = clients.votes;
  world.power_off(host);
  world.power_on(host);
  world.start(process);
  run_for(seconds(1));
  CHECK(clients.votes > votes);
  CHECK(clients.durable == clients.last);
  fault.heal();
  run_for(seconds(1));
  const std::uint64_t accepted = clients.accepted;
  run_for(seconds(1));
  CHECK(clients.accepted > accepted);
  if (world.failure()) FAIL(world.failure()->rule << ": " << world.failure()->detail);
}

}  // namespace
}  // namespace piccolo::store
