"""A pass says what it proved: errors need a fault, clients must get somewhere, and checks must be able to fail."""

from support import main
from workspace import RunTest

REDIS = '[node.db]\nrun = "redis-server --protected-mode no --appendonly yes"\nready = "redis-cli -e PING"\n'
IDLE = '[node.db]\nrun = "sleep 1000"\n'
KILL = ["--fault", "500ms kill db, restart in 100ms"]


def section(header, command, *keys):
    return "\n".join([f"[{header}]", f"run = '''{command} '''", *keys, ""])


def client(command, *keys):
    return section("client.c", command, *keys)


def in_start(number, command):
    return f"echo >> starts; if [ $(wc -l < starts) = {number} ]; then {command}; fi"


class ProofTest(RunTest):
    def campaign(self, code, text, *expected, more=(), latency="100us"):
        self.write("piccolo.toml", f'duration = "3s"\n{text}[link]\nlatency = "{latency}"\n[faults]\nkinds = "none"\n')
        return self.expect(code, ["--seeds", "1..1", "--check", "none", "--shard", "none", *more], *expected)


class ErrorsOfClients(ProofTest):
    def test_one_without_a_fault_fails_the_seed(self):
        for node, start in ((IDLE, 1), (IDLE, 2), (REDIS, 1)):
            with self.subTest(node=node, start=start):
                self.campaign(1, node + client(in_start(start, "echo 1 failed; exit 1"), "must_succeed = true"),
                              "failed `c succeeds`", "was 1, after `1 failed`, ", "before any fault had an effect")

    def test_only_a_fault_with_an_effect_excuses_it(self):
        text = REDIS + client("redis-cli -h db PING; " + in_start(2, "exit 1"), "must_succeed = true")
        self.assertNotIn("warning: c", self.campaign(0, text + 'wrong_answer = "allow"\n', more=KILL))
        self.campaign(1, text, "failed `c succeeds`", more=["--fault", "100ms isolate db for 500ms"])

    def test_a_server_without_ready_may_still_be_starting(self):
        late = section("node.db", "sleep 1.5; exec redis-server --protected-mode no")
        self.campaign(0, late + client("redis-cli -e -h db PING", "must_succeed = true"), more=["--strict"])

    def test_random_faults_do_not_hide_a_broken_test(self):
        self.campaign(6, REDIS + client("redis-cli -h db PING; " + in_start(1, "sleep 31; exit 1"), "must_succeed = true"),
                      "FAILED: the faults hide a failure", "fails `c succeeds`", more=["--faults", "all", "--duration", "30s"])

    def test_it_can_be_known(self):
        self.campaign(0, 'known = ["^c succeeds"]\n' + IDLE + client(in_start(2, "exit 1"), "must_succeed = true"),
                      "known failure")


class ErrorsOfNodes(ProofTest):
    def test_one_after_it_was_ready_fails_the_seed(self):
        for keys, command, text in (("", "sleep 2; echo bad; exit 9", "was 9, after `bad`"),
                                    ('ready = "true"', "sleep 0.1; echo bad; exit 9", "was 9, after `bad`"),
                                    ('ready = "true"', "perl -e 'sleep 1; die 7' 2>&1 | cat; exit",
                                     "was 0, after `7 at -e line 1.`")):
            with self.subTest(command):
                self.campaign(1, section("node.db", in_start(1, command) + "; sleep 1000", keys),
                              "failed `db keeps running`", text)

    def test_the_spelling_of_a_command_does_not_hide_it(self):
        die = "perl -e 'sleep 1; die 7'"
        self.write("start.sh", die + " 2>&1 | cat\n")
        for command in (die + " 2>&1|cat", die + " 2>&1 |\ncat", die + "|cat|cat", "sh start.sh",
                        f'bash -c "{die} |& cat"', die + "; echo stopped"):
            with self.subTest(command):
                self.campaign(1, IDLE + section("node.worker", command, 'ready = "true"'),
                              "failed `worker keeps running`", "was 0, after `7 at -e line 1.`")

    def test_a_logged_error_is_no_death_if_its_process_succeeds(self):
        warn = "perl -e 'warn 7'"
        for command in (warn + " 2>&1 | cat", "echo 'a | b'; " + warn, "ls missing; " + warn, warn + "; ls missing; true",
                        "yes | head -1; " + warn, "ls missing 2>&1 | cat; sleep 0.5; " + warn):
            with self.subTest(command):
                self.campaign(0, IDLE + section("node.job", "sleep 1; " + command, 'ready = "true"'))

    def test_time_does_not_decide_whether_a_panic_was_fatal(self):
        busy = "dd if=/dev/zero of=f bs=1 count=100 oflag=sync status=none"
        self.campaign(1, IDLE + section("node.worker", f"sleep 1; perl -e 'die 7'; {busy}", 'ready = "true"'),
                      "failed `worker keeps running`", "was 0, after `7 at -e line 1.`", more=["--duration", "60s"])
        for command in ("perl -e 'die 7'; sleep 0.001", "ls missing 2>&1 | cat; perl -e 'warn 7'"):
            with self.subTest(command):
                self.campaign(0, IDLE + section("node.job", "sleep 1; " + command, 'ready = "true"'))

    def test_after_a_fault_only_a_panic_that_ended_the_node_counts(self):
        for code, command in ((0, "exec perl -e 'warn 7; select undef, undef, undef, 0.001; exit 1'"),
                              (1, "perl -e 'die 7'; sleep 2.2; exit 1")):
            node = section("node.db", in_start(2, command) + "; exec redis-server", "may_panic = false")
            with self.subTest(command):
                self.campaign(code, node, *["failed `panic`"][:code], more=KILL)

    def test_a_job_may_log_an_error(self):
        self.campaign(0, IDLE + section("node.job", "perl -e 'sleep 1; warn 7'"), more=["--strict"])

    def test_one_at_its_start_does_not(self):
        self.campaign(0, section("node.db", in_start(1, "sleep 2; exit 1") + "; touch up; sleep 1000", 'ready = "test -e up"'))
        self.campaign(0, IDLE + section("node.app", in_start(1, "sleep 1; exec redis-cli -h db PING") + "; sleep 1000"))

    def test_a_pipe_does_not_hide_that_no_server_runs(self):
        self.campaign(6, section("node.db", "redis-server --bad 1 | cat"), "all nodes exited with 0", more=["--strict"])
        self.campaign(0, IDLE + section("node.job", "true"), more=["--strict"])

    def test_the_crash_of_a_child_can_be_allowed(self):
        node = section("node.db", "sh -c 'kill -ABRT $$'; sleep 1000")
        self.campaign(1, node, "failed `crash`")
        self.campaign(0, node + "children_may_crash = true\n")

    def test_a_panic_after_a_fault_is_listed_or_fails(self):
        panic = in_start(2, "exec python3 -S -c 'assert False, \"no log\"'")
        node = client("sleep 0.2; redis-cli -h db BLPOP q 0.4; true")
        node += section("node.db", panic + "; exec redis-server --protected-mode no")
        self.campaign(0, node, "warning: db panicked: `AssertionError: no log`", more=KILL)
        self.campaign(1, node + "may_panic = false\n", "failed `panic`",
                      "db: AssertionError: no log", "fault: kill db", more=KILL)

    def test_one_that_the_node_survives_after_a_fault_is_only_a_note(self):
        panic = in_start(2, "redis-server --protected-mode no & sleep 0.7; echo 'http: panic serving a: reset'; wait")
        node = client("sleep 0.2; redis-cli -h db BLPOP q 0.4; true")
        node += section("node.db", panic + "; exec redis-server --protected-mode no")
        output = self.campaign(0, node, "note: db panicked when faults hit it", more=KILL)
        self.assertNotIn("warning: db panicked", output)


class Progress(ProofTest):
    def test_clients_that_get_nowhere_do_not_pass(self):
        for command, text in (("redis-cli -h db -p 1 PING", "no connection"), ("redis-cli -h bd PING", "no connection"),
                              ("redis-clii -h db PING", "no connection"), ("redis-cli -e -h db PONG", "every request command")):
            for form in ("while :; do %s; sleep 0.5; done", "%s; true"):
                with self.subTest(form % command):
                    self.campaign(6, REDIS + client(form % command), "the clients got nowhere: " + text)

    def test_one_of_several_is_a_warning(self):
        text = REDIS + client("redis-cli -h db PING") + section("client.d", "redis-cli -h db -p 1 PING; true")
        self.campaign(0, text, "warning: the client d got nowhere")

    def test_a_test_may_expect_to_be_refused(self):
        self.campaign(0, REDIS + client("! redis-cli -e -h db AUTH wrong", "must_succeed = true"),
                      "warning: the client c got nowhere")

    def test_load_passes_unless_it_is_strict(self):
        for command in ("redis-cli -h db -r -1 -i 0.5 PING", "while :; do timeout 0.7 redis-cli -h db -r -1 -i 0.5 PING; done"):
            with self.subTest(command):
                self.campaign(0, REDIS + client(command), "warning: only crashes and recovery were tested")
        self.campaign(6, REDIS + client(command), "only crashes and recovery were tested", more=["--strict"])

    def test_a_request_that_gives_up_waiting_was_not_refused(self):
        script = ("import socket; s = socket.create_connection(('db', 6379), 0.2); "
                  "s.send(b'SUBSCRIBE a\\\\n'); s.recv(99); %s")
        loop = 'while :; do python3 -S -c "%s"; sleep 0.5; done'
        self.campaign(0, REDIS + client(loop % script % "s.recv(99)"))
        self.campaign(6, REDIS + client(loop % script % "1 / 0"), "every request command failed")

    def test_a_run_without_faults_decides_about_requests_that_only_failed(self):
        script = ("import socket, time; s = socket.create_connection(('db', 6379))\n"
                  "for _ in range(%d):\n"
                  "  time.sleep(0.01); t = time.time(); s.send(b'PING\\n'); s.recv(99); assert time.time() < t + 0.05\n"
                  "exit(1)")
        loop = 'while :; do python3 -S -c "%s"; sleep 0.1; done'
        self.campaign(6, REDIS + client(loop % script % 40), "every request command failed")
        self.campaign(0, REDIS + client(loop % script % 4000),
                      more=["--fault", "0s delay all links by 100ms for 3s", "--faults-max", "preempt=0"])

    def test_a_run_without_faults_decides_about_a_client_that_only_failed(self):
        self.campaign(0, REDIS + client("redis-cli -h db BLPOP q 0"), more=KILL)
        self.campaign(6, REDIS + client("redis-cli -h db BLPOP q 11; exit 1"), "the client c only failed",
                      more=["--duration", "13s"])
        self.campaign(6, REDIS + client("redis-cli -h db BLPOP q 1; exit 1"), "the client c only failed", more=KILL)

    def test_servers_stop_after_the_clients(self):
        command = "trap 'sleep 2; redis-cli -e -h db PING && echo @fail reached; exit' TERM; sleep 1000 & wait"
        self.campaign(1, REDIS + client(command), "failed `reached`")


class ControlRun(ProofTest):
    WRITER = REDIS + client("redis-cli -e -h db SADD s 1 && echo @acked a 1 && echo @acked 'b+' 1")
    READS = "all=$(redis-cli -e -h db SMEMBERS s) && echo @has a $all && echo @has b+"

    def test_sound_checks_fail_in_it(self):
        output = self.campaign(0, f"final = '{self.READS} $all'\n" + self.WRITER, more=["--strict"])
        self.assertEqual(output.count("data is destroyed"), 2, output)

    def test_each_blind_check_is_named(self):
        text = f"final = '{self.READS} 1'\n" + self.WRITER
        self.assertNotIn("a` still", self.campaign(0, text, "warning: `@acked b+` still passes in a control run"))
        self.campaign(6, text, "`@acked b+` still passes", more=["--strict"])

    def test_what_the_setup_has_stored_survives(self):
        top = "setup = 'redis-cli -h db SET table 1'\n"
        top += "final = 'redis-cli -h db GET table | grep 1 && echo @has a 1 && echo @has b+ 1'\n"
        self.campaign(0, top + self.WRITER, "`@acked a` still passes")

    def test_a_history_needs_real_reads(self):
        calls = "echo @call 1 write k 1; redis-cli -e -h db SET k 1 && echo @return 1"
        calls += " && echo @call 2 read k && v=%s && echo @return 2 $v"
        self.campaign(0, REDIS + client(calls % "$(redis-cli -e -h db GET k)"), "data is destroyed", more=["--strict"])
        self.campaign(6, REDIS + client(calls % "1"), "`@call` still passes", more=["--strict"])
        slow = REDIS.replace("redis-server", "sleep 0.8; exec redis-server")
        self.campaign(0, slow + client(calls % "$(redis-cli -e -h db GET k)"), more=["--strict"])


class Cause(ProofTest):
    def test_a_lost_write_shows_its_moment_and_not_the_last_lines(self):
        text = ("final = 'all=$(redis-cli -e -h db SMEMBERS s) && echo @has s $all'\n" + REDIS.replace("yes", "no")
                + client("n=$(date +%S); r=$(redis-cli -e -h db SADD s $n) && echo @acked s $n"))
        output = self.campaign(1, text, "c: @acked s 00\n", "0.500000  fault: kill db", more=[*KILL, "--duration", "9s"])
        self.assertNotIn("@acked s 08", output)


class HostLimits(ProofTest):
    def test_a_node_that_reaches_one_is_told_its_key(self):
        for key, value, command in (("memory", '"50MiB"', "perl -e 'push @a, q(x) x 1e6 for 1..200'"),
                                    ("disk_size", '"2MB"', "head -c 3000000 /dev/zero > f"),
                                    ("processes", "3", "sleep 1 | sleep 1 | sleep 1 | sleep 1")):
            node = section("node.db", f"sleep 1; {command} && sleep 1000", 'ready = "true"')
            with self.subTest(key):
                self.campaign(1, f"{node}{key} = {value}\n", "failed `db keeps running`", f"`{key}`")
                self.campaign(1, f"{key} = {value}\n{node}", f"`{key}`")
                self.campaign(2, f"{node}{key} = 0\n", f"`{key}`")


class Flags(RunTest):
    def test_the_simulated_shell_expands_them(self):
        command = "touch x.made; echo *.made; echo @fail seen: *.made ~/f $((MINE + 1)) $$ $PICCOLO_SEED $(env | grep -c ^MI.=)"
        self.expect(1, ["--node", "a=sleep 9", "--client", command, "replay", "4", "--faults", "none"],
                    "c1: x.made /home/f 3 1000 4 0\n",
                    env={"HOME": "/home", "MINE": "2", "MIN": "1", "PICCOLO_SEED": "9"})


if __name__ == "__main__":
    main()
