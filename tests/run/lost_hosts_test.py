"""Hosts that stay down during the recovery: the key `may_lose`."""

import re
import tomllib
from pathlib import Path

from perl_sockets import SOCKETS
from support import main
from workspace import RunTest

SEEDS = ["--seeds", "1..20", "--shard", "none", "--check", "none", "--duration", "2s"]
SERVER = SOCKETS + r"""
$SIG{PIPE} = "IGNORE";
my $listener = listener();
while (1) { accept my $peer, $listener or sleep(1), next; put $peer, "pong\n" }
"""
PING = "bash -c 'read </dev/tcp/%s/80'"
LOCAL_PING = PING % "127.0.0.1"
CLIENT = """n=0
while sleep 0.5; do
  echo @begin calls ping-$((n += 1))
  until %s; do sleep 1; done
  echo @end calls ping-$n
done
"""


class LostHosts(RunTest):
    def describe(self, servers, keys="may_lose = 1", top="", rest=""):
        self.write("client.sh", CLIENT % " || ".join(f"timeout 1 {PING % each}" for each in servers))
        self.write("server.pl", SERVER)
        self.write("piccolo.toml", f'recovery_timeout = "10s"\n{top}\n[node.n]\ncount = 3\nrun = "perl server.pl"\n'
                   f'ready = "{LOCAL_PING}"\n{keys}\n[client.app]\nrun = "sh client.sh"\n{rest}\n')

    def losses(self, *words):
        logs = [self.expect(0, ["replay", str(seed), "--duration", "1s", "--verbose", *words]) for seed in range(1, 13)]
        return [re.findall(r"stays broken: (\w+) (.*)", each) for each in logs]

    def test_a_failure_that_needs_a_lost_host_is_a_cause_of_its_own(self):
        self.describe(["n1"], rest='[faults]\nkinds = "kill"')
        # This client also gives up if it meets a restart during the faults.
        self.write("client.sh", "n=0; while sleep 0.1; do echo @begin calls ping-$((n += 1)); "
                   f"timeout 1 {PING % 'n1'} || sleep 1000; echo @end calls ping-$n; done")
        output = self.expect(3, [*SEEDS, "--keep-going", "--verbose"])
        self.assertRegex(output, r"needs at most: kills \(seed")
        self.assertRegex(output, r"needs at most: kills \+ a lost host \(seed.*\n  lost host: (n\d killed, )*n1 killed")
        causes = self.result(3, [*SEEDS, "--keep-going"])["causes"]
        self.assertEqual([each.get("needs_lost_host", False) for each in causes], [False, True])

    def test_a_client_that_never_fails_over_is_found_and_shrunk(self):
        self.describe(["n1"])
        failure = self.result(3, [*SEEDS, "--max-failures", "1"])["failures"][0]["examples"][0]
        self.assertEqual(failure["invariant"], "calls")
        self.assertRegex(failure["detail"], r"n1 stays down from 2\.0+ s on \(n1 [a-z ]+\), as `may_lose` allows")
        self.expect(0, ["shrink", str(failure["seed"]), "--duration", "2s", "-o", "repro.toml"])
        repro = tomllib.loads(Path("repro.toml").read_text())
        self.assertEqual(([each.split()[0] for each in repro["broken"]], repro["faults"]["list"]), (["n1"], []))
        self.expect(3, ["replay", "repro.toml"], "failed `calls`")

    def test_it_passes_without_the_key(self):
        self.describe(["n1"], keys="")
        self.expect(0, SEEDS, "all 20 seeds passed")

    def test_a_client_that_fails_over_passes(self):
        self.describe(["n1", "n2"], top=f'final = "{LOCAL_PING}"\nfinal_on = "n3"',
                      rest=f'[client.beside]\non = "n"\nrun = "{LOCAL_PING}"\nmust_succeed = true')
        self.expect(0, SEEDS, "all 20 seeds passed")

    def test_some_seeds_lose_up_to_that_many(self):
        self.describe(["n1", "n2", "n3"], keys="may_lose = 2\ntrusted = true")
        losses = self.losses()
        self.assertEqual({len(each) for each in losses}, {0, 1, 2})
        self.assertEqual({way for each in losses for _, way in each}, {"killed", "without power", "cut off"})

    def test_the_allowed_faults_decide_how(self):
        self.describe(["n1", "n2"])
        self.assertEqual({way for each in self.losses("--faults", "crash") for _, way in each}, {"killed"})
        self.expect(0, ["--seeds", "1..3", "--duration", "2s", "--faults", "pause"], "warning: `may_lose` was not tested")

    def test_mistakes(self):
        subset = 'heal = "subset"\nbroken = '
        for keys, top, error in (("may_lose = 4", "", "`may_lose` is 4, but the section has only 3 hosts"),
                                 ("may_lose = -1", "", "0 to 64"),
                                 ("", subset + '["n1 killed"]', "n1 cannot stay down; set `may_lose`"),
                                 ("may_lose = 1", subset + '["n1 killed", "n2 cut off"]', "name fewer of its hosts")):
            with self.subTest(error):
                self.describe(["n1"], keys, top)
                self.expect(2, SEEDS, error)


if __name__ == "__main__":
    main()
