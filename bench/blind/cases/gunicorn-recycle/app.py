"""Answers each request with its path."""

from collections.abc import Callable


def app(request: dict[str, str], start: Callable[[str, list[tuple[str, str]]], object]) -> list[bytes]:
    body = request["PATH_INFO"].encode() + b"\n"
    start("200 OK", [("Content-Length", str(len(body)))])
    return [body]
