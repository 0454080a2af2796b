// Images of disks, and the states that they can have after a power loss.

#include "piccolo/net_sim/disk_image.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/net_sim/crash_states.hpp"
#include "posix/empty_folder.hpp"
#include "posix/running.hpp"

namespace piccolo::posix {
namespace {

namespace fs = std::filesystem;

struct ImagedHost {
  explicit ImagedHost(const DiskImage& image = {}, FileSystem file_system = FileSystem::ext4_xfs,
                      std::uint64_t seed = 1)
      : world(seed, options(file_system)) {
    restore_image(world, host, image);
  }

  static WorldOptions options(FileSystem file_system) {
    WorldOptions made;
    made.file_system = file_system;
    return made;
  }

  // Requires that the script succeeds.
  DiskImage run(const std::string& script) {
    int code = -1;
    Executable shell;
    shell.path = "/bin/sh";
    shell.arguments = {"-ec", script};
    shell.ended = [&code](int with) { code = with; };
    world.start(world.add_process(host, "sh", executable(shell)));
    REQUIRE(test::run_to_end(world) == "");
    REQUIRE(code == 0);
    return take_image(world, host);
  }

  World world;
  const HostId host = world.add_host("machine");
};

std::vector<std::string> paths_of(const DiskImage& image) {
  std::vector<std::string> paths;
  for (const ChangedFile& file : changed_files(image))
    paths.push_back((file.type == ChangedFile::Type::removed ? "-" : "") + file.path);
  return paths;
}

// Tries each answer to the next question, after these.
void add_outcomes(const DiskImage& image, FileSystem file_system,
                  std::vector<std::uint64_t> answers, std::set<std::uint64_t>& to) {
  std::vector<std::uint64_t> asked;
  const PowerLossOutcome outcome =
      after_power_loss(image, TimePoint(), file_system, [&](std::uint64_t options) {
        asked.push_back(options);
        return asked.size() <= answers.size() ? answers[asked.size() - 1] : 0;
      });
  to.insert(hash_image(outcome.image));
  if (asked.size() == answers.size()) return;
  for (answers.push_back(0); answers.back() < asked[answers.size() - 1]; ++answers.back())
    add_outcomes(image, file_system, answers, to);
}

TEST_CASE("an image has what programs have changed, and later changes do not reach it") {
  const EmptyFolder directory;
  for (const char* const name : {"read", "opened", "removed", "moved"}) std::ofstream(name) << name;
  ImagedHost first;
  const DiskImage image =
      first.run("cat read; : >> opened; rm removed; mv moved there; seq 2000 > new; : > /outside");
  CHECK(paths_of(image) ==
        std::vector<std::string>{"/outside", "-moved", "new", "-removed", "there"});
  const std::uint64_t hash = hash_image(image);
  CHECK(hash_image(first.run("ls -lR /etc/apt; touch new")) == hash);
  CHECK(hash_image(first.run("echo x 1<> new")) != hash);

  for (const char* const change : {"echo y 1<> new", "chmod 600 read", "touch -d 2001-01-01 new"}) {
    ImagedHost next(image);
    next.world.power_off(next.host);
    next.world.power_on(next.host);
    CHECK(changed_files(next.run("seq 2000 | cmp - new; grep moved there; test ! -e removed")) ==
          changed_files(image));
    CHECK(hash_image(next.run(change)) != hash);
  }
}

TEST_CASE("a written image stays in its directory and within its limits") {
  const EmptyFolder directory;
  std::ofstream("real") << "content";
  const DiskImage image = ImagedHost().run(
      "mkdir -m 0 _root; ln -s / link; mkfifo pipe; mv real there; truncate -s 1G sparse; "
      "seq 9000 > large; echo x > /outside; chmod 4000 /outside");
  const auto left_out = write_image(image, "out", {.bytes = 10'000});
  REQUIRE(left_out);
  CHECK(*left_out == std::vector<std::string>{"`large` has 43893 bytes, which exceeds the limit",
                                              "`link` is a symbolic link to `/`",
                                              "`pipe` is a pipe, a socket or a device",
                                              "`real` was removed"});
  CHECK(fs::file_size("out/there") == 7);
  CHECK(fs::file_size("out/sparse") == 1U << 30U);
  CHECK(fs::status("out/__root/outside").permissions() == static_cast<fs::perms>(0600));
  CHECK(write_image(image, "out").error() == "cannot write to `out`: Directory not empty");
  CHECK(write_image(image, "few", {.files = 1})->size() == changed_files(image).size() - 1);
}

TEST_CASE("the chosen outcomes of a power loss include all that random ones leave") {
  const EmptyFolder directory;
  const DiskImage before = ImagedHost().run("seq 1200 > f");
  const std::string script = "echo new > f; seq 1100 > t; chmod 600 t; mv t g";
  for (const FileSystem file_system : {FileSystem::ext4_xfs, FileSystem::posix}) {
    std::set<std::uint64_t> chosen;
    add_outcomes(ImagedHost(before).run(script), file_system, {}, chosen);
    std::set<std::uint64_t> random;
    for (std::uint64_t seed = 1; seed <= 150; ++seed) {
      ImagedHost machine(before, file_system, seed);
      machine.run(script);
      machine.world.power_off(machine.host);
      random.insert(hash_image(take_image(machine.world, machine.host)));
    }
    CAPTURE(chosen.size(), random.size());
    CHECK(std::ranges::includes(chosen, random));
    CHECK(random.size() > 20);
  }
}

}  // namespace
}  // namespace piccolo::posix
