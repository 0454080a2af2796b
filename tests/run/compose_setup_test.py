"""Choosing what a Compose project runs: the settings of Compose, `count = 0`, `service`, and what `init` trusts."""

import os
import tomllib
from pathlib import Path

from compose_test import CHECK, SHOW, A, ComposeTest
from support import main, piccolo
from workspace import CALM

WEB = """\
services:
  db: {image: postgres, healthcheck: {test: x}}
  migrate: {image: x, depends_on: {db: {condition: service_healthy}}}
  proxy: {image: x, privileged: true, depends_on: {migrate: {condition: service_completed_successfully}}}
  web:
    image: shop
    command: serve
    user: app
    hostname: front
    environment: {A: a, B: b}
    volumes: [data:/data, ./compose.yaml:/settings:ro]
    depends_on: [proxy]
  tools: {image: tools, profiles: [tools], environment: {T: t}}
volumes: {data: }
"""
NO_PROXY = "[node.proxy]\ncount = 0\n"
ON_MACHINE = '[node.a]\nimage = ""\nrun = "sleep 1"\n'


class Settings(ComposeTest):
    def setUp(self):
        super().setUp()
        self.write("more.yaml", "services: {a: {command: [more, '${WORD:-none}']}}")
        self.write("compose.override.yaml", "services: {a: {user: override}}")

    def notes(self, toml='compose = "compose.yaml"\n', **variables):
        self.write("piccolo.toml", toml + ON_MACHINE)
        done = piccolo(*CHECK, env=variables)
        self.assertEqual(done.code, 0, done.err)
        return done.out + done.err

    def test_compose_file_replaces_the_standard_files(self):
        chosen = {"image": "x", "command": ["more", "none"], "restart": "on-failure"}
        self.assertEqual(self.node("", COMPOSE_FILE="compose.yaml:more.yaml"), chosen)
        self.assertEqual(self.node("", COMPOSE_FILE="compose.yaml;./more.yaml", COMPOSE_PATH_SEPARATOR=";"), chosen)
        self.write(".env", '\ufeffexport COMPOSE_FILE="compose.yaml:more.yaml"\r\n')
        self.assertEqual(self.node(""), chosen)
        self.assertIn("note: COMPOSE_FILE has chosen the Compose files: compose.yaml, more.yaml\n", self.notes())
        self.assertEqual(self.node("", COMPOSE_FILE="")["user"], "override")
        self.assertEqual(self.node("", COMPOSE_DISABLE_ENV_FILE="true")["user"], "override")

    def test_env_files(self):
        self.write(".env", "WORD=default\nCOMPOSE_FILE=compose.yaml:more.yaml")
        self.write("one.env", "WORD=one\nCOMPOSE_FILE=compose.yaml:more.yaml")
        self.write("two.env", "WORD=two")
        self.assertEqual(self.node("", COMPOSE_ENV_FILES="one.env,two.env")["command"], ["more", "two"])

    def test_the_name_of_a_built_image(self):
        self.write(".env", "COMPOSE_PROJECT_NAME=shop\nCOMPOSE_COMPATIBILITY=true")
        self.assertEqual(self.shown("services: {a: {build: .}}")["node"]["a"]["image"], "shop_a")

    def test_those_without_effect_are_named(self):
        self.write("compose.yaml", A + "    profiles: [p]")
        self.write(".env", "COMPOSE_FILE=more.yaml\nCOMPOSE_ENV_FILES=x\nCOMPOSE_PROFILES=q\nCOMPOSE_PROJECT_NAME=p")
        self.assertIn("ignored as settings of Compose: COMPOSE_ANSI, COMPOSE_ENV_FILES, COMPOSE_FILE, COMPOSE_PROFILES\n",
                      self.notes('compose = ["compose.yaml"]\ncompose_profiles = "p"\n', COMPOSE_ANSI="never"))
        self.write(".env", "COMPOSE_FILE=./compose.yaml")
        self.assertNotIn("COMPOSE_", self.notes('compose = ["compose.yaml"]\n'))

    def test_mistakes(self):
        self.project(A)
        for name, value, text in [("COMPOSE_FILE", "absent.yaml", "cannot read `absent.yaml`"),
                                  ("COMPOSE_FILE", ":", "names no file"),
                                  ("COMPOSE_FILE", "compose.yaml;more.yaml", "separate its files with `:`"),
                                  ("COMPOSE_ENV_FILES", "absent.env", "cannot read `absent.env`"),
                                  ("COMPOSE_DISABLE_ENV_FILE", "maybe", "`true` or `false`")]:
            self.expect(2, SHOW, "piccolo.toml:1:11", f"`{name}`", text, env={name: value})

    def test_init_writes_the_chosen_files(self):
        self.write("docker/base.yaml", A + "    user: $WHO\n    hostname: $WORD\n")
        self.write("docker/.env", "WHO=inner\nWORD=inner")
        self.write(".env", "COMPOSE_FILE=docker/base.yaml:more.yaml\nWORD=outer")
        self.expect(0, ["init"], "for docker/base.yaml, more.yaml from COMPOSE_FILE (a)")
        node = tomllib.loads(self.succeed(*SHOW))["node"]["a"]
        self.assertEqual((node["command"], node["user"]), (["more", "outer"], "inner"))
        os.remove("piccolo.toml")
        os.remove("more.yaml")
        self.expect(0, ["init"], "in the variable `COMPOSE_FILE`: cannot read `more.yaml`")


class LeftOut(ComposeTest):
    def test_those_that_depend_on_it_wait_for_its_dependencies(self):
        nodes = self.shown(WEB, NO_PROXY)["node"]
        self.assertEqual(list(nodes), ["db", "migrate", "web"])
        self.assertEqual((nodes["web"]["depends_on"], nodes["migrate"]["job"]), (["migrate"], True))
        nodes = self.shown(WEB, NO_PROXY + "[client.migrate]\ncount = 0\n")["node"]
        self.assertEqual((list(nodes), nodes["web"]["depends_on"]), (["db", "web"], ["db"]))

    def test_the_note_lists_the_dependency(self):
        self.project(A + "    depends_on: [b]\n  b: {image: x, profiles: [p]}", ON_MACHINE + "[node.b]\ncount = 0\n")
        self.expect(0, CHECK, "that a depends on b (it has `count = 0`)")

    def test_mistakes(self):
        self.refused(WEB, "piccolo.toml:4:", "did you mean `tools`?", toml=NO_PROXY + "[node.tool]\ncount = 0")
        self.refused(WEB, "piccolo.toml:4:1", "did you mean `trusted`?", toml=NO_PROXY + "trustet = true")
        self.refused(WEB, "piccolo.toml:5:", "`proxy` is not a node", toml=NO_PROXY + '[node.db]\ndepends_on = ["proxy"]')
        self.refused(A, "there is no program to test", toml="[node.a]\ncount = 0")


class Service(ComposeTest):
    def client(self, keys, rest=""):
        return self.shown(WEB, f'{NO_PROXY}[client.c]\nrun = "test"\n{keys}\n{rest}')["client"]["c"]

    def test_what_a_client_takes(self):
        self.assertEqual(self.client('service = "web"\nenv = {B = "own"}', '[node.web]\nenv = {C = "c"}'), {
            "run": "test", "image": "shop", "user": "app", "env": ["A=a", "C=c", "B=own"],
            "volumes": ["/data", f"{os.getcwd()}/compose.yaml:/settings:ro"]})

    def test_a_service_that_does_not_run(self):
        self.assertEqual(self.client('service = "tools"'), {"run": "test", "image": "tools", "env": ["T=t"]})
        self.assertEqual(self.client('service = "web"', '[node.web]\ncount = 0\nimage = "other"')["image"], "other")

    def test_it_runs(self):
        self.write_image()
        self.project("services: {web: {image: ./root, command: sleep 99, environment: {WORD: shared}}}",
                     '[client.c]\nservice = "web"\nrun = "echo $WORD /bin/h*; sleep 99"')
        self.expect(0, ["replay", "1", *CALM], "shared /bin/httpd\n")

    def test_without_compose(self):
        self.write("piccolo.toml", '[client.c]\nservice = "a"\nrun = "test"\n[node.a]\nimage = "x"\nenv = {A = "a"}')
        self.assertEqual(tomllib.loads(self.succeed(*SHOW))["client"]["c"], {"run": "test", "image": "x", "env": ["A=a"]})

    def test_mistakes(self):
        for name, keys, text in [("c", 'service = "webb"\nrun = "x"', "did you mean `web`?"),
                                 ("c", 'service = "web"', "add `run`"),
                                 ("c", 'service = ["web"]\nrun = "x"', "must be a string"),
                                 ("c", 'service = "c"\nrun = "x"', "neither"),
                                 ("c", 'service = "web"\non = "db"\nrun = "x"', "remove `on` or `service`"),
                                 ("tools", 'service = "web"\nrun = "x"', "`tools` is a service itself")]:
            self.refused(WEB, "piccolo.toml:", text, toml=f"{NO_PROXY}[client.{name}]\n{keys}")


class Trust(ComposeTest):
    def test_init_trusts_the_same_databases_despite_an_error(self):
        for keys in ("", "ulimits: {nofile: 1}", "user: $UNSET_X", "user: '${UNSET_X:?}'", "env_file: absent.env",
                     "volumes: [./a.conf:/a.conf]", "restart: sometimes"):
            self.write("compose.yaml", f"""services:
  db: {{image: "postgres:17", {keys}}}
  seed: {{image: redis}}
  own: {{image: redis, build: .}}
  web: {{image: x, depends_on: {{seed: {{condition: service_completed_successfully}}}}}}
""")
            self.assertEqual("fix this" in self.expect(0, ["init"], "(db, seed, own, web)"), bool(keys))
            self.assertEqual(tomllib.loads(Path("piccolo.toml").read_text())["node"],
                             {"db": {"trusted": True, "durable": True}}, keys)
            os.remove("piccolo.toml")

    def test_a_database_that_may_be_in_memory_is_not_durable(self):
        self.write("compose.yaml", """services:
  a: {image: redis}
  b: {image: postgres, tmpfs: /var/lib/postgresql/data}
  c: {image: mysql, volumes: [{type: tmpfs, target: /var/lib/mysql}]}
""")
        self.expect(0, ["init"])
        self.assertEqual(tomllib.loads(Path("piccolo.toml").read_text())["node"], dict.fromkeys("abc", {"trusted": True}))

    def test_it_asks_to_run_again_if_it_sees_no_services(self):
        self.write("compose.yaml", "services: [")
        self.expect(0, ["init"], "run `init` again")


if __name__ == "__main__":
    main()
