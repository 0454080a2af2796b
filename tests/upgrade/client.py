#!/usr/bin/python3
"""Uses old and new commands through random members, or lists the keys that every member has: client.py work | read"""
import os
import random
import socket
import sys
import time

MEMBERS = ["n1", "n2", "n3"]
CLIENTS, STEPS = 2, 300
# The previous release has all commands, so its members count as new too. When a release adds a command, put that one here.
NEW_COMMAND = "HSET {0} field value"
NEW_IN_INFO = "\nmax_request_bytes:"  # a member with this line has NEW_COMMAND, and so counts as new


class ErrorReply(OSError):
    pass


class Member:
    def __init__(self, host):
        self.socket = socket.create_connection((host, 6379), timeout=random.choice([0.3, 0.3, 2]))
        self.replies = self.socket.makefile("rb")
        self.ask("AUTH upgrade")

    def ask(self, command):
        words = command.split()
        self.socket.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        return self.reply()

    def set(self, key, value):
        """One in three writes is a script, and one is a script that fails after its write."""
        end = random.choice([None, "", ";error('halfway')"])
        try:
            self.ask(f"SET {key} {value}" if end is None else f"EVAL redis.call('SET',KEYS[1],ARGV[1]){end} 1 {key} {value}")
        except ErrorReply as error:
            if "halfway" not in str(error):
                raise

    def reply(self):
        line = self.replies.readline().decode()
        if not line.endswith("\r\n"):
            raise OSError("connection closed")
        kind, rest = line[0], line[1:-2]
        if kind == "-":
            raise ErrorReply(rest)
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        if kind != "$" or rest == "-1":
            return "nil" if kind == "$" else rest
        value = self.replies.read(int(rest) + 2)
        if len(value) < int(rest) + 2:
            raise OSError("connection closed")
        return value[:-2].decode()

    def is_new(self):
        return NEW_IN_INFO in self.ask("INFO")


def ask_all(command):
    replies = []
    for host in MEMBERS:
        try:
            replies.append(Member(host).ask(command))
        except OSError:
            pass
    return replies


def use_register(member, name):
    key = random.choice("abc")
    try:
        if random.random() < 0.5:
            print("@call", name, "read", key)
            print("@return", name, member.ask(f"GET {key}"))
        else:
            print("@call", name, "write", key, name)
            member.set(key, name)
            print("@return", name)
    except ErrorReply as error:
        if str(error).startswith(("TRYAGAIN", "DISKFULL")):
            print("@failed", name)
        raise


def try_new_command(member, key):
    """Returns whether it worked. If it is refused, it has no effect."""
    try:
        member.ask(NEW_COMMAND.format(key))
    except ErrorReply as error:
        if not str(error).startswith("ERR"):
            raise
        if "needs data version" in str(error):
            print("@reached a new member refused a new command")
        if member.ask(f"EXISTS {key}") != "0":
            print("@fail versions: a refused command was executed:", key)
        return False
    print("@reached a new command worked")
    return True


def add_element(member, name):
    """Both keys grow large enough for an index, which they get from data version 4 on."""
    for command in ["MULTI", f"HSET hash {name} {name}", f"ZADD set {random.randrange(100)} {name}", "EXEC"]:
        member.ask(command)
    print("@acked elements", name)


def read_elements(member):
    # In one step, because the last transaction of a stopped client can still be on its way.
    fields, members = map(set, [member.ask(command) for command in ["MULTI", "HVALS hash", "ZRANGE set 0 -1", "EXEC"]][-1])
    if fields != members:
        print("@fail transactions: only one key has", *sorted(fields ^ members))
    if "\ndata_version:6" in member.ask("INFO") and len(fields) > 32:
        print("@reached large keys have data version 6")
    return fields


def work():
    numbers = iter(range(STEPS))
    lead_at = time.monotonic() + 3
    has_worked = False
    for number in numbers:
        try:
            if time.monotonic() > lead_at:
                lead_at += 3600
                ask_all("MEMBER LEAD n1:19919")
            member = Member(random.choice(MEMBERS))
            for _, number in zip(range(5), numbers):
                name = f"{os.environ['PICCOLO_INDEX']}-{number}"
                if not try_new_command(member, name):
                    if has_worked:
                        print("@fail versions: a new command was refused after one had worked")
                    member.set(name, name)
                elif not has_worked:
                    has_worked = True
                    if any(NEW_IN_INFO not in info for info in ask_all("INFO")):
                        print("@fail versions: a new command worked while an old member runs")
                print("@acked keys", name)
                add_element(member, name)
                use_register(member, name)
                time.sleep(0.1)
        except OSError:
            time.sleep(0.1)
    time.sleep(3600)  # a new start would use the same names again


def read():
    """Only the leader answers from its own data, so each member leads once."""
    keys = [f"{client + 1}-{number}" for client in range(CLIENTS) for number in range(STEPS)]
    everywhere, elements = set(keys), set(keys)
    for host in MEMBERS:
        member = Member(host)
        while "role:leader" not in member.ask("INFO"):
            ask_all(f"MEMBER LEAD {host}:19919")
            time.sleep(0.5)
        everywhere &= set(member.ask("KEYS *"))
        elements &= read_elements(member)
    print("@has elements", *sorted(elements))
    if try_new_command(member, "last") != all(Member(host).is_new() for host in MEMBERS):
        print("@fail versions: new commands must work if, and only if, all members are new")
    print("@has keys", *sorted(everywhere))


if sys.argv[1] == "read":
    read()
else:
    work()
