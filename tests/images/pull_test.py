"""`pull`, from a registry on loopback. docker and podman are scripts here, because they need a daemon or privileges."""

import hashlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from build_image import output_of
from image_case import ImageTest
from support import main
from written_images import Layout, on, tar_of

REGISTRY = """version: 0.1
log: {{accesslog: {{disabled: true}}}}
storage: {{filesystem: {{rootdirectory: {0}/data}}}}
http: {{addr: "127.0.0.1:0", secret: test}}
"""
ENGINE = """#!/bin/sh
echo "$*" >>calls
case $1 in
image) echo other.example/app@sha256:{other}; echo 127.0.0.1:1/app@sha256:{own} ;;
save) [ -e saved.tar ] && exec /bin/cp saved.tar "$3"; echo "No such image: $4" >&2; exit 1 ;;
esac
""".format(other="1" * 64, own="2" * 64)
# Fails with the text of the file `error`.
FAILING_SKOPEO = """#!/bin/sh
echo >>attempts
/bin/cat error >&2
exit 1
"""
SKOPEO = shutil.which("skopeo")


class PullTest(ImageTest):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        Path(directory, "config.yml").write_text(REGISTRY.format(directory))
        words = ["docker-registry", "serve", f"{directory}/config.yml"]
        server = cls.enterClassContext(subprocess.Popen(words, stderr=subprocess.PIPE, text=True))
        cls.addClassCleanup(server.kill)
        cls.registry = next(found[1] for line in server.stderr if (found := re.search(r"listening on ([\d.:]+)", line)))
        drain = cls.enterClassContext(subprocess.Popen(["cat"], stdin=server.stderr, stdout=subprocess.DEVNULL))
        cls.addClassCleanup(drain.kill)

    def setUp(self):
        super().setUp()
        os.mkdir("bin")
        os.symlink(SKOPEO, "bin/skopeo")

    def pull(self, code, *texts, words=()):
        """It finds only the tools in bin/."""
        return self.expect(code, ["pull", *words], *texts, env=os.environ | {"PATH": os.path.abspath("bin")})

    def push(self, name, content, platforms=("amd64",)):
        """Returns its reference, and the digest of its index."""
        layout = Layout()
        images = [on("linux/" + each, layout.image(tar_of({"name": f"{content} {each}".encode()}), architecture=each))
                  for each in platforms]
        layout.finish(layout.index(*images)).write(source := tempfile.mkdtemp(dir="."))
        reference = f"{self.registry}/{name}"
        output_of(SKOPEO, "copy", "--all", "--dest-tls-verify=false", "oci:" + source, "docker://" + reference)
        index = output_of(SKOPEO, "inspect", "--raw", "--tls-verify=false", "docker://" + reference)
        return reference, "sha256:" + hashlib.sha256(index.encode()).hexdigest()

    def save(self, content):
        layout = Layout()
        layout.image(tar_of({"name": content}))
        layout.finish(saved=[layout.saved()]).write("saved.tar")

    def test_a_pin_holds_until_it_is_updated(self):
        image, first = self.push("app:1", "first", ("arm64", "amd64"))
        self.use(image)
        self.refuse_image(image, "run `piccolo run pull`")
        self.pull(0, f"{image}: pulled {first}", "wrote piccolo.lock; commit it", "without isolation")
        self.assertIn(f'"{image}" = "{first}"', pins := Path("piccolo.lock").read_text())
        self.assertEqual(self.contents(image), {"/name": b"first amd64"})

        _, second = self.push("app:1", "second")
        shutil.rmtree(self.cache)  # another machine
        self.refuse_image(image, "with the digest that piccolo.lock pins")
        self.assertNotIn("wrote", self.pull(0, f"pulled {first}"))
        self.assertEqual(self.contents(image), {"/name": b"first amd64"})

        self.pull(0, f"pulled {second}", words=["--update"])
        self.assertEqual(Path("piccolo.lock").read_text(), pins.replace(first, second))
        self.assertEqual(self.contents(image), {"/name": b"second amd64"})
        os.remove("bin/skopeo")
        self.pull(0, f"already has {second}")

    def test_a_reference_with_a_digest_needs_no_pin(self):
        image, digest = self.push("fixed:1", "first")
        self.push("fixed:1", "second")
        self.use(f"{image}@{digest}")
        self.pull(0, f"pulled {digest}")
        self.assertEqual(self.contents(f"{image}@{digest}"), {"/name": b"first amd64"})
        self.assertFalse(Path("piccolo.lock").exists())

    def test_the_pins_are_beside_the_file(self):
        image, digest = self.push("beside:1", "")
        self.write("tests/other.toml", f'[node.a]\nimage = "{image}"\n')
        self.pull(0, "wrote tests/piccolo.lock", words=["-f", "tests/other.toml"])
        self.write("tests/piccolo.lock", f'[images]\n"{image}" = "{digest[:-1]}"\n')
        self.refuse(["-f", "tests/other.toml"], "tests/piccolo.lock:2:", "64 hexadecimal digits", "remove the file")

    def test_errors(self):
        self.pull(2, "there is no piccolo.toml")
        self.use(f"{self.registry}/missing:1")
        self.pull(2, "piccolo.toml:2:9: the image", "cannot be pulled: skopeo: ", "manifest unknown", "check its name")
        image, _ = self.push("arm:1", "", ("arm64",))
        self.use(image)
        self.pull(2, "choose an image that exists for linux/amd64")
        self.assertFalse(Path("piccolo.lock").exists())
        self.write("piccolo.lock", f'[images]\n"{image}" = "sha256:{"0" * 64}"\n')
        self.pull(2, "add --update")
        os.remove("bin/skopeo")
        self.pull(2, "without skopeo, podman or docker")

    def test_without_skopeo_an_engine_pulls(self):
        os.remove("bin/skopeo")
        self.use("127.0.0.1:1/app:1")
        for engine in ("docker", "podman"):
            self.write(f"bin/{engine}", ENGINE)
            self.save(engine.encode())
            self.pull(0, "pulled sha256:" + "2" * 64)
            self.assertEqual(self.contents("127.0.0.1:1/app:1"), {"/name": engine.encode()})
            shutil.rmtree(self.cache)
        pulls = re.findall(r"^pull .* (\S+)$", Path("calls").read_text(), re.MULTILINE)
        self.assertEqual(pulls, ["127.0.0.1:1/app:1", "127.0.0.1:1/app@sha256:" + "2" * 64])

    def test_an_image_that_no_registry_has_comes_from_the_local_store(self):
        self.write("bin/docker", ENGINE)
        self.save(b"local")
        self.use(image := f"{self.registry}/local:1")
        self.pull(0, "taken from docker and not pinned")
        self.assertEqual(self.contents(image), {"/name": b"local"})

    def use_failing_skopeo(self):
        os.remove("bin/skopeo")
        self.write("bin/skopeo", FAILING_SKOPEO)
        self.write("bin/docker", ENGINE)
        self.save(b"local")

    def test_an_outage_changes_no_pin(self):
        (first, pin), (second, _) = self.push("first:1", "old"), self.push("second:1", "old")
        self.use(first, f'[node.b]\nimage = "{second}"\n')
        self.pull(0)
        pins = Path("piccolo.lock").read_text()
        self.push("first:1", "new")
        self.use_failing_skopeo()
        self.write("bin/skopeo", FAILING_SKOPEO.replace("\n", f'\ncase "$*" in *first*) exec {SKOPEO} "$@" ;; esac\n', 1))
        self.write("error", "reading manifest 1 in second: received unexpected HTTP status: 503 Service Unavailable")
        self.pull(2, "503", "try again later", words=["--update"])
        self.assertEqual(Path("piccolo.lock").read_text(), pins)
        self.assertEqual(Path("attempts").read_text(), "\n" * 3)
        self.pull(0, f"{first}: already has {pin}")

    def test_a_short_outage_is_survived(self):
        image, digest = self.push("brief:1", "")
        self.use(image)
        self.use_failing_skopeo()
        self.write("bin/skopeo", FAILING_SKOPEO.replace("\n", f'\n[ -e attempts ] && exec {SKOPEO} "$@"\n', 1))
        self.write("error", "pinging container registry: dial tcp: connect: connection refused")
        self.pull(0, f"pulled {digest}")

    def test_only_a_missing_image_comes_from_the_local_store(self):
        self.use_failing_skopeo()
        denied = "errors:\ndenied: requested access to the resource is denied\nunauthorized: authentication required"
        for image, error, has_pin, code in [
            ("app:1", "reading manifest 1 in app: manifest unknown", True, 0),
            ("app:1", denied, False, 0),
            ("app:1", denied, True, 2),
            ("app:1", "x509: certificate signed by unknown authority", False, 2),
            ("app:1", "reading blob sha256:0: 404 Not Found", False, 2),
            ("localhost/app:1", "connect: connection refused", False, 0),
        ]:
            with self.subTest(error=error, has_pin=has_pin):
                self.use(image)
                self.write("error", error)
                self.write("piccolo.lock", pins := "[images]\n" + f'"{image}" = "sha256:{"0" * 64}"\n' * has_pin)
                self.assertNotIn("add --update", self.pull(code, words=["--update"]))
                if code != 0:
                    self.assertEqual(Path("piccolo.lock").read_text(), pins)

    def test_a_built_image(self):
        os.remove("bin/skopeo")
        self.write("bin/docker", ENGINE)
        self.write("compose.yaml", "name: shop\nservices:\n  web:\n    build: .\n")
        self.write("piccolo.toml", 'compose = "compose.yaml"\n')
        self.pull(2, "compose.yaml:", "No such image: shop-web", "builds no images; run `docker compose")
        self.refuse([], "run `piccolo run pull` after `docker compose")
        for content in (b"first", b"rebuilt"):
            self.save(content)
            self.pull(0, "shop-web: taken from docker")
            self.assertEqual(self.contents("shop-web"), {"/name": content})
        self.assertFalse(Path("piccolo.lock").exists())


if __name__ == "__main__":
    main()
