// What a power loss leaves on ext4 and XFS, and what it leaves only under strict POSIX.

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/net_sim/world.hpp"
#include "workload.hpp"

namespace piccolo::crash {
namespace {

using std::chrono::seconds;
using Found = std::set<std::string>;

constexpr std::uint64_t seeds_per_workload = 400;

// As in workloads.txt, without spaces around the semicolons.
Workload workload_of(const std::string& before, const std::string& steps) {
  Workload workload;
  for (const std::string& step : split(before, ';')) workload.before.push_back(split(step, ' '));
  for (const std::string& step : split(steps, ';')) workload.steps.push_back(split(step, ' '));
  return workload;
}

struct Setting {
  std::optional<FileSystem> file_system;
  Duration wait{0};  // between the last step and the power loss
  std::optional<LastingFault> while_waiting = {};
  std::optional<LastingFault> during_steps = {};
};

struct Outcome {
  std::string files;
  std::vector<std::string> posix_only;
};

Task<void> run_steps(Env& env, const std::vector<Words>* steps) {
  for (const Words& step : *steps) {
    try {
      co_await perform(env, &step);
    } catch (const std::system_error& error) {
      if (error.code() != std::errc::io_error) throw;
    }
  }
}

Outcome lose_power(const Workload& workload, const Setting& setting, std::uint64_t seed) {
  WorldOptions options;
  options.file_system = setting.file_system;
  World world(seed, options);
  const HostId host = world.add_host("n1");
  Program part;
  const ProcessId process = world.add_process(host, "program", [&](Env& env) { return part(env); });
  const auto run = [&](Program next, const std::optional<LastingFault>& fault) {
    const InjectedFault injected = fault ? world.inject(*fault) : InjectedFault();
    part = std::move(next);
    world.start(process);
    world.run_until_idle();
    if (world.failure()) FAIL(world.failure()->detail);
  };
  run([&](Env& env) { return prepare(env, &workload); }, {});
  run([&](Env& env) { return run_steps(env, &workload.steps); }, setting.during_steps);
  {
    const InjectedFault injected =
        setting.while_waiting ? world.inject(*setting.while_waiting) : InjectedFault();
    world.run_until(world.now() + setting.wait);
    world.power_off(host);
  }
  world.power_on(host);
  Outcome outcome;
  run([&](Env& env) { return list_files(env, &outcome.files); }, {});
  outcome.posix_only = world.posix_only_losses();
  return outcome;
}

Found found(const Workload& workload, const Setting& setting) {
  Found all;
  for (std::uint64_t seed = 1; seed <= seeds_per_workload; ++seed)
    all.insert(lose_power(workload, setting, seed).files);
  return all;
}

// ext4 and XFS leave exactly these states, and POSIX more.
void check_states(const Workload& workload, const Found& expected, Duration wait = {}) {
  CHECK(found(workload, {FileSystem::ext4_xfs, wait}) == expected);
  CHECK(found(workload, {FileSystem::posix, wait}).size() > expected.size());
}

TEST_CASE("on ext4 and XFS, a synced new file keeps its name and the directories above it") {
  check_states(workload_of("", "mkdir d;mkdir d/e;write d/e/f a 100;fdatasync d/e/f"),
               {"d/ d/e/ d/e/f=100:a"});
  check_states(workload_of("", "create f;fdatasync f"), {"f=0:"});
  check_states(workload_of("", "mkdir d;dirsync d"), {"d/"});
}

TEST_CASE("on ext4 and XFS, a synced append commits the names before it, but not later ones") {
  check_states(
      workload_of("create f;create g;create h", "unlink g;write f a 100;unlink h;fdatasync f"),
      {"f=100:a", "f=100:a h=0:"});
}

TEST_CASE("on ext4 and XFS, a synced overwrite commits no name") {
  CHECK(found(workload_of("write f a 100;create g", "unlink g;write f b 100 0;fdatasync f"),
              {FileSystem::ext4_xfs}) == Found{"f=100:b", "f=100:b g=0:"});
}

TEST_CASE("on ext4 and XFS, names and truncations are kept in their order") {
  check_states(workload_of("write f a 4096", "truncate f 0;create g"),
               {"f=4096:a", "f=0:", "f=0: g=0:"});
  check_states(workload_of("write f a 4096", "create g;truncate f 0"),
               {"f=4096:a", "f=4096:a g=0:", "f=0: g=0:"});
  check_states(workload_of("write f a 4096;write g b 4096", "truncate g 0;truncate f 0"),
               {"f=4096:a g=4096:b", "f=4096:a g=0:", "f=0: g=0:"});
}

TEST_CASE("on ext4 and XFS, old and new pages do not mix after a truncation") {
  check_states(workload_of("write f a 8192", "rewrite f b 8192"),
               {"f=8192:aa", "f=0:", "f=4096:0", "f=4096:b", "f=8192:00", "f=8192:0b", "f=8192:b0",
                "f=8192:bb"});
}

TEST_CASE("on ext4 and XFS, a file does not keep a part of an extension by truncate") {
  check_states(workload_of("create f", "truncate f 8192"), {"f=0:", "f=8192:00"});
}

TEST_CASE("ext4 and XFS write back data, sizes and names within 35 s") {
  const Workload workload =
      workload_of("write f a 4096;create g", "write f b 8192 0;unlink g;write h c 100");
  check_states(workload, {"f=8192:bb h=100:c"}, seconds(35));
  CHECK(found(workload, {FileSystem::ext4_xfs, seconds(34)}).contains("f=4096:a g=0:"));
}

TEST_CASE("nothing is written back to a stalled disk, or after its sync has failed") {
  const Found both{"f=100:a", "f=100:b"};
  CHECK(found(workload_of("write f a 100", "write f b 100 0"),
              {FileSystem::ext4_xfs, seconds(60), StalledDisk{0}}) == both);
  CHECK(found(workload_of("write f a 100", "write f b 100 0;fdatasync f"),
              {FileSystem::ext4_xfs, seconds(60), {}, DiskError{0, DiskError::Of::syncs}}) == both);
}

TEST_CASE("a page that was written back is not torn") {
  check_states(workload_of("write f a 4096", "write f b 4096 0"), {"f=4096:b"}, seconds(35));
  CHECK(found(workload_of("write f a 4096", "write f b 4096 0"),
              {FileSystem::ext4_xfs, seconds(35), TornWrites{0}}) == Found{"f=4096:b"});
}

TEST_CASE("programs on Piccolo's interfaces get strict POSIX by default") {
  CHECK(found(workload_of("", "create f;fdatasync f"), {}) == Found{"nothing", "f=0:"});
}

TEST_CASE("a loss that only POSIX allows is named") {
  const Workload workload = workload_of("mkdir data", "write data/log a 100;fdatasync data/log");
  std::set<std::vector<std::string>> lines;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Outcome outcome = lose_power(workload, {FileSystem::posix}, seed);
    CHECK(outcome.posix_only.empty() == (outcome.files == "data/ data/log=100:a"));
    lines.insert(outcome.posix_only);
  }
  CHECK(lines.contains({"n1: `data/log` lost its name although the file was synced"}));
}

TEST_CASE("at most 20 losses that only POSIX allows are named") {
  std::string steps = "create f";
  for (int i = 0; i < 30; ++i) steps += ";create f" + std::to_string(i);
  std::size_t most = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Outcome outcome = lose_power(workload_of("", steps), {{}, seconds(60)}, seed);
    most = std::max(most, outcome.posix_only.size());
  }
  CHECK(most == 20);
}

TEST_CASE("a seed leaves the same on both file systems, unless a loss is named as POSIX only") {
  for (const Workload& workload : fixed_workloads()) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
      const Duration wait = seconds(seed % 5 == 0 ? 40 : 0);
      const Outcome strict = lose_power(workload, {FileSystem::posix, wait}, seed);
      const Outcome linux_like = lose_power(workload, {FileSystem::ext4_xfs, wait}, seed);
      INFO(workload.name << ", seed " << seed);
      CHECK(linux_like.posix_only.empty());
      if (strict.posix_only.empty()) CHECK(strict.files == linux_like.files);
    }
  }
}

}  // namespace
}  // namespace piccolo::crash
