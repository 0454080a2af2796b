// Damage to the files of one member.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "sanitized.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

using FileEdit = std::function<void(std::string&)>;

Task<void> edit_stored_file(Env& env, std::string path, FileEdit edit) {
  Result<File> file = co_await env.storage.open(path, OpenMode::write);
  const Result<std::uint64_t> size = co_await file.value().size();
  std::string content(size.value(), ' ');
  co_await file->read_at(0, std::as_writable_bytes(std::span(content)));
  edit(content);
  Result<void> done = co_await file->truncate(0);
  if (done) done = co_await file->write_and_sync(0, std::as_bytes(std::span(content)));
  CHECK(done);
}

void edit_file_of(ScriptedStore& store, HostId node, const std::string& path,
                  const FileEdit& edit) {
  store.use_files(node, [&](Env& env) { return edit_stored_file(env, path, edit); });
}

Task<void> create_notes(Env& env) {
  const Result<File> file = co_await env.storage.open("log/notes", OpenMode::create_new);
  CHECK(file);
}

bool has_damaged_directory(ScriptedStore& store, HostId node) {
  return std::ranges::any_of(
      changed_files(take_image_of_process(store.world, node)),
      [](const ChangedFile& file) { return file.path.contains("damaged/"); });
}

void flip_last_value(std::string& log) { log.at(log.rfind("precious")) ^= 1; }

// The last batch begins with the header of its record.
void erase_last_batch(std::string& log) {
  const std::size_t begin = log.rfind(std::string("\1\0\1\0", 4), log.rfind("precious")) - 28;
  std::fill(log.begin() + static_cast<std::ptrdiff_t>(begin), log.end(), '\0');
}

}  // namespace

TEST_CASE("a member with a flipped bit anywhere ends up with the right data") {
  constexpr int keys = 20;
  const auto value_of = [](int key) { return fmt::format("{:0200}", key); };
  StoreConfig config;
  config.log_bytes = 2000;
  std::size_t repairs = 0;
  for (std::uint64_t place = 0; place < (sanitized ? 20 : 120); ++place) {
    CAPTURE(place);
    ScriptedStore store(3, config);
    for (int key = 0; key < keys; ++key) {
      REQUIRE(store.ask(0, {"SET", std::to_string(key), value_of(key)}) == "OK");
    }
    store.world.kill(2);
    store.world.inject(BitFlip{2, mix(place, 1)});
    store.world.start(2);
    store.run_for(4s);
    repairs += store.probes["member repaired"];
    REQUIRE_FALSE(has_damaged_directory(store, 2));
    REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(2)}) == "OK");
    store.run_for(1s);
    REQUIRE(store.ask(2, {"INFO"}).contains("role:leader"));
    for (int key = 0; key < keys; ++key) {
      REQUIRE(store.ask(2, {"GET", std::to_string(key)}) == value_of(key));
    }
  }
  CHECK(repairs > 0);
  if (sanitized) WARN("only 20 places under the sanitizers");
}

TEST_CASE("a member that has lost its last entry does not help to elect a leader without it") {
  ScriptedStore store(3);
  const auto write = [&store] { REQUIRE(store.ask(0, {"SET", "key", "precious"}) == "OK"); };
  store.world.kill(2);
  REQUIRE(store.ask(0, {"SET", "key", "old"}) == "OK");
  SECTION("to a flipped bit") {
    write();
    store.world.kill(1);
    edit_file_of(store, 1, "log/0000000001", flip_last_value);
  }
  SECTION("to a misdirected write") {
    const InjectedFault fault = store.world.inject(MisdirectedWrites{1});
    write();
    store.world.kill(1);
  }
  SECTION("to a misdirected write whose trace was cut off for a new segment") {
    write();
    store.world.kill(1);
    edit_file_of(store, 1, "log_end", [](std::string& mark) { mark.clear(); });
    edit_file_of(store, 1, "log/0000000001", [](std::string& log) {
      log.resize(log.find_last_not_of('\0') + 1);
      erase_last_batch(log);
    });
  }
  SECTION("without a trace, after a clean stop") {
    write();
    store.world.stop(1);
    store.run_for(50ms);
    edit_file_of(store, 1, "log/0000000001", erase_last_batch);
  }
  SECTION("without a trace, some time before a crash") {
    write();
    store.run_for(200ms);
    store.world.kill(1);
    edit_file_of(store, 1, "log/0000000001", erase_last_batch);
  }
  store.world.kill(0);
  store.world.start(1);
  store.world.start(2);
  CHECK(store.ask(2, {"GET", "key"}).starts_with("TRYAGAIN"));
  CHECK(has_damaged_directory(store, 1));
  CHECK(store.logs[1].contains("warn: Repairing"));
  CHECK(store.info_number(1, "repairing") == 1);
  store.world.start(0);
  store.run_for(5s);
  CHECK_FALSE(has_damaged_directory(store, 1));
  CHECK(store.logs[1].contains("Repaired"));
  CHECK(store.info_number(1, "repairing") == 0);
  store.world.kill(0);
  store.run_for(3s);
  CHECK(store.ask(2, {"GET", "key"}) == "precious");
}

TEST_CASE("a repair keeps files that are not the store's") {
  ScriptedStore store(3);
  store.world.kill(2);
  store.use_files(2, &create_notes);
  edit_file_of(store, 2, "identity", [](std::string& file) { file.back() ^= 1; });
  store.world.start(2);
  store.run_for(4s);
  CHECK(store.probes["member repaired"] == 1);
  CHECK(store.logs[2].contains("warn: Cannot remove `damaged`"));
  CHECK(std::ranges::any_of(
      changed_files(take_image_of_process(store.world, 2)),
      [](const ChangedFile& file) { return file.path.ends_with("damaged/log/notes"); }));
}

TEST_CASE("a damaged version in the identity is not taken for a newer one") {
  ScriptedStore store(3);
  store.world.kill(2);
  SECTION("one bit") {
    edit_file_of(store, 2, "identity", [](std::string& file) { file.at(15) ^= 2; });
    store.world.start(2);
    store.run_for(4s);
    CHECK(store.probes["member repaired"] == 1);
  }
  SECTION("a newer version") {
    edit_file_of(store, 2, "identity", [](std::string& file) { file.at(15) = '2'; });
    store.world.start(2);
    store.run_for(1s);
    CHECK(std::exchange(store.error, {}) == Errc::unknown_version);
  }
}

TEST_CASE("a misdirected write that leaves another version is damage, unlike that version alone") {
  StoreConfig config;
  config.log_bytes = 2000;
  for (const std::string_view directory : {"snapshots/", "log/"}) {
    for (const bool is_damaged : {true, false}) {
      CAPTURE(directory, is_damaged);
      ScriptedStore store(3, config);
      for (int key = 0; key < 20; ++key)
        REQUIRE(store.ask(0, {"SET", std::to_string(key), std::string(200, 'x')}) == "OK");
      store.run_for(1s);
      store.world.kill(2);
      std::string path;
      for (const ChangedFile& file : changed_files(take_image_of_process(store.world, 2))) {
        if (const std::size_t at = file.path.find(directory); at != std::string::npos)
          path = std::max(path, file.path.substr(at));
      }
      edit_file_of(store, 2, path, [is_damaged](std::string& file) {
        file.replace(15, is_damaged ? 40 : 1, is_damaged ? 40 : 1, '4');
      });
      store.world.start(2);
      store.run_for(4s);
      CHECK(store.probes["member repaired"] == (is_damaged ? 1 : 0));
      CHECK((std::exchange(store.error, {}) == Errc::unknown_version) == !is_damaged);
    }
  }
}

TEST_CASE("a store of one member refuses a damaged end, and keeps its files") {
  ScriptedStore store(1);
  REQUIRE(store.ask(0, {"SET", "key", "precious"}) == "OK");
  store.world.kill(0);
  edit_file_of(store, 0, "log/0000000001", flip_last_value);
  store.world.start(0);
  store.run_for(1s);
  CHECK(std::exchange(store.error, {}) == Errc::damaged_data);
  edit_file_of(store, 0, "log/0000000001",
               [](std::string& log) { log.at(log.rfind("qrecious")) ^= 1; });
  store.world.start(0);
  store.run_for(2s);
  CHECK(store.ask(0, {"GET", "key"}) == "precious");
}

TEST_CASE("members that are all damaged keep their files, and create no empty store") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "key", "precious"}) == "OK");
  store.run_for(1s);
  for (HostId node = 0; node < 3; ++node) {
    store.world.kill(node);
    edit_file_of(store, node, "log/0000000001", flip_last_value);
  }
  store.world.inject(NewDisk{0}).heal();
  for (HostId node = 0; node < 3; ++node) store.world.start(node);
  store.run_for(10s);
  CHECK(store.ask(0, {"GET", "key"}).starts_with("TRYAGAIN"));
  CHECK(has_damaged_directory(store, 1));
  CHECK(has_damaged_directory(store, 2));
  CHECK(store.logs[2].contains("warn: The repair is waiting for a leader"));
}

TEST_CASE("a torn end on every member needs no repair, and a majority is enough") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "key", "old"}) == "OK");
  REQUIRE(store.ask(0, {"SET", "key", "precious" + std::string(2000, 'x')}) == "OK");
  for (HostId node = 0; node < 3; ++node) store.world.kill(node);
  for (HostId node = 1; node < 3; ++node) {
    edit_file_of(store, node, "log_end", [](std::string& mark) { mark.clear(); });
    edit_file_of(store, node, "log/0000000001", [](std::string& log) {
      if (log.contains("precious"))
        log.replace(log.find("precious") / 512 * 512 + 512, 512, 512, 0);
    });
  }
  store.world.start(1);
  store.world.start(2);
  store.run_for(3s);
  CHECK(store.ask(1, {"GET", "key"}) == "old");
  CHECK(store.probes["torn end dropped"] > 0);
  CHECK(store.probes["damage found"] == 0);
}

}  // namespace piccolo::test
