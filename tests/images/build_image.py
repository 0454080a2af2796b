"""Builds OCI layouts with umoci from what is installed on this machine.

    image = Image()
    image.add_packages("redis-server")  # with their dependencies
    image.add_programs("sh", "id")  # with their libraries
    image.add_user("redis", 999)
    image.add_directory("/data", owner=999)
    image.add_file("/entrypoint.sh", '#!/bin/sh\\nexec "$@"\\n', mode=0o755)
    image.write("redis-image", entrypoint=["/entrypoint.sh"], cmd=["redis-server"], volumes=["/data"])
"""

import io
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
LEFT_OUT = re.compile(r"/usr/share/(doc|man|info|locale|lintian|bug)/")
MODIFIED = 1_700_000_000


def output_of(*words):
    done = subprocess.run([str(each) for each in words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{words} failed: {done.stderr}")
    return done.stdout


def with_dependencies(packages, without):
    """Of alternatives, it takes the first that is installed."""
    depends, providers = {}, {}
    fields = "${db:Status-Status}\t${Package}\t${Provides}\t${Pre-Depends},${Depends}\n"
    for line in output_of("dpkg-query", "--show", "--showformat", fields).splitlines():
        status, name, provides, needs = re.sub(r" ?\(.*?\)|:any| ", "", line).split("\t")
        if status == "installed":
            depends[name] = [each.split("|") for each in needs.split(",") if each]
            providers.update(dict.fromkeys(provides.split(","), name))
    providers.update({name: name for name in depends})
    if missing := [name for name in packages if name not in providers]:
        raise RuntimeError(f"install the packages {missing}")
    found, pending = set(), [providers[name] for name in packages]
    while pending:
        name = pending.pop()
        if name not in found and name not in without:
            found.add(name)
            for choices in depends[name]:
                pending += [providers[each] for each in choices if each in providers][:1]
    return sorted(found)


def add_layer(image, members):
    """`image` is LAYOUT:TAG. A member is a TarInfo with its content: bytes, the Path of a file, or None."""
    with tempfile.NamedTemporaryFile(suffix=".tar") as file:
        with tarfile.open(fileobj=file, mode="w") as archive:
            for member, content in members:
                if isinstance(content, Path):
                    content = content.read_bytes()
                member.size = len(content or b"")
                archive.addfile(member, io.BytesIO(content or b""))
        file.flush()
        output_of("umoci", "raw", "add-layer", "--image", image, file.name)


def new_image(layout, tag="latest"):
    """Returns LAYOUT:TAG of an image without layers."""
    if not Path(layout).exists():
        output_of("umoci", "init", "--layout", layout)
    output_of("umoci", "new", "--image", f"{layout}:{tag}")
    return f"{layout}:{tag}"


def member_of(path, kind=tarfile.REGTYPE, mode=0o644, owner=0, target="", modified=MODIFIED):
    """`owner` is a number for both the user and the group, or a pair."""
    member = tarfile.TarInfo(path)
    member.type, member.mode, member.linkname, member.mtime = kind, mode, target, modified
    member.uid, member.gid = (owner, owner) if isinstance(owner, int) else owner
    return member


class Image:
    """Its first layer has the files of this machine, and its second one the rest. `bare` omits /tmp and the user root."""

    def __init__(self, bare=False):
        self.copied, self.own, self.users = {}, {}, []
        if not bare:
            self.add_directory("/tmp", mode=0o1777)
            self.add_user("root", 0, home="/root")

    def add_packages(self, *packages, without=()):
        """Without the packages in `without`, and what only they need. Scripts of packages do not run."""
        for path in output_of("dpkg-query", "--listfiles", *with_dependencies(packages, without)).splitlines():
            if path.startswith("/") and not LEFT_OUT.match(path):
                self.copy(path)

    def add_programs(self, *programs):
        """A name is looked up in the default PATH. Each program keeps its path."""
        for program in programs:
            path = shutil.which(program, path=DEFAULT_PATH)
            if path is None:
                raise RuntimeError(f"install the program {program}")
            self.copy(path)
            self.add_libraries_of(path)
        for directory in ("/bin", "/sbin"):
            self.copy(directory)

    def add_libraries_of(self, program):
        musl = re.search(rb"/lib/ld-musl-\w+\.so\.1", Path(program).read_bytes()[:4096])
        words = [musl[0].decode(), "--list"] if musl else ["ldd"]
        listed = subprocess.run([*words, os.path.abspath(program)], capture_output=True, text=True, check=False).stdout
        for library in re.findall(r"(/\S+) \(0x", listed):
            self.copy(library)
            if not library.startswith(("/lib", "/usr/lib")):  # such as the runtime of a newer compiler
                self.copy("/etc/ld.so.cache")

    def copy(self, path):
        """Adds a path of this machine, and all that leads to it or that it links to, but not the files of a directory."""
        parent, name = os.path.split(path)
        if not name:
            return
        self.copy(parent)
        path = os.path.normpath(os.path.join(os.path.realpath(parent), name))
        if path in self.copied or path == "/" or not os.path.lexists(path) or path.startswith(("/proc/", "/dev/", "/sys/")):
            return
        status = os.lstat(path)
        member = member_of(path[1:], mode=status.st_mode & 0o7777, modified=int(status.st_mtime))
        if os.path.islink(path):
            member.type, member.linkname = tarfile.SYMTYPE, os.readlink(path)
            self.copied[path] = (member, None)
            self.copy(os.path.join(os.path.dirname(path), member.linkname).rstrip("/"))
        elif os.path.isdir(path):
            member.type = tarfile.DIRTYPE
            self.copied[path] = (member, None)
        elif os.path.isfile(path) and os.access(path, os.R_OK):
            self.copied[path] = (member, Path(path))

    def add_file(self, path, content, mode=0o644, owner=0):
        """`content` is text, bytes, or the Path of a file of this machine."""
        self.own[path] = (member_of(path[1:], mode=mode, owner=owner), content.encode() if isinstance(content, str) else content)

    def add_directory(self, path, mode=0o755, owner=0):
        self.own[path] = (member_of(path[1:], tarfile.DIRTYPE, mode, owner), None)

    def add_link(self, path, target):
        self.own[path] = (member_of(path[1:], tarfile.SYMTYPE, 0o777, target=target), None)

    def add_user(self, name, number, home="/"):
        """Also adds a group with the same name and number, and the home directory."""
        self.users.append((name, number, home))
        self.add_file("/etc/passwd", "".join(f"{each}:x:{uid}:{uid}::{at}:/bin/sh\n" for each, uid, at in self.users))
        self.add_file("/etc/group", "".join(f"{each}:x:{uid}:\n" for each, uid, _ in self.users))
        if home != "/":
            self.add_directory(home, owner=number)

    def write(self, layout, tag="latest", *, entrypoint=(), cmd=(), env=None, volumes=(), **settings):
        """`settings` are user, workdir, stop_signal and architecture. Returns the absolute path of the layout."""
        image = new_image(layout, tag)
        for layer in (self.copied, self.own):
            if layer:
                add_layer(image, [layer[path] for path in sorted(layer)])
        flags = {"user": "config.user", "workdir": "config.workingdir", "stop_signal": "config.stopsignal"}
        words = [f"--{flags.get(name, name)}={value}" for name, value in settings.items()]
        words += [f"--config.env={name}={value}" for name, value in {"PATH": DEFAULT_PATH, **(env or {})}.items()]
        for flag, values in (("entrypoint", entrypoint), ("cmd", cmd), ("volume", volumes)):
            words += [f"--config.{flag}={each}" for each in values]
        output_of("umoci", "config", "--image", image, *words)
        output_of("umoci", "gc", "--layout", layout)
        return os.path.abspath(layout)
