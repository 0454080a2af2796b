#!/usr/bin/env python3
"""write_corpus.py DIRECTORY: writes the first inputs of image_fuzzer, in the forms of any_image.hpp."""

import gzip
import sys
import tarfile
from pathlib import Path

sys.dont_write_bytecode = True
from build_image import member_of  # noqa: E402
from written_images import tar_of  # noqa: E402

LOWER = [(member_of("a", tarfile.DIRTYPE), None), (member_of("a/é"), b"text"),
         (member_of("l", tarfile.SYMTYPE, target="../a"), None), (member_of("h", tarfile.LNKTYPE, target="l/é"), None)]
UPPER = {"l/new": b"", "a/.wh..wh..opq": b"", ".wh.h": b""}
BLOBS = b"""blobs/sha256/$0
layer
blobs/sha256/$1
{"architecture":"amd64","os":"linux","config":{"Cmd":["a"],"User":"u","Volumes":{}},"rootfs":{"diff_ids":["sha256:$0"]}}
blobs/sha256/$2
{"config":{"digest":"sha256:$1"},"layers":[{"digest":"sha256:$0","size":5}]}
blobs/sha256/$3
{"manifests":[{"digest":"sha256:$2","platform":{"architecture":"amd64","os":"linux"}}]}
"""
INPUTS = [
    b"\0" + tar_of(LOWER).rstrip(b"\0") + bytes(512) + b"\xff\xff" + gzip.compress(tar_of(UPPER)),
    b"\0" + tar_of({"long/" * 30: b""}, tarfile.GNU_FORMAT)[:2048],
    b"\1" + BLOBS + b'index.json\n{"manifests":[{"digest":"sha256:$3","annotations":{"io.containerd.image.name":"a"}}]}',
    b"\1" + BLOBS + b'manifest.json\n[{"Config":"blobs/sha256/$1","RepoTags":["a:1"],"Layers":["blobs/sha256/$0"]}]',
    b"\2host.example:1/a/b:tag@sha256:" + b"a" * 64,
    b'\3[images]\n"a:1" = "sha256:' + b"a" * 64 + b'"\n',
]

Path(sys.argv[1]).mkdir(parents=True, exist_ok=True)
for number, content in enumerate(INPUTS):
    Path(sys.argv[1], f"first-{number}").write_bytes(content)
