"""keys.py write | watch, through etcd's JSON gateway. Every fourth seed is busy, as in the guide's recipe."""

import base64
import http.client
import json
import os
import sys
import time

PAUSE = 0.01 if int(os.environ["PICCOLO_SEED"]) % 4 == 0 else 0.2


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def post(link: http.client.HTTPConnection, path: str, body: object) -> http.client.HTTPResponse:
    link.request("POST", "/v3/" + path, json.dumps(body))
    return link.getresponse()


def write() -> None:
    link = http.client.HTTPConnection("db", 2379, timeout=2)
    while True:
        post(link, "kv/put", {"key": encoded(f"item/{os.urandom(1).hex()}"), "value": encoded("x" * 100)}).read()
        time.sleep(PAUSE)


def watch() -> None:
    link = http.client.HTTPConnection("db", 2379, timeout=30)
    last = int(json.load(post(link, "kv/range", {"key": encoded("x")}))["header"]["revision"])
    request = {"key": encoded("item/"), "range_end": encoded("item0"), "start_revision": last + 1}
    for line in post(link, "watch", {"create_request": request}):
        result = json.loads(line)["result"]
        if result.get("canceled") or result.get("compact_revision"):
            print("the watch was canceled, so it starts again")
            return
        for event in result.get("events", []):
            revision = int(event["kv"]["mod_revision"])
            if revision != last + 1:
                print(f"@fail events: skipped from revision {last} to {revision}")
            last = revision
            if revision % 10 == 0:
                print("@reached event")


while True:
    try:
        {"write": write, "watch": watch}[sys.argv[1]]()
    except (OSError, ValueError, KeyError, http.client.HTTPException) as error:
        print("error:", repr(error))
        time.sleep(0.5)
