"""client.py initiate | write | read: a document that a majority has acknowledged must stay."""

import itertools
import sys
import time
from typing import Any

import pymongo  # type: ignore[import]

MEMBERS = ["n1", "n2", "n3"]


def entries() -> Any:
    return pymongo.MongoClient(MEMBERS, replicaSet="set", w="majority", timeoutMS=15000).test.entries


def initiate() -> None:
    members = [{"_id": index, "host": host} for index, host in enumerate(MEMBERS)]
    pymongo.MongoClient("n1", directConnection=True).admin.command("replSetInitiate", {"_id": "set", "members": members})
    entries().insert_one({"_id": "first"})


def write() -> None:
    collection, start = entries(), time.time_ns()
    for number in itertools.count():
        value = f"{start}-{number}"
        try:
            collection.insert_one({"_id": value})
            print("@acked entries", value)
        except pymongo.errors.PyMongoError as error:
            print(type(error).__name__)
        time.sleep(0.2)


def read() -> None:
    collection = entries()
    collection.replace_one({"_id": "last"}, {"at": time.time()}, upsert=True)  # only a current primary can do this
    print("@has entries", *(each["_id"] for each in collection.find()))


{"initiate": initiate, "write": write, "read": read}[sys.argv[1]]()
