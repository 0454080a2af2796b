"""`depends_on`, jobs and `restart`."""

import re
import tomllib
from pathlib import Path

from support import main
from workspace import RunTest

NO_FAULTS = '[faults]\nkinds = "none"\n'
DB = """[node.db]
    run = "echo db starts; sleep 5; touch up; sleep 1000"
    ready = "test -e up && echo db is up"
    """


def faults(*lines):
    return f"[faults]\nlist = {list(lines)}\n"


class OrderTest(RunTest):
    def replay(self, code, text, *expected):
        self.write("piccolo.toml", 'duration = "6s"\n' + text)
        return self.expect(code, ["replay", "1"], *expected)

    def in_order(self, log, *patterns):
        self.assertRegex(log, re.compile(".*".join(patterns), re.DOTALL))

    def count(self, log, text):
        return len(re.findall(rf"^.*\d  \S+ +{text}$", log, re.MULTILINE))


class Dependencies(OrderTest):
    def test_init_and_start_wait_until_the_node_is_ready(self):
        log = self.replay(0, """[node.web]
            depends_on = ["db"]
            init = "echo web init"
            run = "echo web starts; sleep 1000"
            """ + DB + NO_FAULTS)
        self.in_order(log, "db starts", "db is up", "web init", "web starts", "setup finished")

    def test_started_does_not_wait_for_ready(self):
        log = self.replay(0, """[node.web]
            depends_on = { db = "started" }
            run = "echo web starts; sleep 1000"
            """ + DB + 'init = "sleep 2; echo db init"\n' + NO_FAULTS)
        self.in_order(log, "db init", "web starts", "db is up", "setup finished")

    def test_it_waits_for_all_hosts_of_a_node(self):
        log = self.replay(0, """[node.web]
            depends_on = ["db"]
            run = "echo web starts; sleep 1000"
            [node.db]
            count = 2
            run = "sleep $((PICCOLO_INDEX * 5)); touch up; sleep 1000"
            ready = "test -e up && echo up $PICCOLO_INDEX"
            """ + NO_FAULTS)
        self.in_order(log, "up 1", "up 2", "web starts", "setup finished")

    def test_nodes_of_one_host_can_depend_on_each_other(self):
        log = self.replay(0, DB + """[node.web]
            on = "db"
            depends_on = ["db"]
            init = "test -e up && echo web init"
            run = "echo web starts; sleep 1000"
            """ + NO_FAULTS)
        self.in_order(log, "db is up", "web init", "web starts")

    def test_a_restart_does_not_wait(self):
        log = self.replay(0, """[node.web]
            depends_on = ["db"]
            run = "echo web starts; sleep 1000"
            """ + DB + faults("1s kill db, restart in 4s", "2s kill web, restart in 1s"))
        self.in_order(log, "kill web", "web starts", "db starts")

    def test_ready_interval_delays_each_try(self):
        self.replay(0, DB + 'ready_interval = "4s"\n' + NO_FAULTS, "setup finished after 8")

    def test_options_cannot_remove_a_node_that_the_file_names(self):
        self.write("piccolo.toml", 'final = "true"\nfinal_on = "db"\n' + DB)
        self.expect(2, ["replay", "1", "-f", "piccolo.toml", "--node", "x=sleep 9"], "`db` has no host")

    def test_a_client_has_its_aliases_and_address(self):
        self.replay(0, DB + '[client.c]\naliases = ["me"]\naddress = "172.20.0.9"\nrun = "getent ahostsv4 me"\n' + NO_FAULTS,
                    "172.20.0.9      STREAM")

    def test_mistakes(self):
        web = '[node.web]\nrun = "sleep 1"\n'
        for text, *expected in [
                (web + 'depends_on = ["bd"]\n' + DB, "piccolo.toml:4:14: `bd` is not a node", "`db`"),
                (web + 'depends_on = ["db"]\n' + DB + 'depends_on = ["web"]\n', "piccolo.toml:4:14:", "cycle: web -> db -> web"),
                (web + 'depends_on = ["web"]\n', "cycle: web -> web"),
                (web + 'depends_on = "db"\n' + DB, "piccolo.toml:4:14:", "a list"),
                (web + 'depends_on = { db = "healthy" }\n' + DB, "piccolo.toml:4:", "ready"),
                (web + "job = true\n", "all nodes are jobs"),
                (DB + "job = true\n" + web, "`ready` does not apply to a job"),
                (DB + web + 'job = true\n[client.c]\non = "web"\nrun = "true"', "`web` is a job"),
                ('final = "true"\nfinal_on = "bd"\n' + DB, "piccolo.toml:3:12: `bd` has no host"),
                (web + 'user = "root"\n', "piccolo.toml:4:8: `user` needs an image"),
                (web + 'volumes = ["./a:/b"]\n', "without an `image`"),
                (web + 'volumes = ["data"]\n', "piccolo.toml:4:12:", "/TARGET"),
                (web + 'stop_signal = "SIGNO"\n', "`SIGNO` is not a signal"),
                (web + 'restart = "never"\n', "piccolo.toml:4:11:", "on-failure")]:
            with self.subTest(text):
                self.replay(2, text, *expected)

    def test_init_trusts_well_known_dependencies(self):
        self.write("compose.yaml", "services: {db: {image: 'localhost:5000/library/postgres:17'}, web: {image: redis-admin}}")
        self.expect(0, ["init"])
        text = Path("piccolo.toml").read_text(encoding="utf-8")
        self.assertEqual(tomllib.loads(text)["node"], {"db": {"trusted": True, "durable": True}})


class Jobs(OrderTest):
    JOB = '[node.migrate]\njob = true\ndepends_on = ["db"]\n'

    def test_a_job_runs_once_between_its_neighbours(self):
        log = self.replay(0, DB + self.JOB + """run = "sleep 2; echo migrated"
            [node.web]
            depends_on = ["migrate"]
            run = "echo web starts; sleep 1000"
            """ + NO_FAULTS)
        self.in_order(log, "db is up", "migrated", "web starts", "setup finished")
        self.assertEqual(self.count(log, "migrated"), 1)

    def test_a_job_on_a_node_leaves_durable_files_and_does_not_run_at_a_boot(self):
        log = self.replay(0, 'final = "cat schema"\nfinal_on = "db"\n' + DB + self.JOB + """on = "db"
            run = "echo tables > schema; echo migrated"
            """ + faults("1ms power off db, back in 1s"))
        self.in_order(log, "power", "final +tables")
        self.assertEqual(self.count(log, "migrated"), 1)

    def test_a_failed_job_stops_the_campaign(self):
        self.replay(2, DB + self.JOB + 'run = "echo no such table; exit 3"', "piccolo.toml:8:7:", "3, after `no such table`")

    def test_a_job_that_never_ends_is_named(self):
        self.replay(2, DB + self.JOB + 'run = "sleep 999"', "`sleep 999` did not succeed on migrate within 120s")

    def test_on_failure_repeats_it(self):
        log = self.replay(0, DB + self.JOB + """restart = "on-failure"
            run = "echo try; test -e tried || { touch tried; exit 1; }"
            """ + NO_FAULTS)
        self.assertEqual(self.count(log, "try"), 2)


class Restarts(OrderTest):
    OTHER = '[node.other]\nrun = "sleep 1000"\n'

    def test_a_node_that_has_finished_stays_down_after_a_fault(self):
        log = self.replay(0, self.OTHER + """[node.once]
            restart = "on-failure"
            run = "echo works"
            """ + faults("3s power off once, back in 1s"))
        self.assertEqual(self.count(log, "works"), 1)

    def test_one_that_finishes_after_a_fault_does_not_run_again(self):
        once = '[node.once]\nrestart = "no"\nrun = "sleep 3; mkdir made && echo works"\n'
        log = self.replay(0, 'final = "sleep 9"\n' + self.OTHER + once + faults("1s kill other, restart in 1s"))
        self.assertEqual(self.count(log, "works"), 1)

    def test_a_server_must_not_end_in_the_setup(self):
        self.replay(2, self.OTHER + '[node.a]\nrestart = "on-failure"\nrun = "echo giving up"\nready = "false"\n' + NO_FAULTS,
                    "ended on a during setup, with exit code 0, after `giving up`", "`job = true`")

    def test_no_keeps_a_failed_node_down_until_the_recovery(self):
        node = """[node.a]
            run = "echo starts; test -e ran && exec sleep 1000; touch ran; sleep 2; exit 1"
            """
        pause = faults("500ms pause a for 100ms")
        self.assertRegex(self.replay(0, node + pause), r" 3\.\d+  a +starts")
        self.assertRegex(self.replay(0, node + 'restart = "no"\n' + pause), r" 6\.\d+  a +starts")

    def test_no_in_the_setup_stops_the_campaign(self):
        self.replay(2, '[node.a]\nrestart = "no"\nrun = "echo refused; exit 1"\nready = "false"', "after `refused`", "depends_on")

    def test_stop_signal(self):
        self.replay(0, """[node.a]
            stop_signal = "SIGUSR1"
            run = "trap 'echo got it; kill $!; exit' USR1; sleep 1000 & wait"
            """ + NO_FAULTS, "got it")


if __name__ == "__main__":
    main()
