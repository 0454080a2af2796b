"""An `init` runs once for all seeds, unless it can depend on them."""

import re

from support import main, piccolo
from workspace import CALM, RunTest

RANDOM = "od -An -N8 -tx8 /dev/urandom > f"


class InitCache(RunTest):
    def values(self, init, seeds=("1", "2"), keys=""):
        """What the nodes find in the file `f`, for each seed."""
        self.write("piccolo.toml",
                   f"[node.n]\ncount = 2\ninit = '''{init}'''\nrun = 'echo has $(cat f); exec sleep 1000'\n{keys}")
        logs = [self.expect(0, ["replay", seed, *CALM]) for seed in seeds]
        return [[re.search(rf"{host} +has (\w+)", log)[1] for host in ("n1", "n2")] for log in logs]

    def test_seeds_share_the_files_and_hosts_do_not(self):
        first, second = self.values(RANDOM)
        self.assertEqual(first, second)
        self.assertNotEqual(*first)

    def test_it_runs_in_each_seed_if_it_names_the_seed_or_uses_the_network(self):
        self.write("outer", "#!/bin/sh\n. ./inner\n")
        self.write("inner", "echo ${PICCOLO_SEED:-none} > f\n")
        for init in ("echo $PICCOLO_SEED > f", "./outer", "sh outer", "seed=SEED; printenv PICCOLO_$seed > f"):
            self.assertEqual(self.values(init), [["1", "1"], ["2", "2"]], init)
        for other in ("bash -c ': > /dev/udp/n1/9; echo > /dev/udp/n1/9'", ": > /dev/shm/f"):
            self.assertNotEqual(*self.values(f"{other}; {RANDOM}"), other)

    def test_the_cache_can_be_switched_off(self):
        self.assertNotEqual(*self.values(RANDOM, keys="cache_init = false"))
        self.assertNotEqual(*self.values(RANDOM + " # PICCOLO_SEED"))

    def test_it_gets_the_seed_however_it_asks_for_it(self):
        self.write("module.py", "import os\nprint(os.environ.get('PICCOLO_SEED'), file=open('f', 'w'))\n")
        for init in ("/usr/bin/python3 -SB -m module", "env | sed -n 's/.*_SEED=//p' > f"):
            self.assertEqual(self.values(init, ["7"]), [["7", "7"]], init)

    def test_a_use_of_the_seed_that_rarely_matters_is_found(self):
        self.write("parts/one.sh", 'echo usual > f; [ "$PICCOLO_SEED" != 7 ] || echo rare > f\n' + "# padding\n" * 2000)
        for init in ("for each in parts/*; do . $each; done",
                     'echo usual > f; name=SEED; eval value=\\$PICCOLO_$name; [ "$value" != 7 ] || echo rare > f'):
            self.assertEqual(self.values(init, ["7"]), [["rare", "rare"]], init)

    def test_only_shared_memory_that_is_left_prevents_sharing(self):
        for other, is_shared in (("(cd /dev/sh?; : > f)", False), ("ipcmk -M 99", False),
                                 (": > /dev/shm/f; rm /dev/shm/f; ipcmk -M 99; ipcrm -m 0", True)):
            first, second = self.values(f"{other}; {RANDOM}")
            self.assertEqual(first == second, is_shared, other)

    def test_the_files_are_as_it_left_them_and_its_output_is_in_the_log(self):
        self.write("gone", "")
        self.write("moved/inside", "real")
        listing = "ls -AlRi --full-time | grep -v ^total"
        self.write("piccolo.toml", f"""[node.a]
            init = '''rm gone; mv moved there; mkdir -m 700 d; seq 2000 > d/f; ln d/f hard; ln -s d/f soft; mkfifo pipe
                      truncate -s 1M sparse; touch -d 2001-01-01 old; sleep 5; : > late; {listing}'''
            run = '''echo begins; {listing}; test -z "$(find late -newermt "1 second")" && exec sleep 1000'''""")
        log = self.expect(0, ["replay", "1", *CALM], "inside", "2001-01-01", "soft -> d/f")
        by_init, by_node = (re.findall(rf"(?m)^ *\S+ +{name} +(\d+ [-dlp]r.*)", log) for name in ("a-init", "a"))
        self.assertEqual((len(by_init), by_init), (11, by_node))
        self.assertNotIn(" gone", "".join(by_node))

    def test_a_replay_is_the_run_of_the_campaign(self):
        self.write("piccolo.toml", f"[node.a]\ninit = '{RANDOM}'\nrun = 'cat f; exec sleep 1000'\n")
        self.expect(0, ["--seeds", "1..3", "--shard", "none", "--check", "100%", *CALM], "all 3 seeds passed")
        self.assertEqual(*(self.hash_of(piccolo("replay", "2", *CALM, *more).out) for more in ([], ["--no-fork"])))


if __name__ == "__main__":
    main()
