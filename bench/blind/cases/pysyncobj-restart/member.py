"""One member of a replicated set. A line on port 7000 adds a value, or is `read`."""

import os
import socketserver

from pysyncobj import SyncObj, SyncObjConf, SyncObjException  # type: ignore[import]
from pysyncobj.batteries import ReplSet  # type: ignore[import]

me = os.environ["PICCOLO_HOST"]
values = ReplSet()
conf = SyncObjConf(journalFile="journal", fullDumpFile="dump", bindAddress="0.0.0.0:4321")
raft = SyncObj(f"{me}:4321", [f"n{i}:4321" for i in (1, 2, 3) if f"n{i}" != me], conf, consumers=[values])
if os.environ.get("CONTROL"):  # This is not the real fix: it only keeps the term from falling below that of the log.
    raft._SyncObj__raftCurrentTerm = max(raft._SyncObj__raftCurrentTerm, raft._SyncObj__raftLog[-1][2])


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        line = self.rfile.readline().decode()
        if not line.endswith("\n"):
            return
        try:
            values.add(line.strip(), sync=True, timeout=2)
            words = ["ok", *sorted(values.rawData())] if line == "read\n" else ["ok"]
            self.wfile.write(" ".join(words).encode() + b"\n")
        except SyncObjException as error:
            self.wfile.write(f"error {error.errorCode}\n".encode())


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.daemon_threads = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
