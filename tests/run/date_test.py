"""The key `date`, and what a failure says about certificates that are not valid on it."""

import os
import re
import subprocess
import tomllib
from pathlib import Path

from support import main, piccolo
from workspace import RunTest

ONE = ["--seeds", "1..1", "--shard", "none", "--jobs", "1", "--check", "none", "--faults", "none", "--duration", "2s"]
REPLAY = ["replay", "1", "--faults", "none", "--duration", "1s"]
SHOW = ["scenario", "show", "piccolo.toml"]
IDLE = '[node.a]\nrun = "sleep 1000"\n'


class Date(RunTest):
    def test_its_forms(self):
        for written, shown in [
            ("2027-03-01", "2027-03-01"), ('"2027-03-01"', "2027-03-01"), ("' 2027-3-1 '", "2027-03-01"),
            ("2027-03-01T12:30:00", "2027-03-01T12:30:00Z"), ("2027-03-01 12:30:00Z", "2027-03-01T12:30:00Z"),
            ("2027-03-01T00:30:00+01:00", "2027-02-28T23:30:00Z"), ("2027-03-01T20:00:00-05:30", "2027-03-02T01:30:00Z"),
            ('"2027-03-01 9:05"', "2027-03-01T09:05:00Z"), ('"2027-03-01 12:30:00 UTC"', "2027-03-01T12:30:00Z"),
            ('"2027-03-01 12:30:00 +0100"', "2027-03-01T11:30:00Z"),
            ("2028-02-29T00:00:00.25Z", "2028-02-29T00:00:00.250000000Z"),
        ]:
            self.write("piccolo.toml", f"date = {written}\n{IDLE}")
            text = self.succeed(*SHOW)
            self.assertIn(f"\ndate = {shown}\n", text)
            self.write("piccolo.toml", text)
            self.assertEqual(self.succeed(*SHOW), text)

    def test_mistakes(self):
        for written, text in [('"01/03/2027"', "write YEAR-MONTH-DAY"), ('"today"', "write YEAR-MONTH-DAY"), ('""', "write YEAR"),
                              ('"2027-02-29"', "no such day"), ('"2027-03-01 24:00"', "write YEAR"), ("2027", "must be a date"),
                              ('"2027-03-01 12:00 CET"', "write YEAR"), ("12:30:00", "must be a date"),
                              ("1970-01-01", "from 1971 to 2199"), ("9999-12-31", "from 1971 to 2199")]:
            self.write("piccolo.toml", f"date = {written}\n{IDLE}")
            self.refuse(SHOW, "piccolo.toml:1:8", text, "`date = 2027-03-01`")

    def test_the_cached_init_has_the_date_of_each_run(self):
        for key, day in [("", "2026-01-01"), ("date = 2040-05-06", "2040-05-06"), ("date = 1999-12-31", "1999-12-31")]:
            self.write("piccolo.toml", key + '\n[node.a]\ninit = "date +%F > made"\n'
                       'run = "echo $(cat made) $(date +%F); sleep 99"')
            self.expect(0, REPLAY, f" {day} {day}\n")

    def test_no_file_is_from_the_future(self):
        self.write("old", "")
        for date, day in [("2020-06-15", "2020-06-14"), ("2020-06-15T12:00:00", "2020-06-15"), ("2030-01-01", "2025-12-31")]:
            self.write("piccolo.toml", f"""date = {date}
[node.a]
run = "touch new; test new -nt old && echo $(date -r old +%F) $(stat -c %y old); sleep 99"
""")
            self.expect(0, REPLAY, f" {day} {day} 00:00:00")

    def test_repro_files_and_bundles_keep_it(self):
        self.write("piccolo.toml", f'date = 2031-01-01\n{IDLE}[client.c]\nrun = "echo @fail year: $(date +%Y); sleep 99"\n')
        self.expect(1, [*ONE, "--out", "found"], ": 2031")
        os.remove("piccolo.toml")
        for name in ("repro.toml", "bundle.tar.zst"):
            self.expect(1, ["replay", str(*Path("found").glob(f"*/{name}"))], ": 2031", "same run")

    def test_a_scenario_sets_it_for_other_programs(self):
        self.write("then.toml", "date = 2031-01-01")
        self.expect(0, ["stress", "--scenario", "then.toml", "--seeds", "1..1", "--faults-max", "preempt=0", "--", "sh", "-c",
                        "test $(date +%Y) = 2031"])

    def test_the_files_of_init_show_it(self):
        for _ in range(2):
            self.expect(0, ["init"])
            self.assertEqual(str(tomllib.loads(Path("piccolo.toml").read_text().replace("# date", "date"))["date"]), "2026-01-01")
            os.remove("piccolo.toml")
            self.write("compose.yaml", "services: {a: {image: x}}")


CURL = "curl -fsS -o /dev/null https://api:8443/"
TRUSTING = CURL + " --cacert cert.pem"
EARLY = ("a certificate in `cert.pem`, which api has read, is not valid before 2027-03-01T10:00:00Z, "
         "but the simulated date is 2026-01-01")


class Certificates(RunTest):
    def certify(self, start="20270301100000Z", end="20600101000000Z"):
        self.write("ca.cnf", "[ca]\ndefault_ca=c\n[c]\ndatabase=index\nserial=serial\nnew_certs_dir=.\npolicy=p\n"
                   "default_md=sha256\ncopy_extensions=copy\n[p]\ncommonName=supplied\n")
        self.write("index", "")
        for command in ("req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out request -subj /CN=api "
                        "-addext subjectAltName=DNS:api",
                        f"ca -batch -config ca.cnf -selfsign -keyfile key.pem -in request -rand_serial -startdate {start} "
                        f"-enddate {end} -out cert.pem",
                        "x509 -in cert.pem -outform der -out cert.der"):
            subprocess.run(["openssl", *command.split()], check=True, capture_output=True)

    def project(self, rest, top="", server="-cert cert.pem"):
        self.write("piccolo.toml", f"""setup_timeout = "1s"\nrecovery_timeout = "2s"\n{top}
[node.api]
run = "openssl s_server -quiet -www -accept 8443 -key key.pem {server}"
{rest}""")

    def client(self, command, **more):
        self.project(f'[client.c]\nrun = "sleep 0.5; {command}"\nmust_succeed = true', **more)

    def test_the_error_of_the_setup_names_a_date_that_works(self):
        self.certify()
        self.project(f'ready = "{TRUSTING}"')
        key = re.search(r"`(date = .*?)`", self.expect(2, ONE, EARLY))[1]
        self.project(f'ready = "{TRUSTING}"', top=key)
        self.expect(0, REPLAY)

    def test_it_does_not_rest_on_what_the_client_prints(self):
        self.certify()
        for version in ("", "--tls-max 1.2"):
            self.client(f"{TRUSTING} {version} 2>/dev/null")
            self.assertIn(EARLY, self.fail_somehow())

    def test_der(self):
        self.certify()
        self.client(TRUSTING, server="-cert cert.der -certform der")
        self.assertIn("`cert.der`, which api has read", self.fail_somehow())

    def test_one_that_expires_during_the_run(self):
        self.certify(end="20270401000000Z")
        self.client(TRUSTING, top="date = 2027-03-31T23:59:59.9")
        self.assertIn("is not valid after 2027-04-01, but the simulated date is 2027-04-01T00:00:0", self.fail_somehow())

    def test_without_tls(self):
        self.certify()
        self.write("piccolo.toml", f'setup = "openssl verify -CAfile cert.pem cert.pem"\n{IDLE}')
        self.expect(2, ONE, "`cert.pem`, which setup has read, is not valid before")

    def test_a_client_that_need_not_succeed_gives_a_warning(self):
        self.certify()
        self.project(f'[client.c]\nrun = "{TRUSTING}"')
        self.assertIn("warning: " + EARLY, self.output_of(ONE))

    def test_an_alert_counts_if_the_certificate_is_hidden(self):
        self.certify()
        self.write("cert.pem", "#\n" * 40_000 + Path("cert.pem").read_text())
        self.client(TRUSTING)
        self.assertRegex(self.fail_somehow(), "c ended its TLS handshakes with api with an alert.* 2026-01-01, set `date`")

    def test_other_causes_do_not_get_the_hint(self):
        self.certify()
        for command, top in [(f"{CURL} --insecure && false", ""), (f"{CURL} --insecure --tls-max 1.2 && false", ""),
                             (CURL + " --tls-max 1.2", ""), ("false", ""), (CURL, "date = 2028-01-01")]:
            self.client(command, top=top)
            self.assertNotIn("`date", self.fail_somehow(), command)

    def test_a_certificate_that_is_only_read_is_not_blamed_for_a_network_error(self):
        self.certify()
        self.client("grep -q BEGIN cert.pem; curl -fsS http://api:1")
        self.assertNotIn("certificate", self.fail_somehow())

    def output_of(self, words):
        done = piccolo(*words)
        return done.out + done.err

    def fail_somehow(self):
        """The output of a campaign in which the client fails."""
        output = self.output_of(ONE)
        self.assertIn("failed `c ", output)
        return output


if __name__ == "__main__":
    main()
