"""Runs the load generator, load.cpp."""

import subprocess
from collections import namedtuple

CLIENTS = 64
VALUE_BYTES = 100
Load = namedtuple("Load", "rate p99_ms")


def output_of(*words, text=None):
    done = subprocess.run([str(word) for word in words], input=text, capture_output=True, text=True)
    if done.returncode != 0:
        raise SystemExit(f"store: {words[0]} failed: {done.stdout}{done.stderr}")
    return done.stdout


def run(generator, protocol, port, kind, count):
    """`kind`: "fill", "set", "get" or "lock"."""
    return Load(*map(float, output_of(generator, protocol, port, kind, count).split()))
