#!/usr/bin/env python3
"""Compares what Piccolo reads with `docker-compose config`, for seeded random projects or the given directories."""

import argparse
import json
import os
import random
import re
import shlex
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

VARIABLES = {"HOME": "/nowhere", "SET": "set", "EMPTY": "", "SPACED": "a b"}
SCALARS = ["no", "22:22", "1.10", "010", "0x1F", "1e3", "1_000", "True", "null", "~", "1000000.5", "-7", "a#b", "''",
           "'1.0'", "08"]
NAMES = ["db", "Web.App", "my_worker", "cache-1"]
SAME_KEYS = ["command", "entrypoint", "user", "working_dir", "hostname", "stop_signal"]
SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
BYTES = {"B": 1, "kB": 10**3, "MB": 10**6, "GB": 10**9, "KiB": 2**10, "MiB": 2**20, "GiB": 2**30}


class Plain(str):
    """YAML text that is written as it is."""


class Lines(str):
    """Text for a block, or for single quotes."""


class Tagged(list):
    """A tag and its value."""


def flow(value):
    if isinstance(value, Tagged):
        return f"{value[0]} {flow(value[1])}"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {flow(each)}" for key, each in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(flow, value)) + "]"
    return value if isinstance(value, Plain) else json.dumps(value)


class Generator(random.Random):
    def some(self, items):
        return self.sample(items, self.randint(0, len(items)))

    def text(self, depth=0):
        def piece():
            if depth < 2 and self.random() < 0.3:
                name = self.choice(["SET", "EMPTY", "UNSET", "DOT"])
                return "${" + name + self.choice([":-", "-", ":+", "+"]) + self.text(depth + 1) + "}"
            return self.choice(["a", " ", "$$", "${SET}", "$SET/", "${DOT}", "${SPACED}", "${EMPTY:-}", *":=é-", "{x}"])
        return "".join(piece() for _ in range(self.randint(0, 4)))

    def lines(self):
        pieces = ["a", " ", "é", "\t", "#b", "''", '"', "\n", "\n"]
        return Lines("a" + "".join(self.choices(pieces, k=self.randint(0, 12))) + "z")

    def command(self):
        if self.random() < 0.4:
            return self.choice([None, [], [self.text() for _ in range(3)]])
        pieces = ["a", " ", " ", "\n", "'b  c'", '"d \\" e"', "\\ ", "''", "$$(f g)", "`h i`", "${SPACED}", "\\n",
                  "#", "2>j", "&&"]
        return "".join(self.choices(pieces, k=self.randint(0, 8)))

    def env_file(self):
        def value():
            return self.choice([self.text(), self.text() + " # c", f'"{self.text()}\\n\\"\\$x\\\\"',
                                f"'{self.text()}\\n' # c", '"a\nb"'])
        lines = [self.choice(["", "export ", "  "]) + name + self.choice(["=", " = ", ": "]) + value()
                 for name in self.some([*"ABCF"])]
        return "".join(line + self.choice(["\n", "\r\n", "\n\n# c\n"]) for line in lines + self.some(["SET", "UNSET"]))

    def environment(self):
        names = self.some(["A", "B", "C", "d.e", "SET", "UNSET"])
        if self.random() < 0.5:
            return [name + self.choice(["", "=" + self.text()]) for name in names]
        return {name: self.choice([self.text(), Plain(self.choice(SCALARS)), self.lines()]) for name in names}

    def service(self, earlier):
        conditions = ["service_started", "service_healthy"]
        mounts = [["data:/a", "./dir:/a:ro", "/a"], ["./a.env:/b/:z", {"type": "volume", "source": "data", "target": "/b"}],
                  [{"type": "bind", "source": "dir", "target": "/c", "read_only": True}, {"type": "tmpfs", "target": "/c"}]]
        keys = {
            "command": self.command(), "entrypoint": self.command(), "environment": self.environment(),
            "env_file": self.choice(["a.env", ["b.env", "a.env"], [{"path": "absent", "required": False}]]),
            "user": self.choice(["1000", "${SET}:${UNSET:-0}"]), "working_dir": "/${DOT}",
            "init": self.choice([True, False, "true"]),
            "restart": self.choice([Plain("no"), "always", "on-failure:2", "unless-stopped"]),
            "stop_grace_period": self.choice(["1m30s", "1.5s", "200ms"]), "mem_limit": self.choice(["64m", "1.5G", "1gb", 10**8]),
            "volumes": [self.choice(each) for each in self.some(mounts)], "tmpfs": self.choice(["/t", ["/t", "/u:size=1m"]]),
            "secrets": self.some(["key", {"source": "token", "target": "t"}]), "configs": self.some(["text"]),
            "networks": self.choice([["back"], {"back": {"aliases": self.some(["x", "y"])}}]),
            "depends_on": self.choice([self.some(earlier),
                                       {name: {"condition": self.choice(conditions)} for name in self.some(earlier)}]),
            "healthcheck": {"test": self.choice(["a " + self.text(), ["CMD", "a", self.text()], ["NONE"]]), "interval": "2s"},
        }
        return {key: keys[key] for key in self.sample(list(keys), self.randint(1, 7))}

    def yaml(self, value, indent=""):
        if isinstance(value, Lines):
            start, end = self.choice([(" '", "'"), *((f" {each}\n{indent}", "") for each in ["|", "|-", ">", ">-", ">+ # c"])])
            return start + re.sub(r"\n(?!\n)", "\n" + indent, value) + end
        if not isinstance(value, (dict, list)) or isinstance(value, Tagged) or not value or (indent and self.random() < 0.2):
            return " " + flow(value)
        pairs = [(f"{key}:", each) for key, each in value.items()] if isinstance(value, dict) else [("-", each) for each in value]
        deeper = indent + " " * self.randint(1, 4)
        return "".join(f"\n{indent}{start}{self.yaml(each, deeper)}" for start, each in pairs)

    def project(self, directory):
        services, override = {}, {}
        for index, name in enumerate(NAMES):
            base = self.choice([{}, {"<<": Plain("*common")}, {"extends": {"file": "base.yaml", "service": "base"}}])
            services[name] = {"image": "image:${UNSET:-1}"} | base | self.service(NAMES[:index])
            override[name] = self.service(NAMES[:index])
            key = self.choice(list(override[name]))
            value = override[name][key]
            override[name][key] = self.choice([value, Tagged(["!reset", None]), value and Tagged(["!override", value])])
        files = {
            "compose.yaml": self.yaml({
                "x-common": Tagged(["&common", self.service([])]), "services": services, "volumes": {"data": None},
                "networks": {"back": None}, "secrets": {"key": {"file": "a.env"}, "token": {"environment": "SET"}},
                "configs": {"text": {"content": "a" + self.text()}}}),
            "compose.override.yaml": self.yaml({"services": {name: override[name] for name in self.some(NAMES)}}),
            "base.yaml": self.yaml({"services": {"base": self.service([])}}),
            ".env": "DOT=dot\nSET=hidden", "a.env": self.env_file(), "b.env": self.env_file(),
        }
        (directory / "dir").mkdir(parents=True)
        for name, text in files.items():
            (directory / name).write_text(text + "\n")


def amount(text, units):
    return sum(float(number) * units[unit] for number, unit in re.findall(r"([\d.]+)([^\d.]+)", text)) if text else None


def expected_mounts(service, project):
    mounts = {}
    for each in service.get("volumes", []):
        source = each.get("source", "")
        if each["type"] == "bind" and not os.path.exists(source):
            source = "absent"
        mounts[each["target"]] = "tmpfs" if each["type"] == "tmpfs" else (source, each.get("read_only", False))
    mounts |= {each.split(":")[0]: "tmpfs" for each in service.get("tmpfs", [])}
    for group, directory in ("secrets", "/run/secrets"), ("configs", "/"):
        for each in service.get(group, []):
            declared = project[group][each["source"]]
            content = declared.get("content") or VARIABLES.get(declared.get("environment"))
            mounts[os.path.join(directory, each.get("target", each["source"]))] = (declared.get("file", content), True)
    return mounts


def expected(name, service, project):
    """Of a service of docker-compose, in the form of `found`."""
    check = service.get("healthcheck", {})
    test = ["NONE"] if check.get("disable") else check.get("test", [""])
    memory = service.get("deploy", {}).get("resources", {}).get("limits", {}).get("memory", service.get("mem_limit"))
    names = {alias for each in service.get("networks", {}).values() for alias in (each or {}).get("aliases", [])}
    return {key: service.get(key) for key in SAME_KEYS} | {
        "image": service.get("image", f"{project['name']}-{name}"), "init": service.get("init", False),
        "environment": {key: value for key, value in service.get("environment", {}).items() if value is not None},
        "ready": {"": [], "NONE": ["none"], "CMD": test[1:], "CMD-SHELL": ["/bin/sh", "-c", *test[1:]]}[test[0]],
        "restart": service.get("restart", "on-failure").split(":")[0].replace("unless-stopped", "always"),
        "stop": amount(service.get("stop_grace_period"), SECONDS), "memory": memory and int(memory),
        "aliases": (names | {service.get("container_name"), service.get("hostname")}) - {None, name},
        "depends_on": {key: each["condition"] != "service_started" for key, each in service.get("depends_on", {}).items()},
        "mounts": expected_mounts(service, project),
    }


def found(node):
    """Of a node of Piccolo."""
    mounts = dict.fromkeys(node.get("tmpfs", []), "tmpfs") | {key: (text, True) for key, text in node.get("files", {}).items()}
    for each in node.get("volumes", []):
        source, _, target = each.removesuffix(":ro").rpartition(":")
        mounts[target] = ("absent" if source.startswith("._") else source, each.endswith(":ro"))
    waits = node.get("depends_on", {})
    return {key: node.get(key) for key in ("image", *SAME_KEYS)} | {
        "init": node.get("init_process", False), "environment": dict(each.split("=", 1) for each in node.get("env", [])),
        "ready": shlex.split(node.get("ready", "")), "restart": node.get("restart", "always"),
        "stop": amount(node.get("stop_timeout"), SECONDS), "memory": amount(node.get("memory"), BYTES),
        "aliases": set(node.get("aliases", [])), "mounts": mounts,
        "depends_on": {key: isinstance(waits, list) or waits[key] == "ready" for key in waits},
    }


def differences(options, directory):
    """None if both refuse the project."""
    def run(*words):
        return subprocess.run(words, cwd=directory, env=VARIABLES | {"PWD": str(directory), "PICCOLO_SHOW_SECRETS": "1"},
                              capture_output=True, text=True, check=False)

    if not (directory / "piccolo.toml").exists():
        run(options.piccolo_run, "init")
    docker = run(options.docker_compose, "config", "--format", "json")
    own = run(options.piccolo_run, "scenario", "show", "piccolo.toml")
    if docker.returncode or own.returncode:
        is_alike = docker.returncode and own.returncode == 2
        return None if is_alike else [f"only one refuses it: {own.stderr or docker.stderr}".strip()]
    project, nodes = json.loads(docker.stdout.replace("$$", "$")), tomllib.loads(own.stdout)["node"]
    if set(nodes) != set(project["services"]):
        return [f"the services are {sorted(nodes)}, not {sorted(project['services'])}"]
    lines = []
    for name, service in project["services"].items():
        theirs, ours = expected(name, service, project), found(nodes[name])
        if nodes[name].get("job"):
            theirs |= {"ready": [], "restart": theirs["restart"] if "restart" in service else "no"}
        lines += [f"{name}.{key} is {ours[key]!r}, not {value!r}" for key, value in theirs.items() if ours[key] != value]
    return lines


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("piccolo_run", type=os.path.abspath)
    parser.add_argument("docker_compose", type=os.path.abspath)
    parser.add_argument("directories", nargs="*", type=Path, help="projects; those without piccolo.toml get one")
    parser.add_argument("--seeds", type=int, default=300)
    parser.add_argument("--keep", help="write the random projects to this new directory")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        directories = [each.resolve() for each in options.directories]
        for seed in range(0 if directories else options.seeds):
            directories.append(Path(options.keep or temporary, f"seed-{seed}").resolve())
            Generator(seed).project(directories[-1])
        results = {each.name: differences(options, each) for each in directories}
    for name, lines in results.items():
        for line in lines or []:
            print(f"{name}: {line}")
    equal, refused = list(results.values()).count([]), list(results.values()).count(None)
    print(f"{equal} projects are read alike, {refused} are refused by both, {len(results) - equal - refused} differ")
    sys.exit(any(results.values()) or refused > equal)


if __name__ == "__main__":
    main()
