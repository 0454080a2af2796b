"""Stores the body of each PUT, and returns it for a GET of the same path."""

import sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer

db = sqlite3.connect("notes.db", isolation_level=None)


class Handler(BaseHTTPRequestHandler):
    timeout = 2

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        db.execute("REPLACE INTO notes VALUES (?, ?)", [self.path, body])
        self.reply(b"")

    def do_GET(self) -> None:
        row = db.execute("SELECT body FROM notes WHERE id = ?", [self.path]).fetchone()
        self.reply(row[0] if row else b"")

    def reply(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


HTTPServer(("", 8000), Handler).serve_forever()
