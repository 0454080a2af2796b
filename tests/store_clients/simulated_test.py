"""Unchanged client libraries and unchanged members under `piccolo run`. SEEDS chooses the seeds with default faults."""

import os
import shutil
import subprocess
from pathlib import Path

import manual
import support
from store_support import StoreTest
from support import main

BIN = "bin"
OWN_MEMBER = ["6s kill leader, restart in 12s", "6s pause leader for 12s", "6s isolate leader for 12s"]


class Simulated(StoreTest):
    def prepare(self, project):
        shutil.copytree(project, self.folder, dirs_exist_ok=True)
        (self.folder / BIN).mkdir()
        shutil.copy(support.PICCOLO, self.folder / BIN)

    def simulate(self, *words, path=""):
        simulator = Path(support.PICCOLO).with_name("piccolo-run")
        settings = os.environ | {"PATH": f"{path}{self.folder / BIN}:/usr/bin:/bin"}
        done = subprocess.run([simulator, *words], cwd=self.folder, env=settings, stdout=subprocess.PIPE, text=True, check=False)
        return done.returncode, done.stdout

    def prepare_libraries(self):
        self.prepare(manual.HERE / "simulated")
        manual.provide(self.folder)
        (self.folder / BIN / "node").symlink_to(Path(shutil.which("node")).resolve())

    def test_default_faults(self):
        self.prepare_libraries()
        code, text = self.simulate("--seeds", os.environ.get("SEEDS", "1..20"))
        print(text)
        self.assertEqual(code, 0)

    def test_each_library_locks_while_its_first_member_is_away(self):
        self.prepare_libraries()
        for fault in OWN_MEMBER:
            with self.subTest(fault):
                code, text = self.simulate("replay", "1", "--fault", fault, "--detail", "logs")
                self.assertEqual(code, 0, text[-3000:])
                lines = (line.split() for line in text.splitlines() if "@once fences" in line and line.startswith(" "))
                holders = {words[1] for words in lines if 8 < float(words[0]) < 18}
                self.assertEqual(holders, {"redis-py", "ioredis", "node-redis"})

    def test_redis_with_sentinel_loses_a_lock_and_the_store_does_not(self):
        self.prepare(manual.ROOT / "examples/failover")
        code, text = self.simulate("--seeds", "1..40", "--max-failures", "1", path=f"{self.folder}/redis:")
        self.assertEqual(code, 1, text)
        self.assertRegex(text, "failed `(holder|lock)`")
        code, text = self.simulate("--seeds", "1..40", path=f"{self.folder}/store:")
        self.assertEqual(code, 0, text)


if __name__ == "__main__":
    main()
