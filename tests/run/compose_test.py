"""`compose = ...`: what becomes of each key, and the messages. compose_compare.py compares the values with Docker's."""

import os
import re
import resource
import shutil
import tomllib
from pathlib import Path

from support import main, piccolo
from workspace import CALM, FEW, RunTest, needs_plain_build

ROOT = Path(__file__).resolve().parents[2]
A = "services:\n  a:\n    image: x\n"
ON_MACHINE = '[node.b]\nimage = ""\nrun = "sleep 1"'
SHOW = ["scenario", "show", "piccolo.toml"]
CHECK = ["scenario", "check", "piccolo.toml"]


class ComposeTest(RunTest):
    def project(self, yaml, toml=""):
        self.write("compose.yaml", yaml)
        self.write("piccolo.toml", 'compose = "compose.yaml"\n' + toml)

    def write_image(self):
        os.environ["PICCOLO_IMAGE_CACHE"] = os.path.abspath("cache")
        os.makedirs("root/bin")
        shutil.copy("/bin/busybox", "root/bin/sh")
        for name in ("cat", "httpd", "sleep", "wget"):
            os.symlink("sh", f"root/bin/{name}")

    def shown(self, yaml, toml="", **variables):
        """The result, which must also mean the same when it is read without the Compose file."""
        self.project(yaml, toml)
        done = piccolo(*SHOW, env=variables | {"PICCOLO_SHOW_SECRETS": "1"})
        self.assertEqual((done.code, done.err), (0, ""))
        self.write("again.toml", done.out)
        self.assertEqual(self.succeed("scenario", "show", "again.toml"), done.out)
        return tomllib.loads(done.out)

    def node(self, keys, toml="", **variables):
        return self.shown(A + keys, toml, **variables)["node"]["a"]

    def refused(self, yaml, *texts, toml=""):
        self.project(yaml, toml)
        self.refuse(CHECK, *texts)


class Keys(ComposeTest):
    def test_the_container(self):
        node = self.node("""\
    entrypoint: []
    command: serve "a b" ''
    working_dir: /app
    user: 1000:1000
    hostname: first
    container_name: shop_a
    init: true
    stop_signal: SIGINT
    stop_grace_period: 1m30s
    mem_limit: 0.5g
    pids_limit: 100
    networks: {back: {aliases: [other], ipv4_address: 172.20.0.5}}
""")
        self.assertEqual(node, {
            "image": "x", "entrypoint": [], "command": ["serve", "a b", ""], "working_dir": "/app", "user": "1000:1000",
            "hostname": "first", "init_process": True, "stop_signal": "SIGINT", "stop_timeout": "90s", "memory": "512MiB",
            "processes": 100, "aliases": ["shop_a", "first", "other"], "address": "172.20.0.5", "restart": "on-failure"})

    def test_scalars_that_libfyaml_misreads(self):
        node = self.node("""\
    command:
      - 'save ''''  now
        or

        never'
      - >  # a > b
        if a;
        then

          b
        fi

      - >-
        c
""")
        self.assertEqual(node["command"], ["save ''  now or\nnever", "if a; then\n\n  b\nfi\n", "c"])

    def test_null_keeps_the_command_of_the_image_and_empty_replaces_it(self):
        self.assertNotIn("command", self.node("    command:\n"))
        self.assertEqual(self.node("    command: ''\n")["command"], [])

    def test_health_checks(self):
        for check, ready in [("{test: [CMD, curl, -f, 'http://a/?b']}", "curl -f 'http://a/?b'"),
                             ("{test: 'ping $$HOST || exit 1'}", "/bin/sh -c 'ping $HOST || exit 1'"),
                             ("{test: [CMD-SHELL, ping]}", "/bin/sh -c ping"), ("{test: [NONE]}", "none"),
                             ("{test: ping, disable: true}", "none"), ("{interval: 5s}", None)]:
            self.assertEqual(self.node(f"    healthcheck: {check}\n").get("ready"), ready, check)

    def test_the_setup_has_time_for_the_longest_chain_of_health_checks(self):
        yaml = A + """\
    healthcheck: {test: x, interval: 10s, retries: 6, start_period: 1m}
  b: {image: x, depends_on: [a], healthcheck: {test: x}}
  c: {image: x, healthcheck: {test: x, interval: 1s}}
"""
        shown = self.shown(yaml)
        self.assertEqual((shown["setup_timeout"], shown["node"]["a"]["ready_interval"]), ("330s", "10s"))
        self.assertEqual(shown["node"]["b"]["ready_interval"], "30s")
        self.assertEqual(self.shown(yaml, 'setup_timeout = "7s"')["setup_timeout"], "7s")

    def test_restart(self):
        for keys, restart in [("restart: no", "no"), ("restart: unless-stopped", "always"),
                              ("restart: on-failure:3", "on-failure"), ("deploy: {restart_policy: {condition: none}}", "no")]:
            self.assertEqual(self.node(f"    {keys}\n").get("restart", "always"), restart)

    def test_dependencies(self):
        nodes = self.shown(A + """\
    depends_on:
      db: {condition: service_healthy}
      migrate: {condition: service_completed_successfully}
      off: {condition: service_started}
      debug: {condition: service_started, required: false}
    links: ["cache:redis"]
  db: {image: x, deploy: {replicas: 3}}
  migrate: {image: x, healthcheck: {test: x}}
  cache: {image: x}
  off: {image: x, scale: 0}
  debug: {image: x, profiles: [debug]}
""")["node"]
        self.assertEqual(list(nodes), ["a", "db", "migrate", "cache"])
        self.assertEqual(nodes["a"]["depends_on"], {"db": "ready", "migrate": "ready", "cache": "started"})
        self.assertEqual(nodes["migrate"], {"image": "x", "job": True, "restart": "no"})
        self.assertEqual((nodes["db"]["count"], nodes["cache"]["aliases"]), (3, ["redis"]))

    def test_mounts(self):
        self.write("src/key", "")
        nodes = self.shown(A + """\
    volumes: [data:/data/, ./src:/app:ro, /cache, ./absent:/new, {type: tmpfs, target: /run}]
    tmpfs: /tmp:size=1m
    secrets: [key, {source: token, target: api}]
    configs: [settings]
  b: {image: x, volumes_from: ["a:ro"]}
volumes: {data: }
secrets: {key: {file: src/key}, token: {environment: TOKEN}}
configs: {settings: {content: "token $TOKEN"}}
""", TOKEN="t")["node"]
        here = os.getcwd()
        self.assertEqual(nodes["a"]["volumes"], ["data:/data", f"{here}/src:/app:ro", "a_cache:/cache", "._absent:/new",
                                                 f"{here}/src/key:/run/secrets/key:ro"])
        self.assertEqual(nodes["a"]["tmpfs"], ["/run", "/tmp"])
        self.assertEqual(nodes["a"]["files"], {"/run/secrets/api": "t", "/settings": "token t"})
        self.assertIn("a_cache:/cache:ro", nodes["b"]["volumes"])

    def test_images_that_are_built_or_are_paths(self):
        nodes = self.shown("name: Shop\nservices:\n  a: {build: .}\n  b: {build: ., image: own}\n  c: {image: ./c.tar}\n")["node"]
        self.assertEqual([each["image"] for each in nodes.values()], ["shop-a", "own", os.getcwd() + "/c.tar"])
        self.assertEqual(nodes["b"]["build_command"], "docker compose build b")

    def test_variables(self):
        self.write(".env", "FILE=file\nBOTH=file\nUNUSED=$UNSET\n")
        self.write("a.env", "export E='$x' # comment\nA=hidden\nGONE=1\n")
        node = self.node("""\
    env_file: a.env
    environment: {A: "$FILE $BOTH $$x ${U:-${EMPTY:-${EMPTY+y}}}", BOTH: , GONE: , b.c: no, D: 22:22, F: 1.10}
    labels: [$UNSET]
""", BOTH="user", EMPTY="")
        self.assertEqual(node["env"], ["A=file user $x y", "BOTH=user", "D=22:22", "E=$x", "F=1.1", "b.c=no"])


class Files(ComposeTest):
    def test_the_override_file_follows_a_lone_standard_name(self):
        self.write("compose.override.yml", "services:\n  a:\n    command: [b]\n    user: !reset\n    environment: [B=2]\n"
                   "    tmpfs: !override [/b]\n    volumes: [./new:/v]\n")
        keys = "    command: [a]\n    user: u\n    environment: {A: 1, B: 1}\n    tmpfs: [/a]\n    volumes: [./old.txt:/v]\n"
        self.assertEqual(self.node(keys), {"image": "x", "command": ["b"], "env": ["A=1", "B=2"], "tmpfs": ["/b"],
                                           "volumes": ["._new:/v"], "restart": "on-failure"})
        self.write("piccolo.toml", 'compose = ["compose.yaml"]')
        self.assertIn('user = "u"', self.succeed(*SHOW))

    def test_extended_and_included_files_have_their_own_directories(self):
        self.write("base/common.yaml", "services:\n  base: {image: ./base.tar, environment: [A=$V]}\n")
        self.write("part/compose.yaml", "services:\n  b: {image: ./$V.tar}\n")
        self.write("part/.env", "V=part")
        self.write("test.env", "W=main")
        nodes = self.shown("include: [part/compose.yaml]\nservices:\n  a:\n    extends: {file: base/common.yaml, service: base}\n"
                           "    environment: {A: $W}\n", 'compose_env_file = "test.env"')["node"]
        self.assertEqual([os.path.relpath(nodes[name]["image"]) for name in "ab"], ["base/base.tar", "part/part.tar"])
        self.assertEqual(nodes["a"]["env"], ["A=main"])

    def test_profiles(self):
        yaml = A + "  b: {image: x, profiles: [p]}\n  c: {image: $UNSET, privileged: true, profiles: [q]}\n"
        self.assertEqual(list(self.shown(yaml)["node"]), ["a"])
        self.assertEqual(list(self.shown(yaml, 'compose_profiles = ["p"]')["node"]), ["a", "b"])
        self.assertEqual(list(self.shown(yaml, COMPOSE_PROFILES="r,p")["node"]), ["a", "b"])
        self.refused(yaml, "piccolo.toml:2:21: no service has the profile `r`", toml='compose_profiles = ["r"]')


class Sections(ComposeTest):
    def test_a_section_adds_to_its_service(self):
        node = self.shown("services:\n  a: {image: $UNSET, environment: [A=1, B=1], volumes: [/a, /b]}\n",
                          '[node.a]\nimage = "y"\ntrusted = true\nenv = { B = 2 }\nvolumes = ["v:/b"]')["node"]["a"]
        self.assertEqual(node, {"image": "y", "trusted": True, "env": ["A=1", "B=2"], "volumes": ["/a", "v:/b"],
                                "restart": "on-failure"})

    def test_a_client_brings_the_services_that_it_needs(self):
        shown = self.shown(A + "  tests: {image: t, profiles: [test], depends_on: [mock], container_name: t}\n"
                           "  mock: {image: m, profiles: [test]}\n  other: {image: o, profiles: [test]}\n", "[client.tests]")
        self.assertEqual(list(shown["node"]), ["a", "mock"])
        self.assertEqual(shown["client"], {"tests": {"image": "t", "aliases": ["t"], "depends_on": {"mock": "started"}}})

    def test_services_run_from_the_machine_and_have_their_names(self):
        names = ["my_db", "Web.App", "control", "setup"]
        keys = "{build: ., user: u, volumes: [/a], environment: [A=1, a.b=2]}"
        yaml = "services:\n" + "".join(f"  {name}: {keys}\n" for name in names)
        toml = "".join(f'[node."{name}"]\nimage = ""\nrun = "sleep 1000"\nready = "printenv A a.b"\n' for name in names)
        script = " && ".join(f"getent hosts {name}" for name in names)
        self.project(yaml, f'final = "{script}"\n{toml}')
        self.expect(0, CALM + FEW, "all 3 seeds passed")

    def test_a_project_runs_from_an_image(self):
        self.write_image()
        self.write("key.txt", "secret")
        self.project("""\
x-image: &image {image: ./root}
services:
  fill: {<<: *image, command: sh -c 'cat /run/secrets/key > /www/key', volumes: [www:/www], secrets: [key]}
  web:
    <<: *image
    command: httpd -f
    init: true
    working_dir: /www
    container_name: my_site
    volumes: ["www:/www:ro"]
    depends_on: {fill: {condition: service_completed_successfully}}
    healthcheck: {test: [CMD, wget, -qO-, "http://127.0.0.1/key"], interval: 1s}
  tests:
    <<: *image
    profiles: [test]
    environment: {WORD: "${WORD:-secret}"}
    command: [sh, -c, '[ "$$(wget -qO- http://my_site/key)" = $$WORD ]']
volumes: {www: }
secrets: {key: {file: key.txt}}
""", "[client.tests]\nmust_succeed = true")
        self.expect(0, CALM + FEW, "all 3 seeds passed")
        self.expect(1, CALM + FEW, "tests", env=os.environ | {"WORD": "other"})

    def test_a_repro_file_needs_no_compose_file(self):
        self.project(A + "    environment: [WORD=$WORD]\n",
                     '[node.a]\nimage = ""\nrun = "printenv WORD"\nnever_prints = "secret"')
        self.expect(1, CALM + FEW + ["--out", "found", "--no-bundle"], env=os.environ | {"WORD": "secret"})
        os.remove("compose.yaml")
        self.expect(1, ["replay", str(next(Path("found").glob("*/repro.toml")))], "still fails")

    def test_a_bundle_notices_a_changed_compose_file(self):
        toml = 'compose = "compose.yaml"\n[node.a]\nimage = ""\nrun = "printenv WORD; sleep 999"\nnever_prints = "bad"'
        for directory, word in ("old", "bad"), ("new", "good"):
            self.write(f"{directory}/piccolo.toml", toml)
            self.write(f"{directory}/compose.yaml", A + f"    environment: [WORD={word}]\n")
        self.expect(1, CALM + FEW + ["--out", "../found"], cwd="old")
        bundle = str(next(Path("found").glob("*/bundle.tar.zst")))
        self.expect(1, ["replay", bundle, "--with", "old"], "same run")
        self.expect(0, ["replay", bundle, "--with", "new"])


class Messages(ComposeTest):
    def setUp(self):
        super().setUp()
        self.write_image()

    def test_ignored_keys_are_listed_once(self):
        self.project(A + "    ports: [80]\n    command: sleep && b\n    privileged: false\n    x-own: 1\n"
                     "  b: {image: x, ports: [81], logging: {driver: none}, networks: [back]}\n",
                     '[node.a]\nimage = "./root"\n' + ON_MACHINE)
        self.expect(0, CHECK, "note: ignored in the Compose file: logging, network separation, ports, "
                    "what follows `&` in compose.yaml:5:14")

    def test_all_refused_keys_are_in_one_message_whose_fix_works(self):
        self.project(A + "    privileged: true\n    volumes: ['/run/docker.sock:/s']\n"
                     "  b: {image: x, network_mode: host, enviroment: []}\n")
        message = self.expect(2, CHECK, "compose.yaml:4:5: `privileged` is not supported", "compose.yaml:6:17: `network_mode`",
                              "`/run/docker.sock`", "did you mean `environment`?")
        fix = re.search(r"compose_ignore = \[.*\]", message)[0]
        self.write("piccolo.toml", f'compose = "compose.yaml"\n{fix}\n[node.a]\nimage = "./root"\nrun = "sleep 1"\n{ON_MACHINE}')
        self.expect(0, CHECK, "ignored in the Compose file: /run/docker.sock, enviroment, network_mode, privileged")

    def test_a_key_can_be_ignored_for_one_service(self):
        self.refused(A + "    read_only: true\n  b: {image: x, read_only: true}\n", ": compose.yaml:5:17: `read_only`",
                     toml='compose_ignore = ["a.read_only"]')

    def test_errors_have_a_place_and_a_fix(self):
        for keys, place, text in [
            ("    user: a$UNSET_X", "4:11", "`UNSET_X` is not set; export it"),
            ("    labels: ['${UNSET_X:?why}']", "4:15", "is not set (why)"),
            ("    user: ${1}", "4:11", "`${1}` is not a variable"),
            ("    depends_on: [b]\n  b: {image: x, links: [a]}", "5:25", "a cycle: a -> b -> a; remove"),
            ("    depends_on: [bb]\n  bbb: {image: x}", "4:18", "did you mean `bbb`?"),
            ("    depends_on: [b]\n  b: {image: x, profiles: [p]}", "4:18", 'add `compose_profiles = ["p"]`'),
            ("    depends_on: {a: {condition: healthy}}", "4:33", "not a condition"),
            ("    env_file: absent.env", "4:15", "cannot read `absent.env`: there is no such file"),
            ("    volumes: [./a.conf:/etc/a.conf]", "4:15", "there is no `a.conf` to mount"),
            ("    volumes: [data:/data]", "4:15", "`data` is not declared"),
            ("    volumes: [./a:b]", "4:15", "not absolute"),
            ("    image: y", "4:5", "`image` is already in line 3"),
            ("\tuser: u", "4:", "indent with spaces"),
            ("    user: *u", "4:", "anchor `&u`"),
            ("    user: \x1b", "4:1", "control character"),
            ("    command: a 'b", "4:14", "open quote"),
            ("    environment:\n      - A: 1", "5:", "has a mapping; write a string"),
            ("    stop_grace_period: 10", "4:24", "write a time"),
            ("    stop_signal: SIGNO", "2:3", "`SIGNO` is not a signal"),
            ("    hostname: b\n  b: {image: x}", "2:3", "in the service `a`: `b` is the name of a host"),
            ("    user:\u00a0u\n    init: true", "", "no-break spaces"),
            ("  b: {build: .}\nname: é", "4:7", "add `name: app`"),
            ('    user: "a\\ \n      b"', "4:12", "followed by a blank"),
            ("    extends: a", "4:14", "extends itself"),
            ("include: [compose.yaml]", "4:11", "includes itself"),
            ("web: {image: x}", "4:1", "indent it below `services:`"),
            ("  b: {user: u}", "4:3", "neither `image` nor `build`"),
        ]:
            with self.subTest(keys):
                self.refused(A + keys + "\n", f": compose.yaml:{place}", text)

    def test_an_empty_block_is_read_correctly_or_refused(self):
        """Older versions of libfyaml take the next key for its text."""
        self.project(A + "    environment:\n      A: |\n\n      B: b\n")
        done = piccolo(*SHOW)
        if done.code == 0:
            self.assertEqual(tomllib.loads(done.out)["node"]["a"]["env"], ["A=", "B=b"])
        else:
            self.assertRegex(done.err, "compose.yaml:6:1: .*the block before this line is empty")

    def test_errors_in_piccolo_toml(self):
        self.refused(A + "  web: {image: x}", "piccolo.toml:2:7: `wep` is not a service", "mean `web`?", toml="[node.wep]")
        self.refused(A, "piccolo.toml:2:7: `a` has no `run`", toml='[node.a]\nimage = ""')
        self.refused(A + "  b: {image: x, depends_on: [a]}", "compose.yaml:4:30: `a` is a client", toml="[client.a]")
        self.refused(A + "    profiles: [p]", "compose.yaml:2:3: no service runs", "compose_profiles")
        self.refused("", "compose.yaml:1:1: there are no services")
        Path("compose.yaml").write_text(A, "utf-16")
        self.refuse(CHECK, "piccolo.toml:1:11: cannot read `compose.yaml`", "save it as UTF-8")

    @needs_plain_build
    def test_limits_hold_with_little_memory_and_time(self):
        def limit():
            resource.setrlimit(resource.RLIMIT_DATA, (256 << 20,) * 2)
            resource.setrlimit(resource.RLIMIT_CPU, (10, 10))

        laughs = "x-0: &a0 lol\n" + "".join(f"x-{n}: &a{n} [{f'*a{n - 1},' * 9}]\n" for n in range(1, 12))
        chain = "".join(f"  s{n}: {{extends: s{n + 1}}}\n" for n in range(100))
        doubled = "V0=text\n" + "".join(f"V{n + 1}=$V{n}$V{n}\n" for n in range(60))
        for yaml, env, text in [(laughs + A, "", "more than 100,000 values"), (A, doubled, "more than 16 MiB"),
                                (A + "#" * (1 << 20), "", "larger than 1 MiB"), (A + chain, "", "32 levels"),
                                (A + "x-a: " + "[" * 1_000_000, "", "100,000 brackets"),
                                (A + "x-a:\n" + "- " * 500_000, "", "32 levels"),
                                (A + "x-a:\n- " + "{a:" * 49_000, "", "32 levels"),
                                (A + "x-a: [" + "a," * 90_000 + "]", "", "more than 2000 entries"),
                                (A + "    user: " + "${U:-" * 30_000 + "}" * 30_000, "", "32 levels")]:
            with self.subTest(yaml[-20:]):
                self.project(yaml)
                self.write(".env", env)
                self.expect(2, CHECK, text, preexec_fn=limit)

    def test_the_manual_names_every_key(self):
        table = (ROOT / "programs/compose/src/findings.cpp").read_text()
        rows = re.findall(r'Treatment::(?:read|ignored|refused),\s*((?:"[^"]*"\s*)+)', table)
        keys = set(" ".join(rows).replace('"', "").split())
        self.assertGreater(len(keys), 100)
        self.assertEqual(keys - set(re.findall(r"(\w+)`", (ROOT / "docs/reference/compose.md").read_text())), set())


class Init(ComposeTest):
    def test_it_finds_each_standard_name(self):
        for name in ("docker-compose.yaml", "docker-compose.yml", "compose.yml", "compose.yaml"):
            self.write(name, A + "  b: {build: .}\n")
            self.expect(0, ["init"], f"wrote piccolo.toml for {name} (a, b)", "docker compose build", " pull\n")
            self.assertEqual(list(tomllib.loads(self.succeed(*SHOW))["node"]), ["a", "b"])
            os.remove("piccolo.toml")

    def test_it_says_what_is_refused(self):
        self.write("sub/compose.yaml", A + "    privileged: true\n")
        self.expect(0, ["init", "-f", "sub/p.toml"], "1. fix this: sub/compose.yaml:4:5: `privileged`", "pull -f sub/p.toml")
        self.assertIn('compose = "compose.yaml"', Path("sub/p.toml").read_text())


if __name__ == "__main__":
    main()
