"""What entrypoints do in their containers, with real programs. tests/posix and tests/kernel cover the details."""

import subprocess
from pathlib import Path

from build_image import Image
from image_case import ImageTest
from support import main, piccolo
from workspace import CALM, GCC

SERVER_ENTRYPOINT = """#!/bin/sh
set -e
if [ "$(id -u)" = 0 ]; then
    find . ! -user redis -exec chown redis '{}' +
    exec setpriv --reuid redis --regid redis --clear-groups --bounding-set -all --no-new-privs "$0" "$@"
fi
echo "process $$ of $(id -un) in $(stat -c %U .)" > /dev/stdout
exec "$@"
"""
SERVER = """
[node.cache]
image = "./image"
ready = "redis-cli ping"

[client.user]
image = "./image"
run = "redis-cli -h cache incr visits"
"""
ACCOUNTS = """
useradd --system --uid 300 --user-group --create-home --home-dir /new --shell /bin/sh worker
su worker -c 'echo "su: $(id -un) $HOME"; touch /etc/file'
runuser -u worker -- id
"""
# As su-exec does it.
MUSL_PROGRAM = """
#include <grp.h>
#include <netdb.h>
#include <pwd.h>
#include <stdio.h>
#include <unistd.h>
int main(void) {
  struct passwd* user = getpwnam("app");
  if (initgroups("app", user->pw_gid) || setgid(user->pw_gid) || setuid(user->pw_uid)) return 1;
  struct hostent* peer = gethostbyname("peer");
  printf("%s: user %d, peer %d, back to root %d\\n", TEXT, getuid(), peer->h_addr[3], setuid(0));
}
"""
SHARED_SOCKET = """
[node.cache]
image = "./image"
run = "redis-server --port 0 --unixsocket /shared/socket"
volumes = ["both:/shared"]

[client.user]
image = "./image"
run = "redis-cli -s /shared/socket ping"
volumes = ["both:/shared"]
"""
SHARED_FUTEX = """
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(void) {
  int file = open("/shared/lock", O_CREAT | O_RDWR, 0600), wake = 1;
  if (ftruncate(file, 4) == 0) syscall(SYS_futex, mmap(0, 4, PROT_WRITE, MAP_SHARED, file, 0), wake, 1);
}
"""
CRASH = "void FUNCTION(void) { *(volatile int*)0 = 1; }\nint main(void) { FUNCTION(); }\n"


class ContainersTest(ImageTest):
    def compile(self, compiler, source, *flags):
        self.write("program.c", source)
        subprocess.run([compiler, "-g", "-O0", *flags, "program.c", "-o", "program"], check=True)
        image = Image()
        image.add_libraries_of("program")
        image.add_file("/program", Path("program").read_bytes(), 0o755)
        return image

    def test_an_entrypoint_takes_its_volume_and_drops_its_privileges(self):
        image = Image()
        image.add_programs("sh", "id", "find", "chown", "stat", "setpriv", "redis-server", "redis-cli")
        image.add_user("redis", 999)
        image.add_file("/entrypoint", SERVER_ENTRYPOINT, 0o755)
        image.write("image", entrypoint=["/entrypoint"], cmd=["redis-server", "--protected-mode", "no", "--appendonly", "yes"],
                    volumes=["/data"], workdir="/data")
        self.write("piccolo.toml", SERVER)
        self.expect(0, ["replay", "1", *CALM], "process 1 of redis in redis", " 1:M ")
        self.expect(0, ["--seeds", "1..3", "--shard", "none", "--duration", "10s", "--faults", "crash", "--strict"])

    def test_a_user_can_be_added_and_become(self):
        image = Image()
        image.add_programs("sh", "id", "touch", "sleep", "useradd", "su", "runuser")
        (module,) = {each.resolve() for each in Path("/usr/lib").glob("*/security/pam_permit.so")}
        image.copy(str(module))
        image.add_file("/etc/pam.d/other", "".join(f"{each} required {module}\n" for each in ("auth", "account", "session")))
        image.add_file("/accounts", ACCOUNTS + "sleep 1000")
        image.write("image", cmd=["sh", "/accounts"])
        self.use("./image")
        self.expect(0, ["replay", "1", *CALM], "su: worker /new", "'/etc/file': Permission denied",
                    "uid=300(worker) gid=300(worker)")

    def test_two_images_of_musl_have_their_own_program_and_find_names(self):
        for name, flags in (("dynamic", []), ("static", ["-static"])):
            image = self.compile("musl-gcc", MUSL_PROGRAM, f'-DTEXT="{name}"', *flags)
            image.add_user("app", 70)
            image.write(name, cmd=["/program"])
        self.write("piccolo.toml", '[node.peer]\nrun = "sleep 1000"\n'
                                   '[client.a]\nimage = "./dynamic"\n[client.b]\nimage = "./static"\n')
        self.expect(0, ["replay", "1", *CALM], *(f"{each}: user 70, peer 1, back to root -1" for each in ("dynamic", "static")))

    def test_a_socket_in_a_shared_volume_connects_hosts(self):
        image = Image()
        image.add_programs("redis-server", "redis-cli")
        image.write("image")
        self.write("piccolo.toml", SHARED_SOCKET)
        self.expect(0, ["replay", "1", *CALM], "PONG")

    def test_a_futex_in_a_shared_volume_is_refused_for_a_second_host(self):
        self.compile(GCC, SHARED_FUTEX).write("image", cmd=["/program"])
        self.write("piccolo.toml", '[node.idle]\nrun = "sleep 1000"\n'
                                   '[client.a]\nimage = "./image"\ncount = 2\nvolumes = ["both:/shared"]\n')
        self.expect(0, ["replay", "1", *CALM], "futexes of several hosts in a shared volume")

    def test_stacks_and_gdb_have_the_symbols_of_the_image(self):
        self.compile(GCC, "int main(void) {}").write("other", cmd=["/program"])
        self.compile(GCC, CRASH, "-DFUNCTION=of_the_image").write("image", cmd=["/program"])
        Path("program").unlink()
        self.use("./image", 'depends_on = ["job"]\n[node.job]\nimage = "./other"\njob = true\n')
        self.expect(2, ["replay", "1", *CALM], "in of_the_image at program.c:1", "main at program.c:2")
        done = piccolo("debug", "1", *CALM, "--", "-nx", "-batch", "-iex", "set debuginfod enabled off", "-ex", "backtrace")
        self.assertRegex(done.out, r"#0 .*of_the_image \(\) at program.c:1\n#1 .*main \(\) at program.c:2")


if __name__ == "__main__":
    main()
