"""How sections run in their images: commands, settings, the first start, and Antithesis' test commands."""

import os
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

from build_image import member_of
from image_case import ImageTest
from support import main
from written_images import tar_of, write_image

BUSYBOX = shutil.which("busybox")
APPLETS = subprocess.run([BUSYBOX, "--list"], capture_output=True, text=True, check=True).stdout.split()
BASE = [(member_of("bin/busybox", mode=0o755), Path(BUSYBOX).read_bytes()), (member_of("tmp", tarfile.DIRTYPE, 0o1777), None),
        *((member_of(f"bin/{name}", tarfile.SYMTYPE, target="busybox"), None) for name in APPLETS if name != "busybox")]
NO_FAULTS = '[faults]\nkinds = "none"\n'


class SectionTest(ImageTest):
    def image(self, name, scripts=None, **config):
        own = [(member_of(path[1:], mode=0o755), f"#!/bin/sh\n{text}\n".encode()) for path, text in (scripts or {}).items()]
        write_image(name, tar_of(BASE + own), config=config, compress=bytes)

    def run_file(self, code, text, *expected, words=("replay", "1")):
        self.write("piccolo.toml", 'duration = "4s"\nstop_timeout = "1s"\n' + text)
        return self.expect(code, list(words), *expected)


class Commands(SectionTest):
    def test_entrypoint_and_command(self):
        self.image("i", {"/e": 'echo "e:$#:$*"; exec sleep 99', "/f": 'echo "f:$#:$*"; exec sleep 99'},
                   Entrypoint=["/e"], Cmd=["a b", "c"])
        for keys, line in [("", "e:2:a b c"), ("command = [\"it's $X\"]", "e:1:it's $X"), ("command = []", "e:0:\n"),
                           ('entrypoint = ["/f"]', "f:0:\n"), ('entrypoint = [""]\ncommand = ["/f", "x"]', "f:1:x"),
                           ('run = "/f y"', "f:1:y")]:
            with self.subTest(keys):
                self.run_file(0, f'[node.a]\nimage = "./i"\n{keys}\n' + NO_FAULTS, line)

    def test_settings_replace_those_of_the_image_and_reach_guests(self):
        show = "echo $A$B$C $(id -u) $PWD $(hostname)"
        self.image("i", Cmd=["sh", "-c", f"{show}; exec sleep 99"], Env=["A=1", "B=1", "C=1"], User="7", WorkingDir="/w")
        self.run_file(0, f"""env = {{ B = "2", C = "2" }}
            final = "echo final: $({show})"
            final_on = "a"
            [node.a]
            image = "./i"
            env = {{ C = "3" }}
            [node.b]
            image = "./i"
            user = "8"
            working_dir = "/tmp"
            hostname = "other"
            [client.c]
            on = "a"
            user = "9"
            run = "{show}"
            """ + NO_FAULTS, "  123 7 /w a", "122 8 /tmp other", "123 9 /w a", "final: 123 7 /w a")

    def test_final_can_use_the_image_of_a_client(self):
        self.image("i", {"/check": "echo checked $(cat /tmp/left)"})
        self.run_file(0, """final = "/check"
            final_on = "c"
            [node.a]
            run = "sleep 99"
            [client.c]
            image = "./i"
            run = "echo by the client > /tmp/left"
            """ + NO_FAULTS, "checked by the client")

    def test_the_health_check_of_the_image_is_its_ready(self):
        check = {"Test": ["CMD-SHELL", "test -e /tmp/up"], "Interval": 2_000_000_000}
        self.image("i", Cmd=["sh", "-c", "sleep 3; touch /tmp/up; exec sleep 99"], Healthcheck=check)
        self.run_file(0, '[node.a]\nimage = "./i"\n' + NO_FAULTS, "setup finished after 4")
        self.assertNotIn("a-ready", self.run_file(0, '[node.a]\nimage = "./i"\nready = "none"\n' + NO_FAULTS))

    def test_the_setup_waits_for_a_service_without_a_health_check(self):
        self.image("i")
        server = '[node.a]\nimage = "./i"\nrun = "sleep 2; httpd -f -p 80 -h /bin"\nstateless = true\n'
        client = '[client.c]\nimage = "./i"\nmust_succeed = true\nrun = "wget -qO /dev/null http://%s/sh"\n'
        self.assertNotIn("refused", self.run_file(0, server + client % "a" + NO_FAULTS, "setup finished after 2"))
        self.run_file(2, server + client % "localhost" + NO_FAULTS, "piccolo.toml:10:7:", "has only tried to reach localhost")
        self.run_file(6, server + NO_FAULTS, "there is no client", words=("--seeds", "1..2", "--strict"))
        self.run_file(2, '[node.a]\nimage = "./i"\nrun = "echo no password; false"', "keeps failing on a during setup")

    def test_names_have_no_ipv6_address(self):
        self.image("i")
        log = self.run_file(0, '[node.a]\nimage = "./i"\nrun = "nslookup a; cat /etc/hosts; sleep 99"\n' + NO_FAULTS,
                            "Address: 10.0.0.1")
        self.assertNotIn("fd00", log)

    def test_a_job_passes_files_through_a_named_volume(self):
        self.image("i")
        self.write("given", "from the machine\n")
        self.run_file(0, """[node.prepare]
            image = "./i"
            job = true
            run = "cat /given /secret > /out/config"
            volumes = ["config:/out", "./given:/given:ro"]
            files = { "/secret" = "from the file\\n" }
            [node.a]
            image = "./i"
            depends_on = ["prepare"]
            run = "sed 's/^/a has /' /in/config; exec sleep 99"
            volumes = ["config:/in:ro"]
            """ + NO_FAULTS, "a has from the machine", "a has from the file")

    def test_mounts_that_hosts_have_in_common_are_shared_or_reported(self):
        self.image("i")
        self.write("data/inner/file", "")
        self.write("one", "")
        self.run_file(0, """[node.a]
            image = "./i"
            run = "echo written > /one; exec sleep 99"
            volumes = ["./data:/data", "./one:/one", "both:/both"]
            [node.b]
            image = "./i"
            run = "sleep 1; echo b has $(cat /one); exec sleep 99"
            volumes = ["./data/inner:/inner", "./one:/one", "both:/both:ro"]
            """ + NO_FAULTS, "b has written", "shared with another host: `/both` of a", "exactly this directory: `/inner` of b")

    def test_mistakes(self):
        self.image("i")
        write_image("bare", tar_of([(member_of("sleep", mode=0o755), Path(BUSYBOX).read_bytes())]), compress=bytes)
        for keys, *expected in [('image = "./i"', "piccolo.toml:4:9: a: the image", "has no command"),
                                ('image = "./i"\nrun = "python3"', "piccolo.toml:5:7: a: in the image", "no program `python3`"),
                                ('image = "./bare"\nrun = "/sleep 1; /sleep 2"', "needs /bin/sh"),
                                ('image = "./i"\nrun = "true"\nuser = "postgress"', "piccolo.toml:5:7: a:", "postgress"),
                                ('image = "./i"\nrun = "true"\nworking_dir = "/bin/sh"', "fix `working_dir`"),
                                ('image = "./i"\nrun = "true"\nvolumes = ["./gone:/x:ro"]', "piccolo.toml:4:9: a:", "gone")]:
            with self.subTest(keys):
                self.run_file(2, f"[node.a]\n{keys}\n", *expected)

    def test_a_repro_file_runs_after_its_project_has_moved(self):
        self.image("old/i")
        self.write("old/text", "@fail wrong: always\n")
        self.write("old/piccolo.toml", """[node.a]
            image = "./i"
            command = ["sleep", "99"]
            [client.c]
            image = "./i"
            run = "cat /text"
            volumes = ["./text:/text"]
            """)
        self.expect(0, ["shrink", "1", "-f", "old/piccolo.toml", "-o", "old/repro.toml"])
        Path("old").rename("new")
        self.expect(1, ["replay", "new/repro.toml"], "failed `wrong`")


class FirstStart(SectionTest):
    SERVER = """test -e /data/id || { echo creating; %s sleep 5; od -An -N4 -tx4 /dev/urandom > /data/id; }
        echo id $(cat /data/id); trap exit TERM; httpd -f -p 80 & wait"""

    def ids(self, before="", keys=""):
        self.image("i", {"/server": self.SERVER % before}, Cmd=["/server"], Volumes={"/data": {}})
        text = f'[node.other]\nrun = "sleep 99"\n[node.a]\nimage = "./i"\nready = "test -s /data/id"\n{keys}\n' + NO_FAULTS
        logs = [self.run_file(0, text, words=("replay", seed)) for seed in "12"]
        return {re.search(r"a +id (\w+)", log)[1] for log in logs}, "creating" in logs[0]

    def test_seeds_share_it(self):
        ids, has_created = self.ids()
        self.assertEqual((len(ids), has_created), (1, False))

    def test_later_commands_take_it_from_the_cache_until_the_image_changes(self):
        def replay(**variables):
            env = os.environ | {"XDG_CACHE_HOME": str(self.cache.parent)} | variables
            return self.expect(0, ["replay", "1"], "trace hash", env=env)

        def entries():
            return {each: each.stat().st_ino for each in (self.cache.parent / "piccolo/computed").iterdir()}

        for text in ("one", "two"):
            self.ids(before=f"chmod 700 /.dockerenv; echo {text} > /data/text;",
                     keys="[client.c]\non = 'a'\nrun = 'cat /data/text; sleep 9'")
            first, written = replay(), entries()
            self.assertRegex(first, rf" {text}\n")
            self.assertEqual((replay(), entries(), replay(PICCOLO_CACHES="off")), (first, written, first))

    def test_cache_init_turns_that_off(self):
        ids, has_created = self.ids(keys="cache_init = false")
        self.assertEqual((len(ids), has_created), (2, True))

    def test_a_line_of_never_prints_is_not_hidden(self):
        self.image("i", {"/server": self.SERVER % ""}, Cmd=["/server"], Volumes={"/data": {}})
        self.run_file(1, '[node.a]\nimage = "./i"\nnever_prints = "creating"\n' + NO_FAULTS, "failed `never_prints`")

    def test_one_that_contacts_another_host_is_not_shared(self):
        ids, has_created = self.ids(before="nc other 80;")
        self.assertEqual((len(ids), has_created), (2, True))


class TestCommands(SectionTest):
    FILE = '[node.db]\nrun = "sleep 999"\n[node.work]\nimage = "./i"\n'
    ANNOUNCE = """sleep 2; echo '{"antithesis_setup": {"status": "complete"}}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl
        exec sleep 999"""

    def commands(self, **scripts):
        self.image("i", {f"/opt/antithesis/test/v1/main/{name}": text for name, text in scripts.items()},
                   Cmd=["sh", "-c", self.ANNOUNCE])

    def test_they_are_setup_clients_and_final(self):
        self.commands(first_a="echo prepared > /tmp/state",
                      parallel_driver_b="echo drives $(cat /tmp/state); sleep 3; echo completed",
                      anytime_c="echo looks", finally_d="echo last", helper_e="echo never")
        log = self.run_file(0, self.FILE + NO_FAULTS, "setup finished after 2", "looks", "drives prepared")
        self.assertEqual(log.count("drives prepared"), log.split("work-last last")[0].count("completed"))
        self.assertIn("work-last last", log)
        self.assertNotIn("never", log.replace("never failed", ""))

    def test_a_serial_driver_runs_alone(self):
        self.commands(parallel_driver_a="touch /tmp/p$$; test ! -e /tmp/s || exit 1; sleep 0.5; rm /tmp/p$$",
                      serial_driver_b="mkdir /tmp/s && sleep 0.5 && test \"$(ls /tmp)\" = s && rmdir /tmp/s")
        self.run_file(0, self.FILE + NO_FAULTS, "parallel_driver_a succeeds", "serial_driver_b succeeds",
                      words=("--seeds", "1..8"))

    def test_a_singleton_runs_once(self):
        self.commands(singleton_driver_a="echo alone")
        self.assertEqual(self.run_file(0, self.FILE + NO_FAULTS).count("alone"), 1)

    def test_an_error_fails_the_seed(self):
        self.commands(anytime_a="echo out of balance; exit 3")
        self.run_file(1, self.FILE + NO_FAULTS, "failed `anytime_a succeeds`", "3, after `out of balance`")
        self.commands(anytime_a="true", finally_b="test -e /tmp/seen || { touch /tmp/seen; exit 1; }")
        self.run_file(1, self.FILE + NO_FAULTS, "failed `finally_b succeeds`")
        self.commands(anytime_a="true", eventually_b="echo not converged; false")
        self.run_file(3, self.FILE + NO_FAULTS, "failed `final succeeds`", "not converged")

    def test_the_workload_is_a_client_unless_a_node_needs_it(self):
        self.commands(parallel_driver_a="true")
        self.assertNotIn("work keeps running", self.run_file(0, self.FILE + NO_FAULTS, "db keeps running"))
        self.run_file(0, self.FILE + '[node.user]\nrun = "sleep 999"\ndepends_on = ["work"]\n' + NO_FAULTS, "work keeps running")

    def test_a_missing_announcement_is_reported(self):
        self.commands(parallel_driver_a="echo drives")
        self.run_file(0, self.FILE + 'run = "sleep 999"\n' + NO_FAULTS,
                      "no program announced `setup_complete` within 60s", "drives")

    def test_a_client_that_must_succeed_runs_its_own_command(self):
        self.commands(parallel_driver_a="true")
        own = '[client.work]\nimage = "./i"\nrun = "false"\nmust_succeed = true\n'
        self.run_file(1, '[node.db]\nrun = "sleep 999"\nready = "true"\n' + own + NO_FAULTS, "failed `work succeeds`")

    def test_a_long_driver_gets_its_time(self):
        self.commands(singleton_driver_a="sleep 90; echo 1 test failed; exit 1", anytime_b="true")
        self.run_file(1, self.FILE + NO_FAULTS, "failed `singleton_driver_a succeeds`", words=("--seeds", "1..1"))
        self.run_file(6, 'recovery_timeout = "30s"\n' + self.FILE + NO_FAULTS, "`singleton_driver_a` never finished",
                      "attempts of `singleton_driver_a`: 1 cut off", words=("--seeds", "1..1"))

    def test_a_driver_can_stop_the_faults(self):
        faults = ["500ms kill db, restart in 9s", "600ms swizzle db,work for 9s #1", "3s isolate db for 6s"]
        words = ["replay", "1", "--duration", "10s", *(word for each in faults for word in ("--fault", each))]
        db = '[node.db]\nimage = "./db"\n[node.work]\nimage = "./i"\n'
        self.image("db", {"/www/index.html": "ok"}, Cmd=["httpd", "-f", "-h", "/www"])
        check = "sleep 1; for i in 1 2 3 4 5 6; do timeout 0.5 wget -qO- http://db/ || exit 1; sleep 1; done"
        for argument, code, text in (("9", 0, "asked for 9s without faults"), ("1.5", 1, "failed `singleton_driver_a"),
                                     ("soon", 2, "pass a number of seconds")):
            with self.subTest(argument):
                self.commands(singleton_driver_a=f'sleep 1; "$ANTITHESIS_STOP_FAULTS" {argument}; {check}')
                self.run_file(code, db, text, words=words)
        self.commands(singleton_driver_a='"$ANTITHESIS_STOP_FAULTS" 99; wget -qO- http://db/')
        named = ["--seeds", "1..2", "--shard", "none", "--faults", "partition"]
        self.run_file(0, db, "warning: partition had no effect", "the tests have stopped the faults", words=named)
        self.run_file(6, db, "FAILED: partition had no effect", words=[*named, "--strict"])

    def test_a_template_needs_a_driver(self):
        self.commands(first_a="true")
        self.run_file(2, self.FILE, "the test template `main` has no driver")


class Recreation(SectionTest):
    def test_only_volumes_and_binds_keep_their_content_also_after_a_cached_first_start(self):
        files = "/anonymous/f /named/f /bound/f /tmp/f /etc/f /layer"
        script = f"for f in {files}; do echo -n x >> $f; done; echo seen: $(for f in {files}; do cat $f; echo; done)"
        serve = "trap exit TERM; httpd -p 80; sleep 99 & wait"
        self.image("i", {"/e": f"{script}; {serve}"}, Cmd=["/e"], Volumes={"/anonymous": {}})
        self.write("source/other", "")
        words = ["replay", "1", "--fault", "1s kill a, restart in 100ms", "--fault", "2s recreate a, back in 1s"]
        for keys, counts in [("cache_init = false", ["111111", "222222", "333111"]), ("", ["222222", "333333", "444111"]),
                             ("stateless = true", ["111111", "222111", "333111"])]:
            with self.subTest(keys):
                text = f'[node.a]\nimage = "./i"\nvolumes = ["named:/named", "./source:/bound"]\n{keys}\n'
                log = self.run_file(0, text, "layer` was lost because it is outside the volumes", words=words)
                seen = re.findall(r"(?m)(?<!`)seen: (.*)$", log)
                self.assertEqual(["".join(str(len(each)) for each in line.split()) for line in seen], counts)


if __name__ == "__main__":
    main()
