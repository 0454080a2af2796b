"""Writes the formats of images directly, for what no installed tool writes: Docker's newer archives, and damaged ones."""

import gzip
import hashlib
import io
import json
import tarfile
from pathlib import Path

from build_image import member_of

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
INDEX = "application/vnd.oci.image.index.v1+json"


def digest_of(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


def path_of(descriptor):
    return "blobs/" + descriptor["digest"].replace(":", "/")


def tar_of(members, form=tarfile.PAX_FORMAT):
    """`members` are pairs of a TarInfo and its content, or a dict from the paths of regular files to theirs."""
    if isinstance(members, dict):
        members = [(member_of(path), content) for path, content in members.items()]
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=form) as archive:
        for member, content in members:
            member.size = len(content or b"")
            archive.addfile(member, io.BytesIO(content or b""))
    return buffer.getvalue()


class Layout:
    def __init__(self):
        self.files = {"oci-layout": b'{"imageLayoutVersion":"1.0.0"}'}

    def blob(self, content, kind):
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        descriptor = {"mediaType": kind, "digest": digest_of(content), "size": len(content)}
        self.files[path_of(descriptor)] = content
        return descriptor

    def image(self, *tars, architecture="amd64", compress=gzip.compress, config=None, diff_ids=None):
        """Returns the descriptor of its manifest, and keeps those of its `config` and `layers`."""
        rootfs = {"type": "layers", "diff_ids": diff_ids or [digest_of(each) for each in tars]}
        whole = {"architecture": architecture, "os": "linux", "config": config, "rootfs": rootfs}
        self.config = self.blob(whole, "application/vnd.oci.image.config.v1+json")
        self.layers = [self.blob(compress(each), "application/vnd.oci.image.layer.v1.tar+gzip") for each in tars]
        return self.blob({"schemaVersion": 2, "config": self.config, "layers": self.layers}, MANIFEST)

    def index(self, *entries):
        return self.blob({"schemaVersion": 2, "manifests": entries}, INDEX)

    def saved(self, *tags):
        """The entry of the last image in manifest.json."""
        return {"Config": path_of(self.config), "RepoTags": tags or None, "Layers": [path_of(each) for each in self.layers]}

    def finish(self, *entries, saved=None):
        self.files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": entries or None}).encode()
        if saved:
            self.files["manifest.json"] = json.dumps(saved).encode()
        return self

    def write(self, path):
        """As an archive, if the name ends in .tar."""
        for name, content in ({"": tar_of(self.files)} if path.endswith(".tar") else self.files).items():
            Path(path, name).parent.mkdir(parents=True, exist_ok=True)
            Path(path, name).write_bytes(content)
        return path


def write_image(path, *tars, **settings):
    layout = Layout()
    layout.finish(layout.image(*tars, **settings)).write(path)
    return layout


def on(platform, descriptor):
    system, architecture = platform.split("/")
    return descriptor | {"platform": {"os": system, "architecture": architecture}}
