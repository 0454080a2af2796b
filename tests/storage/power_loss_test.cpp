// What a simulated disk keeps, and what it may lose.

#include <map>
#include <optional>
#include <string>

#include "catch.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"

namespace piccolo {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

std::span<const std::byte> bytes(std::string_view text) { return std::as_bytes(std::span(text)); }

enum class Ending : std::uint8_t { kill, power_loss, power_loss_without_losses };

// Writes "new" over "old" in a durable file, perhaps syncs it, and meets its end.
struct Story {
  bool sync = false;
  bool written = false;
  std::string found;
};

Task<void> program(Env& env, Story* story) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  std::string text(3, ' ');
  const Result<std::uint64_t> got =
      co_await file->read_at(0, std::as_writable_bytes(std::span(text)));
  if (story->written) {
    story->found = text.substr(0, got.value());
    co_return;
  }
  co_await file->write_at(0, bytes("old"));
  co_await file->sync();
  co_await env.storage.sync_folder(".");
  co_await file->write_at(0, bytes("new"));
  if (story->sync) co_await file->sync();
  story->written = true;
  co_await env.clock.sleep_for(seconds(100));
}

std::string found_after(std::uint64_t seed, Ending ending, bool sync) {
  Story story{sync, false, {}};
  World world(seed, WorldOptions());
  const HostId host = world.add_host("machine");
  const ProcessId process =
      world.add_process(host, "program", [&story](Env& env) { return program(env, &story); });
  world.start(process);
  world.run_until(TimePoint() + seconds(50));
  if (ending == Ending::kill) {
    world.kill(process);
  } else if (ending == Ending::power_loss_without_losses) {
    world.inject(PowerLoss{host, 0}).heal();
  } else {
    world.power_off(host);
    world.power_on(host);
  }
  world.start(process);
  REQUIRE(test::run_to_end(world) == "");
  return story.found;
}

std::map<std::string, int> found(Ending ending, bool sync) {
  std::map<std::string, int> counts;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) ++counts[found_after(seed, ending, sync)];
  return counts;
}

TEST_CASE("a killed process loses nothing that it wrote") {
  CHECK(found(Ending::kill, false) == std::map<std::string, int>{{"new", 200}});
}

TEST_CASE("a power loss keeps synced content") {
  CHECK(found(Ending::power_loss, true) == std::map<std::string, int>{{"new", 200}});
}

TEST_CASE("a power loss that may undo nothing keeps all content") {
  CHECK(found(Ending::power_loss_without_losses, false) ==
        std::map<std::string, int>{{"new", 200}});
}

TEST_CASE("a power loss may undo a write that was not synced") {
  const std::map<std::string, int> counts = found(Ending::power_loss, false);
  CHECK(counts.size() == 2);
  CHECK(counts.at("old") > 40);
  CHECK(counts.at("new") > 40);
}

Task<void> sync_once(Env& env, Duration* took) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  const TimePoint before = env.clock.now();
  co_await file->sync();
  *took = env.clock.now() - before;
}

TEST_CASE("a sync takes about as long as the disk of the host needs") {
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  DiskOptions slow;
  slow.sync = milliseconds(20);
  world.set_disk(host, slow);
  Duration took{0};
  world.start(
      world.add_process(host, "program", [&took](Env& env) { return sync_once(env, &took); }));
  REQUIRE(test::run_to_end(world) == "");
  CHECK(took >= milliseconds(10));
  CHECK(took <= milliseconds(31));
}

Task<void> keep_open(Env& env, std::optional<File>* outside) {
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  outside->emplace(std::move(*file));
}

TEST_CASE("a file that outlives its process is reported") {
  std::optional<File> outside;
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  world.start(world.add_process(host, "program",
                                [&outside](Env& env) { return keep_open(env, &outside); }));
  world.run_until_idle();
  REQUIRE(world.failure());
  CHECK(world.failure()->rule == "no_leak");
  outside.reset();
}

}  // namespace
}  // namespace piccolo
