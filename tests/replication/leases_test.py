"""Three real members of examples/leases under faults, for `./dev test-long replication`: leases_test.py BIN MEMBER_FAULTS

MEMBER_FAULTS is the library of member_faults.cpp. Clients register and renew leases all the time, while three watchers and a
subscriber print the changes. The test only checks lower bounds of times, so a slow machine cannot make it fail."""

import contextlib
import itertools
import os
import re
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import unittest
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

from real_group import BIN, Group

MEMBER_FAULTS = Path(sys.argv.pop(1)).resolve()
LEASES = BIN / "leases"
RELAY_IPS = {"a": "127.0.0.11", "b": "127.0.0.12", "c": "127.0.0.13"}
ADDRESS = "10.0.0.5:80"  # of every service; nobody connects to it
LINE = re.compile(r"(?:leader )?(\d+)(?: says)?: (\S+) (?:has expired|is at (\S+))\n")
DAY = 86400
TIMEOUT = 120  # seconds, after which something counts as never happening


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


class Network:
    """Relays the connections that members open. A partition holds their data back, so that it arrives late after the healing."""

    def __init__(self):
        self.isolated, self.changed = None, threading.Condition()

    def isolate(self, name):
        with self.changed:
            self.isolated = name
            self.changed.notify_all()

    def accept(self, listener, ends):
        with contextlib.suppress(OSError):
            while True:
                in_background(self.relay, listener.accept()[0], ends)

    def relay(self, near, ends):
        with contextlib.suppress(OSError), near, socket.create_connection(("127.0.0.1", near.getsockname()[1])) as far:
            for each in near, far:
                each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            back = in_background(self.copy, far, near, ends)
            self.copy(near, far, ends)
            back.join()

    def copy(self, source, target, ends):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                with self.changed:
                    self.changed.wait_for(lambda: self.isolated not in ends)
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


class Observer:
    """Reads a watcher or the subscriber. A line begins with a revision or a fencing number. An expiry has no address."""

    def __init__(self, name, process):
        self.name, self.process, self.changed = name, process, threading.Condition()
        self.numbers, self.changes, self.expiries = [], [], defaultdict(list)
        self.reader = in_background(self.follow)

    def follow(self):
        for line in self.process.stdout:
            now = time.monotonic()
            number, service, address = LINE.fullmatch(line).groups("")
            with self.changed:
                self.numbers.append(int(number))
                self.changes.append((service, address))
                if not address:
                    self.expiries[service].append(now)
                self.changed.notify()

    def see_expiry(self, service):
        """Returns the number of that line."""
        with self.changed:
            assert self.changed.wait_for(lambda: self.expiries[service], TIMEOUT), f"{self.name} has not seen {service} expire"
            return self.numbers[self.changes.index((service, ""))]

    def stop(self):
        self.process.kill()
        self.reader.join()


class Leases(Group):
    def setUp(self):
        super().setUp()
        self.members, self.network, self.serial = list("abc"), Network(), itertools.count()
        self.earliest_ends = defaultdict(list)  # for each service and each of its commands, in monotonic time
        self.address["subscriber"] = self.reserve_port()
        for name in self.members:
            for other in [*self.members, "subscriber"]:
                port = int(self.address[other].split(":")[1])
                listener = self.enterContext(socket.create_server((RELAY_IPS[name], port)))
                in_background(self.network.accept, listener, (name, other))
            (self.directory / f"{name}.clock").write_bytes(bytes(8))
            self.start_member(name)
        self.until_ready()
        # A watcher begins with only one member, so it may have to wait for that one.
        self.watchers = {name: self.observe(f"watcher {name}", "leases_follow", self.client[name]) for name in self.members}
        self.subscriber = self.observe("the subscriber", "leases_subscriber", self.address["subscriber"])
        self.assertEqual(self.ask("call", "Subscribe", self.address["subscriber"]), "true")

    def run_program(self, *words, version=None, program=LEASES):
        return subprocess.run([program, *words], cwd=self.directory, text=True, capture_output=True, check=False)

    def start_member(self, name):
        settings = {"LD_PRELOAD": str(MEMBER_FAULTS), "CLOCK_FILE": f"{name}.clock", "RELAY_IP": RELAY_IPS[name]}
        with open(self.directory / f"{name}.log", "a") as log:
            self.nodes[name] = self.spawn(*self.serve_words(name), program=LEASES, stderr=log, env=os.environ | settings)

    def observe(self, name, program, address):
        with open(self.directory / "observers.log", "a") as log:
            observer = Observer(name, self.spawn(address, program=BIN / program, stdout=subprocess.PIPE, stderr=log))
        self.addCleanup(observer.stop)
        return observer

    def set_clock(self, name, seconds):
        with open(self.directory / f"{name}.clock", "r+b") as file:
            file.write(struct.pack("q", seconds))

    def register(self, lease, service=None):
        """Renews the service, or registers and returns a new one. The lease is in seconds."""
        service = service or f"service-{next(self.serial)}"
        self.earliest_ends[service].append(time.monotonic() + lease)
        reply = self.ask("call", "Register", service, ADDRESS, f"{round(lease * 1000)}ms", timeout=f"{TIMEOUT}s")
        self.assertEqual(reply, "true")
        return service

    def run_client(self, lease, done):
        """Renews each of its services up to twice, and then lets it expire."""
        for renewals in itertools.cycle(range(3)):
            service = None
            for _ in range(1 + renewals):
                service = self.register(lease, service)
                if done.wait(lease / 2):
                    return

    def see_expiry(self, service, without=None):
        """Waits for all observers but the watcher of one member. Returns the fencing number of the notification."""
        for name, watcher in self.watchers.items():
            if name != without:
                watcher.see_expiry(service)
        return self.subscriber.see_expiry(service)

    def fence(self, without=None):
        return self.see_expiry(self.register(0.01), without)

    @contextlib.contextmanager
    def failover(self):
        """The body takes the leader away. A lease from before must then end, under a higher fencing number."""
        before = self.fence()
        leader = self.until_ready()
        service = self.register(1.5)
        yield leader
        self.see_expiry(service, without=leader)
        self.assertGreater(self.fence(without=leader), before)

    def kill_leader(self):
        with self.failover() as leader:
            self.stop(leader, signal.SIGKILL)
        self.start_member(leader)

    def isolate_leader(self):
        """Clients and watchers can still reach it."""
        with self.failover() as leader:
            self.network.isolate(leader)
        self.network.isolate(None)

    def freeze_leader(self):
        with self.failover() as leader:
            self.nodes[leader].send_signal(signal.SIGSTOP)
        self.nodes[leader].send_signal(signal.SIGCONT)

    def isolate_follower(self):
        follower = min(set(self.members) - {self.until_ready()})
        self.network.isolate(follower)
        self.see_expiry(self.register(1), without=follower)
        self.network.isolate(None)

    def with_wrong_clocks(self, seconds, names):
        """The clocks jump during one lease, stay wrong through a failover, and jump back during another lease."""
        service = self.register(1.5)
        for name in names:
            self.set_clock(name, seconds)
        self.see_expiry(service)
        self.kill_leader()
        self.until_ready()
        self.ask("member lead", self.address[names[0]])
        service = self.register(1.5)
        for name in names:
            self.set_clock(name, 0)
        self.see_expiry(service)

    def stop_whole_group(self):
        """The outage is longer than the lease, and must not count towards it."""
        before = self.fence()
        service = self.register(2)
        for name in self.members:
            self.stop(name, signal.SIGKILL)
        down_since = time.monotonic()
        time.sleep(2.5)
        if down_since < self.earliest_ends[service][0]:
            self.earliest_ends[service][0] += time.monotonic() - down_since
        for name in self.members:
            self.start_member(name)
        self.see_expiry(service)
        self.assertGreater(self.fence(), before)

    def inject_faults(self):
        for fault in 2 * [self.kill_leader, self.isolate_leader, self.freeze_leader, self.isolate_follower]:
            fault()
        self.with_wrong_clocks(DAY, [self.until_ready()])
        self.with_wrong_clocks(-DAY, [self.until_ready()])
        self.stop_whole_group()
        self.with_wrong_clocks(DAY, self.members)  # only this moves the group's wall time far ahead
        self.stop_whole_group()

    def check_changes(self, observers):
        """Every observer has exactly the changes of the group's own list, and those fit the commands of the clients."""
        listed = []
        while len(listed) < len(self.subscriber.changes):
            reply = self.ask("call", "ChangesAfter", listed[-1][0] if listed else "0")
            listed += re.findall(r'revision: (\d+), previous: (\d+), service: "(.*?)", address: "(.*?)"', reply)
        revisions, changes = [int(each[0]) for each in listed], [each[2:] for each in listed]
        self.assertEqual([int(each[1]) for each in listed], [0, *revisions[:-1]])
        for observer in observers:
            self.assertEqual(observer.changes, changes, observer.name)
        for watcher in self.watchers.values():
            self.assertEqual(watcher.numbers, revisions, watcher.name)
        self.assertEqual(self.subscriber.numbers, sorted(self.subscriber.numbers))

        self.assertEqual({service for service, _ in changes}, set(self.earliest_ends))
        for service, ends in self.earliest_ends.items():  # a renewal that comes too late registers the service again
            addresses = [address for each, address in changes if each == service]
            self.assertIn(addresses, [[ADDRESS, ""] * count for count in range(1, len(ends) + 1)], service)

    def check_times(self, observer):
        """The Nth expiry of a service follows at least N of its commands, and the last one follows all of them."""
        for service, ends in self.earliest_ends.items():
            seen = observer.expiries[service]
            for expiry, end in [*zip(seen, ends), (seen[-1], ends[-1])]:
                self.assertGreaterEqual(expiry, end, f"{observer.name} saw {service} expire {end - expiry:.3f} s early")

    def test_faults(self):
        done = threading.Event()
        with ThreadPoolExecutor() as pool:
            clients = [pool.submit(self.run_client, lease, done) for lease in (0.4, 0.8, 1.5)]
            try:
                self.inject_faults()
            finally:
                done.set()
        for client in clients:
            client.result()
        self.see_expiry(self.register(2))  # it is longer than the leases of the clients, so it ends last
        self.until_ready()

        observers = [*self.watchers.values(), self.subscriber]
        self.check_changes(observers)
        for observer in observers:
            self.check_times(observer)
        stamps = [datetime.fromisoformat(each) for name in self.members for each in re.findall(r"(?m)^\[(.*?)\]", self.log(name))]
        self.assertGreater((max(stamps) - stamps[0]).total_seconds(), DAY / 2, "the preloaded library has not changed a clock")
        print(f"{sum(map(len, self.earliest_ends.values()))} commands for {len(self.earliest_ends)} services, "
              f"{len(self.subscriber.changes)} changes, and {len(set(self.subscriber.numbers))} fencing numbers")


unittest.main()
