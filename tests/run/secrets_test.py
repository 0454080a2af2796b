"""No output has a secret, and replays find it again. All secrets here are made up."""

import base64
import json
import os
import re
import shutil
import tomllib
from pathlib import Path

from bundle_test import members_of
from support import main, piccolo
from workspace import RunTest

ONE = ["--seeds", "1..1", "--shard", "none", "--jobs", "1"]
HEAD = 'duration = "1s"\n{}\n[faults]\nkinds = "none"\n'
ON_MACHINE = '[node.db]\nimage = ""\nrun = "sh node.sh; sleep 1000"\n[client.c]\nrun = "sh client.sh"'
PLAIN = ON_MACHINE.replace('image = ""\n', "")
# Each of its words would show a leak, however the others are escaped.
AWKWARD = """Zq7xKa"Wm3vTb'Yp5uRc\\Hn2sLd<Gk9wMe&Jf4tNg/é%41 Vb6rPh"""
WORDS = re.findall(r"[A-Z]\w{5}", AWKWARD)


class SecretsTest(RunTest):
    def setUp(self):
        super().setUp()
        self.top = Path.cwd()
        os.environ["PICCOLO_IMAGE_CACHE"] = str(self.top / "cache")
        os.makedirs("project/.git")
        os.mkdir("elsewhere")
        os.chdir("project")
        self.write("node.sh", "")
        self.write("client.sh", "sleep 0.5; echo @fail bug: found")

    def compose(self, service, more="", programs=ON_MACHINE):
        self.write("compose.yaml", f"services:\n  db: {{image: ./root, {service}}}\n{more}")
        self.write("piccolo.toml", HEAD.format('compose = "compose.yaml"\n' + programs))

    def in_image(self, service, more=""):
        os.makedirs("root/bin")
        shutil.copy("/bin/busybox", "root/bin/sh")
        for name in ("cat", "sleep"):
            os.symlink("sh", f"root/bin/{name}")
        self.compose(service, more, '[client.c]\nrun = "sh client.sh"')

    def campaign(self, *words, **variables):
        shutil.rmtree("../out", ignore_errors=True)
        os.mkdir("../out")
        files = ["--out", "../out", "--junit", "../out/junit.xml", "--jsonl", "../out/log.jsonl", "--report", "../out/all.html"]
        self.console = self.expect(1, [*ONE, *files, *words], env=os.environ | variables)
        (self.found,) = (self.top / "out").glob("seed-*")
        self.repro, self.bundle = str(self.found / "repro.toml"), str(self.found / "bundle.tar.zst")

    def assert_nowhere(self, *secrets):
        outputs = {"console": self.console.encode()}
        for path in (self.top / "out").rglob("*"):
            outputs[f"{path} (name)"] = bytes(path)
            if path.name == "bundle.tar.zst":
                outputs |= {member.name: content for member, content in members_of(path)}
            elif path.is_file():
                outputs[str(path)] = path.read_bytes()
        self.assertEqual([(name, each) for name, content in outputs.items() for each in secrets if each.encode() in content], [])

    def replays(self, file, *words, cwd=None, **variables):
        output = self.expect(1, ["replay", file, *words], "\nsame run", "still fails", cwd=cwd, env=os.environ | variables)
        self.console += output

    def leave(self):
        os.chdir(self.top / "elsewhere")
        os.rename("../project", "../checkout")

    def page_data(self):
        page = (self.found / "report.html").read_text()
        return json.JSONDecoder().raw_decode(page, page.index('{"world":'))[0]


class Origins(SecretsTest):
    def test_a_variable_of_the_caller_in_any_spelling(self):
        self.compose("environment: [PLAIN]")
        self.write("node.sh", r"""printf '%s\n' "$PLAIN" | tee saved; printf 'x%s' "$PLAIN" | base64 -w0; echo
            perl -e '$_ = $ENV{PLAIN}; for $form ("%%%02X", "&#%d;", "\\x%02x") {
                print s/([^\w\x80-\xff])/sprintf $form, ord $1/ger, "\n" }'""")
        self.campaign(PLAIN=AWKWARD)
        self.replays(self.repro, "--detail", "syscalls", PLAIN=AWKWARD)
        self.assert_nowhere(*WORDS, base64.b64encode(b"x" + AWKWARD.encode())[8:24].decode())
        self.assertEqual((self.found / "output/db.log").read_text().count("${secret.PLAIN}"), 5)
        self.assertEqual((self.found / "files/db/saved").read_text(), "*" * len(AWKWARD.encode()) + "\n")
        self.assertIn("PLAIN=${secret.PLAIN}", tomllib.loads(Path(self.repro).read_text())["node"]["db"]["env"])
        self.assertIn("${secret.PLAIN}", self.page_data()["lines"]["texts"])

    def test_a_secret_in_the_name_and_text_of_a_failure(self):
        token = "made-up-" + "Kq83x" * 30
        self.write("piccolo.toml", HEAD.format(""))
        programs = ["--node", "db=sleep 1000", "--client", 'echo "@fail $SHORT: $(seq -s x 300) $LONG"; echo "$LONG" > "$SHORT"']
        self.campaign(*programs, SHORT="hunter2", LONG=token)
        self.replays(self.repro, SHORT="hunter2", LONG=token)
        self.assert_nowhere("hunter2", "Kq83x")
        self.assertIn("failed `${secret.SHORT}`", (self.found / "failure.txt").read_text())

    def test_a_secret_is_masked_before_its_line_is_cut(self):
        self.write("piccolo.toml", HEAD.format(""))
        for start, width, code in (("@fail bug:", 997, 1), ("@acked a b c", 84, 2)):
            with self.subTest(start):
                done = piccolo("--seeds", "1..1", "--faults", "none", "--node", "db=sleep 1000", "--client",
                               f'echo "{start} {"x" * width}$LONG"', env=os.environ | {"SHORT": "", "LONG": "Kq83x-made-up" * 9})
                self.assertEqual(done.code, code, done.out + done.err)
                self.assertIn("xxxxx", done.out + done.err)
                self.assertNotIn("Kq8", done.out + done.err)

    def test_a_secret_with_two_spaces_in_the_message_of_a_case(self):
        self.write(".env", 'KEY="Kq8  x3  Zp7"')
        self.write("client.sh", """. ./.env
            echo "<testsuite><testcase><failure message='login $KEY'/></testcase></testsuite>" >j.xml""")
        self.write("piccolo.toml", HEAD.format(PLAIN + '\nmust_succeed = true\nresults = "j.xml"\noutages = []'))
        done = piccolo(*ONE)
        self.assertIn("login ${secret.KEY}", done.out + done.err)
        self.assertNotIn("Kq8", done.out + done.err)

    def test_a_setting_does_not_rename_a_check(self):
        self.write(".env", "DB_NAME=payments\nQUEUE=Order-events2\nSTAGE=checkout\nDB_PASSWORD=swordfish\nSTRIPE=sk_4eC39Hq")
        lines = "@once Order-events2 1\n@reached checkout\n@reached swordfish sk_4eC39Hq\n@fail payments: one is lost\n"
        self.write("client.sh", f"echo {base64.b64encode(lines.encode()).decode()} | base64 -d")  # so no script has the names
        self.write("piccolo.toml", HEAD.format(PLAIN))
        self.campaign("--no-bundle")
        self.assertEqual(tomllib.loads(Path(self.repro).read_text())["repro"]["invariant"], "payments")
        self.assertEqual(self.found.name, "seed-1-payments")
        self.assertNotIn("secret.DB_NAME", Path("../out/junit.xml").read_text())
        self.assert_nowhere("swordfish", "4eC39Hq")
        for text in (Path("../out/log.jsonl").read_text(), piccolo(*ONE, "--json").out, piccolo("replay", "1", "--json").out):
            self.assertRegex(text, r'"invariant": ?"payments"')
            self.assertNotRegex(text, "secret.(DB_NAME|QUEUE|STAGE)")
        self.write("client.sh", "")
        self.assertRegex(piccolo("replay", self.repro).out, "fails `payments`")

    def test_files_of_variables(self):
        self.write(".env", "WORD=made-up-1111\nIDLE=made-up-2222\n")
        self.write("db.vars", "WORD2=made-up-3333\nURL=pg://me:made-up-4444@db/${WORD}\n")
        self.write("raw.vars", "RAW='made-up-$5555'\n")
        self.compose('environment: {A: "x${WORD}y"}, env_file: [db.vars, {path: raw.vars, format: raw}]')
        self.write("node.sh", 'echo $A $WORD2 $URL $RAW; echo $URL | cut -d: -f3')
        self.campaign()
        self.replays(self.repro)
        self.replays(self.bundle)
        self.assertNotIn("IDLE", Path(self.repro).read_text())
        self.leave()
        self.replays(self.bundle, "--with", "../checkout")
        self.replays(self.bundle, cwd="../checkout")
        self.assert_nowhere("made-up")

    def test_compose_secrets_and_split_commands(self):
        self.write("key.txt", "first-made-up-1\nsecond-made-up-2\n")
        self.write(".env", "WORDS=--key made-up-3\nQUOTED=\"made-up-4'made-up-5\"\n")
        self.in_image("""command: "sh -c 'cat /run/secrets/key /run/secrets/pin >/dev/null;cat /run/secrets/key; sleep 9' $WORDS",
                      healthcheck: {test: [CMD, sh, -c, ':', "$QUOTED"], interval: 1s}, secrets: [key, pin]""",
                      "secrets: {key: {file: key.txt}, pin: {environment: PIN}}")
        self.campaign(PIN="42")
        self.assertIn("the bundle needs `key.txt`", self.console)
        self.replays(self.repro, PIN="42")
        self.replays(self.bundle, "--with", ".", PIN="42")
        self.assert_nowhere("made-up")
        shown = piccolo("scenario", "show", self.repro, env=os.environ | {"PIN": "42", "PICCOLO_SHOW_SECRETS": "1"})
        node = tomllib.loads(shown.out)["node"]["db"]
        self.assertEqual(node["command"][-2:], ["--key", "made-up-3"])
        self.assertEqual(node["ready"], r"sh -c : 'made-up-4'\''made-up-5'")
        files = tomllib.loads(Path(self.repro).read_text())["node"]["db"]["files"]
        self.assertEqual(files, {"/run/secrets/pin": "${secret.PIN}"})

    def test_files_that_programs_read_themselves(self):
        self.write("piccolo.toml", HEAD.format(ON_MACHINE.replace('image = ""\n', "")))
        self.write(".env", "WORD=made-up-1111\n")
        self.write(".git/config", '[remote "origin"]\n\turl = https://me:made-up-2222@git.example.org/app\n'
                   "[http]\n\textraheader = AUTHORIZATION: basic made-up-3333\n")
        self.write(".npmrc", "//npm.example.org/:_authToken=made-up-4444\n")
        self.write("copy.conf", "key made-up-1111\n")
        self.write("node.sh", "cat .env .git/config .npmrc copy.conf; cp .env copied")
        self.campaign()
        self.assertIn("the bundle needs `.env`, `.git/config`, `.npmrc`, `copy.conf`", self.console)
        self.assertRegex(tomllib.loads(Path(self.repro).read_text())["repro"]["digests"][".env"], "^status:")
        self.replays(self.repro)
        self.leave()
        self.assertIn("the bundle lacks", piccolo("replay", self.bundle).out)
        self.replays(self.bundle, "--with", "../checkout")
        self.assert_nowhere("made-up")

    def test_a_file_that_only_the_run_reveals(self):
        self.write("piccolo.toml", HEAD.format(ON_MACHINE.replace('image = ""\n', "")))
        self.write("services/api/.env.local", "WORD=made-up-1111\n")
        self.write("client.sh", "echo @fail bug: $(cat services/api/.env.local)")
        self.campaign()
        self.replays(self.repro)
        self.assert_nowhere("made-up")

    def test_an_error_in_a_compose_file(self):
        self.compose("mem_limit: $TOKEN")
        self.expect(2, ONE, "`${secret.TOKEN}`", env=os.environ | {"TOKEN": "made-up-1111"})

    def test_exports(self):
        self.write(".env", "WORD=made-up-" + "".join(f"Kq83x{number}" for number in range(250)) + "\n")
        self.write("piccolo.toml", HEAD.format(ON_MACHINE.replace('image = ""\n', "")))
        self.write("node.sh", "busybox nc -l -p 80")
        self.write("client.sh", "sleep 0.1; busybox nc db 80 < .env; echo @fail bug: found")
        self.campaign("--no-bundle")
        self.replays(self.repro)
        exports = [word for name in ("pcapng", "perfetto", "trace", "mermaid") for word in (f"--{name}", f"../out/{name}")]
        self.expect(1, ["replay", self.repro, *exports])
        self.assert_nowhere("Kq83x", b"Kq83x".hex())
        self.assertIn(b"WORD=*****", Path("../out/pcapng").read_bytes())
        self.expect(0, ["diff", "../out/trace", "1", "--scenario", self.repro])

    def test_passwords_within_values(self):
        self.write("piccolo.toml", HEAD.format(PLAIN))
        self.write(".env", "".join(f"V{at}='{value}'\n" for at, value in enumerate((
            "app:Alpha-made-up@tcp(db:3306)/shop", "host=db password=Bravo-made-up dbname=shop",
            "Server=db;Pwd=Golf made-up;Uid=app",
            "jdbc:pg://db/shop?user=app&password=Charlie-made-up&ssl=true", "pg://app:Delta%40made-up@db/shop",
            r'{"user":"app","seed":"Echo\/made-up"}', "Bearer Foxtrot-made-up", "http://db/hook/Hotel-made-up"))))
        self.write("node.sh", ". ./.env; echo shop $V7; cat printed | tr _ -")
        self.write("printed", "Alpha_made_up Bravo_made_up Charlie_made_up "
                   "Delta@made_up Echo/made_up Foxtrot_made_up Golf made_up\n")
        self.campaign()
        self.assert_nowhere("made-up")
        self.assertIn("shop ${secret.V7}", self.page_data()["lines"]["texts"])

    def test_an_assignment_of_a_variable_of_the_caller(self):
        for value in ("swordfish", AWKWARD):
            shutil.rmtree("../out", ignore_errors=True)
            test = ["env", f"GIVEN={value}", "OWN=literal-7", "false"]
            self.console = self.expect(1, ["stress", "--jobs", "1", "--seeds", "1..1", "--out", "../out", "--", *test],
                                       "OWN=literal-7", env=os.environ | {"GIVEN": value, "OWN": "literal"})
            self.replays(str(next((self.top / "out").glob("*/bundle.tar.zst"))), GIVEN=value)
            self.assert_nowhere("swordfish", *WORDS)

    def test_the_files_of_services_that_do_not_run(self):
        self.write("left.vars", "LEFT=made-up-1111\n")
        self.write("idle.vars", "made-up-2222 'is no variable\n")
        self.compose("", "  left: {image: x, env_file: [absent.vars, left.vars]}\n"
                     "  idle: {image: x, profiles: [p], env_file: idle.vars}\n", ON_MACHINE + "\n[node.left]\ncount = 0")
        self.write("node.sh", "cat left.vars idle.vars")
        self.campaign()
        self.replays(self.repro)
        self.assert_nowhere("made-up")


class Transformed(SecretsTest):
    """Piccolo takes texts apart before it writes them."""

    def setUp(self):
        super().setUp()
        self.write("piccolo.toml", HEAD.format(PLAIN))
        self.write(".env", "A=Sunflower-Meadow-77\nB2='Tr0ub4dor!Kx9pw'\nC='Gx7&Lantern=Quartz 9'\nD=Walnut.db.Orchid\n")

    def test_the_words_of_error_lines(self):
        self.write("node.sh", '. ./.env; echo "error: cannot log in with $A today"')
        self.write("client.sh", "sleep 100")
        self.assertEqual(re.findall(r'"words": ?"(.*?)"', self.expect(0, [*ONE, "--json"])), ["error cannot log in with today"])

    def test_signatures(self):
        self.write("piccolo.toml", HEAD.format('[node.db]\nrun = "cd api && sh node.sh"'))
        os.renames(".env", "api/.env")
        self.write("api/node.sh", '. ./.env; echo "fatal: 5 times $A $B2 $D" >&2; exit 1')
        self.console = piccolo(*ONE, "--json").out
        self.assertRegex(self.console, r'"signature".*' + re.escape("fatal: # times ${secret.A} ${secret.B2} ${secret.D}"))
        self.assert_nowhere("Sunflower", "Orchid")

    def test_paths_and_masked_fields(self):
        self.write("node.sh", "busybox nc -l -p 80")
        self.write("client.sh", '. ./.env; sleep 0.1; echo "LOGIN $B2 order-17 password=$C" | busybox nc db 80; '
                   'echo "@fail login: $B2 was refused for order-17"')
        self.campaign()
        self.assertIn("c -> db: LOGIN ${secret.B2} order-17 password=***\n", self.console)
        self.assert_nowhere("Tr0ub4dor", "Kx9pw", "Lantern", "Quartz")

    def test_the_names_of_steps_and_patterns_of_files(self):
        start = "log: the server has accepted its very first client and the key"
        faults = ['0s kill db, restart in 1ms when "log: got Sunflower Meadow today"',
                  f'0s kill db, restart in 1ms when "{start} Sunflower"',
                  "2s flip a bit in a file of db #0 in files Sunflower-Meadow-*"]
        self.write("piccolo.toml", f"{PLAIN}\n[faults]\nlist = {json.dumps(faults)}\n".replace("Sunflower", "Sunfl\\u006fwer"))
        self.write("node.sh", ". ./.env; sleep 0.3; echo got $A today")
        self.write("client.sh", "sleep 5; echo @fail bug: found")
        self.console = self.expect(1, ["replay", "1"], "log: got ${secret.A} today")
        self.assert_nowhere("Sunflower")


class Harmless(SecretsTest):
    def test_values_that_the_project_has_itself(self):
        self.write(".env", "TABLE=invoices\nADDRESS=db:7000\nPAY=api.pay.example\nREGION=eu-west-1\nQUEUE=order_events\n"
                   "TZ=Europe/Berlin\nPEERS=http://db:2380/v1?sync=full,0.0.0.0:8080\nSTOCK=warehouse\n")
        self.write("helper.sh", "echo order_events warehouse")
        self.write("client.sh", '. ./.env; sleep 0.1; echo $PEERS $TZ $ADDRESS "$1"; sh helper.sh; '
                   'echo "@fail invoices: api.pay.example"')
        for with_compose in (False, True):
            programs = ON_MACHINE.replace("sh client.sh", "sh client.sh eu-west-1")
            self.write("piccolo.toml", HEAD.format(programs.replace('image = ""\n', "")))
            if with_compose:
                self.compose("env_file: .env", programs=programs)
            self.campaign()
            self.replays(self.repro)
            self.assertNotIn("secret.", Path(self.repro).read_text() + self.console + (self.found / "output/c.log").read_text())
            self.assertEqual(re.findall(r"left out .*/(.*)", (self.found / "bundle.txt").read_text()), [".env (secret)"])

    def test_a_script_publishes_no_password(self):
        self.write("piccolo.toml", HEAD.format(PLAIN))
        self.write(".env", "DB_PASSWORD=swordfish\nWORD=made-up-1111\nUNSEEN=marigold\n")
        self.write("node.sh", ". ./.env; echo swordfish made-up-1111 $UNSEEN")
        self.campaign()
        self.assert_nowhere("swordfish", "made-up", "marigold")

    def test_variables_of_the_login(self):
        self.compose("environment: [USER, LC_TIME]")
        self.campaign("--client", 'echo "@fail bug: $LOGNAME $TZ"', USER="made-up-user", LOGNAME="made-up-login",
                      TZ="Europe/Berlin", LC_TIME="de_CH.ISO-8859-1")
        self.assertNotIn("secret.", Path(self.repro).read_text() + self.console)
        self.replays(self.bundle, USER="other", LOGNAME="other")

    def test_settings_garble_nothing_and_need_not_be_supplied(self):
        settings = {"A": "1", "B": "true", "C": "db", "D": "5432", "E": "programs", "F": "failed", "G": "localhost",
                    "H": "100ms", "I": "node.sh", "J": "default", "K": os.getcwd(), "L": "", "M": "user7"}
        self.write(".env", "".join(f"{name}={value}\n" for name, value in settings.items()))
        self.compose(f"environment: [{', '.join(settings)}]", programs=ON_MACHINE.replace("client.c", "client.user7"))
        self.write("node.sh", "echo $A $B $C $D $E $F $G $H $I $J $K $M")
        self.campaign()
        self.assertIn(" ".join(filter(None, settings.values())), self.page_data()["lines"]["texts"])
        self.assertNotIn("secret.", Path(self.repro).read_text() + self.console)
        self.leave()
        self.replays(self.bundle)

    def test_a_number_changes_only_texts(self):
        self.compose("environment: [PIN]")
        self.write("node.sh", "echo pin $PIN")
        self.campaign(PIN="0")
        time = str(self.page_data()["violation"]["at"])
        self.campaign(PIN=time)
        self.assertIn("pin ${secret.PIN}", self.page_data()["lines"]["texts"])
        self.assertEqual(self.page_data()["violation"]["at"], int(time))
        self.expect(1, ["merge", "../out/log.jsonl"], "`bug`")


class Supplying(SecretsTest):
    def setUp(self):
        super().setUp()
        self.write(".env", "WORD=made-up-1111\nIDLE=made-up-2222\n")
        self.compose("environment: [WORD, TOKEN]")
        self.write("node.sh", "echo $WORD $TOKEN")

    def test_a_bundle_says_what_it_needs(self):
        self.campaign(TOKEN="made-up-3333")
        self.assertIn("the bundle needs the secrets `TOKEN`, `WORD`", self.console)
        self.leave()
        self.refuse(["replay", self.bundle],
                    "bundle.tar.zst: needs the secrets `TOKEN` (from the environment), `WORD` (from `.env`)",
                    "set `TOKEN=... WORD=...`", "--bundle-include TOKEN")
        self.replays(self.bundle, TOKEN="made-up-3333", WORD="made-up-1111")
        self.assert_nowhere("made-up")

    def test_a_bundle_can_include_them(self):
        self.campaign("--bundle-include", "TOKEN", "--bundle-include", "WORD", TOKEN="made-up-3333")
        self.assertNotIn("the bundle needs", self.console)
        self.assertNotIn("made-up", Path(self.repro).read_text())
        self.assert_nowhere("made-up-2222")
        self.leave()
        self.replays(self.bundle)
        self.assertNotIn("made-up", self.console)

    def test_the_secrets_in_a_bundle_stay_there(self):
        self.write("client.sh", ". ./.env; echo @fail bug: $IDLE")
        # Without protection, it writes a bundle as earlier releases did.
        for words, variables in ((["--bundle-include", ".env"], {}), ([], {"PICCOLO_SHOW_SECRETS": "1"})):
            os.chdir(self.top / "project")
            self.campaign(*words, **variables)
            os.replace(self.bundle, "../first.tar.zst")
            shutil.rmtree("../out")
            self.leave()
            self.console = self.expect(0, ["shrink", "../first.tar.zst", "--jobs", "1", "--out", "../out"],
                                       "/.env`, with secrets")
            self.replays("../first.tar.zst")
            os.replace(next((self.top / "out").glob("*/bundle.tar.zst")), "../second.tar.zst")
            self.replays("../second.tar.zst")
            self.assert_nowhere("made-up")
            self.expect(0, ["shrink", "../first.tar.zst", "--jobs", "1", "--out", "../out", "--bundle-exclude", ".env"])
            self.assert_nowhere("made-up")
            os.rename("../checkout", "../project")

    def test_shrink_and_show_refer_to_them_too(self):
        self.expect(0, ["shrink", "1", "--jobs", "1", "-o", "repro.toml"])
        self.write("shown.toml", self.succeed("scenario", "show", "piccolo.toml"))
        for file in ("repro.toml", "shown.toml"):
            self.assertEqual(tomllib.loads(Path(file).read_text())["secrets"], {"WORD": {"variable": "WORD", "file": ".env"}})
            shown = piccolo("scenario", "show", file, env=os.environ | {"PICCOLO_SHOW_SECRETS": "1"})
            self.assertIn('"WORD=made-up-1111"', shown.out)

    def test_a_malformed_source_is_refused(self):
        for line in ('A = "x"', "A = {}", "A = { file = 1 }", 'A = { name = "B" }'):
            self.write("bad.toml", f'[node.a]\nrun = "echo ${{secret.A}}"\n[secrets]\n{line}\n')
            self.refuse(["scenario", "check", "bad.toml"], "bad.toml:4:", "does not say where the secret is")


class OtherCommands(SecretsTest):
    """`crash-test` and `stress` hide what `piccolo run` hides."""

    def setUp(self):
        super().setUp()
        self.write(".env", "TOKEN=made-up-token-4711abc\n")
        os.mkdir("../out")

    def crash_test(self, code, *words, **variables):
        done = piccolo("crash-test", *words, env=os.environ | variables)
        self.console = done.out + done.err
        self.assertEqual(done.code, code, self.console)
        self.assertIn("${secret.", self.console)
        self.assert_nowhere("made-up")
        return done

    def test_reports_and_files_of_crash_test(self):
        # The second line is so long that the report cuts it within the secret.
        check = '. ./.env; echo "using $TOKEN"; printf "%190s%s\\n" "" $TOKEN; test -s f'
        command = ["--", "sh", "-c", ". ./.env; echo $TOKEN; echo $TOKEN > $TOKEN; sync; echo 2 > f"]
        words = ["--setup", "echo 1 > f", "--check", check, "--junit", "../out/junit.xml"]
        self.crash_test(1, *words, "--out", "../out/files", *command)
        self.assertIn(b"*" * 21 + b"\n", [each.read_bytes() for each in Path("../out/files").iterdir()])
        failure = json.loads(self.crash_test(1, *words, "--json", *command).out)["failures"][0]
        self.assertIn("using ${secret.TOKEN}", failure["output"])
        shown = piccolo("crash-test", *words, *command, env=os.environ | {"PICCOLO_SHOW_SECRETS": "1"})
        self.assertIn("using made-up-token-4711abc", shown.out)

    def test_errors_of_crash_test(self):
        self.write("../elsewhere/.env", "OTHER=made-up-other-0815xyz\n")
        for script in (". ./.env; echo $TOKEN; false", ". ../elsewhere/.env; echo $OTHER; false"):
            self.crash_test(2, "--setup", script, "--check", "true", "--", "touch", "f")
            self.crash_test(2, "--check", "true", "--", "sh", "-c", script)
            self.crash_test(2, "--check", script, "--", "touch", "f")

    def test_a_check_of_crash_test_that_hangs(self):
        self.crash_test(1, "--timeout", "2s", "--setup", "echo 1 > f", "--check", "test -s f || while :; do :; done",
                        "--", "sh", "-c", "echo made-up-token-4711abc > f")
        self.assertIn("the check hangs", self.console)

    def test_a_variable_in_the_command_of_crash_test(self):
        self.crash_test(1, "--setup", "echo 1 > f", "--check", "test -s f", "--", "env", "KEY=made-up-key-99",
                        "sh", "-c", "echo 2 > f", KEY="made-up-key-99")

    def test_stress(self):
        words = ["stress", "--seeds", "1..1", "--jobs", "1", "--out", "../out", "--junit", "../out/junit.xml"]
        self.console = self.expect(1, [*words, "--", "sh", "-c", ". ./.env; echo $TOKEN; false"], "${secret.TOKEN}")
        self.assert_nowhere("made-up")


if __name__ == "__main__":
    main()
