"""Each version of a format that the source writes has a sample. docs/internals/extending.md says how to add one."""

import json
import re
import subprocess
import tarfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
BINARY = r"piccolo (\w+) +(\d{3})"  # the first 16 bytes of a file
BUNDLE_READER = "programs/bundle/src/bundle.cpp"
JSON_WRITERS = {"campaign": "sim/src/results/campaign_log.cpp", "run": "sim/src/trace/export/jsonl_write.cpp"}


def formats_in_source():
    formats = set()
    for directory in ("core", "support/config", "net_real", "service", "nodes", "cli"):
        for source in (ROOT / directory).rglob("*.?pp"):
            formats.update((name, int(version)) for name, version in re.findall(f'"{BINARY}"', source.read_text()))
    for name, source in JSON_WRITERS.items():
        formats.update((name, int(version)) for version in re.findall(r'"format"[,:] ?(\d+)', (ROOT / source).read_text()))
    formats.update(("bundle", int(version)) for version in re.findall(r'version != "(\d+)"', (ROOT / BUNDLE_READER).read_text()))
    return formats


def formats_in_samples():
    formats = set()
    for path in HERE.glob("*/samples/*.tar.[gx]z"):
        with tarfile.open(path) as archive:
            heads = [archive.extractfile(member).read(16).decode("latin-1") for member in archive if member.isfile()]
        formats.update((found[1], int(found[2])) for head in heads if (found := re.fullmatch(BINARY, head)))
    for path in HERE.glob("*/samples/*.blob"):  # service/large_files_test.cpp reads these
        formats.update((name, int(version)) for name, version in re.findall(BINARY, path.read_bytes()[:16].decode("latin-1")))
    for path in HERE.glob("*/samples/*.tar.zst"):
        index = subprocess.run(["tar", "xOf", path, "index"], capture_output=True, check=True).stdout
        formats.add(("bundle", int(re.match(rb"piccolo bundle (\d+)\n", index)[1])))
    for path in HERE.glob("*/samples/*.jsonl"):
        if not path.name.endswith(".read.jsonl"):  # those have only the first line
            head = json.loads(path.read_text().partition("\n")[0])
            formats.add((head.get("record", head.get("type")), head["format"]))
    return formats


class FormatsTest(unittest.TestCase):
    def test_each_format_has_a_sample(self):
        self.assertEqual(formats_in_source() - formats_in_samples(), set(), "add a sample: see docs/internals/extending.md")

    def test_the_search_finds_each_format(self):
        self.assertEqual({name for name, _ in formats_in_samples()} - {name for name, _ in formats_in_source()}, set())


if __name__ == "__main__":
    unittest.main()
