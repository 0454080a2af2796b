// Each fault of a disk has an effect, and counts it.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"

namespace piccolo {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

std::string fault_outcome(const Result<void>& result) {
  return result ? "ok" : error_name(result.error());
}

// Two pages of one letter each time, over the same place.
struct Diary {
  std::vector<std::string> lines;  // outcomes of the write and the sync
  std::string found;               // at the last start, the distinct letters of the file
  char letter = 'a';
};

Task<void> program(Env& env, Diary* diary) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  if (!file) co_return;
  co_await env.storage.sync_folder(".");
  std::string text(8192, ' ');
  const Result<std::uint64_t> got =
      co_await file->read_at(0, std::as_writable_bytes(std::span(text)));
  text.resize(got.value_or(0));
  const std::set<char> letters(text.begin(), text.end());
  diary->found.assign(letters.begin(), letters.end());
  for (;;) {
    const Result<void> slept = co_await env.clock.sleep_for(milliseconds(100));
    if (!slept) co_return;
    text.assign(8192, diary->letter++);
    const Result<void> written = co_await file->write_at(0, std::as_bytes(std::span(text)));
    const Result<void> synced = co_await file->sync();
    diary->lines.push_back(fault_outcome(written) + " " + fault_outcome(synced));
  }
}

struct Lab {
  explicit Lab(std::uint64_t seed = 1) : world(seed, WorldOptions()) {
    host = world.add_host("machine");
    process = world.add_process(host, "program", [this](Env& env) { return program(env, &diary); });
    world.start(process);
    run_for(milliseconds(250));
  }
  void run_for(Duration time) {
    world.run_until(world.now() + time);
    REQUIRE(!world.failure());
  }
  void lose_power() {
    world.power_off(host);
    world.power_on(host);
    world.start(process);
    run_for(milliseconds(50));
  }
  const FaultCount& count(FaultKind kind) const { return world.fault_counts()[kind]; }

  Diary diary;
  World world;
  HostId host = 0;
  ProcessId process = 0;
};

// The letters found after a power loss, in several worlds.
std::set<std::string> found_after(const std::function<void(Lab&)>& action) {
  std::set<std::string> found;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    Lab lab(seed);
    action(lab);
    lab.lose_power();
    found.insert(lab.diary.found);
  }
  return found;
}

TEST_CASE("a slow disk delays each operation") {
  Lab lab;
  const std::size_t before = lab.diary.lines.size();
  InjectedFault fault = lab.world.inject(SlowDisk{lab.host, seconds(1)});
  lab.run_for(seconds(10));
  const std::size_t slow = lab.diary.lines.size() - before;
  CHECK(slow <= 10);
  CHECK(lab.count(FaultKind::slow_disk).observed >= slow);
  fault.heal();
  lab.run_for(seconds(10));
  CHECK(lab.diary.lines.size() - before - slow > 80);
}

TEST_CASE("a stalled disk continues when it is healed") {
  Lab lab;
  const std::size_t before = lab.diary.lines.size();
  InjectedFault fault = lab.world.inject(StalledDisk{lab.host});
  lab.run_for(seconds(10));
  CHECK(lab.diary.lines.size() == before);
  CHECK(lab.count(FaultKind::slow_disk).observed == 1);
  fault.heal();
  lab.run_for(seconds(1));
  CHECK(lab.diary.lines.size() > before + 5);
}

TEST_CASE("writes, syncs, and writes to a full disk fail with their errors") {
  Lab lab;
  {
    const InjectedFault fault = lab.world.inject(DiskError{lab.host, DiskError::Of::writes});
    lab.run_for(milliseconds(200));
    CHECK(lab.diary.lines.back() == "io_error ok");
  }
  {
    const InjectedFault fault = lab.world.inject(DiskError{lab.host, DiskError::Of::syncs});
    lab.run_for(milliseconds(200));
    CHECK(lab.diary.lines.back() == "ok io_error");
  }
  lab.run_for(milliseconds(200));
  CHECK(lab.diary.lines.back() == "ok ok");
  CHECK(lab.count(FaultKind::disk_error).observed > 1);
}

Task<void> append_once(Env& env, std::string* result) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  const std::string text = "more";
  const Result<void> written = co_await file->append(std::as_bytes(std::span(text)));
  const Result<File> other = co_await env.storage.open("other", OpenMode::create);
  *result = fault_outcome(written) + " " + (other ? "ok" : error_name(other.error()));
}

TEST_CASE("a full disk takes no new files and no longer ones, but overwrites") {
  Diary diary;
  std::string result;
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  bool first = true;
  const ProcessId process = world.add_process(host, "program", [&](Env& env) {
    return std::exchange(first, false) ? program(env, &diary) : append_once(env, &result);
  });
  world.start(process);
  world.run_until(TimePoint(milliseconds(250)));
  const InjectedFault fault = world.inject(FullDisk{host});
  world.run_until(TimePoint(milliseconds(500)));
  CHECK(diary.lines.back() == "ok ok");
  CHECK(world.fault_counts()[FaultKind::full_disk].observed == 0);
  world.restart(process);
  world.run_until(TimePoint(milliseconds(600)));
  CHECK(result == "no_space_on_device no_space_on_device");
  CHECK(world.fault_counts()[FaultKind::full_disk].observed == 2);
}

Task<void> write_and_read(Env& env, std::string* result) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  std::string text = "text";
  const Result<void> written = co_await file->append(std::as_bytes(std::span(text)));
  const auto buffer = std::as_writable_bytes(std::span(text));
  const Result<std::uint64_t> got = co_await file->read_at(0, buffer);
  *result = fault_outcome(written) + " " + (got ? "ok" : error_name(got.error()));
}

TEST_CASE("a read error fails reads until it is healed, and no writes") {
  std::string result;
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  const ProcessId process =
      world.add_process(host, "program", [&](Env& env) { return write_and_read(env, &result); });
  InjectedFault fault = world.inject(ReadError{host});
  world.start(process);
  world.run_until_idle();
  CHECK(result == "ok io_error");
  fault.heal();
  world.start(process);
  world.run_until_idle();
  CHECK(result == "ok ok");
  CHECK(world.fault_counts()[FaultKind::read_error].observed == 1);
}

TEST_CASE("synced content survives a power loss, unless syncs are ignored") {
  const auto run = [](Lab& lab) { lab.run_for(milliseconds(330)); };
  CHECK(found_after(run).size() == 1);
  std::uint64_t observed = 0;
  const auto ignore_syncs = [&](Lab& lab) {
    const InjectedFault fault = lab.world.inject(IgnoredSyncs{lab.host});
    lab.run_for(milliseconds(330));
    observed += lab.count(FaultKind::ignored_sync).observed;
  };
  CHECK(found_after(ignore_syncs).size() > 2);
  CHECK(observed > 0);
}

TEST_CASE("a sync that succeeds after a failed one does not cover the same changes") {
  const auto fail_once = [](Lab& lab) {
    InjectedFault fault = lab.world.inject(DiskError{lab.host, DiskError::Of::syncs});
    lab.run_for(milliseconds(100));
    fault.heal();
    // The next write fails, so the page stays as it is, and the next sync succeeds.
    const InjectedFault no_writes = lab.world.inject(DiskError{lab.host, DiskError::Of::writes});
    lab.run_for(milliseconds(100));
    CHECK(lab.diary.lines.back() == "io_error ok");
  };
  CHECK(found_after(fail_once).size() > 1);
}

Task<void> write_once(Env& env, Diary* diary) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  std::string text(4096, ' ');
  const Result<std::uint64_t> got =
      co_await file->read_at(0, std::as_writable_bytes(std::span(text)));
  const std::set<char> letters(text.begin(), text.end());
  diary->found.assign(letters.begin(), letters.end());
  if (got.value_or(0) > 0) co_return;
  for (const char letter : {'a', 'b'}) {
    text.assign(4096, letter);
    const Result<void> written = co_await file->write_at(0, std::as_bytes(std::span(text)));
    if (letter == 'a') co_await file->sync();
    diary->lines.push_back(fault_outcome(written));
  }
  co_await env.storage.sync_folder(".");
  co_await env.clock.sleep_for(seconds(10));
}

// The letters of a page whose last write was not synced.
std::set<std::string> page_after(bool torn, std::uint64_t* observed) {
  std::set<std::string> found;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    Diary diary;
    World world(seed, WorldOptions());
    const HostId host = world.add_host("machine");
    const ProcessId process =
        world.add_process(host, "program", [&diary](Env& env) { return write_once(env, &diary); });
    world.start(process);
    world.run_until(TimePoint(seconds(1)));
    InjectedFault fault;
    if (torn) fault = world.inject(TornWrites{host});
    world.power_off(host);
    world.power_on(host);
    world.start(process);
    REQUIRE(test::run_to_end(world) == "");
    found.insert(diary.found);
    *observed += world.fault_counts()[FaultKind::torn_write].observed;
  }
  return found;
}

TEST_CASE("a torn write leaves sectors of two writes in one page") {
  std::uint64_t observed = 0;
  CHECK(page_after(false, &observed) == std::set<std::string>{"a", "b"});
  CHECK(observed == 0);
  CHECK(page_after(true, &observed).contains("ab"));
  CHECK(observed > 0);
}

// Writes eight pages, overwrites the first one at 10 ms, and reads it.
Task<void> overwrite(Env& env, std::string* first) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  const std::string pages(8 * 4096, 'a');
  co_await file->write_at(0, std::as_bytes(std::span(pages)));
  co_await env.clock.sleep_until(TimePoint(milliseconds(10)));
  const std::string page(4096, 'b');
  co_await file->write_at(0, std::as_bytes(std::span(page)));
  first->resize(page.size());
  co_await file->read_at(0, std::as_writable_bytes(std::span(*first)));
}

// The number of 20 runs in which the page had other content than the program wrote.
int wrong_pages(bool misdirected) {
  int wrong = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    std::string first;
    World world(seed, WorldOptions());
    const HostId host = world.add_host("machine");
    world.start(
        world.add_process(host, "program", [&first](Env& env) { return overwrite(env, &first); }));
    world.run_until(TimePoint(milliseconds(9)));
    InjectedFault fault;
    if (misdirected) fault = world.inject(MisdirectedWrites{host});
    REQUIRE(test::run_to_end(world) == "");
    wrong += first == std::string(4096, 'b') ? 0 : 1;
    CHECK(world.fault_counts()[FaultKind::damage].observed == (misdirected ? 1 : 0));
  }
  return wrong;
}

TEST_CASE("a misdirected write changes another place") {
  CHECK(wrong_pages(false) == 0);
  CHECK(wrong_pages(true) >= 15);
}

TEST_CASE("a flipped bit changes the content") {
  Lab lab;
  lab.world.inject(BitFlip{lab.process, 12345});
  lab.lose_power();
  CHECK(lab.diary.found.size() == 2);
  CHECK(lab.count(FaultKind::damage).injected == 1);
  CHECK(lab.count(FaultKind::damage).observed == 1);
}

TEST_CASE("a recreated host keeps only its volumes") {
  for (const bool has_volume : {false, true}) {
    Lab lab;
    lab.world.inject(NewDisk::Recreate{lab.host}).heal();
    CHECK(lab.count(FaultKind::recreate).injected == 0);
    lab.world.allow_recreation(lab.host, {has_volume ? "file" : "other"});
    lab.lose_power();
    InjectedFault fault = lab.world.inject(NewDisk::Recreate{lab.host});
    lab.run_for(milliseconds(50));
    CHECK_FALSE(lab.world.running(lab.process));
    fault.heal();
    lab.run_for(milliseconds(50));
    CHECK(lab.diary.found == (has_volume ? "b" : ""));
    CHECK(lab.count(FaultKind::recreate).injected == 1);
    CHECK(lab.count(FaultKind::recreate).observed == (has_volume ? 0 : 1));
  }
}

TEST_CASE("a stateless program loses its files at each start, which is no fault") {
  Lab lab;
  lab.world.allow_recreation(lab.host, {});
  lab.world.make_stateless(lab.process);
  lab.lose_power();
  lab.run_for(milliseconds(250));
  lab.world.restart(lab.process);
  lab.run_for(milliseconds(50));
  CHECK(lab.diary.found.empty());
  CHECK(lab.count(FaultKind::recreate).observed == 0);
}

TEST_CASE("a replaced disk is empty") {
  Lab lab;
  lab.lose_power();
  CHECK(!lab.diary.found.empty());
  InjectedFault fault = lab.world.inject(NewDisk{lab.host});
  fault.heal();
  lab.run_for(milliseconds(50));
  CHECK(lab.diary.found.empty());
  CHECK(lab.count(FaultKind::new_disk).observed == 1);
}

}  // namespace
}  // namespace piccolo
