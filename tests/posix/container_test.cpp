// Containers: their root, mounts, users and restarts. tests/kernel/cases/container.cpp compares the
// system calls with Linux.

#include "piccolo/posix/container.hpp"

#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>

#include "piccolo/net_sim/disk_image.hpp"
#include "property.hpp"
#include "running.hpp"
#include "temporary_folder.hpp"

namespace piccolo::posix {
namespace {

using Container = Executable::Container;
using MountKind = Container::Mount::Kind;
using Role = Executable::Role;

// Hosts with an image that has only BusyBox.
class Containers {
 public:
  Containers() : world(1, options()) {
    namespace fs = std::filesystem;
    for (const char* const each :
         {"root/bin", "root/etc", "root/run", "root/var", "root/data", "project"})
      fs::create_directories(path(each));
    fs::copy_file("/bin/busybox", path("root/bin/busybox"));
    fs::create_symlink("busybox", path("root/bin/sh"));
    fs::create_symlink("/run", path("root/var/run"));
    fs::create_symlink(path("project/config"), path("root/outside"));
    write("root/etc/passwd", "root:x:0:0::/root:/bin/sh\r\napp:x:70:71::/home/app:/bin/sh");
    write("root/etc/group", "root:x:0:\napp:x:71:\nlogs:x:5:other,app\n");
    write("root/data/first", "of the image\n");
    write("project/config", "of the project\n");
    fs::permissions(path("project/config"), fs::perms::owner_read | fs::perms::owner_write);
    container.root = path("root");
    world.add_observer(reader_);
  }

  std::string path(const std::string& name) const { return folder_.path() + "/" + name; }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(path(name)) << text;
  }

  Executable shell(const std::string& script, Role role = Role::guest,
                   std::string user = {}) const {
    Executable what;
    what.path = "/bin/sh";
    what.arguments = {"-c", script};
    what.container = std::make_shared<Container>(container);
    what.role = role;
    what.user = std::move(user);
    return what;
  }
  ProcessId start(Executable what, HostId on = 0) {
    const ProcessId process = world.add_process(on, fmt::format("sh{}", world.process_count()),
                                                executable(std::move(what)));
    world.start(process);
    return process;
  }
  // What the programs write in the next minute.
  std::string wait() {
    world.run_until(world.now() + std::chrono::minutes(1));
    return world.failure() ? world.failure()->detail : std::exchange(output_, {});
  }
  std::string run(Executable what, HostId on = 0) {
    start(std::move(what), on);
    return wait();
  }

 private:
  static WorldOptions options() {
    WorldOptions made;
    made.log_level = LogLevel::info;
    return made;
  }

  TemporaryFolder folder_;
  std::string output_;
  LogReader reader_{output_};

 public:
  Container container;
  World world;
  const HostId web = world.add_host("web");
  const HostId db = world.add_host("db");
};

TEST_CASE("container: it has the files of its root, and Docker's variables and names") {
  Containers hosts;
  hosts.container.hostname = "own";
  Executable what = hosts.shell(
      "ls /; cat /outside 2>&1; pwd; echo $HOME $HOSTNAME ${LANG-none}; hostname; cat "
      "/etc/hostname\n"
      "nslookup -type=a db | grep ^Address; echo '1.2.3.4 added' >> /etc/hosts; tail -1 /etc/hosts",
      Role::main);
  what.directory = "/var/run/new/work";
  CHECK(hosts.run(what) ==
        "bin\ndata\ndev\netc\noutside\nproc\nrun\nsys\nvar\n"
        "cat: can't open '/outside': No such file or directory\n/run/new/work\n/root own "
        "none\nown\nown\n"
        "Address:\t127.0.0.11:53\nAddress: 10.0.0.2\n1.2.3.4 added\n");
}

TEST_CASE("container: users come from the files as they are now") {
  Containers hosts;
  const auto ids = [&](const std::string& user) {
    return hosts.run(hosts.shell("echo $(id -u) $(id -G) $HOME", Role::guest, user));
  };
  CHECK(ids("app") == "70 71 5 /home/app\n");
  CHECK(ids("70:logs") == "70 5 /home/app\n");
  CHECK(ids("123") == "123 0 /\n");
  CHECK(hosts.run(hosts.shell("sed -i 1inew:x:8:9::/new: /etc/passwd")).empty());
  CHECK(ids("new") == "8 9 /new\n");
  CHECK(problem_with_user(hosts.container, "app:nobody")
            .contains("the group `nobody` is not in /etc/group"));
  CHECK(ids("nobody").contains("the user `nobody` is not in /etc/passwd"));
}

TEST_CASE("container: an account is found among any other lines") {
  const Containers hosts;
  rc::prop("any bytes", [&](const std::string& before, const std::string& after) {
    Container container = hosts.container;
    container.mounts = {{MountKind::file, before + "\nwanted:x:7:7\n" + after, "/etc/passwd"}};
    RC_ASSERT(problem_with_user(container, "wanted").empty());
    RC_ASSERT(!problem_with_user(container, "unwanted").empty());
  });
}

TEST_CASE("container: a restart keeps the disk, and loses what is in memory") {
  Containers hosts;
  hosts.container.mounts = {{MountKind::file, "secret\n", "/var/run/secrets/key"},
                            {MountKind::tmpfs, "", "/run"},
                            {MountKind::volume, "", "/data"},
                            {MountKind::bind, hosts.path("project"), "/app"}};
  const ProcessId main =
      hosts.start(hosts.shell("echo $$; cat /run/secrets/key; for f in /layer /data/first "
                              "/app/config /run/a /dev/shm/a; do\n"
                              "echo x >> $f; echo $(cat $f); done; sync; sleep 1000",
                              Role::main));
  CHECK(hosts.wait() == "1\nsecret\nx\nof the image x\nof the project x\nx\nx\n");
  hosts.world.restart(main);
  CHECK(hosts.wait() == "1\nsecret\nx x\nof the image x x\nof the project x x\nx\nx\n");
  hosts.world.power_off(hosts.web);
  hosts.world.power_on(hosts.web);
  hosts.world.start(main);
  CHECK(hosts.wait() == "1\nsecret\nx x x\nof the image x x x\nof the project x x x\nx\nx\n");
}

TEST_CASE("container: bound files belong to whoever uses them, and can be read-only") {
  Containers hosts;
  hosts.container.read_only = true;
  hosts.container.mounts = {{MountKind::bind, hosts.path("project"), "/data"},
                            {MountKind::bind, hosts.path("project/config"), "/etc/config", true}};
  CHECK(hosts.run(hosts.shell(
            "ls /data; stat -c '%u %a' /data/config; touch /data/new /data/config /dev/shm/a\n"
            "cat /etc/config; touch /etc/config /new; grep config /proc/mounts",
            Role::main, "app")) ==
        "config\n70 600\nof the project\ntouch: /etc/config: Read-only file system\n"
        "touch: /new: Read-only file system\n/dev/sda1 /etc/config ext4 ro,relatime 0 0\n");
  hosts.container.mounts = {{MountKind::bind, "/proc", "/host"}};
  CHECK_THROWS(executable(hosts.shell("")));
}

TEST_CASE("container: only PID 1 gets the stop signal, and ignores it without a handler") {
  for (const Role role : {Role::main, Role::main_init}) {
    Containers hosts;
    Executable what = hosts.shell("(trap 'echo child' USR1; sleep 1000) & exec sleep 1000", role);
    what.stop_signal = SIGUSR1;
    const ProcessId main = hosts.start(what);
    CHECK(hosts.wait().empty());
    hosts.start(
        hosts.shell("exec >/proc/1/fd/1; echo guest; sleep 1000; echo late", Role::guest, "app"));
    CHECK(hosts.wait() == "guest\n");
    hosts.world.stop(main);
    CHECK(hosts.wait() == (role == Role::main ? "" : "ended with exit code 138\n"));
    CHECK(hosts.world.running(main) == (role == Role::main));
    hosts.world.kill(main);
    hosts.world.run_until_idle();
    CHECK(hosts.wait() == "ended with exit code 141\n");  // the guest, by SIGPIPE
  }
}

TEST_CASE(
    "container: hosts share the files, pipes and locks of a volume, also after a power loss") {
  Containers hosts;
  hosts.container.root = "/";
  hosts.container.mounts = {{MountKind::shared, "name", "/empty/at/first", true}};
  const Executable reader = hosts.shell(
      "cd /empty/at/first; ls; cat pipe; flock -n first echo free; touch new", Role::main);
  CHECK(hosts.run(reader, hosts.db).starts_with("cat: pipe: No such file"));

  hosts.container.mounts = {{MountKind::shared, "name", hosts.path("root/data")}};
  hosts.start(hosts.shell(
      fmt::format("cd {}; mkfifo pipe; flock first sh -c 'echo hello > pipe; sleep 1000'",
                  hosts.path("root/data")),
      Role::main));
  CHECK(hosts.wait().empty());
  const std::string refused =
      "touch: cannot touch 'new': Read-only file system\nended with exit code 1\n";
  CHECK(hosts.run(reader, hosts.db) == "first\npipe\nhello\n" + refused);
  hosts.world.power_off(hosts.web);
  Executable later = reader;
  later.arguments[1] = "cd /empty/at/first; ls; flock -n first echo free";
  CHECK(hosts.run(later, hosts.db) == "first\npipe\nfree\n");
}

TEST_CASE("container: an image of its disk has the owners, and the content of moved files") {
  Containers hosts;
  CHECK(hosts.run(hosts.shell("mv /data/first /data/moved")).empty());
  const std::uint64_t before = hash_image(take_image(hosts.world, hosts.web));
  CHECK(hosts.run(hosts.shell("chown app /data/moved")).empty());
  const DiskImage image = take_image(hosts.world, hosts.web);
  CHECK(hash_image(image) != before);
  restore_image(hosts.world, hosts.db, image);
  CHECK(hosts.run(hosts.shell("stat -c %U /data/moved; cat /data/moved"), hosts.db) ==
        "app\nof the image\n");
  REQUIRE(write_image(image, hosts.path("written")));
  CHECK(std::filesystem::file_size(hosts.path("written/_root/data/moved")) == 13);
}

}  // namespace
}  // namespace piccolo::posix
