"""Compares tshark's view of captures with the recording: pcapng_test.py PICCOLO WIRES"""

import collections
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest

from support import SKIPPED

PATIENCE = 240
CHECKS = ("ip.check_checksum", "tcp.check_checksum", "udp.check_checksum")
SUMS = tuple(f"{protocol}.checksum.status" for protocol in ("ip", "tcp", "udp", "icmp", "icmpv6"))
GOOD, UNVERIFIED = "1", "2"
ANALYSIS = tuple(f"tcp.analysis.{flag}" for flag in ("retransmission", "out_of_order", "lost_segment", "ack_lost_segment"))
FIELDS = (
    "frame.time_epoch", "frame.len", "frame.interface_name", "frame.comment", "_ws.malformed", *SUMS, *ANALYSIS,
    "tcp.analysis.keep_alive",
    "tcp.flags", "tcp.seq", "tcp.payload", "udp.length", "udp.dstport", "icmp.type", "icmpv6.type", "ip.fragment.count",
    "ipv6.fragment.count",
)  # fmt: skip
MASK = (1 << 64) - 1
PROGRAMS = {}
# (program, words of replay): a world of nodes, and one with every kind of packet.
RUNS = [("piccolo", [str(seed), "--nodes", "4"]) for seed in (1, 2, 3, 5, 7)]
RUNS += [("wires", [str(seed)]) for seed in range(1, 4)] + [("wires", ["9", "--faults", "none"])]


def mix64(z):
    z = ((z ^ (z >> 30)) * 0xBF58476D1CE4E5B9) & MASK
    z = ((z ^ (z >> 27)) * 0x94D049BB133111EB) & MASK
    return z ^ (z >> 31)


def hash_bytes(data):
    """The function `hash_bytes` of net_sim, which the trace applies to written data."""
    value = len(data)
    for at in range(0, len(data), 16):
        first, second = (int.from_bytes(data[at + i : min(at + i + 8, len(data))], "little") for i in (0, 8))
        product = (first ^ value ^ 0x13198A2E03707344) * (second ^ 0xA4093822299F31D0)
        value = (product & MASK) ^ (product >> 64)
    return mix64(value)


class Run:
    """One run: its trace in JSON Lines, and its capture as read by tshark."""

    def __init__(self, folder, program, words):
        self.pcapng = os.path.join(folder, "run.pcapng")
        jsonl = os.path.join(folder, "run.jsonl")
        command = [PROGRAMS[program], "replay", *words, "--pcapng", self.pcapng, "--jsonl", jsonl]
        done = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
        assert done.returncode in (0, 1, 3), (command, done)
        self.lines = collections.defaultdict(list)
        with open(jsonl, encoding="utf-8") as file:
            for line in file:
                content = json.loads(line)
                self.lines[content["type"]].append(content)
        # Duplicates are in the capture only once.
        self.packets = [packet for packet in self.lines["packet"] if not packet["duplicate"]]

        self.rows = self.read(*FIELDS)

    def read(self, *names):
        preferences = [word for check in CHECKS for word in ("-o", f"{check}:TRUE")]
        words = [word for name in names for word in ("-e", name)]
        command = ["tshark", "-n", "-r", self.pcapng, *preferences, "-T", "fields", "-E", "occurrence=a", "-E", "aggregator= "]
        done = subprocess.run([*command, *words], capture_output=True, timeout=PATIENCE, check=True, text=True)
        return [dict(zip(names, row.split("\t"), strict=True)) for row in done.stdout.splitlines()]


class Captures(unittest.TestCase):
    maxDiff = 2000

    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory()
        cls.runs = []
        for program, words in RUNS:
            inner = tempfile.mkdtemp(dir=cls.folder.name)
            cls.runs.append(("-".join([program, *words]), Run(inner, program, words)))

    @classmethod
    def tearDownClass(cls):
        cls.folder.cleanup()

    def test_all_packets_and_checksums_are_valid(self):
        checked = collections.Counter()
        for name, run in self.runs:
            for index, row in enumerate(run.rows):
                self.assertEqual(row["_ws.malformed"], "", (name, index + 1))
                for field in SUMS:
                    # The quoted packet in an ICMP message has checksums, too, which are not checked.
                    quoted = field.startswith("udp") and row["icmp.type"] + row["icmpv6.type"]
                    allowed = ("", GOOD, UNVERIFIED) if quoted else ("", GOOD)
                    self.assertIn(row[field].split(" ")[0], allowed, (name, index + 1, field))
                    checked[field] += row[field].startswith(GOOD)
        for field in SUMS:
            self.assertGreater(checked[field], 5, field)

    def test_tshark_reports_no_missing_packets(self):
        for name, run in self.runs:
            for index, row in enumerate(run.rows):
                missing = row["tcp.analysis.lost_segment"] + row["tcp.analysis.ack_lost_segment"]
                self.assertEqual(missing, "", (name, index + 1))

    def test_each_packet_appears_once_with_its_time_and_length(self):
        for name, run in self.runs:
            start = run.lines["run"][0]["wall_start_ns"]
            expected = []
            for packet in run.packets:
                at = start + packet["at_ns"]
                host = run.lines["host"][packet["from"]]["name"]
                length = packet["wire_bytes"]
                if packet.get("flags") == ["rst"] and ":" in packet["source"].rpartition(":")[0]:
                    length = max(length, 72)  # refusals have the length of IPv4 packets
                expected.append((f"{at // 10**9}.{at % 10**9:09}", str(length), host))
            seen = [(row["frame.time_epoch"], row["frame.len"], row["frame.interface_name"]) for row in run.rows]
            self.assertEqual(seen, expected, name)

    def test_comments_mark_lost_packets(self):
        for name, run in self.runs:
            lost = [index for index, row in enumerate(run.rows) if "lost at " in row["frame.comment"]]
            self.assertEqual(lost, [i for i, packet in enumerate(run.packets) if packet["end"] == "lost"], name)

    def test_retransmissions_match_the_recording(self):
        """Wireshark reports a retransmission within the first round trip as out of order, and one of a single byte as a
        keepalive probe. There must be few of these, and no others."""
        counted = collections.Counter()
        for name, run in self.runs:
            for index, (row, packet) in enumerate(zip(run.rows, run.packets, strict=True)):
                again = row[ANALYSIS[0]] or (packet["retransmission"] and row["tcp.analysis.keep_alive"])
                if packet["retransmission"] and "syn" in packet.get("flags", []):
                    again = True  # Wireshark 4.4 does not report all of these
                late, comment = row[ANALYSIS[1]], row["frame.comment"]
                seen = "again" if again else "late" if late else "new"
                counted[seen] += 1
                self.assertEqual(seen != "new", packet["retransmission"], (name, index + 1, packet))
                self.assertEqual("retransmission" in comment, packet["retransmission"], (name, index + 1))
        print(f"of {sum(counted.values())} packets {counted['again']} seem to be retransmissions, {counted['late']} late")
        self.assertGreater(counted["again"], 100)
        self.assertLess(counted["late"], counted["again"] / 10)

    def test_flags_match_the_recording(self):
        bits = {"fin": 0x01, "syn": 0x02, "rst": 0x04, "ack": 0x10}
        seen = collections.Counter()
        for name, run in self.runs:
            for row, packet in zip(run.rows, run.packets, strict=True):
                if packet["protocol"] != "tcp":
                    continue
                flags = int(row["tcp.flags"], 16) & ~0x08
                expected = sum(bits[flag] for flag in packet["flags"] if flag in bits)
                if flags != expected:  # a reset that answers a SYN
                    self.assertEqual((flags, expected), (bits["rst"] | bits["ack"], bits["rst"]), name)
                    seen["refused"] += 1
                for flag in packet["flags"]:
                    seen[flag] += 1
        for flag in ("syn", "ack", "fin", "rst", "probe", "refused"):
            self.assertGreater(seen[flag], 3, flag)

    def test_streams_contain_the_written_data(self):
        writes = 0
        for name, run in self.runs:
            streams = collections.defaultdict(bytearray)
            for row, packet in zip(run.rows, run.packets, strict=True):
                if not row["tcp.payload"]:
                    continue
                stream = streams[packet["flow"], packet["connection_end"]]
                offset = int(row["tcp.seq"]) - 1  # relative to the SYN
                data = bytes.fromhex(row["tcp.payload"])
                self.assertLessEqual(offset, len(stream), (name, packet))
                known = stream[offset : offset + len(data)]
                self.assertEqual(bytes(known), data[: len(known)], (name, packet))
                stream += data[len(known) :]
            writes += self.compare_writes(name, run, streams)
        self.assertGreater(writes, 100)

    def compare_writes(self, name, run, streams):
        """The hashes, from the trace, of the writes that were sent completely."""
        at = collections.Counter()
        compared = 0
        for event in run.lines["event"]:
            if event["kind"] != "write":
                continue
            key = event["subject"], ("client", "server")[event["a"]]
            begin, at[key] = at[key], at[key] + event["b"]
            written = bytes(streams[key][begin : at[key]])
            if len(written) < event["b"]:
                continue
            self.assertEqual(hash_bytes(written), event["c"], (name, event))
            compared += 1
        for key, stream in streams.items():
            self.assertLessEqual(len(stream), at[key], (name, key))
        return compared

    def test_datagrams_are_reassembled_and_quoted(self):
        seen = collections.Counter()
        for name, run in self.runs:
            if not name.startswith("wires"):
                continue
            for row, packet in zip(run.rows, run.packets, strict=True):
                if packet["protocol"] == "icmp":
                    seen["icmp"] += 1
                    self.assertIn((row["icmp.type"], row["icmpv6.type"]), (("3", ""), ("", "1")), (name, packet))
                    # Port 9 is not in use, and 7777 is free while its owner is down.
                    self.assertIn(row["udp.dstport"], ("9", "7777"), (name, packet))
                elif packet["protocol"] == "udp" and packet["fragment"] + 1 == packet["fragments"]:
                    seen["udp"] += 1
                    self.assertEqual(row["udp.length"].split(" ")[-1], str(packet["payload_bytes"] + 8), (name, packet))
                    count = row["ip.fragment.count"] + row["ipv6.fragment.count"]
                    self.assertEqual(count, str(packet["fragments"]) if packet["fragments"] > 1 else "", (name, packet))
                    seen["cut"] += packet["fragments"] > 1
        for what in ("icmp", "udp", "cut"):
            self.assertGreater(seen[what], 5, what)

    def test_the_file_names_its_world_and_seed(self):
        _, run = self.runs[0]
        done = subprocess.run(["capinfos", run.pcapng], capture_output=True, timeout=PATIENCE, check=True, text=True)
        result = run.lines["result"][0]
        self.assertIn(f"world piccolo, seed 1, trace hash {result['trace_hash']}", done.stdout)
        self.assertIn("piccolo", done.stdout)


def main():
    if len(sys.argv) < 3:
        sys.exit("give the programs piccolo and wires")
    PROGRAMS["piccolo"], PROGRAMS["wires"] = map(os.path.abspath, sys.argv[1:3])
    del sys.argv[1:3]
    if not shutil.which("tshark") or not shutil.which("capinfos"):
        print("skipped: no tshark; its Debian package is tshark")
        sys.exit(SKIPPED)
    unittest.main()


if __name__ == "__main__":
    main()
