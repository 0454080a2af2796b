"""The tables of docs/reference/configuration.md, the sample config.toml and the parser have the same keys and defaults."""

import re
import tomllib
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
# These have no default, so the sample shows an example.
UNSET = {
    "discovery.hosts", "store.directory", "store.sentinel_name", "store.sentinel_port", "store.announce_host",
    "store.announce_client_port", "store.announce_sentinel_port", "store.http_port", "tls.ca", "tls.certificate", "tls.key",
}  # fmt: skip


def read(path):
    return (CHECKOUT / path).read_text(encoding="utf-8")


def defaults_of_page():
    sections = re.findall(r"^## `\[(\w+)\]`\n(.*?)(?=^## |\Z)", read("docs/reference/configuration.md"), re.MULTILINE | re.DOTALL)
    return {
        f"{section}.{key}": None if default == "none" else tomllib.loads("value = " + default.strip("`"))["value"]
        for section, text in sections
        for key, default in re.findall(r"^\| `(\w+)` \| (.*?) \|", text, re.MULTILINE)
    }


def values_of_sample():
    uncommented = re.sub(r"(?m)^# (?=\w+ = |\[\w+\]$)", "", read("config.toml"))
    return {f"{section}.{key}": value for section, keys in tomllib.loads(uncommented).items() for key, value in keys.items()}


class Configuration(unittest.TestCase):
    maxDiff = None

    def test_the_page_has_the_keys_and_defaults_of_the_sample(self):
        self.assertEqual(defaults_of_page(), values_of_sample() | dict.fromkeys(UNSET))

    def test_the_sample_has_the_keys_of_the_parser(self):
        source = read("nodes/echo/src/config.cpp") + read("support/config/src/peer_keys.cpp")
        keys = re.findall(r'^ +(?:Peer)?Key\{\s*"(\w+)", "(\w+)",', source, re.MULTILINE)
        self.assertCountEqual(values_of_sample(), map(".".join, keys))


if __name__ == "__main__":
    unittest.main()
