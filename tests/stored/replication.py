"""Runs real members of ledger.cpp on loopback, and talks to them as a client of 0.6.0 does.

The manual does not describe the bytes between a client and a member. They follow service/replication/src/protocol.hpp of 0.6.0.
Strings have one character for each byte, so that they can be compared with the JSON of the samples."""

import io
import os
import socket
import struct
import subprocess

from rpc_wire import CREDIT, DATA, END, HEARTBEAT, HELLO, OPEN, REPLY, REQUEST
from store import TIMEOUT, Store, address, client_port

DONE, REFUSED, TRY_AGAIN = range(3)  # the kinds of answers
STATUS_FIELDS = ("application address role leader problem term leader_changes commit_index applied_index commands sessions "
                 "snapshot_bytes version newest_version has_diverged members").split()
_UNSIGNED, _NEGATIVE, _BYTES, _TEXT, _ARRAY, _MAP, _SIMPLE = 0, 1, 2, 3, 4, 5, 7  # the major types of CBOR


def _head(major, number):
    """A number below 24 is part of the first byte. The values 24 to 27 announce a number of 1, 2, 4 or 8 bytes."""
    if number < 24:
        return bytes([major << 5 | number])
    power = next(power for power in range(4) if number < 256 ** 2 ** power)
    return bytes([major << 5 | 24 + power]) + number.to_bytes(2 ** power, "big")


def encode(value):
    if isinstance(value, int):
        return _head(_UNSIGNED, value) if value >= 0 else _head(_NEGATIVE, -1 - value)
    if isinstance(value, (str, bytes)):
        return _head(_BYTES, len(value)) + (value.encode("latin-1") if isinstance(value, str) else value)
    return _head(_ARRAY, len(value)) + b"".join(map(encode, value))


def _read_item(file):
    major, number = divmod(file.read(1)[0], 32)
    if major == _SIMPLE:
        return struct.unpack(">d", file.read(8))[0] if number == 27 else {20: False, 21: True, 22: None}[number]
    if number >= 24:
        number = int.from_bytes(file.read(2 ** (number - 24)), "big")
    if major in (_BYTES, _TEXT):
        return file.read(number).decode("latin-1")
    if major == _ARRAY:
        return [_read_item(file) for _ in range(number)]
    if major == _MAP:
        return {_read_item(file): _read_item(file) for _ in range(number)}
    return number if major == _UNSIGNED else -1 - number


def decode(text):
    return _read_item(io.BytesIO(text.encode("latin-1")))


def _send(connection, frame):
    connection.sendall(struct.pack(">I", len(frame)) + frame)


def _receive(file):
    """Returns the kind and the content of the next frame that is neither a heartbeat nor a credit."""
    while frame := file.read(int.from_bytes(file.read(4), "big")):
        if frame[0] not in (HEARTBEAT, CREDIT):
            return frame[0], frame[9:]
    raise ConnectionError("closed without a reply")


def _exchange(member, kind, name, fields):
    """Sends one request on a new connection, and returns the frames that answer it."""
    with socket.create_connection(("127.0.0.1", client_port(member)), TIMEOUT) as connection, connection.makefile("rb") as file:
        _send(connection, HELLO + struct.pack(">IIIB", 60000, 65 << 20, 0, 1))
        _receive(file)
        full_name = f"replication.{name}".encode()
        _send(connection, struct.pack(">BQIB", kind, 1, 0, len(full_name)) + full_name + encode(fields))
        if kind == OPEN:
            _send(connection, struct.pack(">BQI", CREDIT, 1, 1 << 24))
        frames = [_receive(file)]
        while frames[-1][0] == DATA:
            frames.append(_receive(file))
        return frames


def call(member, name, *fields):
    """Most replies are an answer, which begins with its kind, an error and the encoded reply of the state machine."""
    [(kind, content)] = _exchange(member, REQUEST, name, fields)
    assert kind == REPLY, (name, kind, content)
    return _read_item(io.BytesIO(content))


def status(member):
    """Empty if the member does not answer."""
    try:
        return dict(zip(STATUS_FIELDS, call(member, "GetStatus")))
    except OSError:
        return {}


def stream_backup(member):
    *frames, (last_kind, _) = _exchange(member, OPEN, "Backup", ["Ledger"])
    assert last_kind == END, last_kind
    stream, parts = io.BytesIO(b"".join(content for _, content in frames)), []
    while size := stream.read(4):
        parts.append(_read_item(io.BytesIO(stream.read(int.from_bytes(size, "big"))))[2])
    return "".join(parts).encode("latin-1")


def metrics_port(member):
    return Store.base_port + 20 + member


class Group(Store):
    """Its program is the ledger. `version` chooses the version of the state machine."""

    def start(self, member, members, *options, version=2):
        # Sessions expire by the wall clock, so those of the samples need a timeout of a century.
        command = [self.program, "serve", "--directory", f"n{member}", "--address", address(member),
                   f"--client-port={client_port(member)}", "--members", ",".join(map(address, members)),
                   "--metrics", f"127.0.0.1:{metrics_port(member)}", "--leader-timeout", "2s", "--session-timeout", "876000h"]
        with open(self.root / f"n{member}.out", "ab") as log:
            self.nodes[member] = subprocess.Popen([*command, *options], cwd=self.root, stdout=log, stderr=log,
                                                  env=os.environ | {"LEDGER_VERSION": str(version)})

    def try_run(self, *words, version=2):
        return subprocess.run([self.program, *words], cwd=self.root, env=os.environ | {"LEDGER_VERSION": str(version)},
                              capture_output=True, encoding="latin-1", timeout=TIMEOUT, check=False)

    def to_members(self):
        """The option that directs a command to the members that run."""
        return ["--to", ",".join(f"127.0.0.1:{client_port(member)}" for member in self.nodes)]

    def wait_until_ready(self, *options):
        self.wait_until("the group was ready", lambda: self.try_run("status", *self.to_members(), *options).returncode == 0)

    def answer(self, member, name, *fields):
        """Repeats the call for as long as the member asks for that."""
        answers = []

        def is_answered():
            answers.append(call(member, name, *fields))
            return answers[-1][0] != TRY_AGAIN
        self.wait_until(f"n{member} answered {name}", is_answered)
        return answers[-1][:3]

    def propose(self, member, session, number, first_open, name, fields, since=1):
        return self.answer(member, "Propose", "Ledger", since, [session, number, first_open, name, encode(fields)])

    def open_session(self, member):
        return decode(self.propose(member, 0, 0, 0, "", [])[2])

    def dump(self, member):
        return decode(self.answer(member, "Read", "Ledger", 1, "Dump", encode([]))[2])
